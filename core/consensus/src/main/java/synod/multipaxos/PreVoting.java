package synod.multipaxos;

import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.paxos.Ballot;

/** The question of this node whether the other voters would elect it. It has at most one open round. */
final class PreVoting {
    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final Acceptor acceptor;
    private final Learner learner;
    private final FailureDetector detector;
    private @Nullable PreVoteRound round;

    /** The ballot of the last round, if it ran out of time and no higher one or leader was heard since; otherwise {@link Ballot#ZERO}. */
    private Ballot expired = Ballot.ZERO;

    PreVoting(
            MembershipIndex members,
            PaxosSettings settings,
            Acceptor acceptor,
            Learner learner,
            FailureDetector detector) {
        this.members = members;
        this.settings = settings;
        this.acceptor = acceptor;
        this.learner = learner;
        this.detector = detector;
    }

    boolean isOpen() {
        return round != null;
    }

    /** Returns the ballot of the open round, or {@link Ballot#ZERO}. */
    Ballot ballot() {
        return round == null ? Ballot.ZERO : round.ballot();
    }

    long deadline() {
        return round == null ? detector.deadline() : round.deadline();
    }

    void end() {
        round = null;
        expired = Ballot.ZERO;
    }

    /** Starts a round. Returns true if this node needs no other voter, and may start an election at once. */
    boolean begin(long now, Ballot ballot, Effects<Message, Record, Value> out) {
        expired = Ballot.ZERO;
        long wait = waitNanos(now);
        if (members.isPrepareQuorumAlone() && wait == 0) {
            return true;
        }
        PreVoteRound begun = new PreVoteRound(members, settings, ballot, now, wait, detector.roundNanos());
        begun.onTick(now, learner.chosenUpTo(), out);
        round = begun;
        return false;
    }

    /** Returns true if this node may start an election now. The round has ended then. */
    boolean onTick(long now, Effects<Message, Record, Value> out) {
        PreVoteRound current = round;
        if (current == null) {
            return false;
        }
        if (current.isReady(now)) {
            round = null;
            if (waitNanos(now) == 0) {
                return true;
            }
            detector.retryLater(now);
        } else if (current.isOver(now)) {
            round = null;
            expired = current.ballot();
            detector.onQuorumLost(out);
            detector.retryLater(now);
        } else {
            current.onTick(now, learner.chosenUpTo(), out);
        }
        return false;
    }

    /** Handles an answer. Returns true if this node may start an election now. */
    boolean onReply(long now, NodeId from, Message.PreVoteReply reply, Effects<Message, Record, Value> out) {
        PreVoteRound current = round;
        if (current == null || !current.ballot().equals(reply.ballot())) {
            if (!expired.equals(Ballot.ZERO) && expired.equals(reply.ballot())) {
                // The measured rounds say nothing about the links between followers. The answers to the repeated
                // questions are still on their way, and count for the next round, which has the same ballot.
                detector.retryNow(now);
            }
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
            return false;
        }
        current.onPreVoteReply(now, from, reply.waitNanos());
        return onTick(now, out);
    }

    /**
     * Handles the pre-vote of another voter, to which this node has agreed. On long links two pre-votes cross, and both can get a quorum.
     * The second election would depose the winner of the first, so the lower ballot gives way, and the higher one waits for that.
     */
    void onAgreed(long now, NodeId rival, Ballot asked) {
        expired = asked.isAbove(expired) ? Ballot.ZERO : expired;
        if (round != null && !asked.isAbove(round.ballot())) {
            round.onRival(rival);
        } else if (detector.onOtherCandidate(now, acceptor.waitNanos(now, rival, Ballot.ZERO))) {
            round = null;
        }
    }

    /** Returns the time until this node may start an election. */
    private long waitNanos(long now) {
        return Math.max(detector.graceLeftNanos(now), acceptor.waitNanos(now, members.self(), Ballot.ZERO));
    }
}
