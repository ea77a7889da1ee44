package synod.paxos;

import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Durable.AcceptorState;
import synod.paxos.Message.Accept;
import synod.paxos.Message.Accepted;
import synod.paxos.Message.Ask;
import synod.paxos.Message.Prepare;
import synod.paxos.Message.Promise;
import synod.paxos.Message.Refused;
import synod.paxos.PaxosNote.Ignored;
import synod.paxos.PaxosNote.Reason;

/**
 * Acceptor of single-decree Paxos (<i>Paxos Made Simple</i>, section 2.2). It answers prepare and accept requests. Each
 * answer depends on one comparison: the ballot of the request with the highest ballot that the acceptor has promised.
 *
 * <p>Invariants: the promised ballot never decreases (P1a), and the acceptor's state is on disk before an answer that
 * depends on it is sent (DURABLE). {@code AcceptorAllCasesTest} lists all cases in one table.
 */
public final class Acceptor {
    private final List<NodeId> learners;

    /** Equal to the durable state, or ahead of it. Answers use {@code send}, which waits until it is durable. */
    private AcceptorState state;

    /**
     * @param learners the learners to inform about each accepted proposal
     * @param restored the newest durable state
     */
    public Acceptor(List<NodeId> learners, AcceptorState restored) {
        this.learners = learners;
        this.state = restored;
    }

    /** Returns the state that is durable or about to become durable. */
    public AcceptorState state() {
        return state;
    }

    /** Phase 1b: promises the ballot if it is higher than all earlier promises, and reports the accepted proposal. */
    public void onPrepare(NodeId proposer, Prepare prepare, Effects<Message, Durable, Bytes> out) {
        int order = prepare.ballot().compareTo(state.promised());
        if (order > 0) {
            become(new AcceptorState(prepare.ballot(), state.accepted()), out);
            out.send(proposer, new Promise(prepare.ballot(), state.accepted()));
        } else if (order < 0) {
            out.send(proposer, new Refused(prepare.ballot(), state.promised()));
        } else {
            // The acceptor has already answered. If the answer was lost, the proposer retries with a higher ballot.
            out.note(new Ignored(prepare, Reason.DUPLICATE));
        }
    }

    /** Phase 2b: accepts the proposal unless a higher ballot is promised, and informs the learners. */
    public void onAccept(NodeId proposer, Accept accept, Effects<Message, Durable, Bytes> out) {
        if (accept.ballot().compareTo(state.promised()) < 0) {
            out.send(proposer, new Refused(accept.ballot(), state.promised()));
            return;
        }
        Proposal before = state.accepted();
        Proposal proposal = new Proposal(accept.ballot(), accept.value());
        if (before != null && before.ballot().equals(proposal.ballot()) && !before.equals(proposal)) {
            throw PaxosRule.BALLOT.broken("accepted " + before + ", now asked to accept " + proposal);
        }
        become(new AcceptorState(proposal.ballot(), proposal), out);
        for (NodeId learner : learners) {
            out.send(learner, new Accepted(proposal.ballot(), proposal.value()));
        }
    }

    /** Repeats the accepted proposal for a learner that missed it. */
    public void onAsk(NodeId learner, Ask ask, Effects<Message, Durable, Bytes> out) {
        Proposal accepted = state.accepted();
        if (accepted == null) {
            out.note(new Ignored(ask, Reason.NOTHING_KNOWN));
        } else {
            out.send(learner, new Accepted(accepted.ballot(), accepted.value()));
        }
    }

    private void become(AcceptorState next, Effects<Message, Durable, Bytes> out) {
        if (next.promised().compareTo(state.promised()) < 0) {
            throw PaxosRule.P1A.broken("promised " + state.promised() + ", would go back to " + next.promised());
        }
        if (!next.equals(state)) {
            state = next;
            out.persist(next);
        }
    }
}
