package synod.service.zookeeper.restore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.history.ChangeGroup;
import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.restore.ChangedZnodes.Changed;
import synod.service.zookeeper.restore.RestoreStep.Action;
import synod.service.zookeeper.restore.SubtreeComparison.Kind;
import synod.service.zookeeper.restore.SubtreeComparison.Stage;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Identity;
import synod.tree.Lifetime;
import synod.tree.Paths;

/**
 * One restore from the history. It looks only at the znodes that have changed since the wanted moment, and at their ancestors. It sorts
 * them in files, so its heap is fixed. All calls block. Not thread-safe.
 */
public final class Rewind implements AutoCloseable {
    /** The work of one read of the tree. */
    static final int BATCH_ZNODES = 500;

    static final int BATCH_BYTES = 256 << 10;

    private static final int MAX_KEPT = 100;

    /**
     * The wanted state.
     *
     * @param zxid the last change to keep
     * @param seenZxid the state that the preview has shown; {@link #UNSEEN} to undo all later changes
     */
    public record Target(Bytes root, long zxid, long seenZxid) {
        public static final long UNSEEN = Long.MAX_VALUE;

        /** Returns the identity that the writes must have besides those of the caller. A repetition knows them by it. */
        public Identity marker() {
            return new Identity(ZnodeChange.RESTORE, Paths.of("0x" + Long.toHexString(zxid)));
        }
    }

    /** A znode of the comparison; {@code changed} is null for an ancestor that has not changed. */
    private record Visit(Bytes path, @Nullable Changed changed) {}

    /** The state in which the comparison has found a znode. */
    private record Compared(Bytes path, RestoreWrites.Stamp stamp) {}

    private final Target target;
    private final Restorer client;
    private final HistoryView history;
    private final LiveTree tree;
    private final Scratch scratch;
    private final RestoreWrites writes;

    /** The existing znodes whose steps are still to come: the last compared one and its ancestors. */
    private final ArrayDeque<Compared> unfinished = new ArrayDeque<>();

    private List<Bytes> guarded = List.of();
    private @Nullable String firstLate;
    private long lateSteps;
    private boolean deletesRoot;

    /** @param maxFrameBytes the length of the longest request */
    public Rewind(
            Target target, Restorer client, HistoryView history, LiveTree tree, Scratch scratch, int maxFrameBytes) {
        this.target = target;
        this.client = client;
        this.history = history;
        this.tree = tree;
        this.scratch = scratch;
        long newestZxid = target.seenZxid == Target.UNSEEN ? Target.UNSEEN : history.zxid();
        this.writes = new RestoreWrites(scratch, tree, new PreviewBinding(newestZxid), maxFrameBytes);
    }

    /**
     * Finds the writes. Call it once.
     *
     * @param limit the number of changes to list
     * @throws RestoreException if the restore cannot succeed, or would do more than its preview
     */
    public RestoreSummary plan(int limit) {
        RestoreSummary summary = new RestoreSummary(limit, Math.min(limit, MAX_KEPT));
        guarded = tree.read(Tree::guardedPaths).stream()
                .filter(path -> Paths.contains(path, target.root) || Paths.contains(target.root, path))
                .toList();
        try (ChangedZnodes changed = new ChangedZnodes(scratch)) {
            read(changed);
            SubtreeComparison comparison = new SubtreeComparison(true, client, new Steps(summary));
            compare(changed, comparison);
            checkParent(comparison.finish());
        }
        if (firstLate != null) {
            throw RestoreException.changed(firstLate + (lateSteps > 1 ? " and other znodes" : ""));
        }
        return summary;
    }

    private void read(ChangedZnodes changed) {
        Identity marker = target.marker();
        if (target.zxid >= history.reach().zxid()) {
            history.scan(change -> {
                if (change.zxid() > target.zxid && Paths.contains(target.root, change.path())) {
                    boolean isLate = change.zxid() > target.seenZxid
                            && !change.author().identities().contains(marker);
                    changed.add(
                            change, isLate, client.may(Acl.READ, change.znode().acl()));
                }
                return change.zxid() > target.zxid;
            });
        }
        if (target.zxid < history.reach().zxid()) {
            throw RestoreException.tooEarly(history);
        }
    }

    private void compare(ChangedZnodes changed, SubtreeComparison comparison) {
        List<Visit> batch = new ArrayList<>();
        long bytes = 0;
        Bytes previous = null;
        for (Changed next = changed.next(); next != null; next = changed.next()) {
            Bytes path = next.path();
            for (int end = target.root.length(); end < path.length(); end++) {
                if (path.at(end) == '/' && (previous == null || !Paths.contains(path.slice(0, end), previous))) {
                    batch.add(new Visit(path.slice(0, end), null));
                }
            }
            batch.add(new Visit(path, next));
            previous = path;
            bytes += path.length() + (next.saved() == null ? 0 : next.saved().bytes());
            if (batch.size() >= BATCH_ZNODES || bytes >= BATCH_BYTES) {
                compare(batch, comparison);
                batch.clear();
                bytes = 0;
            }
        }
        if (previous == null) {
            batch.add(new Visit(target.root, null));
        }
        compare(batch, comparison);
    }

    private void compare(List<Visit> batch, SubtreeComparison comparison) {
        List<@Nullable ZnodeRow> rows = tree.read(present -> {
            List<@Nullable ZnodeRow> found = new ArrayList<>();
            batch.forEach(visit -> found.add(present.rows().find(visit.path)));
            return found;
        });
        for (int i = 0; i < batch.size(); i++) {
            Bytes path = batch.get(i).path;
            ZnodeRow row = rows.get(i);
            comparison.add(pair(batch.get(i), row));
            while (!unfinished.isEmpty() && !Paths.contains(unfinished.getLast().path, path)) {
                unfinished.removeLast();
            }
            if (row != null && target.seenZxid != Target.UNSEEN) {
                unfinished.addLast(new Compared(path, RestoreWrites.Stamp.of(row)));
            }
        }
    }

    private SubtreeComparison.Pair pair(Visit visit, @Nullable ZnodeRow row) {
        Changed changed = visit.changed;
        String path = Paths.text(visit.path);
        SavedZnode present = row == null ? null : SavedZnode.of(row);
        SavedZnode saved = changed == null ? present : changed.saved();
        boolean wasThere = saved != null && !saved.isEphemeral();
        boolean isThere = present != null && !present.isEphemeral();
        if (!wasThere && !isThere && visit.path.equals(target.root)) {
            throw new RestoreException(
                    RestoreException.Code.NO_NODE,
                    path + " was no persistent znode at zxid 0x" + Long.toHexString(target.zxid)
                            + ", and is none now: choose a moment from its history");
        }
        if (changed == null && !isThere) {
            throw RestoreException.changed(path);
        }
        if ((wasThere && changed != null && changed.isHidden())
                || (present != null && isThere && !client.may(Acl.READ, present.acl()))) {
            throw RestoreException.forbidden(
                    "you may not read all earlier and present znodes at and below " + Paths.text(target.root));
        }
        Kind kind = Kind.SAME;
        if (saved != null && row != null && wasThere && isThere && saved.lifetime() != row.lifetime()) {
            kind = row.children() > 0 && hasEphemeralBelow(visit.path) ? Kind.PINNED : Kind.REPLACED;
        }
        boolean isNewer = target.seenZxid != Target.UNSEEN && row != null && row.mzxid() > history.zxid();
        return new SubtreeComparison.Pair(path, saved, present, kind, changed != null && (changed.isLate() || isNewer));
    }

    /** The znode is newer than the wanted moment, so this visits only changed znodes. */
    private boolean hasEphemeralBelow(Bytes parent) {
        @Nullable Bytes[] at = {parent};
        boolean isFound = false;
        while (!isFound && at[0] != null) {
            isFound = tree.read(present -> {
                for (int i = 0; i < BATCH_ZNODES && at[0] != null; i++) {
                    Bytes next = present.rows().next(at[0], true);
                    at[0] = next != null && Paths.contains(parent, next) ? next : null;
                    if (next != null
                            && at[0] != null
                            && Objects.requireNonNull(present.rows().find(next)).isEphemeral()) {
                        return true;
                    }
                }
                return false;
            });
        }
        return isFound;
    }

    /** The parent is outside the subtree, so the restore neither creates nor opens it. */
    private void checkParent(int permissions) {
        Bytes path = Paths.parent(target.root);
        List<Acl> acl = tree.read(present -> {
            ZnodeRow row = present.rows().find(path);
            return row == null ? List.<Acl>of() : row.acl();
        });
        if (permissions != 0 && acl.isEmpty()) {
            throw new RestoreException(
                    RestoreException.Code.NO_NODE,
                    Paths.text(path) + " does not exist either: restore or create it first");
        }
        if (!SubtreeComparison.mayAll(client, permissions, acl)) {
            throw RestoreException.forbidden("the ACL of " + Paths.text(path) + " forbids the writes");
        }
        deletesRoot = permissions == Acl.DELETE;
    }

    /** Returns true if the subtree did not exist at the wanted moment, so that the plan deletes all of it. */
    public boolean deletesRoot() {
        return deletesRoot;
    }

    /**
     * Returns the action of one author that the target cuts in two, or that ends exactly at a time; null if there is none. The history prints
     * the time of the first change, so the caller probably wants to undo the whole action.
     *
     * @param mayBePrinted false if the caller has not named this time itself; it is then ignored
     */
    public @Nullable ChangeGroup actionAt(long millis, boolean mayBePrinted) {
        @Nullable ZnodeChange[] firstUndone = {null};
        @Nullable ChangeGroup[] found = {null};
        history.scan(change -> {
            ChangeGroup group = found[0];
            boolean isInside = Paths.contains(target.root, change.path())
                    && client.may(Acl.READ, change.znode().acl());
            if (change.zxid() > target.zxid) {
                firstUndone[0] = isInside ? change.withoutData() : firstUndone[0];
                return true;
            }
            if (group != null) {
                boolean isOwn = isInside && ChangeGroup.authorOf(change).equals(ChangeGroup.authorOf(group.first()));
                return isOwn ? group.takes(change.withoutData()) : !group.isOverAt(change.timeMillis());
            }
            ZnodeChange later = firstUndone[0];
            if (isInside
                    && ((mayBePrinted && change.timeMillis() == millis)
                            || (later != null
                                    && ChangeGroup.authorOf(later).equals(ChangeGroup.authorOf(change))
                                    && new ChangeGroup(later).takes(change)))) {
                found[0] = new ChangeGroup(change.withoutData());
            }
            return found[0] != null
                    || (mayBePrinted && change.timeMillis() >= millis)
                    || (later != null && later.timeMillis() - change.timeMillis() <= ChangeGroup.PAUSE_MILLIS);
        });
        return found[0];
    }

    /**
     * Checks the changes that other clients have made during the {@link #plan}. A row shows a newer value by its zxid, but not a delete or
     * another ACL.
     *
     * @param later a view from after the plan
     * @throws RestoreException if the plan may revert one of them, and is bound to a preview
     */
    public void requireUnchanged(HistoryView later) {
        if (target.seenZxid == Target.UNSEEN) {
            return;
        }
        later.scan(change -> {
            boolean isNew = change.zxid() > history.zxid();
            if (isNew
                    && (change.op() == TreeRows.Op.DELETE || change.op() == TreeRows.Op.ACL)
                    && !Lifetime.isSession(change.znode().lifetime())
                    && Paths.contains(target.root, change.path())) {
                throw RestoreException.changed("a znode at or below " + Paths.text(target.root));
            }
            return isNew;
        });
        if (later.reach().zxid() > history.zxid()) {
            throw RestoreException.tooEarly(later);
        }
    }

    /** Returns the writes of the {@link #plan}. */
    public RestoreWrites writes() {
        return writes;
    }

    /** Deletes the files. */
    @Override
    public void close() {
        writes.close();
    }

    /**
     * Stops the restore at a znode that another client has changed since the preview.
     *
     * @param newestZxid a write must not replace a znode that is newer
     */
    private record PreviewBinding(long newestZxid) implements RestoreWrites.Binding {
        @Override
        public List<RestoreWrites.Task> admit(List<RestoreWrites.Task> piece, Tree present) {
            for (RestoreWrites.Task task : piece) {
                RestoreWrites.Stamp stamp = task.stamp();
                ZnodeRow row = stamp == null ? null : present.rows().find(task.path());
                if (stamp != null && (row == null || row.aversion() != stamp.aversion())) {
                    throw RestoreException.changed(Paths.text(task.path()));
                }
            }
            return piece;
        }

        @Override
        public int version(Bytes path, Tree present, boolean isOfAcl) {
            if (newestZxid == Target.UNSEEN) {
                return -1;
            }
            ZnodeRow row = present.rows().find(path);
            // The restore itself can have set the data before it sets the access list.
            if (row == null || (isOfAcl ? row.czxid() : row.mzxid()) > newestZxid) {
                throw RestoreException.changed(Paths.text(path));
            }
            return isOfAcl ? row.aversion() : row.version();
        }

        @Override
        public boolean checksStats() {
            return false;
        }
    }

    /** Checks and stores the steps. */
    private final class Steps implements SubtreeComparison.Sink {
        private final RestoreSummary summary;

        Steps(RestoreSummary summary) {
            this.summary = summary;
        }

        @Override
        public void onStep(Stage stage, RestoreStep step, boolean isLate) {
            for (Bytes guard : guarded) {
                if (Paths.contains(guard, Paths.of(step.path()))) {
                    throw new RestoreException(RestoreException.Code.GUARDED, RestorePlan.guarded(Paths.text(guard)));
                }
            }
            boolean setsList = step.action() == Action.CREATE || step.action() == Action.ACL;
            if (setsList && !client.seesHashes(step.znode().acl())) {
                throw RestoreException.forbidden("the earlier ACL of " + step.path() + " has hashes of passwords");
            }
            if (isLate && lateSteps++ == 0) {
                firstLate = step.path();
            }
            if (step.action().isShown()) {
                summary.add(step.action(), step.path());
            }
            writes.add(stage, step, stamp(step));
        }

        /** Returns the state that a step for an ACL expects; null for other steps, and without a preview. */
        private RestoreWrites.@Nullable Stamp stamp(RestoreStep step) {
            Bytes path = Paths.of(step.path());
            Compared found = unfinished.stream()
                    .filter(each -> each.path.equals(path))
                    .findFirst()
                    .orElse(null);
            if (found == null) {
                return null;
            }
            RestoreWrites.Stamp stamp = found.stamp;
            return switch (step.action()) {
                case OPEN -> {
                    unfinished.removeIf(each -> Paths.contains(path, each.path));
                    unfinished.addLast(new Compared(
                            path, new RestoreWrites.Stamp(stamp.czxid(), stamp.mzxid(), stamp.aversion() + 1)));
                    yield stamp;
                }
                case DELETE -> {
                    // It can be created again, with another type.
                    unfinished.remove(found);
                    yield null;
                }
                case ACL, CLOSE -> stamp;
                case CREATE, SET, SEQUENCE -> null;
            };
        }

        @Override
        public void onEarlyMark(String path, int number) {
            writes.addMark(path, number);
        }

        @Override
        public void onGrowth(long bytes) {
            summary.addBytes(bytes);
        }

        @Override
        public void onKept(KeptZnode kept) {
            summary.add(kept);
        }

        @Override
        public void onForbidden(String path) {
            throw RestoreException.forbidden("the ACL of " + path + " forbids the writes");
        }
    }
}
