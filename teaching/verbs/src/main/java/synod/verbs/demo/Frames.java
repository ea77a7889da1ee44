package synod.verbs.demo;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Frames on a non-blocking connection. A frame consists of the length of its content (4 bytes, 1 to 1 MiB), the CRC32C of the
 * content (4 bytes), and the content.
 */
final class Frames {
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_WAITING = 10_000;

    private final SocketChannel channel;
    private final Deque<ByteBuffer> waiting = new ArrayDeque<>();
    private ByteBuffer in = ByteBuffer.allocate(16 * 1024);

    Frames(SocketChannel channel) {
        this.channel = channel;
    }

    SocketChannel channel() {
        return channel;
    }

    /**
     * Adds a frame to the queue.
     *
     * @throws IOException if the queue is full because the peer does not read
     */
    void add(byte[] content) throws IOException {
        if (waiting.size() >= MAX_WAITING) {
            throw new IOException("the peer does not read");
        }
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + content.length);
        frame.putInt(content.length).putInt((int) checksum.getValue()).put(content);
        waiting.add(frame.flip());
    }

    /** Writes queued frames until the socket accepts no more bytes. Returns true if the queue is empty. */
    boolean write() throws IOException {
        while (!waiting.isEmpty()) {
            channel.write(waiting.element());
            if (waiting.element().hasRemaining()) {
                return false;
            }
            waiting.remove();
        }
        return true;
    }

    /**
     * Reads all complete frames that have arrived.
     *
     * @throws IOException if the connection is closed or a frame is invalid
     */
    List<byte[]> read() throws IOException {
        if (channel.read(in) < 0) {
            throw new EOFException("connection closed");
        }
        List<byte[]> frames = new ArrayList<>();
        in.flip();
        while (in.remaining() >= HEADER_BYTES) {
            int length = in.getInt(in.position());
            if (length < 1 || length > MAX_BYTES) {
                throw new IOException("invalid frame length " + length);
            }
            if (in.remaining() < HEADER_BYTES + length) {
                break;
            }
            in.getInt();
            int claimed = in.getInt();
            byte[] content = new byte[length];
            in.get(content);
            CRC32C checksum = new CRC32C();
            checksum.update(content);
            if ((int) checksum.getValue() != claimed) {
                throw new IOException("frame with a wrong checksum");
            }
            frames.add(content);
        }
        int needed = in.remaining() >= HEADER_BYTES ? HEADER_BYTES + in.getInt(in.position()) : HEADER_BYTES;
        if (needed > in.capacity()) {
            in = ByteBuffer.allocate(needed).put(in);
        } else {
            in.compact();
        }
        return frames;
    }
}
