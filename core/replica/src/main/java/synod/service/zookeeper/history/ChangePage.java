package synod.service.zookeeper.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Paths;

/**
 * The newest changes that match a query, up to a number and a size. Call {@link #select}, {@link #lookAt} and {@link #complete}.
 *
 * <p>The log has no new values. The new value of a change is the old value of the next one, or is in the tree. A reader sees a change
 * only if it could read the znode and its ancestors ever since. So a new access list also protects the earlier values.
 */
public final class ChangePage {
    private static final long PAGE_BYTES = 2 << 20;

    /** The approximate memory of an entry of an access list, without its id. */
    private static final int ACL_ENTRY_BYTES = 128;

    /** A group continues across the changes of this many other authors. */
    private static final int MAX_AUTHORS = 256;

    /** A place between two changes. The older ones are before this zxid and part. */
    public record Cursor(long zxid, int part) {
        public static final Cursor NEWEST = new Cursor(Long.MAX_VALUE, 0);
    }

    /**
     * The wanted changes.
     *
     * @param isSubtree true to include the descendants of {@code root}
     * @param sinceMillis leaves out the entries that end before this time. A group stays whole, so that its first zxid undoes it
     */
    public record Query(
            Bytes root,
            boolean isSubtree,
            boolean isGrouped,
            int limit,
            Cursor before,
            long sinceMillis,
            Predicate<ZnodeChange> filter) {
        boolean contains(Bytes path) {
            return isSubtree ? Paths.contains(root, path) : root.equals(path);
        }
    }

    private final Query query;
    private final Predicate<List<Acl>> mayRead;
    private final List<ChangeGroup> selected = new ArrayList<>();

    /** The newest group of each author, with the least recently used first, and true if it is selected. */
    private final LinkedHashMap<ZnodeChange.Author, Map.Entry<ChangeGroup, Boolean>> growing = new LinkedHashMap<>();

    /** The visible entries by the path of their first change. */
    private final TreeMap<String, List<ChangeGroup>> byPath = new TreeMap<>();

    private long bytes;
    private boolean isClosed;
    private @Nullable Cursor next;

    public ChangePage(Query query, Predicate<List<Acl>> mayRead) {
        this.query = query;
        this.mayRead = mayRead;
    }

    /** Finds the entries. */
    public void select(HistoryView history) {
        history.scan(change -> {
            isClosed |= change.timeMillis() < query.sinceMillis;
            if (isClosed) {
                growing.values()
                        .removeIf(open -> !open.getValue() || open.getKey().isOverAt(change.timeMillis()));
            }
            if (query.contains(change.path())
                    && query.filter.test(change)
                    && mayRead.test(change.znode().acl())) {
                add(change);
            }
            return !isClosed || !growing.isEmpty();
        });
    }

    private void add(ZnodeChange change) {
        ZnodeChange.Author author = ChangeGroup.authorOf(change);
        Map.Entry<ChangeGroup, Boolean> open = growing.get(author);
        ZnodeChange earlierFirst = open == null ? change : open.getKey().first();
        if (open != null && open.getKey().takes(open.getValue() ? change.compact() : change.withoutData())) {
            bytes += open.getValue() ? bytes(change) - bytes(earlierFirst) : 0;
            growing.remove(author);
            growing.put(author, open);
            return;
        }
        growing.remove(author);
        boolean isSelected = !isClosed && change.isBefore(query.before.zxid, query.before.part);
        if (isSelected && (selected.size() == query.limit || (bytes + bytes(change) > PAGE_BYTES && bytes > 0))) {
            next = new Cursor(change.zxid(), change.part() + 1);
            isClosed = true;
            isSelected = false;
        }
        // The groups of newer pages grow too, so that no change is on two pages.
        ChangeGroup group = new ChangeGroup(isSelected ? change.compact() : change.withoutData());
        if (isSelected) {
            selected.add(group);
            bytes += bytes(change);
        }
        if (query.isGrouped && !isClosed) {
            growing.put(author, Map.entry(group, isSelected));
            if (growing.size() > MAX_AUTHORS) {
                growing.remove(growing.keySet().iterator().next());
            }
        }
    }

    private static long bytes(ZnodeChange change) {
        long bytes = (long) change.path().length() + change.znode().length() + change.newLength();
        for (Acl entry : change.znode().acl()) {
            Bytes id = entry.id();
            bytes += ACL_ENTRY_BYTES + (id == null ? 0 : id.length());
        }
        return bytes;
    }

    /** Takes the present znodes. The history for {@link #complete} must lead to this state. */
    public void lookAt(Tree tree) {
        for (ChangeGroup entry : selected) {
            Bytes path = entry.first().path();
            if (tree.allAclsMatch(query.root, path, mayRead)) {
                ZnodeRow row = tree.rows().find(path);
                entry.after = row == null ? null : ZnodeChange.Image.of(row);
                byPath.computeIfAbsent(Paths.text(path), key -> new ArrayList<>())
                        .add(entry);
            }
        }
    }

    /** Finds the new values, and leaves out the entries that the reader must not see. Returns the others, newest first. */
    public List<ChangeGroup> complete(HistoryView history) {
        Comparator<ChangeGroup> byAge = Comparator.<ChangeGroup>comparingLong(
                        entry -> entry.first().zxid())
                .thenComparingInt(entry -> entry.first().part());
        selected.stream()
                .min(byAge)
                .map(ChangeGroup::first)
                .ifPresent(oldest -> history.scan(change -> {
                    if (query.contains(change.path())) {
                        onLater(change);
                    }
                    return oldest.isBefore(change.zxid(), change.part());
                }));
        // The log can have dropped its oldest changes since the selection.
        return byPath.values().stream()
                .flatMap(List::stream)
                .filter(entry -> entry.first().zxid() > history.reach().zxid())
                .sorted(byAge.reversed())
                .toList();
    }

    private void onLater(ZnodeChange change) {
        String path = Paths.text(change.path());
        if (!mayRead.test(change.znode().acl())) {
            String below = path.length() == 1 ? "" : path;
            hide(byPath.subMap(path, true, path, true).values(), change);
            hide(byPath.subMap(below + "/", below + (char) ('/' + 1)).values(), change);
        }
        for (ChangeGroup entry : byPath.getOrDefault(path, List.of())) {
            ZnodeChange first = entry.first();
            if (first.isBefore(change.zxid(), change.part())) {
                // Only the last of these values stays, so those of another length need no memory.
                boolean fits =
                        change.op() != TreeRows.Op.CREATE && change.znode().length() == first.newLength();
                entry.after = fits ? change.znode().compact() : null;
            }
        }
    }

    private static void hide(Collection<List<ChangeGroup>> paths, ZnodeChange later) {
        paths.forEach(entries -> entries.removeIf(entry -> entry.first().isBefore(later.zxid(), later.part())));
        paths.removeIf(List::isEmpty);
    }

    /** Returns the cursor for the older changes; null if there are none. */
    public @Nullable Cursor next() {
        return next;
    }
}
