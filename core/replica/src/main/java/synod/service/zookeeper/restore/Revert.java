package synod.service.zookeeper.restore;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.restore.ZnodeTrails.Trail;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Identity;
import synod.tree.Paths;

/**
 * One undo: the writes that take back the selected changes, and no others. A znode that others have changed since is a conflict, and
 * stays as it is, with all other znodes of its multi. The sender must be the super user. It sorts in files, so its heap is bounded.
 * All calls block. Not thread-safe.
 */
public final class Revert implements AutoCloseable {
    /**
     * The limits of an undo.
     *
     * @param listed the number of changes, and of conflicts, in the summary
     * @param maxFrameBytes the length of the longest request
     */
    public record Settings(int listed, int maxFrameBytes) {}

    /** Each pass reads the history again. Only long chains of dependent multis, or ever new conflicts, need more than a few. */
    private static final int MAX_PASSES = 30;

    private record Present(@Nullable ZnodeRow row, boolean hasParent) {}

    private final ChangeSelection selection;
    private final HistoryView history;
    private final LiveTree tree;
    private final Scratch scratch;
    private final Settings settings;

    // The results of the latest pass.
    private RestoreSummary summary;
    private LateConflicts late;
    private RestoreWrites writes;

    public Revert(ChangeSelection selection, HistoryView history, LiveTree tree, Scratch scratch, Settings settings) {
        this.selection = selection;
        this.history = history;
        this.tree = tree;
        this.scratch = scratch;
        this.settings = settings;
        beginPass();
    }

    private void beginPass() {
        summary = new RestoreSummary(settings.listed, settings.listed);
        late = new LateConflicts(summary);
        writes = new RestoreWrites(scratch, tree, late, settings.maxFrameBytes);
    }

    /** Returns the identity that the writes must have besides those of the caller. */
    public Identity marker() {
        return new Identity(
                ZnodeChange.RESTORE, Paths.of(ZnodeChange.UNDO + "0x" + Long.toHexString(selection.firstZxid())));
    }

    /**
     * Finds the writes and the conflicts. Call it once. The summary also gets the conflicts that arise during the writes.
     *
     * @throws RestoreException if the history has lost some of the changes, or the multis allow no plan
     */
    public RestoreSummary plan() {
        AtomicUnits units = new AtomicUnits(selection.multis(), writes.maxUnitBytes());
        for (int pass = 0; pass < MAX_PASSES; pass++) {
            compareAll(units);
            if (units.endPass()) {
                return summary;
            }
            writes.close();
            beginPass();
        }
        throw RestoreException.tooManyMultis(
                "too many multis depend on each other, or other clients keep changing their znodes");
    }

    private void compareAll(AtomicUnits units) {
        try (ZnodeTrails trails = new ZnodeTrails(scratch, units)) {
            history.scan(change -> {
                if (change.zxid() >= selection.firstZxid() && selection.mayConcern(change.path())) {
                    trails.add(change, selection.contains(change), selection.multiOf(change));
                }
                return change.zxid() >= selection.firstZxid();
            });
            selection.requireReach(history);
            RevertComparison comparison =
                    new RevertComparison(history.zxid(), tree.read(Tree::guardedPaths), units, writes, summary);
            List<Trail> batch = new ArrayList<>();
            long bytes = 0;
            for (Trail trail = trails.next(); trail != null; trail = trails.next()) {
                batch.add(trail);
                bytes += trail.bytes();
                if (batch.size() >= Rewind.BATCH_ZNODES || bytes >= Rewind.BATCH_BYTES) {
                    compare(batch, comparison);
                    batch.clear();
                    bytes = 0;
                }
            }
            compare(batch, comparison);
            comparison.finish();
        }
    }

    private void compare(List<Trail> batch, RevertComparison comparison) {
        List<Present> found = tree.read(present -> batch.stream()
                .map(trail -> new Present(
                        present.rows().find(trail.path),
                        LateConflicts.takesChildren(present.rows().find(Paths.parent(trail.path)))))
                .toList());
        for (int i = 0; i < batch.size(); i++) {
            comparison.add(batch.get(i), found.get(i).row, found.get(i).hasParent);
        }
    }

    /**
     * Returns the writes of the {@link #plan}.
     *
     * @param later the history after the plan. It has the changes that no zxid of a znode shows, such as those of an access list
     */
    public RestoreWrites writes(HistoryView later) {
        later.scan(change -> {
            boolean isNew = change.zxid() > history.zxid();
            if (isNew && change.op() != TreeRows.Op.SET && selection.mayConcern(change.path())) {
                late.onChangeDuringPlan(change.path());
            }
            return isNew;
        });
        if (later.reach().zxid() > history.zxid()) {
            throw RestoreException.tooEarly(later);
        }
        return writes;
    }

    /** Deletes the files. */
    @Override
    public void close() {
        writes.close();
    }
}
