package synod.server.gateway;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.IoEventLoop;

/** State that all {@link EpollSocket}s share, to save memory in each of them. For the event loop only. */
final class EpollSockets {
    private static final int MIN_READ_BYTES = 2048;
    private static final int MAX_READ_BYTES = 64 * 1024;

    /** After this number of consecutive reads that fill less than half of the buffer, its size is halved. */
    private static final int SMALL_READS = 256;

    private final IoEventLoop loop;
    private int readBytes = MIN_READ_BYTES;
    private int smallReads;

    EpollSockets(IoEventLoop loop) {
        this.loop = loop;
    }

    IoEventLoop loop() {
        return loop;
    }

    ByteBufAllocator allocator() {
        return ByteBufAllocator.DEFAULT;
    }

    /** Returns the size of the buffer for the next read. It follows the size of recent reads. */
    int readBytes() {
        return readBytes;
    }

    void onRead(int count, int capacity) {
        if (count == capacity) {
            readBytes = Math.min(MAX_READ_BYTES, 2 * capacity);
            smallReads = 0;
        } else if (2 * count > capacity || capacity == MIN_READ_BYTES) {
            smallReads = 0;
        } else if (++smallReads == SMALL_READS) {
            readBytes = Math.max(MIN_READ_BYTES, capacity / 2);
            smallReads = 0;
        }
    }
}
