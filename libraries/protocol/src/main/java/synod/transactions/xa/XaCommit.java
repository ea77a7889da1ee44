package synod.transactions.xa;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import synod.registry.BranchState;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.registry.RegistryRule;
import synod.registry.Ruling;

/** Ends one transaction, with two-phase commit and presumed abort. The caller has ended the work of all branches. */
public final class XaCommit {
    /** The timers of a transaction. They choose between waiting and giving up, and never choose an outcome (rule R5). */
    public interface Timers {
        /** Returns true if the transaction has passed its timeout. */
        boolean isExpired();

        /** Waits a moment for a connection to the ensemble, before any decision. Returns false if the transaction should roll back. */
        boolean mayAwaitConnection();

        /** Waits a moment after a decision got no answer. Returns false if the application should not wait any longer. */
        boolean mayAskAgain();
    }

    private final XaHost host;
    private final GlobalId id;
    private final List<XaBranch> branches;
    private int decisionsSent;
    private @Nullable Ruling ruling;

    /** Prepares the end of a transaction with these branches. */
    public XaCommit(XaHost host, GlobalId id, List<XaBranch> branches) {
        this.host = host;
        this.id = id;
        this.branches = List.copyOf(branches);
    }

    /** Commits the transaction if all resources agree. */
    public XaResult commit(Timers timers) {
        if (branches.isEmpty()) {
            return result(XaResult.Kind.COMMITTED, "");
        }
        XaBranch last = branches.get(branches.size() - 1);
        List<XaBranch> others = branches.subList(0, branches.size() - 1);
        boolean mayNeedOnePhase = others.stream().allMatch(branch -> branch.source.mayVoteReadOnly());
        host.forEach(mayNeedOnePhase ? others : branches, XaBranch::prepare);
        if (mayNeedOnePhase && refusal() == null) {
            if (others.stream().allMatch(XaBranch::votedReadOnly)) {
                return timers.isExpired() ? rollBack("its timeout has passed", null) : commitInOnePhase(last);
            }
            last.prepare();
        }
        XaBranch refusing = refusal();
        if (refusing != null) {
            XaAnswer vote = Objects.requireNonNull(refusing.vote);
            return rollBack(refusing.source.name() + " did not prepare: " + vote, vote.cause());
        }
        List<XaBranch> prepared = branches.stream().filter(XaBranch::votedYes).toList();
        if (prepared.isEmpty()) {
            return result(XaResult.Kind.COMMITTED, "");
        }
        if (timers.isExpired()) {
            return rollBack("its timeout has passed", null);
        }
        XaBranch local = prepared.stream()
                .filter(branch -> branch.source.markers() != null)
                .findFirst()
                .orElse(null);
        if (local != null && prepared.size() == 1) {
            return commitInOnePhase(local);
        }
        while (!host.isConnected()) {
            if (!timers.mayAwaitConnection()) {
                return rollBack("there is no connection to the Synod ensemble", null);
            }
        }
        return local == null
                ? decide(prepared, timers)
                : commitByMarker(
                        local,
                        prepared.stream()
                                .filter(branch -> !branch.equals(local))
                                .toList());
    }

    /** Lets the commit at a database without XA decide. The registry first points to it, so that recovery presumes no abort. */
    private XaResult commitByMarker(XaBranch local, List<XaBranch> prepared) {
        RegistryReply reply = host.call(new RegistryCommand.Delegate(
                id,
                prepared.stream().map(branch -> branch.stamped(local.source)).toList(),
                local.source.name()));
        Ruling pointer = reply == null ? null : reply.rulings().get(0);
        if (pointer != Ruling.DELEGATED) {
            // The command may still arrive, but the marker never commits.
            return rollBack(
                    pointer == null ? "the Synod ensemble did not answer" : "the registry has answered " + pointer,
                    null);
        }
        RegistryRule.MARKER_DECIDES.check(pointer == Ruling.DELEGATED, id);
        decisionsSent++;
        CommitMarkers markers = Objects.requireNonNull(local.source.markers());
        XaAnswer answer = XaAnswer.of(() -> local.xa.commit(local.xid, false));
        // The rollback frees the key of the marker if the commit has not arrived.
        if (answer.isOk() || XaAnswer.of(() -> local.xa.rollback(local.xid)).isOk()) {
            local.record = local.record.with(BranchState.FINISHED, "");
        }
        ruling = answer.isOk() ? Settlement.settle(host, markers, id, true) : Settlement.ask(host, markers, id);
        if (ruling == Ruling.COMMITTED) {
            return commitPrepared(prepared);
        }
        if (answer.isOk()) {
            // Recovery commits the other branches, unless it has done so already.
            return result(XaResult.Kind.COMMITTED, "");
        }
        String reason = local.source.name() + " answered the commit with " + answer;
        return ruling == Ruling.ABORTED ? rollBack(reason, answer.cause()) : unknown(reason);
    }

    private @Nullable XaBranch refusal() {
        return branches.stream()
                .filter(branch -> branch.vote != null && !branch.votedYes() && !branch.votedReadOnly())
                .findFirst()
                .orElse(null);
    }

    private XaResult decide(List<XaBranch> prepared, Timers timers) {
        RegistryCommand decide = new RegistryCommand.Decide(
                id, prepared.stream().map(XaBranch::stamped).toList());
        RegistryReply reply;
        do {
            decisionsSent++;
            reply = host.call(decide);
        } while (reply == null && timers.mayAskAgain());
        if (reply == null) {
            return unknown("the Synod ensemble did not answer. Recovery gives all branches the same outcome");
        }
        ruling = reply.rulings().get(0);
        boolean isOnlyCopy = decisionsSent == 1;
        return switch (ruling) {
            case COMMITTED -> commitPrepared(prepared);
            case ABORTED -> fenced("recovery or an operator aborted it first");
            // An earlier copy may have committed it, and another manager may have finished and removed the entry.
            case FENCED ->
                isOnlyCopy
                        ? fenced("the epoch of this manager was closed, for example after a long pause")
                        : unknown("another manager has taken it over while the answer of the ensemble was missing");
            // An earlier copy may still arrive.
            case FULL ->
                isOnlyCopy
                        ? rollBack("the outcome registry is full. See: synod tx list " + host.realm(), null)
                        : unknown("the outcome registry is full. See: synod tx list " + host.realm());
            case UNKNOWN, IN_PROGRESS, DELEGATED ->
                isOnlyCopy
                        ? fenced("the ensemble does not know the epoch of this manager")
                        : unknown("the ensemble does not know the epoch of this manager");
        };
    }

    private XaResult commitPrepared(List<XaBranch> prepared) {
        RegistryRule.COMMIT_AFTER_DECISION.check(ruling == Ruling.COMMITTED, id);
        host.note(XaEvent.DECIDED, "");
        finish(prepared, true);
        if (prepared.stream().allMatch(branch -> branch.record.state() == BranchState.HEURISTIC_ROLLBACK)) {
            return result(XaResult.Kind.HEURISTIC_ROLLBACK, damage());
        }
        return result(damage().isEmpty() ? XaResult.Kind.COMMITTED : XaResult.Kind.HEURISTIC_MIXED, damage());
    }

    private XaResult commitInOnePhase(XaBranch only) {
        XaAnswer answer = XaAnswer.of(() -> only.xa.commit(only.xid, true));
        String reason = only.source.name() + " answered the commit with " + answer;
        boolean isCommitted = answer.isOk() || answer.code() == XAException.XA_HEURCOM;
        if (isCommitted) {
            host.note(XaEvent.ONE_PHASE, "");
        }
        // The resource is the coordinator here, so both of its clear results agree with the outcome.
        only.record = only.record.with(PhaseTwo.stateAfter(answer, isCommitted), answer.toString());
        if (only.record.state() == BranchState.PENDING) {
            // Release the locks if the call has not reached the resource. Only a normal return of the commit is proof.
            XaAnswer released = XaAnswer.of(() -> only.xa.rollback(only.xid));
            String unclear = reason + ", and the rollback with " + released + ". Only this resource knows the outcome";
            host.note(XaEvent.OUTCOME_UNKNOWN, "transaction " + id + ": " + unclear);
            return new XaResult(XaResult.Kind.UNKNOWN, unclear, answer.cause());
        }
        record(only, false);
        if (only.record.state().isDamage()) {
            return new XaResult(XaResult.Kind.HEURISTIC_MIXED, reason, answer.cause());
        }
        return isCommitted
                ? result(XaResult.Kind.COMMITTED, "")
                : new XaResult(XaResult.Kind.ROLLED_BACK, reason, answer.cause());
    }

    private XaResult fenced(String reason) {
        host.note(XaEvent.FENCED, "transaction " + id + " rolls back: " + reason);
        return rollBack(reason, null);
    }

    private XaResult unknown(String reason) {
        RegistryRule.ASK_UNTIL_KNOWN.check(decisionsSent > 0 && ruling != Ruling.COMMITTED, id);
        host.note(XaEvent.OUTCOME_UNKNOWN, "transaction " + id + ": " + reason);
        return result(XaResult.Kind.UNKNOWN, reason);
    }

    /** Rolls back all branches. After {@link #commit} the caller must not call this. */
    public XaResult rollBack(String reason, @Nullable Exception cause) {
        RegistryRule.ROLLBACK_AFTER_DECISION.check(mayRollBack(), id);
        finish(branches.stream().filter(branch -> !branch.votedReadOnly()).toList(), false);
        return damage().isEmpty()
                ? new XaResult(XaResult.Kind.ROLLED_BACK, reason, cause)
                : new XaResult(XaResult.Kind.HEURISTIC_MIXED, damage(), cause);
    }

    private boolean mayRollBack() {
        return decisionsSent == 0
                || ruling == Ruling.ABORTED
                || (decisionsSent == 1 && ruling != null && ruling != Ruling.COMMITTED);
    }

    private void finish(List<XaBranch> open, boolean isCommit) {
        host.forEach(
                open,
                branch -> branch.record =
                        PhaseTwo.finish(host, branch.source, branch.xa, branch.xid, branch.record, isCommit));
        open.forEach(branch -> record(branch, isCommit));
    }

    /** Tells the registry the state of a branch. Only recovery calls {@code forget}, after it has read the state there. */
    private void record(XaBranch branch, boolean isCommit) {
        BranchState state = branch.record.state();
        if (state == BranchState.PENDING) {
            if (branch.votedYes()) {
                host.note(
                        XaEvent.BRANCH_LEFT,
                        "branch " + branch.xid + " at " + branch.source.name() + " is left to recovery: "
                                + branch.record.detail());
            }
        } else if (state.isDamage() || state == BranchState.CLEARED) {
            if (state.isDamage()) {
                PhaseTwo.noteDamage(host, branch.xid, branch.record);
            }
            RegistryCommand.Progress progress = new RegistryCommand.Progress(id, isCommit, branch.stamped());
            if (host.call(new RegistryCommand.Report(id.epoch(), List.of(progress))) == null) {
                host.reportLater(progress);
            }
        } else if (isCommit) {
            host.reportLater(new RegistryCommand.Progress(id, true, branch.stamped()));
        }
    }

    private String damage() {
        return branches.stream()
                .map(branch -> branch.record)
                .filter(branch -> branch.state().isDamage())
                .map(branch -> branch.resource() + " is " + branch.state() + " (" + branch.detail() + ")")
                .collect(Collectors.joining(", "));
    }

    private static XaResult result(XaResult.Kind kind, String reason) {
        return new XaResult(kind, reason, null);
    }
}
