package synod.service.zookeeper.tree;

import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.Lifetime;

/**
 * Znode with everything that ZooKeeper stores about it.
 *
 * @param path the path; the root has the empty path
 * @param data null and empty differ
 * @param creates number of children that were ever created, which ZooKeeper stores as cversion
 * @param lifetime the owner or the time to live, in the format of {@link synod.tree.Lifetime}
 */
public record StoredZnode(
        Bytes path,
        @Nullable Bytes data,
        List<Acl> acl,
        long czxid,
        long mzxid,
        long ctime,
        long mtime,
        int version,
        int creates,
        int aversion,
        long lifetime,
        long pzxid) {
    /** Copies the list. */
    public StoredZnode {
        acl = List.copyOf(acl);
    }

    /** Returns this znode of a ZooKeeper snapshot as an ephemeral, if its owner is one of the sessions in that snapshot. */
    public StoredZnode withOwnerAmong(LongPredicate sessions) {
        return Lifetime.hasTtl(lifetime) && sessions.test(lifetime)
                ? new StoredZnode(
                        path,
                        data,
                        acl,
                        czxid,
                        mzxid,
                        ctime,
                        mtime,
                        version,
                        creates,
                        aversion,
                        Lifetime.ofSession(lifetime),
                        pzxid)
                : this;
    }
}
