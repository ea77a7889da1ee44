package synod.service.zookeeper.restore;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.service.zookeeper.restore.SubtreeComparison.Stage;

/** The writes that make a subtree equal to saved znodes, for two states that are in memory. {@link SubtreeComparison} has the rules. */
public final class RestorePlan {
    /** The most marks in one multi. */
    private static final int MARKS = 500;

    /** The largest gap that single marks close. Each of them is a create and a delete in the log. */
    public static final int MAX_MARKS = 1_000_000;

    private final Map<Stage, List<RestoreStep>> stages = new EnumMap<>(Stage.class);
    private final List<KeptZnode> kept = new ArrayList<>();
    private @Nullable String forbidden;
    private long addedBytes;

    /**
     * Compares two states of a subtree. A client cannot read the lifetime of a znode, so an existing one keeps its own.
     *
     * @param deletes true to delete the persistent znodes that were not saved
     */
    public RestorePlan(
            Map<String, SavedZnode> saved, Map<String, SavedZnode> present, boolean deletes, Restorer client) {
        for (Stage stage : Stage.values()) {
            stages.put(stage, new ArrayList<>());
        }
        SubtreeComparison comparison = new SubtreeComparison(deletes, client, new SubtreeComparison.Sink() {
            @Override
            public void onStep(Stage stage, RestoreStep step, boolean isLate) {
                Objects.requireNonNull(stages.get(stage)).add(step);
            }

            @Override
            public void onKept(KeptZnode znode) {
                kept.add(znode);
            }

            @Override
            public void onForbidden(String path) {
                forbidden = path;
            }

            @Override
            public void onGrowth(long bytes) {
                addedBytes += bytes;
            }
        });
        Stream.concat(saved.keySet().stream(), present.keySet().stream())
                .distinct()
                .sorted(PathKeys.PARENTS_FIRST)
                .forEach(path -> comparison.add(new SubtreeComparison.Pair(
                        path, saved.get(path), present.get(path), SubtreeComparison.Kind.SAME, false)));
        comparison.finish();
        stages.forEach((stage, steps) -> {
            if (!stage.hasChildrenFirst()) {
                steps.sort(Comparator.comparing(RestoreStep::path, PathKeys.PARENTS_FIRST));
            }
        });
        kept.sort(Comparator.comparing(KeptZnode::path, PathKeys.PARENTS_FIRST));
    }

    /** Returns the path of the parent; the root is its own. */
    public static String parentOf(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    /** Returns the steps in groups. The steps of a group need their order, but not the replies to each other. */
    public List<List<RestoreStep>> phases() {
        return List.copyOf(stages.values());
    }

    /** Returns the steps that make a difference at the end, by their kinds and paths. */
    public List<RestoreStep> changes() {
        return phases().stream()
                .flatMap(List::stream)
                .filter(step -> step.action().isShown())
                .sorted(Comparator.comparing(RestoreStep::action)
                        .thenComparing(RestoreStep::path, PathKeys.PARENTS_FIRST))
                .toList();
    }

    /** Returns an estimate of the memory that the steps add, without ACLs. It is negative if they free memory. */
    public long addedBytes() {
        return addedBytes;
    }

    /** Returns the znodes that stay different because of ephemeral znodes. */
    public List<KeptZnode> kept() {
        return kept;
    }

    /** Returns a znode of the subtree whose access list forbids a step, and which the client cannot open; null if there is none. */
    public @Nullable String forbidden() {
        return forbidden;
    }

    /**
     * Returns the number of marks for the next multi of a {@link RestoreStep.Action#SEQUENCE}; 0 if the counter is high enough, and -1 if it is
     * too far behind.
     *
     * @param isFirst true for the first multi. One mark is enough if the server knows marks
     */
    public static int marks(RestoreStep step, int counter, boolean isFirst) {
        int gap = counter < 0 ? 0 : Math.max(0, step.znode().sequence() - counter);
        if (isFirst) {
            return Math.min(1, gap);
        }
        // All marks must fit into a short request, whatever the length of the path is.
        int fitting = Math.max(1, MARKS * 64 / (64 + step.path().length()));
        return gap > MAX_MARKS ? -1 : Math.min(fitting, gap);
    }

    /** Returns true for the root, and for the subtree of ZooKeeper's own znodes. */
    public static boolean isReserved(String path) {
        return path.equals("/") || (path + "/").startsWith("/zookeeper/");
    }

    /** Returns true for the znodes that the servers keep up: ZooKeeper's own, and the fences of locks. */
    public static boolean isOfServers(String path) {
        return (path + "/").startsWith("/zookeeper/") || (path + "/").startsWith("/synod/fences/");
    }

    /** Returns the reason why no client can replace the subtree at a valid path; null if a client can. */
    public static @Nullable String refusal(String root) {
        String path = root + "/";
        if (root.equals("/synod") || path.startsWith("/synod/fences/")) {
            return root + " cannot be restored, because only the servers write the fences of locks: name another znode"
                    + " below /synod";
        }
        return isReserved(root)
                ? root + " cannot be restored into a running ensemble: name a znode below the root"
                : null;
    }

    /** Returns the message for writes at or below a guarded path. */
    public static String guarded(String path) {
        return path
                + " has a guard, so only the holder of its lock may write there, and no admin: run synod guard remove "
                + path + ", restore, and add the guard again";
    }

    /** Returns the message for a counter that is too far behind. */
    public static String tooFar(RestoreStep step) {
        return "cannot raise the counter for sequential names below " + step.path() + " to "
                + step.znode().sequence()
                + ": that needs the permission admin there, and Multi-Paxos";
    }
}
