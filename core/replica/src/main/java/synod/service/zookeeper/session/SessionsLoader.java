package synod.service.zookeeper.session;

import java.nio.ByteBuffer;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.storage.MalformedSnapshotException;
import synod.tree.Hash64;

/**
 * Builds the table of sessions from the blocks of a snapshot. Blocks can have any length. {@link Sessions.Snapshot}
 * describes the format. The memory in use is limited by the number of bytes received.
 */
public final class SessionsLoader {
    private final Sessions sessions;
    /** The current item: the header, a session or the digest at the end. */
    private final byte[] item = new byte[Sessions.Snapshot.SESSION_SIZE_WITH_HASH];

    private int itemSize = Sessions.Snapshot.HEADER_SIZE;
    private int filled;
    private boolean hasHeader;
    private boolean hasHashes;
    private int left;
    private long lastId = Long.MIN_VALUE;
    private long check = Hash64.SEED;
    private long position;
    private boolean isComplete;
    private boolean isBroken;

    /** @param secret the same as for {@link Sessions} */
    public SessionsLoader(Bytes secret) {
        sessions = new Sessions(secret);
    }

    /**
     * Reads the next block. The loader does not keep a reference to it.
     *
     * @return the number of bytes used: all of them, or fewer if the snapshot ended inside the block
     * @throws MalformedSnapshotException if the bytes are not a snapshot; the loader accepts nothing after that
     */
    public int accept(Bytes block) throws MalformedSnapshotException {
        if (isBroken) {
            throw malformed("an earlier block was refused");
        }
        isBroken = true;
        int used = 0;
        while (used < block.length() && !isComplete) {
            int size = Math.min(itemSize - filled, block.length() - used);
            System.arraycopy(block.array(), block.offset() + used, item, filled, size);
            filled += size;
            used += size;
            position += size;
            if (filled == itemSize) {
                filled = 0;
                readItem();
            }
        }
        isBroken = false;
        return used;
    }

    private void readItem() throws MalformedSnapshotException {
        ByteBuffer in = ByteBuffer.wrap(item);
        if (hasHeader && left == 0) {
            if (in.getLong() != check) {
                throw malformed("wrong digest of the content");
            }
            isComplete = true;
            return;
        }
        for (int i = 0; i < itemSize; i++) {
            check = Hash64.fold(check, item[i]);
        }
        if (hasHeader) {
            readSession(in);
        } else {
            readHeader(in);
        }
        int sessionSize = hasHashes ? Sessions.Snapshot.SESSION_SIZE_WITH_HASH : Sessions.Snapshot.SESSION_SIZE;
        itemSize = left > 0 ? sessionSize : Long.BYTES;
    }

    private void readHeader(ByteBuffer in) throws MalformedSnapshotException {
        if (in.getInt() != Sessions.Snapshot.MAGIC) {
            throw malformed("this is not a snapshot of sessions");
        }
        int version = in.getInt();
        hasHashes = version == Sessions.Snapshot.VERSION_WITH_HASHES;
        if (version != Sessions.Snapshot.VERSION && !hasHashes) {
            throw malformed("unknown format version " + version + "; this release reads versions up to "
                    + Sessions.Snapshot.VERSION_WITH_HASHES);
        }
        long created = in.getLong();
        sessions.restore(created, in.getLong());
        left = in.getInt();
        if (left < 0 || created < left) {
            throw malformed(left + " sessions, but only " + created + " were created");
        }
        hasHeader = true;
    }

    private void readSession(ByteBuffer in) throws MalformedSnapshotException {
        long id = in.getLong();
        int timeout = in.getInt();
        long attachment = in.getLong();
        PasswordHash hash = hasHashes ? new PasswordHash(in.getLong(), in.getLong()) : PasswordHash.NONE;
        if (id <= lastId || !sessions.restoreSession(id, timeout, attachment, hash)) {
            throw malformed("session " + Long.toHexString(id) + " has an invalid id or is out of order");
        }
        lastId = id;
        left--;
    }

    /** Returns true if the end of the snapshot was read. */
    public boolean isComplete() {
        return isComplete;
    }

    /**
     * Returns the table.
     *
     * @throws MalformedSnapshotException if the end of the snapshot was not read
     */
    public Sessions finish() throws MalformedSnapshotException {
        if (!isComplete) {
            throw malformed("unexpected end");
        }
        return sessions;
    }

    private MalformedSnapshotException malformed(String what) {
        return new MalformedSnapshotException("malformed snapshot of sessions at byte " + position + ": " + what);
    }
}
