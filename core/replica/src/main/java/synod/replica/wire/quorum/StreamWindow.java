package synod.replica.wire.quorum;

import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/**
 * Bytes of a stream that have arrived. If a value is not complete yet, {@link #isShort} becomes true, and all further
 * values are zero or null.
 */
final class StreamWindow {
    private final int maxBytes;
    private final ByteReader in = new ByteReader(Bytes.EMPTY);
    private int end;
    private boolean isShort;

    /** @param maxBytes maximum length of a buffer */
    StreamWindow(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    void start(byte[] array, int from, int to) {
        in.wrap(array, from, to - from);
        end = to;
        isShort = false;
    }

    boolean isShort() {
        return isShort;
    }

    /** Returns the position after the last value. */
    int at() {
        return end - in.remaining();
    }

    int readInt() throws MalformedBytesException {
        return has(Integer.BYTES) ? in.readInt() : 0;
    }

    long readLong() throws MalformedBytesException {
        return has(Long.BYTES) ? in.readLong() : 0;
    }

    /** Reads a length and that many bytes; -1 means null. */
    @Nullable
    Bytes readBuffer() throws MalformedBytesException {
        int length = readInt();
        if (length == -1 || isShort) {
            return null;
        }
        if (length < 0 || length > maxBytes) {
            throw new MalformedBytesException("the state has a buffer with the length " + length);
        }
        return has(length) ? in.readBytes(length) : null;
    }

    private boolean has(int bytes) {
        isShort |= in.remaining() < bytes;
        return !isShort;
    }
}
