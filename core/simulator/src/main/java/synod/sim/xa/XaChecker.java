package synod.sim.xa;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.registry.OutcomeEntry;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.registry.Ruling;
import synod.transactions.xa.BranchXid;
import synod.transactions.xa.XaResult;

/** Compares the data at the resources with the answers of the registry and of the managers. It shares no logic with them. */
final class XaChecker {
    /** The true state of a branch at its resource. Work that is not committed at the end has no effect. */
    static final class Work {
        final BranchXid xid;
        boolean hasVotedYes;
        boolean isReadOnly;
        boolean isPrepared;
        boolean isListed;
        boolean isCommitted;
        boolean isHeuristic;
        boolean isSeenByOperator;

        Work(BranchXid xid) {
            this.xid = xid;
        }
    }

    private final Map<GlobalId, List<Work>> transactions = new LinkedHashMap<>();
    private final Map<GlobalId, XaResult.Kind> told = new TreeMap<>();
    private final Set<GlobalId> decided = new TreeSet<>();
    private final Set<GlobalId> excluded = new TreeSet<>();
    private final Set<EpochId> epochs = new TreeSet<>();
    private @Nullable GlobalId lastBegun;

    private static void check(boolean isKept, String rule, Object subject) {
        if (!isKept) {
            throw new AssertionError(rule + ": " + subject);
        }
    }

    Work begin(BranchXid xid) {
        Work work = new Work(xid);
        transactions.computeIfAbsent(xid.id(), id -> new ArrayList<>()).add(work);
        lastBegun = xid.id();
        return work;
    }

    Optional<GlobalId> lastBegun() {
        return Optional.ofNullable(lastBegun);
    }

    private List<Work> branches(GlobalId id) {
        return transactions.getOrDefault(id, List.of());
    }

    void onReply(RegistryCommand command, RegistryReply reply) {
        if (command instanceof RegistryCommand.Open) {
            reply.epochs().forEach(epoch -> check(epochs.add(epoch.id()), "R5: an epoch was given twice", epoch));
        } else if (command instanceof RegistryCommand.Decide decide) {
            onRuling(decide.id(), reply.rulings().get(0));
        } else if (command instanceof RegistryCommand.Settle settle) {
            Ruling ruling = reply.rulings().get(0);
            check(
                    ruling != Ruling.COMMITTED || decided.contains(settle.id()),
                    "R10: committed without a marker",
                    settle);
            onRuling(settle.id(), ruling);
        } else if (command instanceof RegistryCommand.Abort abort) {
            onRuling(abort.id(), reply.rulings().get(0));
        } else if (command instanceof RegistryCommand.Resolve resolve) {
            for (int i = 0; i < resolve.ids().size(); i++) {
                onRuling(resolve.ids().get(i), reply.rulings().get(i));
            }
        } else if (command instanceof RegistryCommand.Read) {
            int items = reply.entries().stream()
                    .mapToInt(entry -> 1 + entry.branches().size())
                    .sum();
            check(items <= XaWorld.LIMITS.items(), "R9: the registry is too large", items);
            Map<EpochId, Integer> decisions = new TreeMap<>();
            for (OutcomeEntry entry : reply.entries()) {
                if (entry.branches().stream().anyMatch(branch -> branch.state() == BranchState.PENDING)) {
                    int count = decisions.merge(entry.id().epoch(), 1, Integer::sum);
                    check(count <= XaWorld.LIMITS.entriesPerEpoch(), "R9: an epoch has too many decisions", entry);
                }
            }
        }
    }

    private void onRuling(GlobalId id, Ruling ruling) {
        if (ruling == Ruling.COMMITTED) {
            check(decided.contains(id) || !excluded.contains(id), "R1: committed after an abort", id);
            check(
                    branches(id).stream().allMatch(work -> work.hasVotedYes || work.isReadOnly),
                    "AC3: decided without all votes",
                    id);
            decided.add(id);
        } else if (ruling == Ruling.ABORTED || ruling == Ruling.FENCED) {
            check(
                    !decided.contains(id) || branches(id).stream().noneMatch(work -> work.isPrepared),
                    "R7: a commit was forgotten before its end",
                    id);
            excluded.add(id);
        }
    }

    /** The commit of a marker is the decision. */
    void onMarker(Work work) {
        onRuling(work.xid.id(), Ruling.COMMITTED);
    }

    void onFinish(Work work, boolean isCommit, boolean isOnePhase) {
        GlobalId id = work.xid.id();
        if (isOnePhase) {
            check(
                    branches(id).stream().allMatch(other -> other.equals(work) || other.isReadOnly),
                    "one phase with other changes",
                    id);
        } else {
            check(
                    isCommit == decided.contains(id),
                    isCommit ? "R2: a commit without a decision" : "R3: a rollback after the decision",
                    work.xid);
        }
        work.isPrepared = false;
        work.isListed = false;
        work.isCommitted = isCommit;
    }

    void onForget(Work work) {
        check(
                work.isSeenByOperator || work.isCommitted == decided.contains(work.xid.id()),
                "damage was forgotten unseen",
                work.xid);
        work.isListed = false;
    }

    void onSeenByOperator(OutcomeEntry entry) {
        for (Work work : branches(entry.id())) {
            BranchRecord branch = entry.branch(work.xid.number());
            if (branch != null && branch.state().isDamage()) {
                check(
                        work.isHeuristic || branch.state() == BranchState.HEURISTIC_HAZARD,
                        "damage without a cause",
                        work.xid);
                check(work.isHeuristic || !work.isPrepared, "J1: a hazard for a prepared branch", work.xid);
                work.isSeenByOperator = true;
            }
        }
    }

    void onTold(GlobalId id, XaResult.Kind kind) {
        told.put(id, kind);
    }

    void checkEnd(List<OutcomeEntry> entries) {
        check(entries.isEmpty(), "R6: entries are left", entries);
        transactions.forEach((id, branches) -> {
            XaResult.Kind kind = told.get(id);
            boolean isCommitted =
                    decided.contains(id) || branches.stream().anyMatch(work -> work.isCommitted && !work.isHeuristic);
            boolean hasChanges = branches.stream().anyMatch(work -> !work.isReadOnly);
            check(kind != XaResult.Kind.COMMITTED || isCommitted || !hasChanges, "R4: told committed, but aborted", id);
            check(kind != XaResult.Kind.ROLLED_BACK || !isCommitted, "R4: told rolled back, but committed", id);
            for (Work work : branches) {
                check(!work.isListed, "AC5: still in doubt", work.xid);
                boolean agrees = work.isReadOnly || work.isCommitted == isCommitted;
                check(agrees || work.isHeuristic, "AC1: two outcomes", work.xid);
                check(agrees || work.isSeenByOperator, "J3: damage was not reported", work.xid);
            }
        });
    }
}
