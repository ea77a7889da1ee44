package synod.kernel;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Writes big-endian values to an array that grows. {@link #reset} keeps the array, so that the writer can be reused.
 * Not safe for use by several threads.
 */
public final class ByteWriter {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private byte[] array;
    private int length;

    /** @param capacity initial size in bytes, at least 1 */
    public ByteWriter(int capacity) {
        array = new byte[capacity];
    }

    /** @param array is overwritten from its start; at least 1 byte long */
    public ByteWriter(byte[] array) {
        this.array = array;
    }

    /** Returns the array with the written bytes. The writer replaces the array when it grows. */
    public byte[] array() {
        return array;
    }

    /** Returns the number of written bytes. */
    public int length() {
        return length;
    }

    /** Removes all written bytes and keeps the array. */
    public void reset() {
        length = 0;
    }

    /**
     * Removes the written bytes from {@code newLength} on.
     *
     * @throws IllegalArgumentException if {@code newLength} is greater than the number of written bytes
     */
    public void truncate(int newLength) {
        if (newLength < 0 || newLength > length) {
            throw new IllegalArgumentException("cannot shorten " + length + " bytes to " + newLength);
        }
        length = newLength;
    }

    /** Returns a copy of the written bytes. */
    public Bytes toBytes() {
        return Bytes.copyOf(array, 0, length);
    }

    /** Writes the lowest eight bits. */
    public void writeByte(int value) {
        reserve(1);
        array[length++] = (byte) value;
    }

    /** Writes one byte, 0 or 1. */
    public void writeBoolean(boolean value) {
        writeByte(value ? 1 : 0);
    }

    /** Writes four bytes. */
    public void writeInt(int value) {
        reserve(Integer.BYTES);
        INT.set(array, length, value);
        length += Integer.BYTES;
    }

    /** Writes eight bytes. */
    public void writeLong(long value) {
        reserve(Long.BYTES);
        LONG.set(array, length, value);
        length += Long.BYTES;
    }

    /** Writes the bytes without their length. */
    public void write(Bytes bytes) {
        write(bytes.array(), bytes.offset(), bytes.length());
    }

    /** Writes the bytes without their length. */
    public void write(byte[] source, int offset, int count) {
        reserve(count);
        System.arraycopy(source, offset, array, length, count);
        length += count;
    }

    /** Writes the length as an int, and then the bytes. */
    public void writeSized(Bytes bytes) {
        writeInt(bytes.length());
        write(bytes);
    }

    /** Writes a text as UTF-8, after its length. */
    public void writeText(String text) {
        writeSized(Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Writes the place of a constant in its enum as one byte. New constants of that enum must be added at the end. */
    @SuppressWarnings("EnumOrdinal") // The order is part of the format.
    public void writeConstant(Enum<?> constant) {
        writeByte(constant.ordinal());
    }

    /** Writes the number of elements, and then each of them. */
    public <T> void writeList(List<T> list, BiConsumer<T, ByteWriter> element) {
        writeInt(list.size());
        for (int i = 0; i < list.size(); i++) {
            element.accept(list.get(i), this);
        }
    }

    /** Counts further bytes as written. Their content is undefined. */
    public void skip(int count) {
        reserve(count);
        length += count;
    }

    /** Reserves space for an int and returns its position, for {@link #setInt}. */
    public int reserveInt() {
        int at = length;
        writeInt(0);
        return at;
    }

    /** Overwrites the int at a position. */
    public void setInt(int at, int value) {
        java.util.Objects.checkFromIndexSize(at, Integer.BYTES, length);
        INT.set(array, at, value);
    }

    /** Overwrites the long at a position. */
    public void setLong(int at, long value) {
        java.util.Objects.checkFromIndexSize(at, Long.BYTES, length);
        LONG.set(array, at, value);
    }

    private void reserve(int count) {
        if (array.length - length < count) {
            array = Arrays.copyOf(array, Math.max(Math.addExact(length, count), grown(array.length)));
        }
    }

    private static int grown(int capacity) {
        return (int) Math.min(Integer.MAX_VALUE - 8L, capacity * 2L);
    }
}
