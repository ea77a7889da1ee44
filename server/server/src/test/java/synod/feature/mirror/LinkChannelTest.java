package synod.feature.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.replica.Node;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.Position;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;

/** Tests of the limits for messages that wait for the event loop. */
final class LinkChannelTest {
    private static final int MAX_BYTES = 10_000;
    private static final MirrorMessage PING = new MirrorMessage.Ping(1);
    private static final MirrorMessage LONG = new MirrorMessage.Batch(
            new ChangeBatch(new Position(3, 9, 5), new Position(3, 10, 6), Bytes.wrap(new byte[MAX_BYTES - 100])));

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ArrayDeque<Consumer<Node>> inputs = new ArrayDeque<>();
    private final List<MirrorMessage> received = new ArrayList<>();
    private final List<String> ends = new ArrayList<>();
    private final MirrorLink receiver = new MirrorLink() {
        @Override
        public void send(MirrorMessage message) {
            received.add(message);
        }

        @Override
        public void close(String reason) {
            ends.add(reason);
        }
    };
    private final LinkChannel link = new LinkChannel(channel, inputs::add, receiver, MAX_BYTES);

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private void arrive(MirrorMessage message, int times) {
        try (MirrorFrames frames = new MirrorFrames()) {
            for (int i = 0; i < times; i++) {
                channel.pipeline()
                        .fireChannelRead(new BinaryWebSocketFrame(Unpooled.wrappedBuffer(frames.pack(message))));
            }
        }
    }

    @SuppressWarnings("NullAway") // The inputs of a link do not use the replica.
    private void takeInputs() {
        while (!inputs.isEmpty()) {
            inputs.removeFirst().accept(null);
        }
        channel.runPendingTasks();
    }

    @Test
    void readingStopsWhileSeveralMessagesWait() {
        arrive(PING, 3);
        assertThat(channel.config().isAutoRead()).isTrue();
        arrive(PING, 3);
        assertThat(channel.config().isAutoRead()).isFalse();
        takeInputs();
        assertThat(received).hasSize(6);
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void oneReadCannotFillTheMemory() {
        arrive(LONG, 100);
        takeInputs();
        assertThat(received).hasSize(6);
        assertThat(ends).containsExactly("the other side sends more than the link has room for");
    }

    @Test
    void takenMessagesDoNotCount() {
        for (int i = 0; i < 3; i++) {
            arrive(LONG, 5);
            takeInputs();
        }
        assertThat(received).hasSize(15);
        assertThat(ends).isEmpty();
    }

    @Test
    void closingLinkUnpacksNothing() {
        link.close("refused");
        arrive(LONG, 1);
        assertThat(inputs).isEmpty();
    }
}
