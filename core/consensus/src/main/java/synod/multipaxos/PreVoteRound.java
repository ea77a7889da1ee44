package synod.multipaxos;

import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * Asks the other voters whether they would elect this node. Only then does the node start an election. So a node that
 * is cut off does not raise the ballots, and does not disturb a leader that the others hear.
 */
final class PreVoteRound {
    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final Ballot ballot;
    private final long endAt;
    private long granted;
    private long nextAskAt;

    /** Time at which all voters that agreed may promise the ballot. */
    private long readyAt;

    /** Time at which this node and its rivals may promise the ballot. */
    private long rivalsReadyAt;

    /** The voters that have asked for a lower ballot during this round. */
    private long rivals;

    /** End of the wait for the agreement of the rivals. One that has failed or hears nothing must not prevent the election. */
    private final long rivalsDueAt;

    /** @param roundNanos the measured time in which a quorum answers */
    PreVoteRound(
            MembershipIndex members,
            PaxosSettings settings,
            Ballot ballot,
            long now,
            long ownWaitNanos,
            long roundNanos) {
        this.members = members;
        this.settings = settings;
        this.ballot = ballot;
        this.granted = members.bit(members.self());
        this.rivalsReadyAt = now + ownWaitNanos;
        this.readyAt = rivalsReadyAt;
        this.nextAskAt = now;
        this.rivalsDueAt = now + settings.electionTimeoutNanos() + roundNanos;
        this.endAt = rivalsDueAt + settings.electionTimeoutNanos();
    }

    Ballot ballot() {
        return ballot;
    }

    long deadline() {
        long due = isGranted() ? Math.min(electionAt(), endAt) : endAt;
        return lacksAnswers() ? Math.min(nextAskAt, due) : due;
    }

    boolean isReady(long now) {
        return isGranted() && now >= electionAt();
    }

    /** Voters ask for time so that this node hears of a rival. That is needless once the rivals have agreed. */
    private long electionAt() {
        if (lacksAnswers()) {
            return Math.max(readyAt, rivalsDueAt);
        }
        return rivals == 0 ? readyAt : rivalsReadyAt;
    }

    private boolean lacksAnswers() {
        return !isGranted() || !haveRivalsAgreed();
    }

    /** A rival that has not agreed may be a candidate already, whose {@code Prepare} is still waiting for its disk. */
    boolean haveRivalsAgreed() {
        return (rivals & ~granted) == 0;
    }

    void onRival(NodeId rival) {
        rivals |= members.bit(rival);
    }

    boolean isOver(long now) {
        return now >= endAt;
    }

    private boolean isGranted() {
        return members.quorums().isPrepareQuorum(granted);
    }

    void onTick(long now, long chosenUpTo, Effects<Message, Record, Value> out) {
        if (lacksAnswers() && now >= nextAskAt) {
            nextAskAt = now + settings.retransmitNanos();
            for (NodeId voter : members.otherVoters()) {
                if ((granted & members.bit(voter)) == 0) {
                    // Safe before the disk: the question is not a promise, and the ballot is not in use yet.
                    out.sendAhead(voter, new Message.PreVote(ballot, chosenUpTo));
                }
            }
        }
    }

    void onPreVoteReply(long now, NodeId from, long waitNanos) {
        granted |= members.bit(from);
        long longest = Math.max(settings.leaseNanos(), settings.electionTimeoutNanos());
        readyAt = Math.max(readyAt, now + Math.min(waitNanos, longest));
        if ((rivals & members.bit(from)) != 0) {
            rivalsReadyAt = Math.max(rivalsReadyAt, now + Math.min(waitNanos, settings.leaseNanos()));
        }
    }
}
