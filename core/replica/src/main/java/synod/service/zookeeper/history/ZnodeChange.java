package synod.service.zookeeper.history;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.Schemes;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Identity;
import synod.tree.Paths;

/**
 * One change of one znode.
 *
 * @param part numbers the changes of a zxid
 * @param timeMillis the time of the transaction, in milliseconds since 1970
 * @param znode the znode before the change. For a create, it is the new znode without its data
 * @param newLength the length of the data after the change
 * @param isOfRecursiveDelete true if the request was one recursive delete. A multi can make the same changes. Release 0.2.0 did not record it
 */
public record ZnodeChange(
        long zxid,
        int part,
        long timeMillis,
        Author author,
        TreeRows.Op op,
        Bytes path,
        Image znode,
        int newLength,
        boolean isOfRecursiveDelete) {
    /** The scheme of the identity that marks the writes of a restore. Its id is the zxid that the restore brings back. */
    public static final Bytes RESTORE = Schemes.RESTORE;

    /** The id of that identity begins with this text if the writes are those of an undo. */
    public static final String UNDO = "undo-";

    /** The reason for a change. The order is part of the format. */
    public enum Cause {
        /** A client has sent a write. */
        REQUEST,
        /** The owner of the ephemeral znode has closed its session. */
        SESSION_CLOSED,
        /** The session of the owner has expired. */
        SESSION_EXPIRED,
        /** The container was empty, or the time to live had passed. */
        LIFETIME,
        /** A mirror has copied the change from its source. */
        MIRROR,
        /** The members have changed. */
        MEMBERS,
        /** The lock of this fence has changed. */
        LOCK
    }

    /**
     * The origin of a change.
     *
     * @param session 0 for none
     * @param identities empty unless the session has sent a request
     */
    public record Author(Cause cause, long session, List<Identity> identities) {
        /** Returns true for the writes of a restore. */
        public boolean isRestore() {
            return isRestore(identities);
        }

        boolean isUndo() {
            return identities.stream()
                    .anyMatch(identity -> identity.scheme().equals(RESTORE)
                            && Paths.text(identity.id()).startsWith(UNDO));
        }

        /** Returns true if a restore sends the requests with these identities. */
        public static boolean isRestore(List<Identity> identities) {
            return identities.stream().anyMatch(identity -> identity.scheme().equals(RESTORE));
        }
    }

    /**
     * The state of a znode.
     *
     * @param lifetime in the format of {@link synod.tree.Lifetime}
     * @param sequence the number in the next sequential name below the znode
     */
    public record Image(@Nullable Bytes data, List<Acl> acl, long lifetime, int version, int sequence) {
        /** Returns the state in a row. */
        public static Image of(ZnodeRow row) {
            return new Image(row.data(), row.acl(), row.lifetime(), row.version(), row.creates());
        }

        /** Returns the length of the data in bytes. */
        public int length() {
            return data == null ? 0 : data.length();
        }

        Image compact() {
            return new Image(data == null ? null : data.compact(), acl, lifetime, version, sequence);
        }
    }

    /** Returns the znode before the change; null if it was created. */
    public @Nullable Image before() {
        return op == TreeRows.Op.CREATE ? null : znode;
    }

    /** Returns true if this change comes before the one with a zxid and a part. */
    public boolean isBefore(long otherZxid, int otherPart) {
        return zxid < otherZxid || (zxid == otherZxid && part < otherPart);
    }

    /** Returns a small copy, without the data. */
    public ZnodeChange withoutData() {
        Image rest = new Image(null, znode.acl, znode.lifetime, znode.version, znode.sequence);
        return new ZnodeChange(
                zxid, part, timeMillis, author, op, path.compact(), rest, newLength, isOfRecursiveDelete);
    }

    /** Returns a copy that does not keep its whole block in memory. */
    ZnodeChange compact() {
        return new ZnodeChange(
                zxid, part, timeMillis, author, op, path.compact(), znode.compact(), newLength, isOfRecursiveDelete);
    }
}
