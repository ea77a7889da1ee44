package synod.service.zookeeper.tree;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.storage.AclTable;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.Page;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Stat;

/**
 * The znodes of a tree at one moment, to be passed on one at a time while the tree changes. It shares the records with the tree,
 * so it needs about eight bytes for each znode, and keeps the old record of a changed znode until that is passed on.
 */
public final class FrozenTree {
    /** A record whose counters the tree changes in place, with their values. */
    private static final class Parent {
        private final byte[] record;
        private final long pzxid;
        private final int creates;
        private final int children;

        private Parent(byte[] record, int children) {
            this.record = record;
            this.pzxid = ZnodeRecord.pzxid(record);
            this.creates = ZnodeRecord.creates(record);
            this.children = children;
        }
    }

    private record Visit(Directory directory, int depth) {}

    private final TreeMap<Integer, List<Acl>> lists = new TreeMap<>();

    /** Records and {@link Parent}s. Each parent comes directly before the znodes below it. */
    private final @Nullable Object[] znodes;

    private final int[] depths;
    private int count;
    private int passed;

    /** The paths of the last znode and its ancestors, by depth. */
    private Bytes[] paths = {Bytes.EMPTY};

    /** Freezes the present state of a tree. */
    public FrozenTree(Tree tree) {
        tree.acls.forEach(lists::put);
        znodes = new Object[tree.nodeCount()];
        depths = new int[znodes.length];
        ArrayDeque<Visit> waiting = new ArrayDeque<>();
        waiting.push(new Visit(tree.root, 0));
        while (!waiting.isEmpty()) {
            Visit next = waiting.pop();
            Directory directory = next.directory;
            add(directory.record, directory.count(), next.depth);
            for (int i = 0; i < directory.pageCount(); i++) {
                Page page = directory.page(i);
                for (int j = 0; j < page.used; j++) {
                    if (page.entries[j] instanceof byte[] leaf) {
                        add(leaf, 0, next.depth + 1);
                    } else {
                        waiting.push(new Visit((Directory) page.entries[j], next.depth + 1));
                    }
                }
            }
        }
    }

    private void add(byte[] record, int children, int depth) {
        boolean hasCounters = children > 0 || (record[0] & ZnodeRecord.PARENT) != 0;
        znodes[count] = hasCounters ? new Parent(record, children) : record;
        depths[count++] = depth;
    }

    /** Returns the number of access lists that are not passed on yet. */
    public int lists() {
        return lists.size();
    }

    /** Passes on the next access list, or after the last one the next znode. Returns false if nothing was left. */
    public boolean passNext(TreeExport.Sink sink) {
        Map.Entry<Integer, List<Acl>> list = lists.pollFirstEntry();
        if (list != null) {
            sink.onAccessList(list.getKey(), list.getValue());
            return true;
        }
        Object next = passed < count ? znodes[passed] : null;
        if (next instanceof Parent parent) {
            pass(parent, sink);
        } else if (next instanceof byte[] record) {
            pass(new Parent(record, 0), sink);
        }
        return next != null;
    }

    private void pass(Parent znode, TreeExport.Sink sink) {
        byte[] record = znode.record;
        int depth = depths[passed];
        znodes[passed++] = null;
        if (depth == paths.length) {
            paths = Arrays.copyOf(paths, 2 * depth);
        }
        if (depth > 0) {
            paths[depth] = TreeExport.child(
                    paths[depth - 1], record, ZnodeRecord.nameAt(record), ZnodeRecord.nameLength(record));
        }
        Stat stat = new Stat(
                ZnodeRecord.czxid(record),
                ZnodeRecord.mzxid(record),
                ZnodeRecord.ctime(record),
                ZnodeRecord.mtime(record),
                ZnodeRecord.version(record),
                2 * znode.creates - znode.children,
                ZnodeRecord.aversion(record),
                Lifetime.owner(ZnodeRecord.owner(record)),
                ZnodeRecord.dataLength(record),
                znode.children,
                znode.pzxid);
        int list = ZnodeRecord.acl(record);
        sink.onZnode(
                paths[depth],
                ZnodeRecord.data(record),
                list == AclTable.OPEN_ID ? TreeExport.OPEN_LIST : list,
                stat,
                znode.creates,
                ZnodeRecord.owner(record));
    }
}
