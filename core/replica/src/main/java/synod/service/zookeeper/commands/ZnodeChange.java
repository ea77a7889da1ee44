package synod.service.zookeeper.commands;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.ZnodeRow;

/**
 * The effect of one transaction on one znode.
 *
 * @param part numbers the changes of a transaction
 * @param timeMillis the time of the transaction, in milliseconds since 1970
 * @param caller the session that has caused the change, with its identities if it sent a request; null for no session
 * @param before null if the znode was created
 * @param after null if the znode was deleted
 */
public record ZnodeChange(
        long zxid,
        int part,
        long timeMillis,
        Bytes path,
        Cause cause,
        @Nullable Caller caller,
        @Nullable ZnodeRow before,
        @Nullable ZnodeRow after) {
    /** The reason for a change. */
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

    /** Returns the approximate memory of this change in bytes. */
    public long bytes() {
        return (before == null ? 0L : before.bytes()) + (after == null ? 0 : after.bytes());
    }
}
