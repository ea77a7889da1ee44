package synod.kernel;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * Immutable sequence of bytes: a slice of an array that no longer changes. A slice keeps the whole array in memory;
 * {@link #compact()} copies the slice out of it.
 */
public final class Bytes {
    /** The empty sequence. */
    public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

    private static final int SHOWN = 32;

    private final byte[] array;
    private final int offset;
    private final int length;

    private Bytes(byte[] array, int offset, int length) {
        this.array = array;
        this.offset = offset;
        this.length = length;
    }

    /** Wraps a whole array without a copy. The caller must not change the array afterwards. */
    public static Bytes wrap(byte[] array) {
        return new Bytes(array, 0, array.length);
    }

    /**
     * Wraps a part of an array without a copy. The caller must not change that part afterwards.
     *
     * @throws IndexOutOfBoundsException if the part is not inside the array
     */
    public static Bytes wrap(byte[] array, int offset, int length) {
        java.util.Objects.checkFromIndexSize(offset, length, array.length);
        return new Bytes(array, offset, length);
    }

    /** Copies a part of an array. */
    public static Bytes copyOf(byte[] array, int offset, int length) {
        return wrap(Arrays.copyOfRange(array, offset, offset + length));
    }

    /** Returns the array behind this slice, for bulk operations. The caller must not change it. */
    public byte[] array() {
        return array;
    }

    /** Returns the position of the first byte in {@link #array()}. */
    public int offset() {
        return offset;
    }

    /** Returns the number of bytes. */
    public int length() {
        return length;
    }

    /** Returns the byte at {@code index}, counted from the start of the slice. */
    public byte at(int index) {
        return array[offset + java.util.Objects.checkIndex(index, length)];
    }

    /** Returns a part of this slice without a copy. */
    public Bytes slice(int from, int size) {
        java.util.Objects.checkFromIndexSize(from, size, length);
        return new Bytes(array, offset + from, size);
    }

    /** Returns the same bytes in an array of exactly their size. */
    public Bytes compact() {
        return offset == 0 && length == array.length ? this : wrap(toArray());
    }

    /** Returns a copy that the caller may change. */
    public byte[] toArray() {
        return Arrays.copyOfRange(array, offset, offset + length);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes bytes
                && Arrays.equals(
                        array, offset, offset + length, bytes.array, bytes.offset, bytes.offset + bytes.length);
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = offset; i < offset + length; i++) {
            hash = 31 * hash + array[i];
        }
        return hash;
    }

    @Override
    public String toString() {
        String shown = HexFormat.of().formatHex(array, offset, offset + Math.min(length, SHOWN));
        return length <= SHOWN ? shown : shown + "... (" + length + " bytes)";
    }
}
