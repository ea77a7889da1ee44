package synod.service.zookeeper.tree;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.Paths;
import synod.tree.Txn;

/**
 * Corrects the quota usage in a snapshot of Apache ZooKeeper, which has the usage and the znodes of different moments.
 *
 * <p>The running usage of the other servers can differ from a new count: it lacks the changes below an inner quota, even a deleted one, and
 * those at a time without limits. So a member of an ensemble counts only the subtrees that may have changed during the snapshot. That
 * needs the log too, because the usage can include a change that none of the znodes has.
 */
public final class QuotaRecount {
    private final Tree tree;
    private final Set<Bytes> uncounted;

    /** @param tree the snapshot, before any transaction */
    public QuotaRecount(Tree tree) {
        this.tree = tree;
        this.uncounted = tree.quotas.innermost();
    }

    /** Returns true for a znode in which the server keeps the usage of a subtree. */
    public static boolean isUsage(Bytes path) {
        return Quotas.isUsage(path);
    }

    /** Returns true if no subtree is left to count. */
    public boolean isComplete() {
        return uncounted.isEmpty();
    }

    /** Counts all subtrees without an inner quota, for a state that no other server has. */
    public void all() {
        uncounted.forEach(tree.quotas::recount);
        uncounted.clear();
    }

    /** Counts the subtrees with a znode that is newer than the snapshot. The log may lack that change, or its path. */
    public void newer() {
        if (tree.newestZxid() > tree.lastZxid()) {
            List.copyOf(uncounted).stream().filter(this::hasNewerZnode).forEach(this::countAbove);
        }
    }

    private boolean hasNewerZnode(Bytes subtree) {
        TreeRows rows = tree.rows();
        for (Bytes path = subtree; path != null && Paths.contains(subtree, path); path = rows.next(path, true)) {
            ZnodeRow row = rows.find(path);
            if (row != null && row.newestZxid() > tree.lastZxid()) {
                return true;
            }
        }
        return false;
    }

    /** Counts the subtrees that a transaction is the first to change. It must not be applied yet. */
    public void before(@Nullable Txn txn) {
        switch (txn) {
            case Txn.SetData set -> countAbove(set.path());
            case Txn.Create create -> countAbove(create.path());
            case Txn.Delete delete -> countAbove(delete.path());
            case Txn.Multi multi -> multi.parts().forEach(this::before);
            case Txn.CloseSession close -> {
                close.paths().forEach(this::countAbove);
                // ZooKeeper 3.5 logs no paths.
                tree.ephemerals(close.session(), Bytes.EMPTY).forEach(this::countAbove);
            }
            // These change no usage, or do not occur in ZooKeeper's logs.
            case Txn.SetAcl _,
                    Txn.Check _,
                    Txn.Configure _,
                    Txn.Failed _,
                    Txn.MultiFailed _,
                    Txn.DeleteSubtree _,
                    Txn.Unchanged _ -> {}
            case null -> {}
        }
    }

    private void countAbove(Bytes changed) {
        for (Bytes path = changed; path.length() > 1 && !isComplete(); path = Paths.parent(path)) {
            if (uncounted.remove(path)) {
                tree.quotas.recount(path);
            }
        }
    }
}
