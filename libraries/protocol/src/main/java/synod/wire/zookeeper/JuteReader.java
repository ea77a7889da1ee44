package synod.wire.zookeeper;

import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/**
 * Reads the primitive types of ZooKeeper's encoding from one frame. All numbers are big-endian. A buffer or a string is
 * a length and its bytes. A vector is a count and its elements. A length or count of -1 means null. Results are slices
 * of the frame. The reader checks lengths against the frame before it allocates memory, and error messages contain the
 * name of the field.
 */
final class JuteReader {
    private final Bytes frame;
    private final ByteReader in;

    JuteReader(Bytes frame) {
        this.frame = frame;
        this.in = new ByteReader(frame);
    }

    int remaining() {
        return in.remaining();
    }

    int position() {
        return frame.length() - in.remaining();
    }

    /** Returns the bytes from {@code start}, an earlier {@link #position()}, to the current position. */
    Bytes since(int start) {
        return frame.slice(start, position() - start);
    }

    boolean readBoolean(String field) throws MalformedBytesException {
        require(1, field);
        return in.readBoolean();
    }

    /** Reads an unsigned byte. */
    int readByte(String field) throws MalformedBytesException {
        require(1, field);
        return in.readByte() & 0xff;
    }

    int readInt(String field) throws MalformedBytesException {
        require(Integer.BYTES, field);
        return in.readInt();
    }

    long readLong(String field) throws MalformedBytesException {
        require(Long.BYTES, field);
        return in.readLong();
    }

    /** Reads a buffer; null and empty differ. */
    @Nullable
    Bytes readBuffer(String field) throws MalformedBytesException {
        int length = readInt(field);
        if (length == -1) {
            return null;
        }
        if (length < 0) {
            throw new MalformedBytesException(field + " has the length " + length);
        }
        require(length, field);
        return in.readBytes(length);
    }

    /** Reads a string as UTF-8 bytes. It must not be null. */
    Bytes readText(String field) throws MalformedBytesException {
        Bytes text = readBuffer(field);
        if (text == null) {
            throw new MalformedBytesException(field + " is null");
        }
        return text;
    }

    /** Reads a string as UTF-8 bytes. Null becomes the empty string. */
    Bytes readTextOrEmpty(String field) throws MalformedBytesException {
        Bytes text = readBuffer(field);
        return text == null ? Bytes.EMPTY : text;
    }

    /**
     * Reads the count of a vector; -1 for null. Like ZooKeeper, it treats any other negative count as 0.
     *
     * @param smallest the minimum size of an element in bytes. A count that is too large for the rest of the frame is
     *     refused
     */
    int readCount(String field, int smallest) throws MalformedBytesException {
        int count = readInt(field);
        if (count < -1) {
            return 0;
        }
        if ((long) count * smallest > remaining()) {
            throw new MalformedBytesException(
                    field + " counts " + count + " elements, but only " + remaining() + " bytes follow");
        }
        return count;
    }

    private void require(int length, String field) throws MalformedBytesException {
        if (length > remaining()) {
            throw new MalformedBytesException(
                    field + " needs " + length + " bytes, but the frame has only " + remaining() + " left");
        }
    }
}
