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

    /** The last round, if it ran out of time and no higher ballot or leader was heard since. */
    private @Nullable PreVoteRound expired;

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
        expired = null;
    }

    /** Starts a round. Returns true if this node needs no other voter, and may start an election at once. */
    boolean begin(long now, Ballot ballot, Effects<Message, Record, Value> out) {
        expired = null;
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
            expired = current;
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
            onLateReply(now, from, reply);
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
            return false;
        }
        current.onPreVoteReply(now, from, reply.waitNanos());
        return onTick(now, out);
    }

    /**
     * The measured rounds say nothing about the links between followers, so a round can be too short. The answers to its repeated questions
     * are still on their way then, and count for the next round, which has the same ballot. That round would not know the rivals.
     */
    private void onLateReply(long now, NodeId from, Message.PreVoteReply reply) {
        PreVoteRound last = expired;
        if (last != null && last.ballot().equals(reply.ballot())) {
            last.onPreVoteReply(now, from, reply.waitNanos());
            if (last.haveRivalsAgreed()) {
                detector.retryNow(now);
            }
        }
    }

    /**
     * Handles the pre-vote of another voter, to which this node has agreed. On long links two pre-votes cross, and both can get a quorum.
     * The second election would depose the winner of the first, so the lower ballot gives way, and the higher one waits for that.
     */
    void onAgreed(long now, NodeId rival, Ballot asked) {
        if (expired != null && !asked.isAbove(expired.ballot())) {
            expired.onRival(rival);
        } else {
            expired = null;
        }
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
