package synod.service.zookeeper.session;

import java.util.ArrayList;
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
 * @param key the source's key for passwords without a hash; only a complete list has it
 */
public record SessionRows(boolean isComplete, long created, Bytes key, List<Item> items) {
    /** No change. */
    public static final SessionRows NONE = new SessionRows(false, 0, Bytes.EMPTY, List.of());

    /** A complete list without sessions. */
    public static final SessionRows EMPTY = new SessionRows(true, 0, Bytes.EMPTY, List.of());

    private static final long MAX_CREATED = 1L << 48;

    /** The timeout of an item whose id is half of a hash. Releases with feature level 1 take it for an ended session that they do not have. */
    private static final int HALF_OF_HASH = -1;

    /**
     * One session.
     *
     * @param timeoutMillis 0 if the session has ended
     * @param isImported true if it has the password that Apache ZooKeeper computes
     */
    public record Item(long id, int timeoutMillis, boolean isImported, PasswordHash hash) {
        /** Creates an item for a session whose password follows from its id. */
        public Item(long id, int timeoutMillis, boolean isImported) {
            this(id, timeoutMillis, isImported, PasswordHash.NONE);
        }
    }

    /** Returns the rows as a release with feature level 1 understands them. */
    public SessionRows withoutHashes() {
        return new SessionRows(
                isComplete,
                created,
                key,
                items.stream()
                        .map(item -> new Item(item.id, item.timeoutMillis, item.isImported))
                        .toList());
    }

    /**
     * Writes {@code 0:1} for no change, or {@code 1:1 complete:1 created:8 key:sized count:4 (id:8 timeout:4 imported:1)*}. A hash
     * follows its session as two further items.
     */
    public void write(ByteWriter out) {
        out.writeBoolean(isComplete || !items.isEmpty());
        if (isComplete || !items.isEmpty()) {
            out.writeBoolean(isComplete);
            out.writeLong(created);
            out.writeSized(key);
            out.writeList(split(items), (item, to) -> {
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
                joined(in.readList(from -> new Item(from.readLong(), from.readInt(), from.readBoolean()))));
        // A snapshot cannot hold these values.
        if (rows.created > MAX_CREATED || rows.items.stream().anyMatch(item -> item.id == Long.MIN_VALUE)) {
            throw new MalformedBytesException("an impossible number or id of sessions");
        }
        return rows;
    }

    private static List<Item> split(List<Item> items) {
        List<Item> parts = new ArrayList<>(items.size());
        for (Item item : items) {
            parts.add(item);
            if (!item.hash.isNone()) {
                parts.add(new Item(item.hash.high(), HALF_OF_HASH, false));
                parts.add(new Item(item.hash.low(), HALF_OF_HASH, false));
            }
        }
        return parts;
    }

    private static List<Item> joined(List<Item> parts) {
        List<Item> items = new ArrayList<>();
        int at = 0;
        while (at < parts.size()) {
            Item item = parts.get(at++);
            if (at + 1 < parts.size()
                    && parts.get(at).timeoutMillis == HALF_OF_HASH
                    && parts.get(at + 1).timeoutMillis == HALF_OF_HASH) {
                PasswordHash hash = new PasswordHash(parts.get(at).id, parts.get(at + 1).id);
                item = new Item(item.id, item.timeoutMillis, item.isImported, hash);
                at += 2;
            }
            items.add(item);
        }
        return items;
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return items.size() + " sessions";
    }
}
