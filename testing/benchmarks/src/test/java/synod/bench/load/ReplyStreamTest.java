package synod.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.ReplyEncoder;

final class ReplyStreamTest {
    private final ByteWriter sent = new ByteWriter(64);
    private final ReplyStream stream = new ReplyStream(50);

    private ReadableByteChannel part(int from, int to) {
        return Channels.newChannel(new ByteArrayInputStream(sent.array(), from, to - from));
    }

    @Test
    void returnsAReplyWhenItHasArrivedCompletely() throws IOException {
        ReplyEncoder.done(sent, 1, 7);
        ReplyEncoder.failed(sent, 2, 8, ErrorCode.NO_NODE);
        for (int length = 1; length < 20; length++) {
            stream.fill(part(length - 1, length));
            assertThat(stream.next()).isNull();
        }
        stream.fill(part(19, sent.length()));
        ReplyDecoder reply = Objects.requireNonNull(stream.next());
        assertThat(reply.xid()).isEqualTo(1);
        assertThat(stream.length()).isEqualTo(ReplyLength.HEADER);
        assertThat(stream.next()).isNotNull();
        assertThat(reply.error()).isEqualTo(ErrorCode.NO_NODE.code());
        assertThat(stream.next()).isNull();
    }

    @Test
    void refusesAReplyThatIsTooLong() throws IOException {
        sent.writeInt(1_000_000);
        stream.fill(part(0, 4));
        assertThatThrownBy(stream::next).isInstanceOf(IOException.class);
    }

    @Test
    void reportsTheEndOfTheConnection() {
        assertThatThrownBy(() -> stream.fill(part(0, 0))).isInstanceOf(EOFException.class);
    }
}
