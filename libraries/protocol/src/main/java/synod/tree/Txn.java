package synod.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * A change of the state. It contains every value that could differ on another server or at another time: complete
 * names, absolute versions and the time. Applying it cannot fail. Each transaction has its own zxid, and the parts of a
 * multi share the zxid of the whole.
 */
public sealed interface Txn {
    /** Returns the zxid, which is higher than that of every earlier transaction. */
    long zxid();

    /** Returns the time in milliseconds since 1970. */
    long timeMillis();

    /**
     * Creates a znode.
     *
     * @param acl the access list, checked
     * @param lifetime the owner or the time to live, in the format of {@link Lifetime}
     * @param parentCreates the new value of the parent's counter of created children
     */
    record Create(
            long zxid,
            long timeMillis,
            Bytes path,
            @Nullable Bytes data,
            List<Acl> acl,
            long lifetime,
            int parentCreates,
            boolean withStat)
            implements Txn {}

    /** Deletes a znode that has no children. */
    record Delete(long zxid, long timeMillis, Bytes path) implements Txn {}

    /** Replaces the data. {@code version} is the new version. */
    record SetData(
            long zxid,
            long timeMillis,
            Bytes path,
            @Nullable Bytes data,
            int version) implements Txn {}

    /** Replaces the access list. {@code aversion} is its new version. */
    record SetAcl(long zxid, long timeMillis, Bytes path, List<Acl> acl, int aversion) implements Txn {}

    /** Records that a version matched. Changes nothing. Only inside {@link Multi}. */
    record Check(long zxid, long timeMillis, Bytes path) implements Txn {}

    /** Deletes the znodes of a subtree in this order, children before their parent. ZAB has no such transaction. */
    record DeleteSubtree(long zxid, long timeMillis, List<Bytes> paths) implements Txn {}

    /** Records a request that had nothing to do, see {@link Reply.Unchanged}. ZAB has no such transaction. */
    record Unchanged(long zxid, long timeMillis, Reply shown) implements Txn {}

    /** Applies all parts in order. Each part has the zxid and the time of the whole. */
    record Multi(long zxid, long timeMillis, List<Txn> parts) implements Txn {}

    /** Ends a session and deletes its ephemerals, in this order. */
    record CloseSession(long zxid, long timeMillis, long session, List<Bytes> paths) implements Txn {}

    /** Writes the members of the ensemble to {@code /zookeeper/config}, with version -1. */
    record Configure(long zxid, long timeMillis, Bytes data) implements Txn {}

    /** Records a refused request. Only the zxid changes. */
    record Failed(long zxid, long timeMillis, ErrorCode code) implements Txn {}

    /**
     * Records a refused multi. The part at {@code index} of {@code count} failed with {@code code}. Only the zxid
     * changes.
     */
    record MultiFailed(long zxid, long timeMillis, int index, int count, ErrorCode code) implements Txn {}

    /**
     * Returns the transaction for a request that is refused without further checks, for example because its session has
     * ended. The first part of a multi gets the code. An empty multi is refused as a whole.
     */
    static Txn refused(Request request, ErrorCode code, long zxid, long timeMillis) {
        int count = request instanceof Request.Multi multi ? multi.parts().size() : 0;
        return count == 0 ? new Failed(zxid, timeMillis, code) : new MultiFailed(zxid, timeMillis, 0, count, code);
    }
}
