package synod.transactions.xa;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;
import synod.registry.BranchRecord;
import synod.registry.BranchState;

/** Tells a branch the outcome, and interprets the answer. The coordinator and recovery share these rules (J1, J3). */
final class PhaseTwo {
    /** Limits a scan of a driver that invents new ids for ever. */
    private static final int SCAN_CALLS = 100_000;

    private PhaseTwo() {}

    /**
     * Commits or rolls back a branch. Returns its new state, which is {@code PENDING} if the answer proves nothing.
     *
     * @param pending the branch, with the resource's own id of the work as its detail
     */
    static BranchRecord finish(
            XaHost host, XaSource source, XAResource xa, BranchXid xid, BranchRecord pending, boolean isCommit) {
        XaAnswer answer = XaAnswer.of(isCommit ? () -> xa.commit(xid, false) : () -> xa.rollback(xid));
        BranchState state = stateAfter(answer, isCommit);
        if (isCommit && answer.code() == XAException.XAER_RMERR) {
            state = afterResourceError(host, source, xid, pending.detail());
        } else if (isCommit && answer.code() == XAException.XA_RBROLLBACK && source.dropsEmptyBranches()) {
            state = BranchState.PENDING;
        }
        return pending.with(state, answer.isOk() ? "" : answer.toString());
    }

    static BranchState stateAfter(XaAnswer answer, boolean isCommit) {
        if (answer.isRolledBack()) {
            return isCommit ? BranchState.HEURISTIC_ROLLBACK : BranchState.FINISHED;
        }
        return switch (answer.code()) {
            case XAResource.XA_OK -> BranchState.FINISHED;
            case XAException.XA_HEURCOM -> isCommit ? BranchState.CLEARED : BranchState.HEURISTIC_COMMIT;
            case XAException.XA_HEURRB -> isCommit ? BranchState.HEURISTIC_ROLLBACK : BranchState.CLEARED;
            case XAException.XA_HEURMIX -> BranchState.HEURISTIC_MIXED;
            case XAException.XA_HEURHAZ -> BranchState.HEURISTIC_HAZARD;
            // This includes XAER_NOTA: MariaDB gives it for a prepared branch of another open session.
            default -> BranchState.PENDING;
        };
    }

    /** The standard says that XAER_RMERR means a rollback. Drivers also give it for a lost connection. */
    private static BranchState afterResourceError(XaHost host, XaSource source, BranchXid xid, String mark) {
        try (XaLink link = source.open()) {
            boolean isListed = scan(host, source, link).contains(xid);
            return isListed ? BranchState.PENDING : probe(link, mark, BranchState.HEURISTIC_HAZARD);
        } catch (XAException | RuntimeException e) {
            noteFailedScan(host, source, e);
            return BranchState.PENDING;
        }
    }

    /** Returns the state of a committed branch that the resource does not list. */
    static BranchState probe(XaLink link, String mark, BranchState withoutProof) throws XAException {
        return switch (mark.isEmpty() ? XaLink.Fate.NOT_KNOWN : link.probe(mark)) {
            case COMMITTED -> BranchState.FINISHED;
            case ROLLED_BACK -> BranchState.HEURISTIC_ROLLBACK;
            case NOT_KNOWN -> withoutProof;
        };
    }

    /** Returns all prepared and heuristically completed branches of this realm at a resource. */
    static Set<BranchXid> scan(XaHost host, XaSource source, XaLink link) throws XAException {
        Set<BranchXid> own = new LinkedHashSet<>();
        Set<String> seen = new TreeSet<>();
        for (int calls = 0; calls < SCAN_CALLS; calls++) {
            Xid[] listed = link.xa().recover(calls == 0 ? XAResource.TMSTARTRSCAN : XAResource.TMNOFLAGS);
            // Some drivers return pages, and others return everything at each call.
            if (!collect(host, source, listed, seen, own)) {
                collect(host, source, link.xa().recover(XAResource.TMENDRSCAN), seen, own);
                return own;
            }
        }
        throw new XAException("the scan does not end");
    }

    private static boolean collect(
            XaHost host, XaSource source, Xid @Nullable [] listed, Set<String> seen, Set<BranchXid> own) {
        boolean hasNew = false;
        for (Xid xid : listed == null ? new Xid[0] : listed) {
            BranchXid branch = BranchXid.own(host.realm(), source.name(), xid);
            hasNew |= branch != null
                    ? own.add(branch)
                    : seen.add(xid.getFormatId()
                            + Arrays.toString(xid.getGlobalTransactionId())
                            + Arrays.toString(xid.getBranchQualifier()));
        }
        return hasNew;
    }

    static void noteFailedScan(XaHost host, XaSource source, Exception cause) {
        String reason = host.onScanFailed(source, cause);
        host.note(
                XaEvent.SCAN_FAILED,
                "cannot scan " + source.name() + ": " + reason
                        + ". Until a scan succeeds, its in-doubt branches keep their locks");
    }

    static void noteDamage(XaHost host, BranchXid xid, BranchRecord branch) {
        host.note(
                XaEvent.HEURISTIC,
                "branch " + xid + " at " + branch.resource() + " is " + branch.state() + " (" + branch.detail()
                        + "). Check the data, then run: synod tx forget " + host.realm() + " " + xid.id());
    }
}
