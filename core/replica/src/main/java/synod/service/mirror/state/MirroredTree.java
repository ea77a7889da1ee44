package synod.service.mirror.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.BytesComparator;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/**
 * The znodes of one mirror, under their paths at the source. A whole mirror stores rows as they are. A part gives them its own
 * zxids, creates missing ancestors, and counts the rows in its own quotas.
 */
public final class MirroredTree {
    /** The properties of a znode that decide if a row fits. */
    private record Shape(boolean exists, int version, int children, boolean isEphemeral) {
        static final Shape MISSING = new Shape(false, 0, 0, false);

        Shape plus(int count) {
            return new Shape(exists, version, children + count, isEphemeral);
        }

        @Override
        public String toString() {
            return exists ? "version " + version + " and " + children + " children" : "no such znode";
        }
    }

    private final Tree tree;
    private final TreeRows rows;
    private final MirrorConfig config;
    private final PathFilter filter;

    /** Creates a view of a tree. */
    public MirroredTree(Tree tree, MirrorConfig config) {
        this.tree = tree;
        this.rows = tree.rows();
        this.config = config;
        this.filter = config.filter();
    }

    /** Returns a znode, or null. */
    public @Nullable ZnodeRow find(Bytes path) {
        ZnodeRow row = rows.find(config.toLocal(path));
        return row == null ? null : row.with(row.kind(), path, row.data());
    }

    /** Returns the znodes of a range that the filter covers, in order. */
    public List<ZnodeRow> scan(PathRange range) {
        List<ZnodeRow> found = new ArrayList<>();
        visit(range, Integer.MAX_VALUE, found::add);
        return found;
    }

    /**
     * Returns the beginning of a chunk with rows, up to the last of so many znodes here. A short chunk can stand for any number of them,
     * if the source has deleted them.
     */
    public TreeChunk firstPart(TreeChunk chunk, int znodes) {
        List<Bytes> paths = new ArrayList<>();
        visit(chunk.range(), znodes + 1, row -> paths.add(row.path()));
        return paths.size() > znodes ? chunk.through(paths.get(znodes - 1)) : chunk;
    }

    private void visit(PathRange range, int limit, Consumer<ZnodeRow> visitor) {
        Bytes path = range.isFirst() ? range.subtree() : next(range.after());
        for (int count = 0; count < limit && path != null && range.contains(path); path = next(path)) {
            ZnodeRow row = filter.covers(path) ? find(path) : null;
            if (row != null) {
                visitor.accept(row);
                count++;
            }
        }
    }

    private @Nullable Bytes next(Bytes path) {
        Bytes next = rows.next(config.toLocal(path), filter.covers(path) || filter.leadsTo(path));
        Bytes atSource = next == null ? null : config.toSource(next);
        // The ancestors of the subtrees can have any number of local children.
        return atSource == null ? null : filter.skipToIncluded(atSource);
    }

    /** Returns true if the range of a chunk has the same hash here. */
    public boolean matches(TreeChunk chunk) {
        long[] hash = {0};
        visit(chunk.range(), Integer.MAX_VALUE, row -> hash[0] += row.hash(filter.isWhole()));
        return hash[0] == chunk.hash();
    }

    /**
     * Returns true if the range of a chunk has the same hash here, and at most so many znodes. It stops after that number, because a
     * short chunk can stand for any number of znodes that the source has deleted.
     */
    public boolean matchesWithin(TreeChunk chunk, int znodes) {
        List<ZnodeRow> found = new ArrayList<>();
        visit(chunk.range(), znodes + 1, found::add);
        return found.size() <= znodes
                && found.stream().mapToLong(row -> row.hash(filter.isWhole())).sum() == chunk.hash();
    }

    /** Returns the reason why the rows of an entry cannot be applied, or null. Changes nothing. */
    @Nullable
    String misfit(List<ZnodeRow> entry) {
        // The order of the tree would hash two names in each comparison, and an entry can have thousands of long ones.
        Map<Bytes, Shape> changed = new TreeMap<>(BytesComparator.BY_BYTES);
        for (ZnodeRow row : entry) {
            Bytes path = row.path();
            if (!filter.covers(path)) {
                continue;
            }
            Shape own = shape(path, changed);
            if (!fits(row, own)) {
                return "the source has " + row.kind() + " of " + Paths.text(path) + " with version " + row.version()
                        + ", but the mirror has " + own;
            }
            boolean remains = row.kind() != ZnodeRow.Kind.DELETE;
            if (remains != own.exists && path.length() > 1 && filter.covers(Paths.parent(path))) {
                Shape parent = shape(Paths.parent(path), changed);
                if (!parent.exists || parent.isEphemeral) {
                    return "the source has created " + Paths.text(path)
                            + ", but the parent at the mirror is missing or ephemeral";
                }
                changed.put(Paths.parent(path), parent.plus(remains ? 1 : -1));
            }
            if (entry.size() > 1) {
                changed.put(
                        path,
                        remains ? new Shape(true, row.version(), own.children, row.isEphemeral()) : Shape.MISSING);
            }
        }
        return null;
    }

    private Shape shape(Bytes path, Map<Bytes, Shape> changed) {
        ZnodeRow row = rows.find(config.toLocal(path));
        return changed.getOrDefault(
                path, row == null ? Shape.MISSING : new Shape(true, row.version(), row.children(), row.isEphemeral()));
    }

    private static boolean fits(ZnodeRow row, Shape own) {
        // A reserved znode with an owner or a time to live would be deleted after a promotion.
        return !(row.isEphemeral() && own.children > 0)
                && (row.lifetime() == 0 || !Paths.isReserved(row.path()))
                && switch (row.kind()) {
                    case CREATE -> !own.exists;
                    case DATA -> own.exists && row.version() == own.version + 1;
                    case ACL, CHILDREN -> own.exists && row.version() == own.version;
                    case DELETE -> own.exists && own.children == 0 && !Paths.isReserved(row.path());
                    case PUT -> true;
                    case RESET -> false;
                };
    }

    /** Applies a row that fits, at the last zxid of the tree. */
    void apply(ZnodeRow row, Changes changes) {
        Bytes local = config.toLocal(row.path());
        if (!filter.covers(row.path())) {
            if (filter.leadsTo(row.path()) && row.kind().hasData()) {
                createAncestor(local, row, changes);
            }
        } else if (row.kind() == ZnodeRow.Kind.DELETE) {
            remove(local, changes);
        } else if (filter.isWhole()) {
            rows.put(row, changes);
        } else {
            putOwn(row.with(row.kind(), local, row.data()), changes);
        }
    }

    /** Applies a complete copy. If only a subtree was copied, the rest may differ from the source; rows without a parent are left out. */
    void apply(PendingCopy copy, Changes changes) {
        for (ZnodeRow row : copy.rows()) {
            Bytes path = row.path();
            boolean isDelete = row.kind() == ZnodeRow.Kind.DELETE;
            if (filter.covers(path) && (isDelete || row.isEphemeral()) && !Paths.isReserved(path)) {
                List<Bytes> subtree = rows.paths(config.toLocal(path));
                for (int i = subtree.size() - 1; i >= (isDelete ? 0 : 1); i--) {
                    remove(subtree.get(i), changes);
                }
            }
            if (!isDelete && misfit(List.of(row)) == null) {
                apply(row, changes);
            }
        }
    }

    /** Deletes the ephemerals of a part. Their sessions do not exist here. */
    void removeEphemerals(Changes changes) {
        for (ZnodeRow row : scan(PathRange.of(Paths.ROOT))) {
            if (row.isEphemeral()) {
                remove(config.toLocal(row.path()), changes);
            }
        }
    }

    private void remove(Bytes local, Changes changes) {
        ZnodeRow old = Objects.requireNonNull(rows.find(local));
        rows.remove(local, changes);
        if (!filter.isWhole()) {
            touchParent(local, 0, changes);
            rows.addUsage(local, -1, -length(old));
        }
    }

    private void createAncestor(Bytes local, ZnodeRow model, Changes changes) {
        if (rows.find(local) == null) {
            putOwn(model.with(ZnodeRow.Kind.CREATE, local, model.data()).withCounters(0, 0, 0), changes);
        }
    }

    private void putOwn(ZnodeRow row, Changes changes) {
        long zxid = tree.lastZxid();
        Bytes path = row.path();
        ZnodeRow old = rows.find(path);
        if (old == null) {
            createAncestor(Paths.parent(path), row.with(row.kind(), path, Bytes.EMPTY), changes);
            rows.put(row.withZxids(zxid, zxid, zxid), changes);
            Bytes parent = config.toSource(Paths.parent(path));
            // The source sends the counter of a parent that it owns.
            touchParent(path, parent != null && filter.covers(parent) ? 0 : 1, changes);
            rows.addUsage(path, 1, length(row));
            return;
        }
        boolean isWritten =
                row.kind().hasData() && (row.version() != old.version() || !Objects.equals(row.data(), old.data()));
        rows.put(
                row.ctime() != old.ctime()
                        ? row.withZxids(zxid, zxid, zxid)
                        : row.withZxids(old.czxid(), isWritten ? zxid : old.mzxid(), old.pzxid()),
                changes);
        rows.addUsage(path, 0, isWritten ? length(row) - length(old) : 0);
    }

    private void touchParent(Bytes child, int creates, Changes changes) {
        ZnodeRow parent = Objects.requireNonNull(rows.find(Paths.parent(child)));
        rows.put(
                parent.with(ZnodeRow.Kind.CHILDREN, parent.path(), null)
                        .withZxids(parent.czxid(), parent.mzxid(), tree.lastZxid())
                        .withCounters(parent.version(), parent.creates() + creates, parent.lifetime()),
                changes);
    }

    private static long length(ZnodeRow row) {
        Bytes data = row.data();
        return data == null ? 0 : data.length();
    }
}
