package synod.service.mirror.state;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.service.zookeeper.tree.storage.TreeMemory;
import synod.tree.Acl;
import synod.tree.Paths;

/**
 * A copy of the source's tree that is not complete yet. Chunks and entries arrive in the order of their positions: a chunk makes
 * its range equal to the source, and the later entries keep it equal. After the last chunk, this is the source's state at one
 * position (Andreakis and Papapanagiotou, "DBLog", section 3.2).
 *
 * <p>The copy stores only its differences from a tree. That tree must not change meanwhile, so clients can go on reading it.
 */
public final class PendingCopy {
    /** The objects of a row beyond those of a znode. */
    private static final int ROW_BYTES = 120;

    /** Rows of the kinds PUT and DELETE, by their paths at the source. */
    final TreeMap<Bytes, ZnodeRow> rows = new TreeMap<>(Paths::compare);

    Position position;
    PathRange missing;
    long copied;

    /** The memory of the rows. */
    long bytes;

    /** Begins to copy a range. The first entry is the one after {@code position}. */
    public PendingCopy(Position position, PathRange missing) {
        this.position = position;
        this.missing = missing;
    }

    /** Returns the paths that are not copied yet. */
    public PathRange missing() {
        return missing;
    }

    /** Returns the number of znodes in all chunks so far. */
    public long copied() {
        return copied;
    }

    /** Returns the differences, each parent before its children. */
    public Collection<ZnodeRow> rows() {
        return Collections.unmodifiableCollection(rows.values());
    }

    /**
     * Takes the next entry.
     *
     * @param tree returns the unchanged znode for a path of the source, or null
     */
    public void add(ChangeEntry entry, Function<Bytes, @Nullable ZnodeRow> tree) {
        for (ZnodeRow row : entry.rows()) {
            ZnodeRow old = tree.apply(row.path());
            ZnodeRow current = rows.containsKey(row.path()) ? rows.get(row.path()) : old;
            if (row.kind() == ZnodeRow.Kind.DELETE && old == null) {
                bytes -= memory(rows.remove(row.path()));
            } else if (row.kind() == ZnodeRow.Kind.DELETE) {
                keep(ZnodeRow.Kind.DELETE, row, null);
            } else if (row.kind().hasData()) {
                keep(ZnodeRow.Kind.PUT, row, row.data());
            } else if (current != null && current.kind() == ZnodeRow.Kind.PUT) {
                keep(ZnodeRow.Kind.PUT, row, current.data());
            }
        }
        position = entry.position();
    }

    /**
     * Takes the next chunk.
     *
     * @param old the unchanged znodes in the range of the chunk
     * @param withZxids true if znodes with other zxids differ
     */
    public void add(TreeChunk chunk, List<ZnodeRow> old, boolean withZxids) {
        PathRange range = chunk.range();
        var tail = rows.tailMap(range.isFirst() ? range.subtree() : range.after(), range.isFirst());
        while (!tail.isEmpty() && range.contains(tail.firstKey())) {
            bytes -= memory(tail.remove(tail.firstKey()));
        }
        TreeMap<Bytes, ZnodeRow> unmatched = new TreeMap<>(Paths::compare);
        old.forEach(row -> unmatched.put(row.path(), row));
        for (ZnodeRow row : chunk.rows()) {
            ZnodeRow before = unmatched.remove(row.path());
            if (before == null || before.hash(withZxids) != row.hash(withZxids)) {
                keep(ZnodeRow.Kind.PUT, row, row.data());
            }
        }
        unmatched.values().forEach(row -> keep(ZnodeRow.Kind.DELETE, row, null));
        missing = range.rest();
        copied += chunk.rows().size();
    }

    /** Stores a row with arrays of its own: a slice would keep a whole command in memory. */
    void keep(ZnodeRow.Kind kind, ZnodeRow row, @Nullable Bytes data) {
        Bytes path = row.path().compact();
        ZnodeRow kept = row.with(kind, path, data == null ? null : data.compact());
        bytes += memory(kept) - memory(rows.put(path, kept));
    }

    private static long memory(@Nullable ZnodeRow row) {
        if (row == null) {
            return 0;
        }
        long acl = row.acl().equals(Acl.OPEN) ? 0 : TreeMemory.of(row.acl());
        return ROW_BYTES
                + acl
                + TreeMemory.of(row.path(), row.data() == null ? 0 : row.data().length());
    }
}
