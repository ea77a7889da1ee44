package synod.sim.world.mirror;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.paxos.PaxosReplica;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.PathFilter;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.sim.host.ViolationException;
import synod.tree.Paths;

/**
 * The znodes and sessions of one server at one moment, without {@code /zookeeper/config}. It has its own model of filters.
 *
 * @param znodes by path
 * @param sessions the ids, ascending
 */
record TreeView(SortedMap<String, ZnodeRow> znodes, List<Long> sessions) {
    static TreeView of(PaxosReplica replica) {
        TreeRows rows = replica.tree().rows();
        TreeMap<String, ZnodeRow> znodes = new TreeMap<>();
        for (Bytes path : rows.paths(Paths.ROOT)) {
            znodes.put(Paths.text(path), Objects.requireNonNull(rows.find(path)));
        }
        // The count has the root twice, as in ZooKeeper.
        if (znodes.size() + 1 != replica.tree().nodeCount()) {
            throw new ViolationException(
                    "a tree counts " + replica.tree().nodeCount() + " znodes, but has " + znodes.size());
        }
        znodes.remove("/zookeeper/config");
        return new TreeView(
                znodes, Arrays.stream(replica.sessions().ids()).sorted().boxed().toList());
    }

    private static boolean isBelow(String path, String subtree) {
        return subtree.equals("/")
                || (path.startsWith(subtree)
                        && (path.length() == subtree.length() || path.charAt(subtree.length()) == '/'));
    }

    /** Returns true if a mirror with this filter has the source's znode at a path. */
    static boolean isMirrored(PathFilter filter, String path) {
        List<String> includes = filter.includes().stream().map(Paths::text).toList();
        List<String> excludes = filter.excludes().stream().map(Paths::text).toList();
        // An excluded znode is there if an included one needs it as an ancestor.
        boolean isNeeded = includes.stream().anyMatch(included -> isBelow(included, path));
        for (String above = path; ; above = above.substring(0, Math.max(1, above.lastIndexOf('/')))) {
            if (includes.contains(above)) {
                return true;
            }
            if (above.equals("/") || (excludes.contains(above) && !isNeeded)) {
                return false;
            }
        }
    }

    /** Returns the znodes of a source that a part has, without their zxids and their number of children. */
    SortedMap<String, ZnodeRow> selected(PathFilter filter, boolean withEphemerals) {
        TreeMap<String, ZnodeRow> selected = new TreeMap<>();
        znodes.forEach((path, row) -> {
            if (isMirrored(filter, path) && (withEphemerals || !row.isEphemeral())) {
                selected.put(path, portable(row));
            }
        });
        return selected;
    }

    /** Returns the znodes of a mirror within its included subtrees, in the form of {@link #selected}. */
    SortedMap<String, ZnodeRow> mirrored(MirrorConfig config) {
        String under = Paths.text(config.under());
        List<String> includes =
                config.filter().includes().stream().map(Paths::text).toList();
        TreeMap<String, ZnodeRow> found = new TreeMap<>();
        znodes.forEach((local, row) -> {
            if (isBelow(local, under)) {
                String path = under.equals("/") ? local : local.equals(under) ? "/" : local.substring(under.length());
                if (includes.stream().anyMatch(included -> isBelow(path, included))) {
                    found.put(path, portable(row));
                }
            }
        });
        return found;
    }

    private static ZnodeRow portable(ZnodeRow row) {
        return new ZnodeRow(
                row.kind(),
                Bytes.EMPTY,
                0,
                0,
                0,
                row.ctime(),
                row.mtime(),
                row.lifetime(),
                row.version(),
                row.aversion(),
                row.creates(),
                0,
                row.acl(),
                row.data());
    }

    private static String text(@Nullable ZnodeRow row) {
        return row == null
                ? "missing"
                : row.toString().replaceAll("^.*?czxid", "[czxid").replaceAll("Acl.perms=|scheme=\\w+, id=", "");
    }

    /** Describes the first difference; null if there is none. */
    static @Nullable String difference(SortedMap<String, ZnodeRow> expected, SortedMap<String, ZnodeRow> found) {
        return expected.equals(found)
                ? null
                : Stream.concat(expected.keySet().stream(), found.keySet().stream())
                        .filter(path -> !Objects.equals(expected.get(path), found.get(path)))
                        .map(path -> path + " is " + text(found.get(path)) + " instead of " + text(expected.get(path)))
                        .findFirst()
                        .orElseThrow();
    }
}
