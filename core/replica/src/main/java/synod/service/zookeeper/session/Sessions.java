package synod.service.zookeeper.session;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import synod.kernel.Bytes;
import synod.tree.Hash64;

/**
 * The replicated table of all open sessions. Every server has the same table after the same log. It stores the timeout
 * and the attachment of each session. The attachment is a number that identifies the server and the connection that the
 * session belongs to. The last attachment counts.
 *
 * <p>A session has a random password, of which the table stores the hash. Sessions without a hash come from feature level 1 or from
 * Apache ZooKeeper, or must be able to return to it. Their passwords follow from their ids. On the way back to ZAB, a session has both
 * passwords for some time, see {@link #onPasswordShown}.
 */
public final class Sessions {
    /** The length of a password in bytes. */
    public static final int PASSWORD_SIZE = 16;

    /** The key for passwords of an ensemble with servers of Apache ZooKeeper. Its servers give the ids. */
    public static final Bytes ZOOKEEPER_SECRET = Bytes.wrap("Apache ZooKeeper".getBytes(StandardCharsets.US_ASCII));

    /**
     * The high byte of ids without a range. It differs from the marks for containers (0x80) and for znodes with a time to live
     * (0xff).
     */
    private static final long HIGH_BYTE = 0x01L << 56;

    /** The high byte of the ids from {@link #createPortable}. */
    private static final long PORTABLE = 0x7fL << 56;

    /** The high byte of the ids with a range. Then follow 24 bits of the range, and 32 bits of the number of created sessions. */
    private static final long RANGED = 0x7eL << 56;

    private static final long BELOW_HIGH_BYTE = (1L << 56) - 1;

    /** The bits of an id without a range that depend on the secret. */
    private static final long ENSEMBLE_MASK = 0x7fffL << 40;

    /** The mark of an imported session in its timeout. It has the password of ZooKeeper, also if it has a hash. */
    private static final int IMPORTED = Integer.MIN_VALUE;

    /** The mark of a revoked session in its attachment. */
    private static final long REVOKED = Long.MIN_VALUE;

    /** The mark of a silent session in its attachment. */
    private static final long SILENT = REVOKED >>> 1;

    private final byte[] secret;
    private final boolean isZooKeeper;
    private final long firstId;
    private final SessionIndex slots = new SessionIndex();
    private int[] timeouts = new int[slots.capacity()];
    private long[] attachments = new long[slots.capacity()];

    /** The two halves of the {@link PasswordHash} of each slot. */
    private long[] hashes = new long[2 * slots.capacity()];

    private Bytes key = Bytes.EMPTY;
    private int hashCount;
    private long created;
    private long digest = Hash64.SEED;

    /** @param secret the constant from which ids without a range, and passwords without a hash, are derived */
    public Sessions(Bytes secret) {
        this.secret = secret.toArray();
        this.isZooKeeper = secret.equals(ZOOKEEPER_SECRET);
        firstId = HIGH_BYTE | (Hash64.fold(Hash64.SEED, this.secret, 0, this.secret.length) & ENSEMBLE_MASK);
    }

    /**
     * Creates a session and returns its id. An id is never 0, and its high byte is neither 0x80 nor 0xff.
     *
     * @param range random bits for the id. An ensemble that begins with older data, or with none, thus gives other ids
     */
    public long create(int timeoutMillis, long attachment, long zxid, int range, PasswordHash hash) {
        long id;
        do {
            created++;
            id = RANGED | bitsOf(range) | (created & 0xffff_ffffL);
        } while (contains(id));
        put(id, timeoutMillis, attachment, hash);
        fold(1, zxid, id, timeoutMillis, attachment);
        fold(hash);
        return id;
    }

    private static long bitsOf(int range) {
        return ((long) range << Integer.SIZE) & BELOW_HIGH_BYTE;
    }

    /** Creates a session as feature level 1 does: the id depends only on the number of sessions created before. */
    public long create(int timeoutMillis, long attachment, long zxid) {
        long id;
        do {
            created++;
            id = firstId + created;
            // An imported session can have any id.
        } while (slots.find(id) >= 0);
        put(id, timeoutMillis, attachment, PasswordHash.NONE);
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
            put(id, isZooKeeper ? timeoutMillis : timeoutMillis | IMPORTED, attachment, PasswordHash.NONE);
        }
        fold(5, zxid, id, timeoutMillis, attachment);
    }

    /**
     * Creates a session with an id that servers of Apache ZooKeeper can continue, and returns it. The id
     * comes from the zxid, because the number of created sessions does not survive a switch of the protocol.
     *
     * @param range random bits for the id; 0 at feature level 1
     * @param hash none for the password of Apache ZooKeeper
     */
    public long createPortable(int timeoutMillis, long attachment, long zxid, int range, PasswordHash hash) {
        long id = PORTABLE | (zxid ^ bitsOf(range));
        while (contains(id)) {
            id++;
        }
        if (hash.isNone()) {
            open(id, timeoutMillis, attachment, zxid);
        } else {
            created++;
            put(id, timeoutMillis, attachment, hash);
            fold(1, zxid, id, timeoutMillis, attachment);
            fold(hash);
        }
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

    /** Gives all sessions an attachment that no connection has, so that earlier requests have no effect. */
    public void detachAll(long unused) {
        for (int slot = 0; slot < slots.bound(); slot++) {
            attachments[slot] = unused | (attachments[slot] & REVOKED);
        }
        fold(10, 0, 0, 0, unused);
    }

    /**
     * Takes the next step from a random password to that of Apache ZooKeeper. First a session gets that password in addition, because
     * the reply with it can be lost. It loses the random one when its client shows the other. No step is taken back: the client may
     * have stored the new password.
     *
     * @param shown has passed {@link #isPassword}
     * @param mayBegin true on the way back to ZAB
     */
    public void onPasswordShown(long id, PasswordHash shown, boolean mayBegin) {
        PasswordHash stored = hash(id);
        if (stored.isNone()) {
            return;
        }
        int slot = slots.find(id);
        if (!shown.matches(stored)) {
            Arrays.fill(hashes, 2 * slot, 2 * slot + 2, 0);
            hashCount--;
            fold(8, 0, id, 0, 0);
        } else if (mayBegin) {
            timeouts[slot] |= IMPORTED;
            fold(7, 0, id, 0, 0);
        }
    }

    /** Ends a session. Returns false if it does not exist. */
    public boolean close(long id, long zxid) {
        hashCount -= hash(id).isNone() ? 0 : 1;
        boolean lived = slots.remove(id) >= 0;
        fold(3, zxid, id, lived ? 1 : 0, 0);
        return lived;
    }

    private void setTimeout(int slot, int timeoutMillis) {
        timeouts[slot] = (timeouts[slot] & IMPORTED) | timeoutMillis;
    }

    private void put(long id, int timeoutMillis, long attachment, PasswordHash hash) {
        int slot = slots.add(id);
        if (slots.capacity() > timeouts.length) {
            timeouts = Arrays.copyOf(timeouts, slots.capacity());
            attachments = Arrays.copyOf(attachments, slots.capacity());
            hashes = Arrays.copyOf(hashes, 2 * slots.capacity());
        }
        hashCount += hash.isNone() ? 0 : 1;
        hashes[2 * slot] = hash.high();
        hashes[2 * slot + 1] = hash.low();
        timeouts[slot] = timeoutMillis;
        attachments[slot] = attachment;
    }

    /**
     * Adds a session that was local to one server, with its id.
     *
     * @return false if the id is not the id of a local session, or is in use
     */
    public boolean adopt(long id, int timeoutMillis, long attachment, long zxid, PasswordHash hash) {
        boolean isNew = LocalSessions.isLocalId(id) && slots.find(id) < 0;
        if (isNew) {
            // It counts as created, because the loader refuses snapshots with more sessions than were created.
            created++;
            if (!hash.isNone() && hash.matches(PasswordHash.of(ZooKeeperPassword.of(id)))) {
                // It has begun on the way back to ZAB, which must not wait for it.
                put(id, timeoutMillis | IMPORTED, attachment, PasswordHash.NONE);
            } else {
                put(id, timeoutMillis, attachment, hash);
            }
            fold(4, zxid, id, timeoutMillis, attachment);
            fold(hash);
        }
        return isNew;
    }

    private void fold(int kind, long zxid, long id, long timeout, long attachment) {
        digest = Hash64.fold(
                Hash64.fold(Hash64.fold(Hash64.fold(Hash64.fold(digest, kind), zxid), id), timeout), attachment);
    }

    private void fold(PasswordHash hash) {
        if (!hash.isNone()) {
            digest = Hash64.fold(Hash64.fold(digest, hash.high()), hash.low());
        }
    }

    /** Returns true if the ensemble can have servers of Apache ZooKeeper. */
    public boolean isZooKeeper() {
        return isZooKeeper;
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
        return slot < 0 ? -1 : attachments[slot] & ~(REVOKED | SILENT);
    }

    /**
     * Marks a session that must get no further connection. Its attachment and its timers stay, so it expires like that of a client behind
     * a broken link. Returns false if it does not exist, or has the mark already.
     */
    public boolean revoke(long id) {
        if (!contains(id) || isRevoked(id)) {
            return false;
        }
        attachments[slots.find(id)] |= REVOKED;
        fold(9, 0, id, 0, 0);
        return true;
    }

    /** Returns true if a session exists, and has the mark of {@link #revoke}. */
    public boolean isRevoked(long id) {
        int slot = slots.find(id);
        return slot >= 0 && (attachments[slot] & REVOKED) != 0;
    }

    /**
     * Marks a session whose own server may end it, until its next attachment. Returns false if it has another attachment, or has the mark
     * already.
     */
    public boolean markSilent(long id, long attachment) {
        if (!contains(id) || attachment(id) != attachment || isSilent(id)) {
            return false;
        }
        attachments[slots.find(id)] |= SILENT;
        fold(11, 0, id, 0, 0);
        return true;
    }

    /** Returns true if a session exists, and has the mark of {@link #markSilent}. */
    public boolean isSilent(long id) {
        int slot = slots.find(id);
        return slot >= 0 && (attachments[slot] & SILENT) != 0;
    }

    /** Returns the hash of a session's password; none if the password follows from the id, or if the session does not exist. */
    public PasswordHash hash(long id) {
        int slot = slots.find(id);
        return slot < 0 ? PasswordHash.NONE : new PasswordHash(hashes[2 * slot], hashes[2 * slot + 1]);
    }

    /** Returns the number of sessions with a hash. Their clients may lack the password that Apache ZooKeeper computes. */
    public int hashCount() {
        return hashCount;
    }

    /** Returns true if a session exists, and has only a random password. */
    public boolean isSecret(long id) {
        return !hash(id).isNone() && (timeouts[slots.find(id)] & IMPORTED) == 0;
    }

    /** Returns the password of a session that is not secret, whether or not it exists: the first 16 bytes of SHA-256 of secret and id. */
    public Bytes password(long id) {
        int slot = slots.find(id);
        if (isZooKeeper || (slot >= 0 && (timeouts[slot] & IMPORTED) != 0)) {
            return ZooKeeperPassword.of(id);
        }
        byte[] idBytes = ByteBuffer.allocate(Long.BYTES).putLong(id).array();
        return Bytes.wrap(Arrays.copyOf(PasswordHash.sha256(secret, key.toArray(), idBytes), PASSWORD_SIZE));
    }

    /** Adds a key of this ensemble to the secret. This changes the passwords without a hash, except imported and portable ones. */
    public void useKey(Bytes ensembleKey) {
        key = Bytes.wrap(ensembleKey.toArray());
    }

    /** Returns the key of this ensemble, which {@link #snapshot} does not contain; empty if there is none. */
    public Bytes key() {
        return key;
    }

    /** Returns true if these bytes are the password of the id. */
    public boolean isPassword(long id, Bytes offered) {
        return isPassword(id, PasswordHash.of(offered));
    }

    /** Returns true if this is the hash of the password of the id. */
    public boolean isPassword(long id, PasswordHash offered) {
        PasswordHash stored = hash(id);
        return (!stored.isNone() && offered.matches(stored))
                || (!isSecret(id) && offered.matches(PasswordHash.of(password(id))));
    }

    /** Returns true if a session has come from Apache ZooKeeper, and this is the hash of the password that it had there. */
    public boolean wasPassword(long id, PasswordHash offered) {
        return !wasCounted(id) && hash(id).isNone() && offered.matches(PasswordHash.of(ZooKeeperPassword.of(id)));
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

    /** Returns the shortest timeout of all sessions; 0 if there is none. */
    public int shortestTimeoutMillis() {
        int shortest = size() == 0 ? 0 : Integer.MAX_VALUE;
        for (int slot = 0; slot < slots.bound(); slot++) {
            if (slots.id(slot) != 0) {
                shortest = Math.min(shortest, timeoutMillis(slots.id(slot)));
            }
        }
        return shortest;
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
        return new SessionRows.Item(
                id, Math.max(0, timeoutMillis(id)), slot >= 0 && (timeouts[slot] & IMPORTED) != 0, hash(id));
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
                restoreSession(item.id(), item.timeoutMillis() | (isImported ? IMPORTED : 0), 0, item.hash());
                fold(6, created, item.id(), item.timeoutMillis(), 0);
                fold(item.hash());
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
        // The count in an id with a range can wrap around, so only the distance counts.
        return (id & ~BELOW_HIGH_BYTE) == RANGED ? (int) (created - id) >= 0 : wasCounted(id);
    }

    /** Returns true if this is an id without a range that was given. */
    private boolean wasCounted(long id) {
        return id > firstId && id <= firstId + created;
    }

    /** Returns true if a later session without a range can get this id. Only an imported session may have it now. */
    private boolean isFuture(long id) {
        return (id ^ firstId) >>> 40 == 0 && !wasCounted(id);
    }

    /** Sets the counters of a snapshot, for a loader. */
    void restore(long restoredCreated, long restoredDigest) {
        created = restoredCreated;
        digest = restoredDigest;
    }

    /** Adds a session of a snapshot, for a loader. Returns false if it exists or if its id is not given yet. */
    boolean restoreSession(long id, int timeoutMillis, long attachment, PasswordHash hash) {
        boolean isPossible = isZooKeeper || (timeoutMillis & IMPORTED) != 0 || !isFuture(id);
        if (!isPossible || slots.find(id) >= 0) {
            return false;
        }
        put(id, timeoutMillis, attachment, hash);
        return true;
    }

    /**
     * A frozen copy of the table. The format is big-endian. It has version 2 only if a session has a hash, because
     * releases with feature level 1 cannot read that version.
     *
     * <pre>
     *  "SYNS" | version 4 | begun so far 8 | running digest 8 | count 4
     *  count x (id 8 | timeout in milliseconds 4 | attachment 8 | in version 2: hash 16), ids ascending;
     *           the timeout of an imported session has its highest bit set, and so has the attachment of a revoked one;
     *           the attachment of a silent one has the next bit set
     *  digest of all of this 8
     * </pre>
     */
    public static final class Snapshot {
        static final int MAGIC = 0x5359_4e53;
        static final int VERSION = 1;
        static final int VERSION_WITH_HASHES = 2;
        static final int HEADER_SIZE = 28;
        static final int SESSION_SIZE = 20;
        static final int SESSION_SIZE_WITH_HASH = 36;

        private static final int MOST_AT_ONCE = 1800;

        private final long[] ids;
        private final int[] timeouts;
        private final long[] attachments;
        private final long[] hashes;
        private final boolean hasHashes;
        private final byte[] header;
        private long check = Hash64.SEED;
        private int written = -1;
        private boolean isComplete;

        private Snapshot(Sessions sessions) {
            ids = sessions.ids();
            timeouts = new int[ids.length];
            attachments = new long[ids.length];
            hashes = new long[2 * ids.length];
            long hashBits = 0;
            for (int i = 0; i < ids.length; i++) {
                int slot = sessions.slots.find(ids[i]);
                timeouts[i] = sessions.timeouts[slot];
                attachments[i] = sessions.attachments[slot];
                System.arraycopy(sessions.hashes, 2 * slot, hashes, 2 * i, 2);
                hashBits |= hashes[2 * i] | hashes[2 * i + 1];
            }
            hasHashes = hashBits != 0;
            header = ByteBuffer.allocate(HEADER_SIZE)
                    .putInt(MAGIC)
                    .putInt(hasHashes ? VERSION_WITH_HASHES : VERSION)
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
                ByteBuffer block = ByteBuffer.allocate(count * (hasHashes ? SESSION_SIZE_WITH_HASH : SESSION_SIZE));
                for (int i = written; i < written + count; i++) {
                    block.putLong(ids[i]).putInt(timeouts[i]).putLong(attachments[i]);
                    if (hasHashes) {
                        block.putLong(hashes[2 * i]).putLong(hashes[2 * i + 1]);
                    }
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
