package synod.session;

import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/**
 * Sessions that a source sends to its mirror.
 *
 * @param isComplete true if all other sessions have ended
 * @param created the number of sessions that the source has created
 * @param key the source's key for passwords; only a complete list has it
 */
public record SessionRows(boolean isComplete, long created, Bytes key, List<Item> items) {
    /** No change. */
    public static final SessionRows NONE = new SessionRows(false, 0, Bytes.EMPTY, List.of());

    /** A complete list without sessions. */
    public static final SessionRows EMPTY = new SessionRows(true, 0, Bytes.EMPTY, List.of());

    private static final long MAX_CREATED = 1L << 48;

    /**
     * One session.
     *
     * @param timeoutMillis 0 if the session has ended
     * @param isImported true if it has the password that Apache ZooKeeper computes
     */
    public record Item(long id, int timeoutMillis, boolean isImported) {}

    /** Writes {@code 0:1} for no change, or {@code 1:1 complete:1 created:8 key:sized count:4 (id:8 timeout:4 imported:1)*}. */
    public void write(ByteWriter out) {
        out.writeBoolean(isComplete || !items.isEmpty());
        if (isComplete || !items.isEmpty()) {
            out.writeBoolean(isComplete);
            out.writeLong(created);
            out.writeSized(key);
            out.writeList(items, (item, to) -> {
                to.writeLong(item.id);
                to.writeInt(item.timeoutMillis);
                to.writeBoolean(item.isImported);
            });
        }
    }

    /** Reads the bytes of {@link #write}. */
    public static SessionRows read(ByteReader in) throws MalformedBytesException {
        if (!in.readBoolean()) {
            return NONE;
        }
        SessionRows rows = new SessionRows(
                in.readBoolean(),
                in.readLong(),
                in.readSized(),
                in.readList(from -> new Item(from.readLong(), from.readInt(), from.readBoolean())));
        // A snapshot cannot hold these values.
        if (rows.created > MAX_CREATED || rows.items.stream().anyMatch(item -> item.id == Long.MIN_VALUE)) {
            throw new MalformedBytesException("an impossible number or id of sessions");
        }
        return rows;
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return items.size() + " sessions";
    }
}
