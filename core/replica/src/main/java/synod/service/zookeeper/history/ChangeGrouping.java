package synod.service.zookeeper.history;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Forms {@link ChangeGroup}s from changes, newest first. A request is never split. A group ends where another author has changed one of
 * its znodes, so groups that are sorted by their oldest change show the changes of each znode in order.
 */
public final class ChangeGrouping {
    /** A group continues across the changes of this many other authors. */
    private static final int MAX_AUTHORS = 256;

    private final Consumer<ChangeGroup> onComplete;

    /** The group of each author that can still grow, with the least recently used first. */
    private final Map<ZnodeChange.Author, ChangeGroup> open = new LinkedHashMap<>();

    // The request that is being read, and its wanted changes.
    private @Nullable TransactionShape shape;
    private @Nullable ChangeGroup request;

    public ChangeGrouping(Consumer<ChangeGroup> onComplete) {
        this.onComplete = onComplete;
    }

    /** Takes every change of a scan. Those that are not wanted can end a group, but join none. */
    public void add(ZnodeChange change, boolean isWanted) {
        add(change, isWanted, false);
    }

    /** @param isMarked true to count a client's change in {@link ChangeGroup#marked} */
    public void add(ZnodeChange change, boolean isWanted, boolean isMarked) {
        for (Iterator<ChangeGroup> groups = open.values().iterator(); groups.hasNext(); ) {
            ChangeGroup group = groups.next();
            if (group.isOverAt(change.timeMillis()) || group.isCrossedBy(change)) {
                groups.remove();
                complete(group);
            }
        }
        if (change.author().cause() != ZnodeChange.Cause.REQUEST) {
            if (isWanted) {
                join(ChangeGroup.of(change));
            }
            return;
        }
        if (shape == null || !shape.takes(change)) {
            endRequest();
            shape = new TransactionShape(change);
        }
        if (isWanted && request == null) {
            request = ChangeGroup.of(change);
        } else if (isWanted && request != null) {
            request.extend(ChangeGroup.of(change));
        }
        if (isWanted && isMarked && request != null) {
            request.marked++;
        }
        if (change.part() == 0) {
            endRequest();
        }
    }

    private void endRequest() {
        ChangeGroup group = request;
        request = null;
        if (group != null && shape != null) {
            boolean standsAlone = shape.size() > 1
                    && !shape.isBulk()
                    && !group.first().author().isRestore();
            group.multiSize = standsAlone ? shape.size() : 0;
            join(group);
        }
    }

    private void join(ChangeGroup earlier) {
        ZnodeChange.Author author = ChangeGroup.authorOf(earlier.first());
        ChangeGroup later = open.remove(author);
        if (later != null && later.takes(earlier)) {
            open.put(author, later);
            return;
        }
        if (later != null) {
            complete(later);
        }
        if (earlier.canGrow()) {
            open.put(author, earlier);
        } else {
            complete(earlier);
        }
        if (open.size() > MAX_AUTHORS) {
            Iterator<ChangeGroup> groups = open.values().iterator();
            complete(groups.next());
            groups.remove();
        }
    }

    private void complete(ChangeGroup group) {
        group.forgetPaths();
        onComplete.accept(group);
    }

    /** Returns true if such a group needs earlier changes before it is complete. */
    public boolean hasOpen(Predicate<ChangeGroup> isOfInterest) {
        return (request != null && isOfInterest.test(request))
                || open.values().stream().anyMatch(isOfInterest);
    }

    /** Completes the remaining groups after the scan. */
    public void finish() {
        endRequest();
        open.values().forEach(this::complete);
        open.clear();
    }
}
