package synod.server.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation") // Netty still requires its old interface of a handle.
final class PeerReadsTest {
    private final PeerReads reads = new PeerReads();

    private ByteBuf nextBuffer() {
        return reads.newHandle().allocate(ByteBufAllocator.DEFAULT);
    }

    @Test
    void connectionsShareTheBufferOnlyAfterAllItsPartsAreReleased() {
        ByteBuf first = nextBuffer().writeInt(1);
        ByteBuf kept = first.retainedSlice();
        first.release();

        nextBuffer().writeInt(2).release();
        assertThat(kept.readInt()).isOne();
        kept.release();

        ByteBuf next = nextBuffer();
        assertThat(next).isSameAs(first);
        assertThat(next.readableBytes()).isZero();
    }

    @Test
    void aConnectionReadsAMebibyteInOneTurn() {
        RecvByteBufAllocator.Handle handle = reads.newHandle();
        handle.reset(new EmbeddedChannel().config());
        int total = 0;
        do {
            ByteBuf buffer = handle.allocate(ByteBufAllocator.DEFAULT);
            handle.attemptedBytesRead(buffer.writableBytes());
            handle.lastBytesRead(buffer.writableBytes());
            handle.incMessagesRead(1);
            total += buffer.writableBytes();
            buffer.release();
        } while (handle.continueReading());

        assertThat(total).isEqualTo(1 << 20);
    }
}
