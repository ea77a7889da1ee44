package synod.session;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.tree.Hash64;

/**
 * The replicated table of all open sessions. Every server has the same table after the same log. It stores the timeout
 * and the attachment of each session. The attachment is a number that identifies the server and the connection that the
 * session belongs to. The last attachment counts.
 */
public final class Sessions {
    /** The length of a password in bytes. */
    public static final int PASSWORD_SIZE = 16;

    /** The key for passwords of an ensemble with servers of Apache ZooKeeper. Its servers give the ids. */
    public static final Bytes ZOOKEEPER_SECRET = Bytes.wrap("Apache ZooKeeper".getBytes(StandardCharsets.US_ASCII));

    /**
     * The high byte of every id. It differs from the marks for containers (0x80) and for znodes with a time to live
     * (0xff).
     */
    private static final long HIGH_BYTE = 0x01L << 56;

    /** The high byte of the ids from {@link #createPortable}. */
    private static final long PORTABLE = 0x7fL << 56;

    /** The bits of an id that depend on the ensemble. With 15 bits, two ensembles usually have different ids. */
    private static final long ENSEMBLE_MASK = 0x7fffL << 40;

    /** The mark of an imported session in its timeout. Its password is that of ZooKeeper. */
    private static final int IMPORTED = Integer.MIN_VALUE;

    private final byte[] secret;
    private final boolean isZooKeeper;
    private final long firstId;
    private final SessionIndex slots = new SessionIndex();
    private int[] timeouts = new int[slots.capacity()];
    private long[] attachments = new long[slots.capacity()];
    private Bytes key = Bytes.EMPTY;
    private long created;
    private long digest = Hash64.SEED;

    /** @param secret the key for passwords, the same on every server of the ensemble */
    public Sessions(Bytes secret) {
        this.secret = secret.toArray();
        this.isZooKeeper = secret.equals(ZOOKEEPER_SECRET);
        firstId = HIGH_BYTE | (Hash64.fold(Hash64.SEED, this.secret, 0, this.secret.length) & ENSEMBLE_MASK);
    }

    /**
     * Creates a session and returns its id. An id is never 0 and never used twice, and its high byte is neither 0x80
     * nor 0xff. It depends on the number of sessions created before.
     */
    public long create(int timeoutMillis, long attachment, long zxid) {
        long id;
        do {
            created++;
            id = firstId + created;
            // An imported session can have any id.
        } while (slots.find(id) >= 0);
        put(id, timeoutMillis, attachment);
        fold(1, zxid, id, timeoutMillis, attachment);
        return id;
    }

    /**
     * Adds a session whose id a server of Apache ZooKeeper has given. If it exists, only its timeout changes. The client
     * continues the session with the password from that server.
     */
    public void open(long id, int timeoutMillis, long attachment, long zxid) {
        int slot = slots.find(id);
        if (slot >= 0) {
            setTimeout(slot, timeoutMillis);
        } else {
            created++;
            put(id, isZooKeeper ? timeoutMillis : timeoutMillis | IMPORTED, attachment);
        }
        fold(5, zxid, id, timeoutMillis, attachment);
    }

    /**
     * Creates a session that servers of Apache ZooKeeper can continue, and returns its id. Its password is theirs. The id
     * comes from the zxid, because the number of created sessions does not survive a switch of the protocol.
     */
    public long createPortable(int timeoutMillis, long attachment, long zxid) {
        long id = PORTABLE | zxid;
        while (contains(id)) {
            id++;
        }
        open(id, timeoutMillis, attachment, zxid);
        return id;
    }

    /** Moves a session to another connection and changes its timeout. Returns false if the session does not exist. */
    public boolean attach(long id, int timeoutMillis, long attachment, long zxid) {
        int slot = slots.find(id);
        if (slot >= 0) {
            setTimeout(slot, timeoutMillis);
            attachments[slot] = attachment;
        }
        fold(2, zxid, id, timeoutMillis, attachment);
        return slot >= 0;
    }

    /** Ends a session. Returns false if it does not exist. */
    public boolean close(long id, long zxid) {
        boolean lived = slots.remove(id) >= 0;
        fold(3, zxid, id, lived ? 1 : 0, 0);
        return lived;
    }

    private void setTimeout(int slot, int timeoutMillis) {
        timeouts[slot] = (timeouts[slot] & IMPORTED) | timeoutMillis;
    }

    private void put(long id, int timeoutMillis, long attachment) {
        int slot = slots.add(id);
        if (slots.capacity() > timeouts.length) {
            timeouts = Arrays.copyOf(timeouts, slots.capacity());
            attachments = Arrays.copyOf(attachments, slots.capacity());
        }
        timeouts[slot] = timeoutMillis;
        attachments[slot] = attachment;
    }

    /**
     * Adds a session that was local to one server, with its id.
     *
     * @return false if the id is not the id of a local session, or is in use
     */
    public boolean adopt(long id, int timeoutMillis, long attachment, long zxid) {
        boolean isNew = LocalSessions.isLocalId(id) && slots.find(id) < 0;
        if (isNew) {
            // It counts as created, because the loader refuses snapshots with more sessions than were created.
            created++;
            put(id, timeoutMillis, attachment);
            fold(4, zxid, id, timeoutMillis, attachment);
        }
        return isNew;
    }

    private void fold(int kind, long zxid, long id, long timeout, long attachment) {
        digest = Hash64.fold(
                Hash64.fold(Hash64.fold(Hash64.fold(Hash64.fold(digest, kind), zxid), id), timeout), attachment);
    }

    /** Returns true if the session exists. */
    public boolean contains(long id) {
        return slots.find(id) >= 0;
    }

    /** Returns the timeout in milliseconds, or -1 if the session does not exist. */
    public int timeoutMillis(long id) {
        int slot = slots.find(id);
        return slot < 0 ? -1 : timeouts[slot] & ~IMPORTED;
    }

    /** Returns the attachment that the last create or attach set, or -1 if the session does not exist. */
    public long attachment(long id) {
        int slot = slots.find(id);
        return slot < 0 ? -1 : attachments[slot];
    }

    /**
     * Returns the password of an id, whether or not the session exists: the first 16 bytes of SHA-256 of secret and id.
     */
    public Bytes password(long id) {
        int slot = slots.find(id);
        if (isZooKeeper || (slot >= 0 && (timeouts[slot] & IMPORTED) != 0)) {
            return ZooKeeperPassword.of(id);
        }
        MessageDigest sha;
        try {
            sha = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new InvariantViolationException("this Java platform has no SHA-256: " + e.getMessage());
        }
        sha.update(secret);
        sha.update(key.toArray());
        sha.update(ByteBuffer.allocate(Long.BYTES).putLong(id).flip());
        return Bytes.wrap(Arrays.copyOf(sha.digest(), PASSWORD_SIZE));
    }

    /** Adds a key of this ensemble to the secret. This changes the passwords of all sessions except imported and portable ones. */
    public void useKey(Bytes ensembleKey) {
        key = Bytes.wrap(ensembleKey.toArray());
    }

    /** Returns the key of this ensemble, which {@link #snapshot} does not contain; empty if there is none. */
    public Bytes key() {
        return key;
    }

    /** Returns true if these bytes are the password of the id. The duration does not depend on the first difference. */
    public boolean isPassword(long id, Bytes offered) {
        return MessageDigest.isEqual(password(id).array(), offered.toArray());
    }

    /** Returns true if a session has come from Apache ZooKeeper, and these bytes are the password that it had there. */
    public boolean wasPassword(long id, Bytes offered) {
        return !wasGiven(id) && MessageDigest.isEqual(ZooKeeperPassword.of(id).toArray(), offered.toArray());
    }

    /** Returns the number of sessions. */
    public int size() {
        return slots.size();
    }

    /** Returns the ids of all sessions, ascending. */
    public long[] ids() {
        long[] ids = new long[slots.size()];
        int count = 0;
        for (int slot = 0; slot < slots.bound(); slot++) {
            if (slots.id(slot) != 0) {
                ids[count++] = slots.id(slot);
            }
        }
        Arrays.sort(ids);
        return ids;
    }

    /**
     * Returns 64 bits that depend on every create, attach and close so far, on refused ones too, and on their order.
     */
    public long digest() {
        return digest;
    }

    /**
     * Returns a snapshot of the current table. It can be written while the table changes. {@link SessionsLoader} reads
     * it.
     */
    public Snapshot snapshot() {
        return new Snapshot(this);
    }

    /** Returns all sessions, for a mirror. */
    public SessionRows rows() {
        return new SessionRows(
                true, created, key, Arrays.stream(ids()).mapToObj(this::item).toList());
    }

    /** Returns a session that has begun or ended, for a mirror. */
    public SessionRows rows(long id) {
        return new SessionRows(false, created, Bytes.EMPTY, List.of(item(id)));
    }

    private SessionRows.Item item(long id) {
        int slot = slots.find(id);
        return new SessionRows.Item(id, Math.max(0, timeoutMillis(id)), slot >= 0 && (timeouts[slot] & IMPORTED) != 0);
    }

    /**
     * Takes the sessions of a source. None of them is attached to a connection.
     *
     * @param ended receives the sessions that do not exist any more
     */
    public void copy(SessionRows rows, LongConsumer ended) {
        if (!rows.isComplete() && rows.items().isEmpty()) {
            return;
        }
        long[] replaced = rows.isComplete()
                ? ids()
                : rows.items().stream()
                        .mapToLong(SessionRows.Item::id)
                        .filter(this::contains)
                        .toArray();
        for (long id : replaced) {
            close(id, 0);
        }
        if (rows.isComplete()) {
            useKey(rows.key());
        }
        created = Math.max(created, rows.created());
        for (SessionRows.Item item : rows.items()) {
            if (item.timeoutMillis() > 0 && item.id() != 0) {
                boolean isImported = item.isImported() || isFuture(item.id());
                restoreSession(item.id(), item.timeoutMillis() | (isImported ? IMPORTED : 0), 0);
                fold(6, created, item.id(), item.timeoutMillis(), 0);
            }
        }
        created = Math.max(created, size());
        Arrays.stream(replaced).filter(id -> !contains(id)).forEach(ended);
    }

    /** Leaves out this many ids. A lost source may have given them to clients, with the same passwords. */
    public void skipIds(long count) {
        created += count;
    }

    /** Returns true if {@link #create} has passed this id. Its session is open, or it has ended. */
    public boolean wasGiven(long id) {
        return id > firstId && id <= firstId + created;
    }

    /** Returns true if {@link #create} can give this id later. Only an imported session may have it now. */
    private boolean isFuture(long id) {
        return (id ^ firstId) >>> 40 == 0 && !wasGiven(id);
    }

    /** Sets the counters of a snapshot, for a loader. */
    void restore(long restoredCreated, long restoredDigest) {
        created = restoredCreated;
        digest = restoredDigest;
    }

    /** Adds a session of a snapshot, for a loader. Returns false if it exists or if its id is not given yet. */
    boolean restoreSession(long id, int timeoutMillis, long attachment) {
        boolean isPossible = isZooKeeper || (timeoutMillis & IMPORTED) != 0 || !isFuture(id);
        if (!isPossible || slots.find(id) >= 0) {
            return false;
        }
        put(id, timeoutMillis, attachment);
        return true;
    }

    /**
     * A frozen copy of the table. Format, version 1, big-endian:
     *
     * <pre>
     *  "SYNS" | version 4 | begun so far 8 | running digest 8 | count 4
     *  count x (id 8 | timeout in milliseconds 4 | attachment 8), ids ascending;
     *           the timeout of an imported session has its highest bit set
     *  digest of all of this 8
     * </pre>
     */
    public static final class Snapshot {
        static final int MAGIC = 0x5359_4e53;
        static final int VERSION = 1;
        static final int HEADER_SIZE = 28;
        static final int SESSION_SIZE = 20;

        private static final int MOST_AT_ONCE = 3000;

        private final long[] ids;
        private final int[] timeouts;
        private final long[] attachments;
        private final byte[] header;
        private long check = Hash64.SEED;
        private int written = -1;
        private boolean isComplete;

        private Snapshot(Sessions sessions) {
            ids = sessions.ids();
            timeouts = new int[ids.length];
            attachments = new long[ids.length];
            for (int i = 0; i < ids.length; i++) {
                int slot = sessions.slots.find(ids[i]);
                timeouts[i] = sessions.timeouts[slot];
                attachments[i] = sessions.attachments[slot];
            }
            header = ByteBuffer.allocate(HEADER_SIZE)
                    .putInt(MAGIC)
                    .putInt(VERSION)
                    .putLong(sessions.created)
                    .putLong(sessions.digest)
                    .putInt(ids.length)
                    .array();
        }

        /** Writes at most {@code limit} more sessions. Returns true if the snapshot is complete. */
        public boolean write(int limit, Consumer<Bytes> sink) {
            if (written < 0) {
                written = 0;
                hand(header, sink);
            }
            int left = limit;
            while (left > 0 && written < ids.length) {
                int count = Math.min(Math.min(left, MOST_AT_ONCE), ids.length - written);
                ByteBuffer block = ByteBuffer.allocate(count * SESSION_SIZE);
                for (int i = written; i < written + count; i++) {
                    block.putLong(ids[i]).putInt(timeouts[i]).putLong(attachments[i]);
                }
                written += count;
                left -= count;
                hand(block.array(), sink);
            }
            if (written == ids.length && !isComplete) {
                isComplete = true;
                sink.accept(Bytes.wrap(
                        ByteBuffer.allocate(Long.BYTES).putLong(check).array()));
            }
            return isComplete;
        }

        private void hand(byte[] block, Consumer<Bytes> sink) {
            for (byte b : block) {
                check = Hash64.fold(check, b);
            }
            sink.accept(Bytes.wrap(block));
        }
    }
}
