package synod.service.zookeeper.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.restore.RestoreStep.Action;
import synod.service.zookeeper.restore.RestoreWrites.Stamp;
import synod.service.zookeeper.restore.RestoreWrites.Task;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/** Leaves out the steps of a {@link Revert} whose znodes other clients have changed since the plan, and lists them as conflicts. */
final class LateConflicts implements RestoreWrites.Binding {
    private static final int MAX_CHANGED = 10_000;

    private final RestoreSummary summary;

    /** The znodes that have changed during the plan. Their stamps can be newer than the changes that the plan has seen. */
    private final Set<Bytes> changed = new TreeSet<>(Paths::compare);

    LateConflicts(RestoreSummary summary) {
        this.summary = summary;
    }

    void onChangeDuringPlan(Bytes path) {
        changed.add(path.compact());
        if (changed.size() > MAX_CHANGED) {
            throw new RestoreException(
                    RestoreException.Code.CHANGED,
                    "other clients have changed more than " + MAX_CHANGED
                            + " znodes during the comparison: stop them, and repeat the undo");
        }
    }

    @Override
    public List<Task> admit(List<Task> piece, Tree present) {
        List<Task> admitted = new ArrayList<>();
        Effects effects = new Effects();
        for (int start = 0, end = 1; start < piece.size(); start = end++) {
            while (end < piece.size() && piece.get(end).isAtomicWith(piece.get(start))) {
                end++;
            }
            Task first = piece.get(start);
            List<Task> unit = piece.subList(start, end);
            if ((first.unit() != AtomicUnits.NONE || isNeeded(first, present)) && admits(unit, effects, present)) {
                admitted.addAll(unit);
            }
        }
        return admitted;
    }

    private static boolean isNeeded(Task task, Tree present) {
        RestoreStep step = task.step();
        ZnodeRow row = present.rows().find(task.path());
        return step == null ? takesChildren(row) : !isMade(step, row);
    }

    /** Returns false, and lists all tasks as conflicts, if one of them has a conflict. */
    private boolean admits(List<Task> unit, Effects effects, Tree present) {
        Map<Bytes, String> conflicts = new TreeMap<>(Paths::compare);
        for (Task task : unit) {
            String conflict = conflict(task, effects, present);
            if (conflict != null) {
                conflicts.put(task.path(), conflict);
            }
            effects.count(task, 1);
        }
        if (conflicts.isEmpty()) {
            return true;
        }
        for (Task task : unit) {
            RestoreStep step = Objects.requireNonNull(task.step());
            effects.count(task, -1);
            summary.withdraw(step.action(), step.path());
            summary.add(new KeptZnode(step.path(), conflicts.getOrDefault(task.path(), AtomicUnits.IN_CONFLICT)));
        }
        return false;
    }

    private @Nullable String conflict(Task task, Effects effects, Tree present) {
        RestoreStep step = task.step();
        if (step == null) {
            return null;
        }
        Bytes parent = Paths.parent(task.path());
        ZnodeRow row = present.rows().find(task.path());
        return step.action() == Action.CREATE
                ? ofCreate(
                        task,
                        row,
                        effects.created.getOrDefault(parent, 0) > 0
                                || takesChildren(present.rows().find(parent)))
                : ofChange(task, step.action(), row, effects.lostChildren.getOrDefault(task.path(), 0));
    }

    /** The creates and deletes of the earlier tasks in a piece. */
    private static final class Effects {
        final Map<Bytes, Integer> created = new TreeMap<>(Paths::compare);
        final Map<Bytes, Integer> lostChildren = new TreeMap<>(Paths::compare);

        /** @param sign -1 to take a task back */
        void count(Task task, int sign) {
            RestoreStep step = task.step();
            if (step != null && step.action() == Action.CREATE) {
                created.merge(task.path(), sign, Integer::sum);
            } else if (step != null && step.action() == Action.DELETE) {
                lostChildren.merge(Paths.parent(task.path()), sign, Integer::sum);
            }
        }
    }

    static boolean takesChildren(@Nullable ZnodeRow row) {
        return row != null && !row.isEphemeral();
    }

    /** Access lists are set one by one, so a part of a refused piece can have succeeded. */
    private static boolean isMade(RestoreStep step, @Nullable ZnodeRow row) {
        return row == null
                ? step.action() == Action.DELETE
                : step.action() == Action.ACL && row.acl().equals(step.znode().acl());
    }

    private @Nullable String ofCreate(Task task, @Nullable ZnodeRow row, boolean hasParent) {
        if (row != null || changed.contains(task.path())) {
            return RevertComparison.CREATED;
        }
        return hasParent ? null : RevertComparison.NO_PARENT;
    }

    private @Nullable String ofChange(Task task, Action action, @Nullable ZnodeRow row, int lostChildren) {
        if (row == null) {
            return RevertComparison.DELETED;
        }
        Stamp stamp = Objects.requireNonNull(task.stamp());
        if (row.czxid() != stamp.czxid()) {
            return RevertComparison.CREATED;
        }
        if (changed.contains(task.path())
                || (action != Action.ACL && row.mzxid() != stamp.mzxid())
                || (action != Action.SET && row.aversion() != stamp.aversion())) {
            return RevertComparison.CHANGED;
        }
        return action == Action.DELETE && row.children() > lostChildren ? RevertComparison.HAS_CHILDREN : null;
    }

    @Override
    public int version(Bytes path, Tree present, boolean isOfAcl) {
        ZnodeRow row = Objects.requireNonNull(present.rows().find(path));
        return isOfAcl ? row.aversion() : row.version();
    }

    @Override
    public boolean checksStats() {
        return true;
    }
}
