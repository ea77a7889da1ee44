package synod.service.zookeeper.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.work.WorkMeter;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.Page;
import synod.service.zookeeper.tree.storage.PathCursor;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Acl;
import synod.tree.EventType;
import synod.tree.Hash64;
import synod.tree.Paths;

/** Reads, writes and records the znodes of a tree as {@link ZnodeRow}s. Writes bypass permissions and versions. */
public final class TreeRows {
    /** The kinds of changes that an {@link Observer} gets. The order is part of the format of the history. */
    public enum Op {
        CREATE,
        SET,
        ACL,
        DELETE
    }

    /** Receives each change of a znode that a client can see, except those of counters. */
    public interface Observer {
        /**
         * Takes a change at the last zxid of the tree. Apart from the data in the record, the arguments are valid during the call
         * only.
         *
         * @param record the znode before the change, or the new one of a create
         * @param acl the access list of that record
         * @param newLength the length of the data after the change
         */
        void onChange(Op op, Bytes path, byte[] record, List<Acl> acl, int newLength);
    }

    private final Tree tree;
    private final PathCursor walk;
    private final ZnodeRecord.Figures figures = new ZnodeRecord.Figures();
    private ByteWriter recording = new ByteWriter(1);
    private boolean isRecording;
    private @Nullable Observer observer;

    TreeRows(Tree tree, Directory root) {
        this.tree = tree;
        this.walk = new PathCursor(root, tree.memory);
    }

    /** Appends a row for each further change of the tree to {@code out}; null ends this. */
    public void recordTo(@Nullable ByteWriter out) {
        isRecording = out != null;
        // This runs for each write, and storing a reference costs a memory barrier of the garbage collector.
        if (out != null && out != recording) {
            recording = out;
        }
    }

    void record(ZnodeRow.Kind kind, Bytes path, byte[] record, int children) {
        if (isRecording) {
            ZnodeRow.write(kind, path, record, children, tree.acl(record), recording);
        }
    }

    /** Reports all further changes. */
    public void observe(Observer next) {
        observer = next;
    }

    /** The tree must still have the access list of {@code record}. */
    void report(Op op, Bytes path, byte[] record, byte @Nullable [] after) {
        if (observer != null) {
            observer.onChange(op, path, record, tree.acl(record), after == null ? 0 : ZnodeRecord.dataLength(after));
        }
    }

    /** Records a new or deleted znode, and its parent. */
    void recordChild(ZnodeRow.Kind kind, Bytes path, byte[] record, Directory parent) {
        if (isRecording) {
            record(kind, path, record, 0);
            record(ZnodeRow.Kind.CHILDREN, Paths.parent(path), parent.record, parent.count());
        }
    }

    /** Names the paths whose ephemerals belong to sessions of another ensemble. Sessions of this one can have the same ids. */
    public void setForeign(Predicate<Bytes> isForeign) {
        tree.ephemerals.isForeign = isForeign;
    }

    /** Returns a znode as a row of the kind {@code PUT}, or null. */
    public @Nullable ZnodeRow find(Bytes path) {
        tree.work().add(WorkMeter.LOOKUP, path.length());
        return walk.to(path)
                ? ZnodeRow.of(ZnodeRow.Kind.PUT, path, walk.record(), walk.childCount(), tree.acl(walk.record()))
                : null;
    }

    /** Returns the highest znode from {@code root} down to {@code path} whose access list passes a test; null if there is none. */
    public @Nullable Bytes firstMatch(Bytes root, Bytes path, Predicate<List<Acl>> test) {
        // The length of the path of the last tested znode.
        int[] end = {0};
        boolean hasNone = walk.allMatch(path, root.length(), record -> {
            end[0] = end[0] == 0 ? root.length() : endOfName(path, end[0] + 1);
            return !test.test(tree.acl(record));
        });
        return hasNone ? null : path.slice(0, end[0]);
    }

    private static int endOfName(Bytes path, int from) {
        int end = from;
        while (end < path.length() && path.at(end) != '/') {
            end++;
        }
        return end;
    }

    /**
     * Returns the path of the next znode in the order of {@link Paths#compare}; null after the last one.
     *
     * @param after a valid path; the znode need not exist
     * @param descends false to skip the descendants of {@code after}
     */
    public @Nullable Bytes next(Bytes after, boolean descends) {
        tree.work().add(2 * WorkMeter.LOOKUP, after.length());
        Bytes next = descends && walk.to(after) ? childAt(after, 0, 0) : null;
        for (Bytes path = after; next == null && path.length() > 1; path = Paths.parent(path)) {
            if (walk.toParent(path)) {
                int skipped = walk.toChild(path) ? 1 : 0;
                next = childAt(Paths.parent(path), walk.child.pageIndex, walk.child.index + skipped);
            }
        }
        return next;
    }

    /** Returns the first child at or after a place in the table of the znode at {@code walk}. */
    private @Nullable Bytes childAt(Bytes parent, int page, int index) {
        Directory directory = walk.directory();
        if (directory == null || page == directory.pageCount()) {
            return null;
        }
        if (index >= directory.page(page).used) {
            return childAt(parent, page + 1, 0);
        }
        byte[] record = Page.record(directory.page(page).entries[index]);
        return TreeExport.child(
                parent.length() == 1 ? Bytes.EMPTY : parent,
                record,
                ZnodeRecord.nameAt(record),
                ZnodeRecord.nameLength(record));
    }

    /** Returns the paths of a subtree, each parent before its children. */
    public List<Bytes> paths(Bytes subtree) {
        List<Bytes> paths = new ArrayList<>();
        Bytes path = walk.to(subtree) ? subtree : null;
        for (; path != null && Paths.contains(subtree, path); path = next(path, true)) {
            paths.add(path);
        }
        return paths;
    }

    /** Sets the zxid of the following writes. If it is lower than the last one, they must replace all newer znodes. */
    public void moveTo(long zxid) {
        boolean goesBack = zxid < tree.lastZxid();
        if (zxid <= tree.lastZxid()) {
            finishSnapshot();
        }
        tree.restore(zxid, Hash64.fold(tree.digest(), zxid));
        if (goesBack) {
            // Rows of a source never replace the list of members.
            removeBelow(Paths.CONFIG, new Changes());
            ZnodeRow config = Objects.requireNonNull(find(Paths.CONFIG));
            replace(config.withZxids(0, Math.min(zxid, config.mzxid()), 0), new Changes());
        }
    }

    /** Lowers all zxids that are above the last one of the tree. A snapshot would leave out their znodes. */
    public void lowerNewerZxids() {
        long last = tree.lastZxid();
        for (Bytes path = Paths.ROOT; path != null; path = next(path, true)) {
            ZnodeRow row = Objects.requireNonNull(find(path));
            if (row.newestZxid() > last) {
                put(
                        row.withZxids(
                                Math.min(last, row.czxid()), Math.min(last, row.mzxid()), Math.min(last, row.pzxid())),
                        new Changes());
            }
        }
    }

    /** A running snapshot recognizes later changes by their zxids. So it must be complete before a change without a new zxid. */
    private void finishSnapshot() {
        if (tree.cursor != null) {
            tree.cursor.finishInMemory();
        }
    }

    /**
     * Creates or replaces a znode. The counters of its parent and the usage of quotas stay as they are. The parent must exist.
     * If the row has a kind without data, the znode must exist too.
     */
    public void put(ZnodeRow row, Changes changes) {
        if (walk.to(row.path())) {
            replace(row, changes);
        } else {
            insert(row, changes);
        }
        tree.restore(tree.lastZxid(), Hash64.fold(tree.digest(), row.hash(true)));
    }

    private void insert(ZnodeRow row, Changes changes) {
        Bytes path = row.path();
        if (tree.cursor != null && row.czxid() <= tree.cursor.zxid()) {
            finishSnapshot();
        }
        Tree.require(row.kind().hasData() && walk.toParent(path), "copy", path);
        Directory parent = walk.becomeDirectory();
        walk.toChild(path);
        byte[] record = pack(row, row.data());
        parent.insert(walk.child, record);
        parent.descendants++;
        walk.countBelowAncestors(1);
        count(path, record);
        record(ZnodeRow.Kind.CREATE, path, record, 0);
        report(Op.CREATE, path, record, record);
        changes.add(EventType.CREATED, path, tree.lastZxid(), row.acl(), tree.acl(parent.record));
        changes.setLifetime(row.lifetime());
        changes.setDataLength(ZnodeRecord.dataLength(record));
    }

    private void replace(ZnodeRow row, Changes changes) {
        Bytes path = row.path();
        byte[] before = walk.record();
        if (tree.cursor != null) {
            tree.cursor.beforeReplace(before, row);
        }
        if (row.kind() == ZnodeRow.Kind.CHILDREN) {
            walk.replaceRecord(ZnodeRecord.withChild(before, row.pzxid(), row.creates(), figures));
            record(row.kind(), path, walk.record(), walk.childCount());
            return;
        }
        List<Acl> oldAcl = tree.acl(before);
        byte[] after = pack(row, row.kind().hasData() ? row.data() : ZnodeRecord.data(before));
        reportReplaced(row, before, after);
        walk.replaceRecord(after);
        uncount(path, before);
        count(path, after);
        record(row.kind(), path, after, walk.childCount());
        if (row.czxid() != ZnodeRecord.czxid(before) && walk.toParent(path)) {
            changes.add(EventType.DELETED, path, tree.lastZxid(), oldAcl, tree.acl(walk.record()));
            changes.setLifetime(ZnodeRecord.owner(before));
            changes.add(EventType.CREATED, path, tree.lastZxid(), row.acl(), tree.acl(walk.record()));
            changes.setLifetime(row.lifetime());
            changes.setDataLength(ZnodeRecord.dataLength(after));
        } else if (row.kind().hasData() && isWritten(before, row)) {
            changes.add(EventType.DATA_CHANGED, path, tree.lastZxid(), row.acl(), null);
            changes.setDataLength(ZnodeRecord.dataLength(after));
        }
    }

    private void reportReplaced(ZnodeRow row, byte[] before, byte[] after) {
        if (row.czxid() != ZnodeRecord.czxid(before)) {
            report(Op.DELETE, row.path(), before, null);
            report(Op.CREATE, row.path(), after, after);
        } else if (row.kind().hasData() && isWritten(before, row)) {
            report(Op.SET, row.path(), before, after);
        } else if (ZnodeRecord.acl(before) != ZnodeRecord.acl(after)) {
            report(Op.ACL, row.path(), before, after);
        }
    }

    /** Returns true if watchers must hear of the data in a row. They never hear of the usage of a quota. */
    private static boolean isWritten(byte[] before, ZnodeRow row) {
        return row.mzxid() != ZnodeRecord.mzxid(before)
                || row.version() != ZnodeRecord.version(before)
                || (!Paths.isWithin(row.path(), Paths.QUOTA) && !Objects.equals(row.data(), ZnodeRecord.data(before)));
    }

    /** Packs a row, and holds its access list until {@link #count}. */
    private byte[] pack(ZnodeRow row, @Nullable Bytes data) {
        figures.begin(row.czxid(), row.ctime(), row.lifetime(), tree.acls.acquire(row.acl()));
        figures.mzxid = row.mzxid();
        figures.mtime = row.mtime();
        figures.version = row.version();
        figures.pzxid = row.pzxid();
        figures.creates = row.creates();
        figures.aversion = row.aversion();
        Bytes path = row.path();
        int name = Paths.lastSlash(path) + 1;
        return ZnodeRecord.pack(figures, path.array(), path.offset() + name, path.length() - name, data);
    }

    private void count(Bytes path, byte[] record) {
        tree.countLoaded(path, record);
        tree.acls.release(ZnodeRecord.acl(record));
    }

    private void uncount(Bytes path, byte[] record) {
        tree.uncount(path, record);
        tree.quotas.unloaded(path);
    }

    /** Adds to the usage of the quota that contains a path. */
    public void addUsage(Bytes path, int znodes, long bytes) {
        tree.quotas.changed(path, znodes, bytes);
    }

    private void removeBelow(Bytes path, Changes changes) {
        List<Bytes> paths = paths(path);
        for (int i = paths.size() - 1; i > 0; i--) {
            remove(paths.get(i), changes);
        }
    }

    /** Deletes a znode without children. The counters of its parent and the usage of quotas stay as they are. */
    public void remove(Bytes path, Changes changes) {
        Tree.require(
                walk.toParent(path) && walk.toChild(path) && !(walk.child.entry() instanceof Directory),
                "delete",
                path);
        Directory parent = walk.becomeDirectory();
        byte[] record = Page.record(walk.child.entry());
        if (tree.cursor != null) {
            tree.cursor.putAside(path, record);
        }
        record(ZnodeRow.Kind.DELETE, path, record, 0);
        report(Op.DELETE, path, record, null);
        changes.add(EventType.DELETED, path, tree.lastZxid(), tree.acl(record), tree.acl(parent.record));
        changes.setLifetime(ZnodeRecord.owner(record));
        parent.remove(walk.child);
        parent.descendants--;
        walk.countBelowAncestors(-1);
        if (parent.count() == 0) {
            walk.becomeLeaf();
        }
        uncount(path, record);
        tree.restore(tree.lastZxid(), Hash64.fold(tree.digest(), path.array(), path.offset(), path.length()));
    }
}
