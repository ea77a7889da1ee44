package synod.replica.wire.quorum;

import java.util.Arrays;
import synod.kernel.Bytes;

/**
 * The bytes of a stream that do not form a complete item yet. A long item arrives in many pieces, so the buffer grows in large steps.
 * Bytes that were returned never change.
 */
public final class UnreadBytes {
    private byte[] buffer = new byte[0];
    private int length;

    /** Returns the kept bytes, followed by the new ones. */
    public Bytes join(Bytes received) {
        if (length == 0) {
            return received;
        }
        int joined = length + received.length();
        if (joined > buffer.length) {
            buffer = Arrays.copyOf(buffer, joined + joined / 2);
        }
        System.arraycopy(received.array(), received.offset(), buffer, length, received.length());
        length = joined;
        return Bytes.wrap(buffer, 0, length);
    }

    /** Keeps the end of the last result of {@link #join}. */
    public void keep(Bytes rest) {
        if (rest.length() != length) {
            buffer = rest.toArray();
            length = buffer.length;
        }
    }
}
