package synod.service.zookeeper.tree;

import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.PathCursor;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Hash64;
import synod.tree.Paths;

/** Builds a tree from the znodes of a ZooKeeper snapshot. Each parent arrives before its children. */
public final class TreeImport {
    private final ZnodeRecord.Figures figures = new ZnodeRecord.Figures();
    private final Tree tree = new Tree(new byte[0]);
    private final PathCursor walk = new PathCursor(tree.root, tree.memory);
    private boolean hasRoot;

    /**
     * Adds a znode.
     *
     * @throws MalformedBytesException if its parent is missing, if it exists already, or if its path is invalid
     */
    public void add(StoredZnode node) throws MalformedBytesException {
        Bytes path = node.path().compact();
        boolean isRoot = path.length() == 0;
        if (isRoot == hasRoot || (!isRoot && !Paths.isValid(path))) {
            throw new MalformedBytesException("the znode " + Znode.text(path) + " is out of place");
        }
        int acl = tree.acls.acquire(node.acl());
        figures.czxid = node.czxid();
        figures.mzxid = node.mzxid();
        figures.ctime = node.ctime();
        figures.mtime = node.mtime();
        figures.version = node.version();
        figures.pzxid = node.pzxid();
        tree.importedZxid = Math.max(Math.max(tree.importedZxid, node.czxid()), Math.max(node.mzxid(), node.pzxid()));
        figures.creates = node.creates();
        figures.aversion = node.aversion();
        figures.owner = node.lifetime();
        figures.acl = acl;
        int name = isRoot ? 0 : Paths.lastSlash(path) + 1;
        byte[] packed =
                ZnodeRecord.pack(figures, path.array(), path.offset() + name, path.length() - name, node.data());
        if (isRoot) {
            hasRoot = true;
            tree.root.record = packed;
            tree.countLoaded(Paths.ROOT, packed);
        } else {
            insert(path, packed);
            tree.countLoaded(path, packed);
        }
        tree.acls.release(acl);
    }

    private void insert(Bytes path, byte[] packed) throws MalformedBytesException {
        if (!walk.toParent(path) || walk.toChild(path)) {
            throw new MalformedBytesException("the znode " + Znode.text(path) + " is out of place");
        }
        Directory parent = walk.becomeDirectory();
        walk.toChild(path);
        parent.insert(walk.child, packed);
        parent.descendants++;
        walk.countBelowAncestors(1);
    }

    /**
     * Returns the tree. To be called once.
     *
     * @param zxid position of the snapshot
     * @throws MalformedBytesException if the root or a reserved znode is missing
     */
    public Tree finish(long zxid) throws MalformedBytesException {
        if (!hasRoot || !walk.to(Paths.ZOOKEEPER) || !walk.to(Paths.QUOTA) || !walk.to(Paths.CONFIG)) {
            throw new MalformedBytesException("the root or a reserved znode is missing");
        }
        tree.restore(zxid, Hash64.SEED);
        return tree;
    }
}
