package synod.multipaxos;

import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * The two votes that a follower sees: its own and the leader's. If they are a quorum, it learns a slot before the leader's watermark
 * arrives. {@link LeaderVotes} is the other side, and {@code docs/internals/decisions/0086-a-follower-counts-votes.md} has the proof.
 */
final class FollowerVotes {
    private static final Message.Accepted NONE = new Message.Accepted(Ballot.ZERO, 0, 0, NodeNumbers.NONE);

    private final MembershipIndex members;
    private final Acceptor acceptor;
    private final Learner learner;
    private final IdentityStore identityStore;
    private final VotingStatus votingStatus;

    private final long startId;

    /** An earlier start of this replica can have learnt the slots up to this one from the leader of {@link #restoredBallot}. */
    private final long restoredUpTo;

    private final Ballot restoredBallot;

    private boolean isAllowed;

    /** The newest run of slots with a durable vote, of each of the two. A slot before a gap is left to the watermark. */
    private Message.Accepted own = NONE;

    private Message.Accepted leaders = NONE;

    /** The withdrawals before that vote of the leader. */
    private long leadersAfter;

    /** The leader that the next two numbers are about. */
    private Ballot followed = Ballot.ZERO;

    private long withdrawals;

    /** The last slot that was learnt from the votes. */
    private long learntUpTo;

    /**
     * @param startId an odd random number for this start
     * @param unloadedUpTo the last slot of an earlier start that the log does not hold
     */
    FollowerVotes(
            MembershipIndex members,
            Acceptor acceptor,
            Learner learner,
            IdentityStore identityStore,
            VotingStatus votingStatus,
            long startId,
            long unloadedUpTo) {
        this.members = members;
        this.acceptor = acceptor;
        this.learner = learner;
        this.identityStore = identityStore;
        this.votingStatus = votingStatus;
        this.startId = startId;
        this.restoredBallot = acceptor.promised();
        SlotLog log = acceptor.log();
        long last = log.last();
        while (last >= log.first() && log.ballotAt(last).isBelow(restoredBallot)) {
            last--;
        }
        this.restoredUpTo = Math.max(last, unloadedUpTo);
    }

    void allow() {
        isAllowed = true;
    }

    /** Returns true if this replica votes, and is a quorum with the leader of a ballot. */
    boolean isQuorumWith(Ballot ballot) {
        long pair = members.bit(members.self()) | members.bit(NodeId.of(ballot.node()));
        return isAllowed && votingStatus.isVoting() && members.quorums().isAcceptQuorum(pair);
    }

    /** Returns true if the leader of a ballot sends its votes, so that {@link #onOwnVote} is of use. */
    boolean awaitsOwnVotes(Ballot ballot) {
        return followed.equals(ballot);
    }

    /** Takes a vote of this replica, which is durable now. */
    void onOwnVote(Message.Accepted vote) {
        own = joined(own, vote);
    }

    /** Takes a vote of the leader. The caller has checked that this replica follows the sender, as for the next method. */
    void onLeaderVote(NodeId from, Message.LeaderVote message, Effects<Message, Record, Value> out) {
        Message.Accepted vote = message.vote();
        follow(vote.ballot());
        if (message.startId() != startId) {
            answer(from, out);
        } else if (message.withdrawals() >= withdrawals && vote.lastSlot() > leaders.lastSlot()) {
            leaders = vote;
            leadersAfter = message.withdrawals();
        }
    }

    void onWithdraw(NodeId from, Message.Withdraw message, Effects<Message, Record, Value> out) {
        follow(message.ballot());
        withdrawals = Math.max(withdrawals, message.number());
        leaders = leadersAfter < withdrawals ? NONE : leaders;
        answer(from, out);
    }

    private void follow(Ballot ballot) {
        if (!ballot.equals(followed)) {
            followed = ballot;
            withdrawals = 0;
            learntUpTo = 0;
            leaders = NONE;
        }
    }

    private void answer(NodeId leader, Effects<Message, Record, Value> out) {
        // Without its vote, this replica may have lost what an earlier start has learnt. Its recovery delivers that
        // again.
        if (votingStatus.isVoting()) {
            long upTo = Math.max(learner.chosenUpTo(), restoredBallot.isBelow(followed) ? 0 : restoredUpTo);
            // Safe before the disk: no later start counts the votes for this one.
            out.sendAhead(
                    leader, new Message.Withdrawn(followed, withdrawals, upTo, startId, identityStore.generations()));
        }
    }

    private static Message.Accepted joined(Message.Accepted run, Message.Accepted vote) {
        if (!vote.ballot().equals(run.ballot()) || vote.firstSlot() > run.lastSlot() + 1) {
            return vote;
        }
        if (vote.lastSlot() < run.firstSlot() - 1) {
            return run;
        }
        long first = Math.min(run.firstSlot(), vote.firstSlot());
        return new Message.Accepted(run.ballot(), first, Math.max(run.lastSlot(), vote.lastSlot()), run.generations());
    }

    /** Forgets the leader's vote, because it belongs to another lineage. */
    void onNewLineage() {
        leaders = NONE;
    }

    /** Delivers the slots that have both votes. Due after each event, when the members are those of the next slot. */
    void count(Effects<Message, Record, Value> out) {
        long last = Math.min(own.lastSlot(), leaders.lastSlot());
        long next = learner.chosenUpTo() + 1;
        if (next > last || next < Math.max(own.firstSlot(), leaders.firstSlot()) || !areQuorum(next)) {
            return;
        }
        for (long slot = next; slot <= last && holdsProposal(slot); slot++) {
            learner.onQuorum(leaders.ballot(), slot, out);
            learntUpTo = slot;
        }
    }

    private boolean areQuorum(long slot) {
        Ballot ballot = leaders.ballot();
        return own.ballot().equals(ballot)
                && acceptor.promised().equals(ballot)
                && slot > members.slot()
                && votingStatus.isVoting()
                && new VoteFilter(members, identityStore.generations())
                        .isQuorumWithSelf(NodeId.of(ballot.node()), leaders.generations());
    }

    private boolean holdsProposal(long slot) {
        return acceptor.log().valueAt(slot) instanceof Value.Command
                && acceptor.log().ballotAt(slot).equals(leaders.ballot());
    }

    /** Returns the last delivered slot that is known to be chosen without these votes. So a round that ends there has its round trip. */
    long confirmedUpTo() {
        boolean isAhead =
                learntUpTo > learner.watermark() && acceptor.promised().equals(followed);
        return isAhead ? Math.min(learner.watermark(), learner.chosenUpTo()) : learner.chosenUpTo();
    }
}
