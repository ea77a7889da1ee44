package synod.service.zookeeper.tree;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.Page;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.NameSink;
import synod.tree.Paths;
import synod.tree.ReadableZnode;
import synod.tree.Stat;

/**
 * A reusable view of one znode. {@link Tree#find} points it to a znode, which must happen before any other call. The
 * view is valid until the tree changes. Returned objects stay valid.
 */
public final class Znode implements ReadableZnode {
    private static final int SHOWN = 200;

    private @Nullable Tree tree;
    private byte[] record = new byte[0];
    private @Nullable Directory directory;

    void show(Tree shownTree, byte[] shownRecord, @Nullable Directory shownDirectory) {
        tree = shownTree;
        record = shownRecord;
        directory = shownDirectory;
    }

    /** Returns all values of the Stat. */
    public Stat stat() {
        return ZnodeRecord.stat(record, numChildren());
    }

    /** {@link Stat#czxid}. */
    @Override
    public long czxid() {
        return ZnodeRecord.czxid(record);
    }

    /** {@link Stat#mzxid}. */
    @Override
    public long mzxid() {
        return ZnodeRecord.mzxid(record);
    }

    /** {@link Stat#pzxid}. */
    @Override
    public long pzxid() {
        return ZnodeRecord.pzxid(record);
    }

    /** {@link Stat#ctime}. */
    @Override
    public long ctime() {
        return ZnodeRecord.ctime(record);
    }

    /** {@link Stat#mtime}. */
    @Override
    public long mtime() {
        return ZnodeRecord.mtime(record);
    }

    /** {@link Stat#version}. */
    @Override
    public int version() {
        return ZnodeRecord.version(record);
    }

    /** {@link Stat#cversion}: the number of creates and deletes of children, as clients see it. */
    @Override
    public int cversion() {
        return 2 * ZnodeRecord.creates(record) - numChildren();
    }

    /** {@link Stat#aversion}. */
    @Override
    public int aversion() {
        return ZnodeRecord.aversion(record);
    }

    /** {@link Stat#ephemeralOwner}. */
    @Override
    public long ephemeralOwner() {
        return Lifetime.owner(ZnodeRecord.owner(record));
    }

    /** {@link Stat#dataLength}. */
    @Override
    public int dataLength() {
        return ZnodeRecord.dataLength(record);
    }

    /** {@link Stat#numChildren}. */
    @Override
    public int numChildren() {
        return directory == null ? 0 : directory.count();
    }

    /** Returns the kind of the znode, in the format of {@link Lifetime}. */
    public long lifetime() {
        return ZnodeRecord.owner(record);
    }

    /** Returns true if servers may delete the znode: a container or a znode with a time to live. */
    public boolean isLapsing() {
        return Lifetime.isLapsing(ZnodeRecord.owner(record));
    }

    /**
     * Returns true if the servers should delete the znode now. It must have no children. A container must have had
     * children or be unused for {@code unusedMillis}. Otherwise the time to live must have passed since the last write.
     *
     * @param nowMillis the time in milliseconds since 1970
     * @param unusedMillis the time that a container may wait for its first child; 0 for no limit
     */
    public boolean isLapsed(long nowMillis, long unusedMillis) {
        long lifetime = ZnodeRecord.owner(record);
        if (!Lifetime.isLapsing(lifetime) || numChildren() > 0) {
            return false;
        }
        long idleMillis = nowMillis - mtime();
        if (lifetime == Lifetime.CONTAINER) {
            return ZnodeRecord.creates(record) != 0 || (unusedMillis > 0 && idleMillis > unusedMillis);
        }
        return idleMillis > Lifetime.ttlMillis(lifetime);
    }

    /** Appends the length of the data, or -1 if there is none, and then the data. This allocates nothing. */
    @Override
    public void writeData(ByteWriter out) {
        int length = dataLength();
        out.writeInt(ZnodeRecord.hasData(record) ? length : -1);
        out.write(record, record.length - length, length);
    }

    /** Returns the data without a copy; null if the znode has none. */
    public @Nullable Bytes data() {
        return ZnodeRecord.data(record);
    }

    /** Returns the access list. */
    public List<Acl> acl() {
        return java.util.Objects.requireNonNull(tree, "a znode is asked before it was found")
                .acl(record);
    }

    /** Returns the number of znodes below this one, at any depth. */
    public int descendants() {
        return directory == null ? 0 : directory.descendants;
    }

    /** Visits the names of all children. The order depends only on the names. */
    @Override
    public void children(NameSink sink) {
        if (directory == null) {
            return;
        }
        for (int i = 0; i < directory.pageCount(); i++) {
            Page page = countedPage(directory, i);
            for (int j = 0; j < page.used; j++) {
                byte[] child = Page.record(page.entries[j]);
                sink.onName(child, ZnodeRecord.nameAt(child), ZnodeRecord.nameLength(child));
            }
        }
    }

    /** Returns true if the znode belongs to a session. */
    public boolean isEphemeral() {
        return Lifetime.isSession(ZnodeRecord.owner(record));
    }

    /** Returns the last component of the path, without a copy. */
    public Bytes name() {
        return Bytes.wrap(record, ZnodeRecord.nameAt(record), ZnodeRecord.nameLength(record));
    }

    /**
     * Tests the children in the order of {@link #children}, until one fails. Returns true if none has failed.
     *
     * @param child the view that shows each child to the test
     */
    public boolean allChildren(Znode child, Predicate<Znode> test) {
        for (int i = 0; directory != null && i < directory.pageCount(); i++) {
            Page page = countedPage(directory, i);
            for (int j = 0; j < page.used; j++) {
                Object entry = page.entries[j];
                child.tree = tree;
                child.record = Page.record(entry);
                child.directory = entry instanceof Directory below ? below : null;
                if (!test.test(child)) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Like {@link #allChildren}, but only for the children that follow a name. Earlier children cost no time.
     *
     * @param name empty for all children; no child needs to have this name
     */
    public boolean childrenAfter(Bytes name, Znode child, Predicate<Znode> test) {
        if (directory == null) {
            return true;
        }
        Directory.Spot spot = new Directory.Spot();
        int hash = Paths.hash(name.array(), name.offset(), name.length());
        boolean exists = name.length() > 0 && directory.find(hash, name.array(), name.offset(), name.length(), spot);
        int first = exists ? spot.index + 1 : spot.index;
        for (int i = spot.pageIndex; i < directory.pageCount(); i++, first = 0) {
            Page page = directory.page(i);
            for (int j = first; j < page.used; j++) {
                Tree owner = java.util.Objects.requireNonNull(tree);
                owner.work().add(1);
                Object entry = page.entries[j];
                child.show(owner, Page.record(entry), entry instanceof Directory below ? below : null);
                if (!test.test(child)) {
                    return false;
                }
            }
        }
        return true;
    }

    private Page countedPage(Directory parent, int index) {
        Page page = parent.page(index);
        java.util.Objects.requireNonNull(tree).work().add(page.used);
        return page;
    }

    /** Returns a path as text for messages. */
    static String text(Bytes path) {
        int length = Math.min(SHOWN, path.length());
        String text = new String(path.array(), path.offset(), length, StandardCharsets.UTF_8);
        return length < path.length() ? text + "..." : text;
    }
}
