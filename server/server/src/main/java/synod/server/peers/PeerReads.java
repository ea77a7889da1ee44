package synod.server.peers;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.nio.ByteBuffer;

/**
 * Lets the connections to peers read into one buffer. Below a heap of 512 MiB, Netty pools only small buffers, so each read of a transfer
 * would allocate, clear and free its own. For the event loop only.
 */
@SuppressWarnings("deprecation") // Netty still requires its old interface of a handle.
final class PeerReads extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int SHARED_BYTES = 256 << 10;
    private static final int SPARE_BYTES = 64 << 10;

    /** After this many bytes of one connection, the others get their turn. */
    private static final int TURN_BYTES = 1 << 20;

    /** This object keeps one reference for ever, so the collector frees the memory. */
    private final ByteBuf shared = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(SHARED_BYTES));

    PeerReads() {
        super(TURN_BYTES / SPARE_BYTES);
    }

    @Override
    public Handle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return SPARE_BYTES;
            }

            @Override
            public ByteBuf allocate(ByteBufAllocator spare) {
                // TLS keeps a buffer while it waits for the rest of a record.
                return shared.refCnt() == 1 ? shared.clear().retain() : super.allocate(spare);
            }

            @Override
            public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
                return totalBytesRead() < TURN_BYTES && super.continueReading(mayHaveMore);
            }
        };
    }
}
