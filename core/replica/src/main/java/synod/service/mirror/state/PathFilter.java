package synod.service.mirror.state;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.session.SessionRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/**
 * The part of a source that a mirror receives. The longest included or excluded path above a znode decides. The ancestors of an
 * included path are always sent, and {@code /zookeeper/config} never is.
 *
 * @param isWhole true if the mirror takes everything, with the zxids of the source
 * @param hasEphemerals false to leave out ephemeral znodes; only for a part
 * @param hasSessions true to send sessions and their passwords; only for a whole mirror
 */
public record PathFilter(
        boolean isWhole, List<Bytes> includes, List<Bytes> excludes, boolean hasEphemerals, boolean hasSessions) {
    private static final int MAX_PATHS = 100;

    /** @throws IllegalArgumentException if a path is invalid, or if the values contradict each other */
    public PathFilter {
        includes = includes.stream().map(Bytes::compact).distinct().toList();
        excludes = excludes.stream().map(Bytes::compact).distinct().toList();
        if (includes.isEmpty() || includes.size() + excludes.size() > MAX_PATHS) {
            throw new IllegalArgumentException(
                    "a filter needs an included path, and has at most " + MAX_PATHS + " paths");
        }
        for (Bytes path : Stream.concat(includes.stream(), excludes.stream()).toList()) {
            if (!Paths.isValid(path)) {
                throw new IllegalArgumentException("\"" + Paths.text(path) + "\" is not a valid path");
            }
            if (excludes.contains(path) && (includes.contains(path) || longest(includes, path) == 0)) {
                throw new IllegalArgumentException(
                        "the excluded path " + Paths.text(path) + " must be below an included one");
            }
        }
        if (isWhole ? !includes.equals(List.of(Paths.ROOT)) || !excludes.isEmpty() || !hasEphemerals : hasSessions) {
            throw new IllegalArgumentException("a whole mirror has all znodes, and a part has no sessions");
        }
    }

    /** Returns the filter of a whole mirror. */
    public static PathFilter whole(boolean hasSessions) {
        return new PathFilter(true, List.of(Paths.ROOT), List.of(), true, hasSessions);
    }

    /** Returns the filter of some subtrees. */
    public static PathFilter part(List<String> includes, List<String> excludes, boolean hasEphemerals) {
        return new PathFilter(
                false,
                includes.stream().map(Paths::of).toList(),
                excludes.stream().map(Paths::of).toList(),
                hasEphemerals,
                false);
    }

    private static int longest(List<Bytes> subtrees, Bytes path) {
        int longest = 0;
        for (int i = 0; i < subtrees.size(); i++) {
            if (Paths.contains(subtrees.get(i), path)) {
                longest = Math.max(longest, subtrees.get(i).length());
            }
        }
        return longest;
    }

    /** Returns true if a path is in an included subtree, also if it is excluded again. Only the source decides about these paths. */
    public boolean covers(Bytes path) {
        return longest(includes, path) > 0 && !Paths.contains(Paths.CONFIG, path);
    }

    /** Returns true if a path is an included one, or an ancestor of one. */
    public boolean leadsTo(Bytes path) {
        return includes.stream().anyMatch(included -> Paths.contains(path, included));
    }

    /** Returns the first path of an included subtree that is not before a path, or null. */
    @Nullable
    Bytes skipToIncluded(Bytes path) {
        if (longest(includes, path) > 0) {
            return path;
        }
        return includes.stream()
                .filter(included -> Paths.compare(included, path) > 0)
                .min(Paths::compare)
                .orElse(null);
    }

    /** Returns true if the longest match for a path is an included one. */
    public boolean includes(Bytes path) {
        return longest(includes, path) > longest(excludes, path);
    }

    /** Returns true if the source sends the znode at a path. Otherwise it sends no descendant either. */
    public boolean selects(Bytes path) {
        return (includes(path) || leadsTo(path)) && !Paths.contains(Paths.CONFIG, path);
    }

    /** Returns true if the source sends a row. Above the included subtrees, a mirror needs only new znodes. */
    public boolean selects(ZnodeRow row) {
        boolean isNew = row.kind() == ZnodeRow.Kind.CREATE
                || row.kind() == ZnodeRow.Kind.PUT
                || row.kind() == ZnodeRow.Kind.RESET;
        return selects(row.path()) && (hasEphemerals || !row.isEphemeral()) && (isNew || covers(row.path()));
    }

    /** Returns the selected part of a batch; null if it has a row of the kind {@code RESET}. */
    public @Nullable ChangeBatch select(ChangeBatch batch) {
        if (isWhole && hasSessions) {
            return batch.entries().stream().anyMatch(ChangeEntry::isReset) ? null : batch;
        }
        List<ChangeEntry> selected = new ArrayList<>();
        for (ChangeEntry entry : batch.entries()) {
            List<ZnodeRow> rows = entry.rows();
            rows.removeIf(row -> !isWhole && !selects(row));
            if (!rows.isEmpty() && rows.get(0).kind() == ZnodeRow.Kind.RESET) {
                return null;
            }
            if (!hasSessions && (isWhole || !rows.isEmpty())) {
                selected.add(
                        ChangeEntry.of(entry.position(), entry.timeMillis(), entry.session(), SessionRows.NONE, rows));
            }
        }
        return hasSessions ? batch : ChangeBatch.of(batch.from(), batch.to(), selected);
    }

    /** Writes the components in their order. */
    public void write(ByteWriter out) {
        out.writeBoolean(isWhole);
        out.writeList(includes, (path, to) -> to.writeSized(path));
        out.writeList(excludes, (path, to) -> to.writeSized(path));
        out.writeBoolean(hasEphemerals);
        out.writeBoolean(hasSessions);
    }

    /** Reads the bytes of {@link #write}. */
    public static PathFilter read(ByteReader in) throws MalformedBytesException {
        try {
            return new PathFilter(
                    in.readBoolean(),
                    in.readList(Paths::read),
                    in.readList(Paths::read),
                    in.readBoolean(),
                    in.readBoolean());
        } catch (IllegalArgumentException e) {
            throw new MalformedBytesException(String.valueOf(e.getMessage()));
        }
    }
}
