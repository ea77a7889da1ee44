package synod.service.zookeeper.tree;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.storage.AclTable;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.Page;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Lifetime;
import synod.tree.Paths;

/**
 * Copies a tree so that the copy depends only on the znodes, and not on the transactions that made them. The access lists get
 * their numbers in the order of their first use, and the digest is that of the content. {@code /zookeeper/config} loses its
 * data, because servers differ in it. Both trees share the records that stay the same.
 */
public final class CanonicalTree {
    /** @param digest the {@link ContentDigest} of the path */
    private record Parent(Bytes path, long digest, Directory source, Directory copy) {
        /** Returns true if children can be quotas, guards, or the list of members. */
        boolean isReserved() {
            return path.length() > 0 && (Paths.isWithin(path, Paths.ZOOKEEPER) || Paths.isWithin(path, Paths.SYNOD));
        }
    }

    private final Tree source;
    private final Tree copy = new Tree(new byte[0]);
    private final ArrayDeque<Parent> waiting = new ArrayDeque<>();
    private final ZnodeRecord.Figures figures = new ZnodeRecord.Figures();
    private final Directory.Spot spot = new Directory.Spot();

    /** The new number of each access list, by its old one. */
    private final Map<Integer, Integer> lists = new TreeMap<>();

    /** The sum over the copied znodes. Writes wait for the copy, so it reads each znode only once. */
    private long digest;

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
        digest = ContentDigest.znode(ContentDigest.root(), copy.root.record);
        waiting.push(new Parent(Bytes.EMPTY, ContentDigest.root(), source.root, copy.root));
        while (!waiting.isEmpty()) {
            Parent parent = waiting.pop();
            parent.copy.descendants = parent.source.descendants;
            boolean isReserved = parent.isReserved();
            for (int number = 0; number < parent.source.pageCount(); number++) {
                Page page = parent.source.page(number);
                for (int i = 0; i < page.used; i++) {
                    if (!isReserved
                            && page.entries[i] instanceof byte[] leaf
                            && ZnodeRecord.owner(leaf) == Lifetime.STAYS) {
                        addPlainLeaf(parent, page.hashes[i], leaf);
                    } else {
                        addChild(parent, page.hashes[i], page.entries[i]);
                    }
                }
            }
        }
        lists.values().forEach(copy.acls::release);
        copy.restore(zxid, digest + copy.acls.digest());
        return copy;
    }

    /** Adds a znode that no index lists, and that therefore needs no path. Most znodes are such. */
    private void addPlainLeaf(Parent parent, int hash, byte[] record) {
        byte[] copied = renumbered(record);
        copy.countLoaded(parent.path.length() + 1, copied);
        insert(parent, hash, copied);
    }

    private void addChild(Parent parent, int hash, Object entry) {
        byte[] record = Page.record(entry);
        int name = ZnodeRecord.nameAt(record);
        int length = ZnodeRecord.nameLength(record);
        Bytes path = TreeExport.child(parent.path, record, name, length);
        byte[] copied = add(path, record);

        if (entry instanceof Directory directory) {
            Directory below = new Directory(copied);
            copy.memory.addDirectory(1);
            waiting.push(new Parent(path, insert(parent, hash, below), directory, below));
        } else {
            insert(parent, hash, copied);
        }
    }

    /** Inserts a child, adds it to the digest, and returns the digest of its path. */
    private long insert(Parent parent, int hash, Object entry) {
        byte[] record = Page.record(entry);
        int name = ZnodeRecord.nameAt(record);
        int length = ZnodeRecord.nameLength(record);
        if (!parent.copy.append(hash, entry)) {
            parent.copy.find(hash, record, name, length, spot);
            parent.copy.insert(spot, entry);
        }
        long path = ContentDigest.child(parent.digest, record, name, length);
        digest += ContentDigest.znode(path, record);
        return path;
    }

    /** Returns the record with the number that its access list has in the copy. */
    private byte[] renumbered(byte[] record) {
        int before = ZnodeRecord.acl(record);
        int list = before == AclTable.OPEN_ID
                ? before
                : lists.computeIfAbsent(before, old -> copy.acls.acquire(source.acls.list(old)));
        if (list == before) {
            return record;
        }
        figures.read(record);
        figures.acl = list;
        return ZnodeRecord.repack(record, figures);
    }

    /** Counts a znode in the copy, and returns its record there. */
    private byte[] add(Bytes path, byte[] record) {
        byte[] copied = renumbered(record);
        if (path.equals(Paths.CONFIG)) {
            figures.begin(0, 0, 0, ZnodeRecord.acl(copied));
            figures.aversion = ZnodeRecord.aversion(record);
            copied = ZnodeRecord.pack(
                    figures, record, ZnodeRecord.nameAt(record), ZnodeRecord.nameLength(record), Bytes.EMPTY);
        }
        copy.countLoaded(path, copied);
        return copied;
    }
}
