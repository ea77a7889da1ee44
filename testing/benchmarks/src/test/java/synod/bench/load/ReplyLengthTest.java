package synod.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.tree.Reply;
import synod.tree.Stat;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.ReplyEncoder;

/** The expected lengths are those of the replies that a server encodes. */
final class ReplyLengthTest {
    private static final Bytes PATH = Bytes.wrap(new byte[] {'/', 'a'});

    private final ByteWriter out = new ByteWriter(128);

    @Test
    void expectsTheLengthOfConnectReplies() {
        ReplyEncoder.refusedSession(out, new ConnectRequest(0, 0, 0, 0, null, false, true));
        assertThat(written()).isEqualTo(ReplyLength.CONNECT);
    }

    @Test
    void expectsTheLengthOfEachReply() {
        ReplyEncoder.done(out, 1, 2);
        assertThat(written()).isEqualTo(ReplyLength.HEADER);
        ReplyEncoder.written(out, 1, 2, new Reply.Created(PATH, null));
        assertThat(written()).isEqualTo(ReplyLength.of(OpCode.CREATE, PATH.length(), 0));
        ReplyEncoder.written(out, 1, 2, new Reply.DataSet(new Stat(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11)));
        int set = written();
        assertThat(set).isEqualTo(ReplyLength.of(OpCode.SET_DATA, PATH.length(), 9));
        assertThat(ReplyLength.of(OpCode.GET_DATA, PATH.length(), 9)).isEqualTo(set + 4 + 9);
        ReplyEncoder.synced(out, 1, 2, PATH);
        assertThat(written()).isEqualTo(ReplyLength.of(OpCode.SYNC, PATH.length(), 0));
    }

    private int written() {
        int length = out.length() - Integer.BYTES;
        out.reset();
        return length;
    }
}
