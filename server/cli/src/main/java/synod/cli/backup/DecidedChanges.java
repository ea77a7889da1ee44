package synod.cli.backup;

import java.util.SortedMap;
import java.util.TreeMap;
import synod.cli.backup.TreeDifference.Change;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeRows;
import synod.tree.Paths;

/** Follows the changes of a tree. A comparison would need a second tree, for which the heap of a full server has no room. */
final class DecidedChanges {
    private final Tree tree;

    /** The changed paths, each with true if its znode existed before. */
    private final SortedMap<Bytes, Boolean> existed = new TreeMap<>(Paths::compare);

    DecidedChanges(Tree tree) {
        this.tree = tree;
        tree.rows().observe((op, path, record, acl, newLength) -> {
            Bytes copy = Bytes.wrap(path.toArray());
            existed.putIfAbsent(copy, op != TreeRows.Op.CREATE);
            if (op == TreeRows.Op.CREATE || op == TreeRows.Op.DELETE) {
                existed.putIfAbsent(Paths.parent(copy), true);
            }
        });
    }

    /** Returns the znodes that differ from their state at the beginning, in the order of the tree. */
    SortedMap<Bytes, Change> all() {
        SortedMap<Bytes, Change> changes = new TreeMap<>(Paths::compare);
        existed.forEach((path, wasThere) -> {
            boolean isThere = tree.rows().find(path) != null;
            if ((wasThere || isThere) && TreeDifference.isBelow(path, Paths.ROOT)) {
                changes.put(path, !wasThere ? Change.CREATED : isThere ? Change.CHANGED : Change.DELETED);
            }
        });
        return changes;
    }
}
