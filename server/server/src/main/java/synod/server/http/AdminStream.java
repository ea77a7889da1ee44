package synod.server.http;

import java.util.function.Consumer;
import synod.kernel.Bytes;

/**
 * Body of an answer that is too long for the memory. The server reads it in parts, as fast as the receiver takes them.
 * For the event loop only.
 */
public interface AdminStream extends AutoCloseable {
    /** Returns the length in bytes. */
    long length();

    /**
     * Reads a part.
     *
     * @param offset the position of its first byte
     * @param max the maximum number of bytes
     * @param then receives the part later, on the event loop; it is empty if no more can be read
     */
    void read(long offset, int max, Consumer<Bytes> then);

    /** Releases the body. It is called once, at the end or when the receiver has disconnected. */
    @Override
    void close();
}
