package synod.service.zookeeper.restore;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import synod.service.zookeeper.restore.RestoreStep.Action;

/** The preview of a restore: the numbers of all changes, and the first ones by their kinds and paths. */
public final class RestoreSummary {
    private static final int LIST_CHARS = 1 << 20;

    /** One change. */
    public record Line(Action action, String path) {}

    /** The lowest items, up to a number and a length of their paths. */
    private static final class FirstItems<T> {
        final TreeSet<T> items;
        final Function<T, String> path;
        int limit;
        long chars;
        long total;

        FirstItems(int limit, Comparator<T> order, Function<T, String> path) {
            this.limit = limit;
            this.path = path;
            this.items = new TreeSet<>(order.thenComparing(path, PathKeys.PARENTS_FIRST));
        }

        void add(T item) {
            total++;
            chars += items.add(item) ? path.apply(item).length() : 0;
            while (items.size() > limit || chars > LIST_CHARS) {
                chars -= path.apply(Objects.requireNonNull(items.pollLast())).length();
                limit = Math.min(limit, items.size());
            }
        }
    }

    private final Map<Action, Long> counts = new EnumMap<>(Action.class);
    private final FirstItems<Line> lines;
    private final FirstItems<KeptZnode> kept;
    private final FirstItems<String> changedAcls;
    private long addedBytes;

    RestoreSummary(int limit, int keptLimit) {
        lines = new FirstItems<>(limit, Comparator.comparing(Line::action), Line::path);
        changedAcls = new FirstItems<>(keptLimit, PathKeys.PARENTS_FIRST, path -> path);
        // One conflict can keep thousands of znodes, which must not push it off the list.
        kept = new FirstItems<>(
                keptLimit, Comparator.comparing(znode -> AtomicUnits.isConsequence(znode.reason())), KeptZnode::path);
    }

    void add(Action action, String path) {
        counts.merge(action, 1L, Long::sum);
        lines.add(new Line(action, path));
    }

    /** Takes back a change that will not be made. */
    void withdraw(Action action, String path) {
        counts.computeIfPresent(action, (key, count) -> count == 1 ? null : count - 1);
        lines.items.remove(new Line(action, path));
        lines.total--;
    }

    void add(KeptZnode znode) {
        kept.add(znode);
    }

    void addBytes(long bytes) {
        addedBytes += bytes;
    }

    /** Returns an estimate of the memory that the planned changes add, without ACLs. It is negative if they free memory. */
    public long addedBytes() {
        return addedBytes;
    }

    void addChangedAcl(String path) {
        changedAcls.add(path);
    }

    /** Returns the first znodes that get descendants back, but no longer have the access list that protected those. */
    public List<String> changedAcls() {
        return List.copyOf(changedAcls.items);
    }

    public long total() {
        return lines.total;
    }

    public Map<Action, Long> counts() {
        return counts;
    }

    public List<Line> lines() {
        return List.copyOf(lines.items);
    }

    /** Returns the number of znodes that stay different. */
    public long totalKept() {
        return kept.total;
    }

    public List<KeptZnode> kept() {
        return List.copyOf(kept.items);
    }
}
