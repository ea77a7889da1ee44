package synod.service.zookeeper.tree;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.Page;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Paths;

/**
 * Copies a tree so that the copy depends only on the znodes, and not on the transactions that made them. The access lists get
 * their numbers in the order of their first use, and the digest is that of the content. {@code /zookeeper/config} loses its
 * data, because servers differ in it. Both trees share the records that stay the same.
 */
public final class CanonicalTree {
    private record Parent(Bytes path, Directory source, Directory copy) {}

    private final Tree source;
    private final Tree copy = new Tree(new byte[0]);
    private final ArrayDeque<Parent> waiting = new ArrayDeque<>();
    private final ZnodeRecord.Figures figures = new ZnodeRecord.Figures();
    private final Directory.Spot spot = new Directory.Spot();

    /** The new number of each access list, by its old one. */
    private final Map<Integer, Integer> lists = new TreeMap<>();

    private CanonicalTree(Tree source) {
        this.source = source;
    }

    /**
     * Returns the copy.
     *
     * @param source is only read; another thread may read it at the same time
     * @param zxid position of the copy
     */
    public static Tree of(Tree source, long zxid) {
        return new CanonicalTree(source).build(zxid);
    }

    private Tree build(long zxid) {
        copy.root.record = add(Paths.ROOT, source.root.record);
        waiting.push(new Parent(Bytes.EMPTY, source.root, copy.root));
        while (!waiting.isEmpty()) {
            Parent parent = waiting.pop();
            parent.copy.descendants = parent.source.descendants;
            for (int number = 0; number < parent.source.pageCount(); number++) {
                Page page = parent.source.page(number);
                for (int i = 0; i < page.used; i++) {
                    addChild(parent, page.hashes[i], page.entries[i]);
                }
            }
        }
        lists.values().forEach(copy.acls::release);
        copy.restore(zxid, copy.contentDigest());
        return copy;
    }

    private void addChild(Parent parent, int hash, Object entry) {
        byte[] record = Page.record(entry);
        int name = ZnodeRecord.nameAt(record);
        int length = ZnodeRecord.nameLength(record);
        Bytes path = TreeExport.child(parent.path, record, name, length);
        byte[] copied = add(path, record);
        parent.copy.find(hash, record, name, length, spot);
        if (entry instanceof Directory directory) {
            Directory below = new Directory(copied);
            copy.memory.addDirectory(1);
            waiting.push(new Parent(path, directory, below));
            parent.copy.insert(spot, below);
        } else {
            parent.copy.insert(spot, copied);
        }
    }

    /** Counts a znode in the copy, and returns its record there. */
    private byte[] add(Bytes path, byte[] record) {
        int list = lists.computeIfAbsent(ZnodeRecord.acl(record), old -> copy.acls.acquire(source.acls.list(old)));
        byte[] copied = record;
        if (path.equals(Paths.CONFIG)) {
            figures.begin(0, 0, 0, list);
            figures.aversion = ZnodeRecord.aversion(record);
            copied = ZnodeRecord.pack(
                    figures, record, ZnodeRecord.nameAt(record), ZnodeRecord.nameLength(record), Bytes.EMPTY);
        } else if (list != ZnodeRecord.acl(record)) {
            figures.read(record);
            figures.acl = list;
            copied = ZnodeRecord.repack(record, figures);
        }
        copy.countLoaded(path, copied);
        return copied;
    }
}
