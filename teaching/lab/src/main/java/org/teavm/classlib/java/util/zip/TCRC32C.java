package org.teavm.classlib.java.util.zip;

/** The methods of {@link java.util.zip.CRC32C} that Synod uses. */
public final class TCRC32C {
    /** The polynomial of Castagnoli, with the lowest bit first. */
    private static final int POLYNOMIAL = 0x82f63b78;

    private int remainder = -1;

    /** Adds the lowest 8 bits. */
    public void update(int value) {
        remainder ^= value & 0xff;
        for (int bit = 0; bit < 8; bit++) {
            remainder = (remainder >>> 1) ^ (-(remainder & 1) & POLYNOMIAL);
        }
    }

    /** Adds a range of bytes. */
    public void update(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            update(bytes[i]);
        }
    }

    /** Adds all bytes. */
    public void update(byte[] bytes) {
        update(bytes, 0, bytes.length);
    }

    /** Starts again. */
    public void reset() {
        remainder = -1;
    }

    /** Returns the checksum. */
    public long getValue() {
        return ~remainder & 0xffffffffL;
    }
}
