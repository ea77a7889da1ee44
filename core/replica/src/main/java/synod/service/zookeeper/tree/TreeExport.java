package synod.service.zookeeper.tree;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.storage.AclTable;
import synod.service.zookeeper.tree.storage.PathCursor;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Stat;

/** Passes on the access lists and the znodes of a tree, as a ZooKeeper snapshot has them: each parent before its children. */
public final class TreeExport {
    /** Number of {@link Acl#OPEN}, which ZooKeeper does not list. */
    public static final long OPEN_LIST = -1;

    /** Receives the parts of the tree. */
    public interface Sink {
        /** Receives an access list with its number. All lists come before the znodes. */
        void onAccessList(long number, List<Acl> list);

        /**
         * Receives a znode.
         *
         * @param path the path; the root has the empty path
         * @param list the number of its access list
         * @param creates number of children that were ever created
         * @param lifetime the owner or the time to live, in the format of {@link synod.tree.Lifetime}
         */
        void onZnode(Bytes path, @Nullable Bytes data, long list, Stat stat, int creates, long lifetime);
    }

    private TreeExport() {}

    /** Returns the number of access lists. */
    public static int lists(Tree tree) {
        return tree.acls.size() - 1;
    }

    /** Passes on the whole tree. */
    public static void write(Tree tree, Sink sink) {
        tree.acls.forEach((id, list) -> sink.onAccessList(id, list));
        ArrayDeque<Bytes> waiting = new ArrayDeque<>();
        waiting.push(Bytes.EMPTY);
        PathCursor walk = new PathCursor(tree.root);
        Znode node = new Znode();
        while (!waiting.isEmpty()) {
            Bytes path = waiting.pop();
            walk.to(path.length() == 0 ? Paths.ROOT : path);
            byte[] record = walk.record();
            int list = ZnodeRecord.acl(record);
            sink.onZnode(
                    path,
                    ZnodeRecord.data(record),
                    list == AclTable.OPEN_ID ? OPEN_LIST : list,
                    ZnodeRecord.stat(record, walk.childCount()),
                    ZnodeRecord.creates(record),
                    ZnodeRecord.owner(record));
            node.show(tree, record, walk.directory());
            node.children((array, offset, length) -> waiting.push(child(path, array, offset, length)));
        }
    }

    static Bytes child(Bytes parent, byte[] name, int offset, int length) {
        ByteWriter path = new ByteWriter(parent.length() + 1 + length);
        path.write(parent);
        path.writeByte('/');
        path.write(name, offset, length);
        return path.toBytes();
    }
}
