package synod.service.zookeeper.restore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.history.ChangeGroup;
import synod.service.zookeeper.history.ChangeGrouping;
import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.history.Reach;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.tree.TreeRows;
import synod.tree.Paths;

/**
 * The changes that a {@link Revert} takes back: those that match a query, and the other changes of their multis. All calls block.
 */
public final class ChangeSelection {
    private static final int FILTER_BITS = 1 << 23;
    private static final int LISTED_SKIPPED = 10;
    private static final int LISTED_ACTIONS = 10;

    /**
     * The changes that a person has named. It needs a first zxid, a session or {@code by}.
     *
     * @param firstZxid 0 for all changes of the session in the time
     * @param lastZxid 0 for the end of the action that begins with the first zxid
     * @param session 0 for the author of the first zxid
     * @param sinceMillis 0 for all that the history has
     * @param op null for all kinds
     * @param by the authors in a range; null for the session, or for the author of the first zxid
     * @param splitsMultis true to treat the changes of a multi as independent ones
     */
    public record Query(
            Bytes root,
            long firstZxid,
            long lastZxid,
            long session,
            long sinceMillis,
            long untilMillis,
            TreeRows.@Nullable Op op,
            @Nullable Predicate<ZnodeChange.Author> by,
            boolean splitsMultis) {
        boolean matches(ZnodeChange change) {
            return Paths.contains(root, change.path()) && (op == null || change.op() == op) && hasAuthorOf(change);
        }

        boolean hasAuthorOf(ZnodeChange change) {
            return isOfClient(change)
                    && (session == 0 || change.author().session() == session)
                    && (by == null || by.test(change.author()));
        }
    }

    private final Query query;

    /** The hashes of the changed paths and of their ancestors. They keep most other znodes out of the sort. */
    private final BitSet paths = new BitSet(FILTER_BITS);

    private final SelectedMultis multis = new SelectedMultis();
    private final ArrayDeque<ZnodeChange> skipped = new ArrayDeque<>();
    private ZnodeChange.@Nullable Author author;
    private long firstZxid;
    private long lastZxid;
    private long count;
    private long totalSkipped;

    /** @throws RestoreException if the history has no such change, or has only a part of them */
    public ChangeSelection(Query query, HistoryView history) {
        this(query, history, author -> {});
    }

    /** @param authors receives the author of each selected change */
    public ChangeSelection(Query query, HistoryView history, Consumer<ZnodeChange.Author> authors) {
        this.query = query;
        firstZxid = query.firstZxid;
        lastZxid = query.lastZxid;
        if (firstZxid == 0) {
            findTime(history);
        } else if (query.session == 0 && (query.by == null || lastZxid == 0)) {
            findAuthor(history);
        }
        if (lastZxid == 0 && firstZxid > 0) {
            findEndOfAction(history);
        }
        if (!query.splitsMultis) {
            scanRange(history, change -> multis.add(change, isOwn(change)));
        }
        scanRange(history, change -> tally(change, authors));
        requireReach(history);
        if (count == 0) {
            throw noChange();
        }
    }

    private void scanRange(HistoryView history, Consumer<ZnodeChange> reader) {
        history.scanFrom(lastZxid, change -> {
            if (isInRange(change)) {
                reader.accept(change);
            }
            return change.zxid() >= firstZxid;
        });
    }

    private void tally(ZnodeChange change, Consumer<ZnodeChange.Author> authors) {
        if (contains(change)) {
            authors.accept(change.author());
            count++;
            for (Bytes path = change.path(); path.length() > 1; path = Paths.parent(path)) {
                paths.set(bit(path));
            }
        } else if (Paths.contains(query.root, change.path())) {
            skipped.addFirst(change.withoutData());
            if (++totalSkipped > LISTED_SKIPPED) {
                skipped.removeLast();
            }
        }
    }

    private boolean isInRange(ZnodeChange change) {
        return change.zxid() >= firstZxid && change.zxid() <= lastZxid && isOfClient(change);
    }

    private static boolean isOfClient(ZnodeChange change) {
        return change.author().cause() == ZnodeChange.Cause.REQUEST;
    }

    private static int bit(Bytes path) {
        return Paths.spread(Paths.hash(path.array(), path.offset(), path.length())) & (FILTER_BITS - 1);
    }

    private RestoreException noChange() {
        return new RestoreException(
                RestoreException.Code.NO_CHANGE,
                "the history has no such write of a client at or below " + Paths.text(query.root)
                        + (query.by == null
                                ? ": take the zxid or the session from synod history"
                                : ": take the author from synod history. --author needs a whole name, such as digest:app or"
                                        + " 10.0.0.7"));
    }

    private void findTime(HistoryView history) {
        history.scan(change -> {
            long millis = change.timeMillis();
            if (millis >= query.sinceMillis && millis <= query.untilMillis && query.matches(change)) {
                lastZxid = Math.max(lastZxid, change.zxid());
                firstZxid = change.zxid();
            }
            return millis >= query.sinceMillis;
        });
        Reach reach = history.reach();
        boolean isCut = query.sinceMillis < reach.millis() && reach.limit() != Reach.Limit.START;
        if (isCut && (query.sinceMillis > 0 || reach.limit() == Reach.Limit.OFF)) {
            throw RestoreException.tooEarly(history);
        }
        if (firstZxid == 0) {
            throw noChange();
        }
    }

    private void findAuthor(HistoryView history) {
        history.scanFrom(firstZxid, change -> {
            if (change.zxid() == firstZxid && query.matches(change)) {
                author = ChangeGroup.authorOf(change);
            }
            return author == null && change.zxid() >= firstZxid;
        });
        requireReach(history);
        if (author == null) {
            throw noChange();
        }
    }

    /** Forms the groups as a page of the history does. A zxid inside a group stands only for its own transaction. */
    private void findEndOfAction(HistoryView history) {
        ChangeGrouping grouping = new ChangeGrouping(this::endWith);
        lastZxid = firstZxid;
        history.scan(change -> {
            grouping.add(change, isOwn(change));
            return change.zxid() >= firstZxid
                    || grouping.hasOpen(group -> group.first().zxid() == firstZxid);
        });
        grouping.finish();
    }

    private void endWith(ChangeGroup group) {
        if (group.first().zxid() == firstZxid) {
            lastZxid = Math.max(lastZxid, group.lastZxid());
        }
    }

    private boolean isOwn(ZnodeChange change) {
        return query.matches(change) && hasOwnAuthor(change);
    }

    private boolean hasOwnAuthor(ZnodeChange change) {
        return author == null || author.equals(ChangeGroup.authorOf(change));
    }

    /**
     * Returns the newest actions of which only a part is selected, because the path, the range or a filter cuts them. Their {@link
     * ChangeGroup#marked} changes are the selected ones.
     */
    public List<ChangeGroup> partialActions(HistoryView history) {
        List<ChangeGroup> partial = new ArrayList<>();
        ChangeGrouping grouping = new ChangeGrouping(group -> {
            if (group.marked() > 0 && group.marked() < group.count() && partial.size() < LISTED_ACTIONS) {
                partial.add(group);
            }
        });
        Bytes top = topLevelOf(query.root);
        history.scan(change -> {
            boolean isSelected = contains(change);
            // Only a multi or a restore spans top-level znodes. The author's other work there must not end an action.
            boolean isNear =
                    Paths.contains(top, change.path()) || change.author().isRestore();
            grouping.add(
                    change, isSelected || (isNear && query.hasAuthorOf(change) && hasOwnAuthor(change)), isSelected);
            return change.zxid() >= firstZxid || grouping.hasOpen(group -> group.marked() > 0);
        });
        grouping.finish();
        return partial;
    }

    private static Bytes topLevelOf(Bytes path) {
        Bytes top = path;
        while (top.length() > 1 && Paths.parent(top).length() > 1) {
            top = Paths.parent(top);
        }
        return top;
    }

    /** A scan can find that the history has lost changes, so call this after it. */
    void requireReach(HistoryView history) {
        if (firstZxid <= history.reach().zxid()) {
            throw RestoreException.tooEarly(history);
        }
    }

    boolean contains(ZnodeChange change) {
        return multiOf(change) != AtomicUnits.NONE || (isInRange(change) && isOwn(change));
    }

    /** Returns the number of the selected multi that has this change, or {@link AtomicUnits#NONE}. */
    int multiOf(ZnodeChange change) {
        return isInRange(change) ? multis.numberOf(change.zxid()) : AtomicUnits.NONE;
    }

    /** Returns the number of selected multis. */
    public int multis() {
        return multis.count();
    }

    /** Returns the number of writes in the range and the subtree that are not selected. */
    public long totalSkipped() {
        return totalSkipped;
    }

    /** Returns the oldest of those writes, without their data. */
    public List<ZnodeChange> skipped() {
        return List.copyOf(skipped);
    }

    /** Returns true for each changed znode and its ancestors, and for a few other paths. */
    boolean mayConcern(Bytes path) {
        return path.length() == 1 || paths.get(bit(path));
    }

    public long firstZxid() {
        return firstZxid;
    }

    public long lastZxid() {
        return lastZxid;
    }

    /** Returns the number of changes. */
    public long count() {
        return count;
    }
}
