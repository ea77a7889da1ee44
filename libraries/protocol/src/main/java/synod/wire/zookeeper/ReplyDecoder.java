package synod.wire.zookeeper;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Stat;

/**
 * Reads replies and events as a client, the inverse of {@link ReplyEncoder}. {@link #wrap(Bytes)} reads the header of a
 * frame; the other methods then read the record behind the header, field by field. Can be reused for the next frame.
 */
public final class ReplyDecoder {
    private final ByteReader in = new ByteReader(Bytes.EMPTY);
    private int xid;
    private long zxid;
    private int error;

    /**
     * Event of a watch.
     *
     * @param type number of a {@link synod.tree.EventType}, or another number if the server is not Synod
     */
    public record WatchEvent(int type, String path) {}

    /**
     * Result of one part of a multi.
     *
     * @param error number of an {@link synod.tree.ErrorCode}, 0 for success; unknown numbers are possible
     * @param path path of a created znode, otherwise null
     * @param stat null if this kind of operation does not return it
     */
    public record PartResult(
            int error, @Nullable String path, @Nullable Stat stat) {}

    /** Reads one element of a list. */
    public interface Element<T> {
        /** Reads the fields of the element in their order. */
        T read(ReplyDecoder in) throws MalformedBytesException;
    }

    /** Reads the header of a frame, which is given without its length. */
    public void wrap(Bytes frame) throws MalformedBytesException {
        wrap(frame.array(), frame.offset(), frame.length());
    }

    /** Reads the header of a frame, which is given without its length. */
    public void wrap(byte[] array, int offset, int length) throws MalformedBytesException {
        in.wrap(array, offset, length);
        xid = in.readInt();
        zxid = in.readLong();
        error = in.readInt();
    }

    /** Returns the number of the request, or one of {@link Xid}. */
    public int xid() {
        return xid;
    }

    /** Returns the last zxid that the server had applied when it replied; for an event, the zxid of the change. */
    public long zxid() {
        return zxid;
    }

    /** Returns 0, or the number of an error. A reply with an error usually has no record. */
    public int error() {
        return error;
    }

    /** Returns true if the reply has further bytes. */
    public boolean hasMore() {
        return in.remaining() > 0;
    }

    /** Reads an int. */
    public int readInt() throws MalformedBytesException {
        return in.readInt();
    }

    /** Reads a long. */
    public long readLong() throws MalformedBytesException {
        return in.readLong();
    }

    /** Reads a buffer; null and empty differ. */
    public @Nullable Bytes readBuffer() throws MalformedBytesException {
        int length = in.readInt();
        return length == -1 ? null : in.readBytes(length);
    }

    /** Reads a string; null becomes the empty string. */
    public String readString() throws MalformedBytesException {
        Bytes text = readBuffer();
        return text == null ? "" : new String(text.array(), text.offset(), text.length(), StandardCharsets.UTF_8);
    }

    /** Reads a Stat. */
    public Stat readStat() throws MalformedBytesException {
        return new Stat(
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readLong());
    }

    /** Reads a list; null becomes the empty list. */
    public <T> List<T> readList(Element<T> element) throws MalformedBytesException {
        int count = in.readInt();
        // Each element has at least one int.
        if ((long) count * Integer.BYTES > in.remaining()) {
            throw new MalformedBytesException(count + " elements with " + in.remaining() + " bytes left");
        }
        List<T> list = new ArrayList<>(Math.max(count, 0));
        for (int i = 0; i < count; i++) {
            list.add(element.read(this));
        }
        return list;
    }

    /** Reads the event of a watch, whose xid is {@link Xid#NOTIFICATION}. */
    public WatchEvent readEvent() throws MalformedBytesException {
        int type = in.readInt();
        // The state of the client's connection is always "connected".
        in.readInt();
        return new WatchEvent(type, readString());
    }

    /** Reads the results of a multiRead whose parts have one type. The result of a failed part is empty. */
    public <T> List<Optional<T>> readMultiRead(Element<T> part) throws MalformedBytesException {
        List<Optional<T>> results = new ArrayList<>();
        while (true) {
            boolean hasFailed = in.readInt() == OpCode.ERROR;
            boolean isEnd = in.readBoolean();
            in.readInt();
            if (isEnd) {
                return results;
            }
            if (hasFailed) {
                in.readInt();
            }
            results.add(hasFailed ? Optional.empty() : Optional.of(part.read(this)));
        }
    }

    /** Reads the results of a multi. */
    public List<PartResult> readMulti() throws MalformedBytesException {
        List<PartResult> results = new ArrayList<>();
        while (true) {
            int type = in.readInt();
            boolean isEnd = in.readBoolean();
            in.readInt();
            if (isEnd) {
                return results;
            }
            results.add(
                    switch (type) {
                        case OpCode.ERROR -> new PartResult(in.readInt(), null, null);
                        case OpCode.CREATE -> new PartResult(0, readString(), null);
                        case OpCode.CREATE2 -> new PartResult(0, readString(), readStat());
                        case OpCode.SET_DATA -> new PartResult(0, null, readStat());
                        case OpCode.DELETE, OpCode.CHECK -> new PartResult(0, null, null);
                        default -> throw new MalformedBytesException("a multi has a result of type " + type);
                    });
        }
    }
}
