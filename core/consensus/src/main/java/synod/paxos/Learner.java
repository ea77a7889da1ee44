package synod.paxos;

import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Message.Accepted;
import synod.paxos.Message.Ask;
import synod.paxos.Message.Chosen;
import synod.paxos.PaxosNote.Ignored;
import synod.paxos.PaxosNote.Reason;

/**
 * Learner of single-decree Paxos (<i>Paxos Made Simple</i>, section 2.3). A value is chosen when a majority of acceptors
 * has accepted it under the same ballot.
 *
 * <p>Invariants: the learner delivers only a chosen value (S3), and delivers it once. The learner has no durable state,
 * because it can ask the other processes again after a crash.
 */
final class Learner {
    private final PaxosRoles members;
    private final NodeId self;

    /**
     * The newest known vote of each acceptor. Older votes are not needed: once a value is chosen, every later vote has the
     * same value.
     */
    private final TreeMap<NodeId, Proposal> votes = new TreeMap<>();

    private @Nullable Proposal learnt;
    private long deadline;

    Learner(NodeId self, PaxosRoles members, long now) {
        this.self = self;
        this.members = members;
        this.deadline = now + members.retryNanos();
    }

    /** Returns the chosen proposal, or null if it is not known yet. */
    @Nullable
    Proposal learnt() {
        return learnt;
    }

    long deadline() {
        return deadline;
    }

    /** Counts the vote of an acceptor. With a majority, delivers the value and informs the other learners. */
    void onAccepted(NodeId acceptor, Accepted accepted, Effects<Message, Durable, Bytes> out) {
        Proposal vote = new Proposal(accepted.ballot(), accepted.value());
        Proposal before = votes.get(acceptor);
        if (before != null && before.ballot().compareTo(vote.ballot()) >= 0) {
            boolean isSameBallot = before.ballot().equals(vote.ballot());
            if (isSameBallot && !before.equals(vote)) {
                throw PaxosRule.BALLOT.broken(acceptor + " accepted " + before + " and " + vote);
            }
            out.note(new Ignored(accepted, isSameBallot ? Reason.DUPLICATE : Reason.OLD_BALLOT));
            return;
        }
        checkP2a(acceptor, vote);
        votes.put(acceptor, vote);
        if (votesFor(vote) >= PaxosRoles.majority(members.acceptors()) && learn(vote, accepted, out)) {
            for (NodeId learner : members.policy().informedBy(self, members.learners())) {
                out.send(learner, new Chosen(vote.ballot(), vote.value()));
            }
        }
    }

    /** Takes over the result of another learner that has counted a majority. */
    void onChosen(Chosen chosen, Effects<Message, Durable, Bytes> out) {
        learn(new Proposal(chosen.ballot(), chosen.value()), chosen, out);
    }

    /** Answers another learner that missed the result. */
    void onAsk(NodeId learner, Ask ask, Effects<Message, Durable, Bytes> out) {
        if (learnt == null) {
            out.note(new Ignored(ask, Reason.NOTHING_KNOWN));
        } else {
            out.send(learner, new Chosen(learnt.ballot(), learnt.value()));
        }
    }

    /** Asks all acceptors and learners if no value was learnt for some time. */
    void onTick(long now, long coin, Effects<Message, Durable, Bytes> out) {
        if (now < deadline) {
            return;
        }
        deadline = now + members.retryNanos() + Long.remainderUnsigned(coin, members.retryNanos());
        for (NodeId other : members.everyone()) {
            if (!other.equals(self) || members.acceptors().contains(other)) {
                out.send(other, new Ask());
            }
        }
    }

    private void checkP2a(NodeId acceptor, Proposal vote) {
        if (learnt != null
                && vote.ballot().compareTo(learnt.ballot()) >= 0
                && !vote.value().equals(learnt.value())) {
            throw PaxosRule.P2A.broken(learnt + " is chosen, " + acceptor + " accepted " + vote);
        }
    }

    private int votesFor(Proposal proposal) {
        int count = 0;
        for (Proposal vote : votes.values()) {
            if (vote.equals(proposal)) {
                count++;
            }
        }
        return count;
    }

    /**
     * Delivers the chosen value if it is new. If a value is already known, checks that it is the same.
     *
     * @return true if the value is new
     */
    private boolean learn(Proposal chosen, Message source, Effects<Message, Durable, Bytes> out) {
        if (learnt != null) {
            if (!learnt.value().equals(chosen.value())) {
                throw PaxosRule.S2.broken("learnt " + learnt + ", now " + chosen);
            }
            out.note(new Ignored(source, Reason.ALREADY_LEARNT));
            return false;
        }
        learnt = chosen;
        deadline = Long.MAX_VALUE;
        out.deliver(1, chosen.value());
        return true;
    }
}
