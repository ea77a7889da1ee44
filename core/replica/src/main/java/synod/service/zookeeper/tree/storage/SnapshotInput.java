package synod.service.zookeeper.tree.storage;

import synod.kernel.Bytes;

/**
 * Reads one item of a snapshot that may be incomplete. Missing bytes are read as zeros and remembered, so the caller
 * can try again when more bytes have arrived. A length in the input never causes an allocation.
 */
public final class SnapshotInput {
    private byte[] array = new byte[0];
    private int at;
    private int end;
    private long base;
    private boolean isShort;

    /** Starts to read {@code array}, whose first byte is at {@code position} of the snapshot. */
    public void start(byte[] from, int offset, int limit, long position) {
        array = from;
        at = offset;
        end = limit;
        base = position - offset;
        isShort = false;
    }

    /** Returns true if an item was longer than the available bytes. */
    public boolean isShort() {
        return isShort;
    }

    public int at() {
        return at;
    }

    /** Forgets everything that was read from this result of {@link #at} on. */
    void returnTo(int offset) {
        at = offset;
        isShort = false;
    }

    /** Returns the position of the next byte in the snapshot. */
    long position() {
        return base + at;
    }

    public int readByte() {
        if (at == end) {
            isShort = true;
            return 0;
        }
        return array[at++] & 0xff;
    }

    public int readInt() {
        return readByte() << 24 | readByte() << 16 | readByte() << 8 | readByte();
    }

    public long readLong() {
        return (long) readInt() << 32 | (readInt() & 0xffff_ffffL);
    }

    public int readVarint() throws MalformedSnapshotException {
        long value = 0;
        for (int shift = 0; shift < 35; shift += 7) {
            int b = readByte();
            value |= (long) (b & 0x7f) << shift;
            if (b < 0x80) {
                if (value > Integer.MAX_VALUE) {
                    throw malformed("a number is too large");
                }
                return (int) value;
            }
        }
        throw malformed("a number is too long");
    }

    /** Returns a slice of the input; empty if the input is too short. */
    public Bytes readBytes() throws MalformedSnapshotException {
        int length = readVarint();
        if (isShort || length > end - at) {
            isShort = true;
            at = end;
            return Bytes.EMPTY;
        }
        Bytes bytes = Bytes.wrap(array, at, length);
        at += length;
        return bytes;
    }

    public MalformedSnapshotException malformed(String what) {
        return new MalformedSnapshotException("malformed snapshot at byte " + position() + ": " + what);
    }
}
