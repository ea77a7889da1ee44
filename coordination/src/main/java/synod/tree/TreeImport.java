package synod.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;

/** Builds a tree from the znodes of a ZooKeeper snapshot. Each parent arrives before its children. */
public final class TreeImport {
    private final ZnodeRecord.Figures figures = new ZnodeRecord.Figures();
    private final Tree tree = new Tree(new byte[0]);
    private final PathCursor walk = new PathCursor(tree.root);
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

    /**
     * Returns a copy that depends only on the znodes, and not on the transactions that made them. Its digest is the same on
     * all servers with the same znodes. The content of {@code /zookeeper/config} is left out, because servers differ in it.
     *
     * @param source is only read; another thread may read it at the same time
     * @param zxid position of the copy
     */
    public static Tree copyOf(Tree source, long zxid) {
        TreeImport copy = new TreeImport();
        TreeExport.write(source, new TreeExport.Sink() {
            @Override
            public void onAccessList(long number, List<Acl> list) {
                // The copy numbers the lists in the order of their first use.
            }

            @Override
            public void onZnode(Bytes path, @Nullable Bytes data, long list, Stat stat, int creates, long lifetime) {
                List<Acl> acl = list == TreeExport.OPEN_LIST ? Acl.OPEN : source.acls.list((int) list);
                try {
                    copy.add(
                            path.equals(Paths.CONFIG)
                                    ? new StoredZnode(path, Bytes.EMPTY, acl, 0, 0, 0, 0, 0, 0, stat.aversion(), 0, 0)
                                    : new StoredZnode(
                                            path,
                                            data,
                                            acl,
                                            stat.czxid(),
                                            stat.mzxid(),
                                            stat.ctime(),
                                            stat.mtime(),
                                            stat.version(),
                                            creates,
                                            stat.aversion(),
                                            lifetime,
                                            stat.pzxid()));
                } catch (MalformedBytesException e) {
                    throw new InvariantViolationException("a tree cannot be copied: " + e.getMessage());
                }
            }
        });
        copy.tree.restore(zxid, copy.tree.contentDigest());
        return copy.tree;
    }
}
