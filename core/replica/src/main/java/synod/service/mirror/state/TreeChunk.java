package synod.service.mirror.state;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.session.SessionRows;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;

/**
 * A range of the source's tree at one position. With rows, a mirror copies it. Without rows, a mirror compares the hash.
 *
 * @param earlier the formations before that of the position
 * @param hash the sum of the hashes of the rows that the filter covers
 * @param sessions all sessions in the last chunk of a copy
 */
public record TreeChunk(
        Position position,
        Lineage earlier,
        PathRange range,
        long hash,
        boolean hasRows,
        List<ZnodeRow> rows,
        SessionRows sessions) {
    /** A chunk ends early if its znodes have this many bytes on average. */
    private static final int BYTES_PER_ZNODE = 256;

    /**
     * Reads the beginning of a range, with rows and without sessions.
     *
     * @param position the position of the tree
     * @param znodes the maximum number of znodes to visit
     */
    public static TreeChunk scan(
            TreeRows tree, PathFilter filter, PathRange wanted, int znodes, Position position, Lineage earlier) {
        List<ZnodeRow> rows = new ArrayList<>();
        long hash = 0;
        long bytes = 0;
        Bytes through = wanted.through();
        Bytes path = wanted.isFirst() ? wanted.subtree() : tree.next(wanted.after(), filter.selects(wanted.after()));
        for (int visited = 1; path != null && wanted.contains(path); visited++) {
            ZnodeRow row = tree.find(path);
            if (row != null && filter.selects(row)) {
                rows.add(row);
                hash += filter.covers(path) ? row.hash(filter.isWhole()) : 0;
                bytes += row.bytes();
            }
            if (visited >= znodes || bytes >= (long) BYTES_PER_ZNODE * znodes) {
                through = path;
                break;
            }
            path = tree.next(path, filter.selects(path));
        }
        return new TreeChunk(
                position,
                earlier,
                new PathRange(wanted.subtree(), wanted.after(), through),
                hash,
                true,
                rows,
                SessionRows.NONE);
    }

    /** Returns this chunk with only its hash. */
    public TreeChunk withoutRows() {
        return new TreeChunk(position, Lineage.EMPTY, range, hash, false, List.of(), SessionRows.NONE);
    }

    /** Returns this chunk with sessions. */
    public TreeChunk with(SessionRows all) {
        return new TreeChunk(position, earlier, range, hash, hasRows, rows, all);
    }

    /** Returns the rows up to a path before the end of the range, without a hash. */
    TreeChunk through(Bytes path) {
        return part(new PathRange(range.subtree(), range.after(), path), SessionRows.NONE);
    }

    /** Returns the rows after a path before the end of the range, without a hash. */
    public TreeChunk after(Bytes path) {
        return part(new PathRange(range.subtree(), path, range.through()), sessions);
    }

    private TreeChunk part(PathRange part, SessionRows ofPart) {
        List<ZnodeRow> within =
                rows.stream().filter(row -> part.contains(row.path())).toList();
        return new TreeChunk(position, earlier, part, 0, true, within, ofPart);
    }

    /** Writes the components in their order. */
    public void write(ByteWriter out) {
        position.write(out);
        earlier.write(out);
        range.write(out);
        out.writeLong(hash);
        out.writeBoolean(hasRows);
        out.writeList(rows, ZnodeRow::write);
        sessions.write(out);
    }

    /** Reads the bytes of {@link #write}. */
    public static TreeChunk read(ByteReader in) throws MalformedBytesException {
        Position position = Position.read(in);
        TreeChunk chunk = new TreeChunk(
                position,
                Lineage.read(in),
                PathRange.read(in),
                in.readLong(),
                in.readBoolean(),
                in.readList(from -> ChangeEntry.readRow(from, position)),
                SessionRows.read(in));
        if (position.isNone()
                || chunk.rows.stream()
                        .anyMatch(row -> row.kind() != ZnodeRow.Kind.PUT || !chunk.range.contains(row.path()))) {
            throw new MalformedBytesException("a chunk has no position, or a row that does not belong to it");
        }
        return chunk;
    }
}
