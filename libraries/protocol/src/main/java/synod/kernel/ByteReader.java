package synod.kernel;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads big-endian values one after the other and never beyond the end: what is missing is {@link MalformedBytesException}. Slices are
 * not copied. Not for use by several threads at once.
 */
public final class ByteReader {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private byte[] array;
    private int position;
    private int end;

    /** Reads all of {@code bytes}. */
    public ByteReader(Bytes bytes) {
        array = bytes.array();
        position = bytes.offset();
        end = bytes.offset() + bytes.length();
    }

    /** Starts again with other bytes. */
    public void wrap(Bytes bytes) {
        wrap(bytes.array(), bytes.offset(), bytes.length());
    }

    /** Starts again with a part of an array, which must stay unchanged while it is read. */
    public void wrap(byte[] newArray, int offset, int length) {
        java.util.Objects.checkFromIndexSize(offset, length, newArray.length);
        array = newArray;
        position = offset;
        end = offset + length;
    }

    /** Returns the number of bytes that were not read yet. */
    public int remaining() {
        return end - position;
    }

    /** Reads one byte, 0 to 255. */
    public int readByte() throws MalformedBytesException {
        need(1);
        return array[position++] & 0xff;
    }

    /** Returns the next byte, 0 to 255, and does not pass it. */
    public int peekByte() throws MalformedBytesException {
        need(1);
        return array[position] & 0xff;
    }

    /** Reads one byte; any but zero is true. */
    public boolean readBoolean() throws MalformedBytesException {
        return readByte() != 0;
    }

    /** Reads four bytes. */
    public int readInt() throws MalformedBytesException {
        need(Integer.BYTES);
        int value = (int) INT.get(array, position);
        position += Integer.BYTES;
        return value;
    }

    /** Reads eight bytes. */
    public long readLong() throws MalformedBytesException {
        need(Long.BYTES);
        long value = (long) LONG.get(array, position);
        position += Long.BYTES;
        return value;
    }

    /** The next {@code count} bytes, as a slice. */
    public Bytes readBytes(int count) throws MalformedBytesException {
        if (count < 0) {
            throw new MalformedBytesException("a negative length: " + count);
        }
        need(count);
        Bytes bytes = Bytes.wrap(array, position, count);
        position += count;
        return bytes;
    }

    /** An int length and that many bytes, as a slice. */
    public Bytes readSized() throws MalformedBytesException {
        return readBytes(readInt());
    }

    /**
     * The number of elements that follow.
     *
     * @param smallest the fewest bytes one element can have; a count that cannot fit is refused before anything is
     *     allocated for it
     */
    public int readCount(int smallest) throws MalformedBytesException {
        int count = readInt();
        if (count < 0 || (long) count * smallest > remaining()) {
            throw new MalformedBytesException("a count of " + count + " with " + remaining() + " bytes left");
        }
        return count;
    }

    /** Reads the bytes of {@link ByteWriter#writeText}. */
    public String readText() throws MalformedBytesException {
        Bytes text = readSized();
        return new String(text.array(), text.offset(), text.length(), StandardCharsets.UTF_8);
    }

    /** Reads the byte of {@link ByteWriter#writeConstant}. {@code all} lists the constants in their order. */
    public <T> T readConstant(List<T> all) throws MalformedBytesException {
        int index = readByte();
        if (index >= all.size()) {
            throw new MalformedBytesException("number " + index + " is none of " + all);
        }
        return all.get(index);
    }

    /**
     * Reader of one element of a list. It must read at least one byte.
     *
     * @param <T> the element
     */
    public interface Element<T> {
        /** Reads the element. */
        T read(ByteReader in) throws MalformedBytesException;
    }

    /** Reads the bytes of {@link ByteWriter#writeList}. The list is immutable. */
    public <T> List<T> readList(Element<T> element) throws MalformedBytesException {
        List<T> list = new ArrayList<>();
        for (int left = readCount(1); left > 0; left--) {
            list.add(element.read(this));
        }
        return List.copyOf(list);
    }

    /** Passes over {@code count} bytes. */
    public void skip(int count) throws MalformedBytesException {
        if (count < 0) {
            throw new MalformedBytesException("a negative length: " + count);
        }
        need(count);
        position += count;
    }

    /** Refuses what follows the last field. */
    public void end() throws MalformedBytesException {
        if (position != end) {
            throw new MalformedBytesException(remaining() + " bytes too many");
        }
    }

    private void need(int count) throws MalformedBytesException {
        if (end - position < count) {
            throw new MalformedBytesException(count + " bytes expected, " + (end - position) + " left");
        }
    }
}
