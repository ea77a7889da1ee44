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

    /** An earlier start of this replica can have delivered the slots up to this one, without a record of that. */
    private final long restoredUpTo;

    private boolean isAllowed;

    /** The newest run of slots with a durable vote, of each of the two. A slot before a gap is left to the watermark. */
    private Message.Accepted own = NONE;

    private Message.Accepted leaders = NONE;

    /** The last slot that was learnt from these votes. */
    private long learntUpTo;

    FollowerVotes(
            MembershipIndex members,
            Acceptor acceptor,
            Learner learner,
            IdentityStore identityStore,
            VotingStatus votingStatus,
            long restoredUpTo) {
        this.members = members;
        this.acceptor = acceptor;
        this.learner = learner;
        this.identityStore = identityStore;
        this.votingStatus = votingStatus;
        this.restoredUpTo = restoredUpTo;
    }

    void allow() {
        isAllowed = true;
    }

    /** Returns true if this replica votes, and is a quorum with the leader of a ballot. */
    boolean isQuorumWith(Ballot ballot) {
        long pair = members.bit(members.self()) | members.bit(NodeId.of(ballot.node()));
        return isAllowed && votingStatus.isVoting() && members.quorums().isAcceptQuorum(pair);
    }

    /** Takes a vote of this replica or of the leader, which is durable. */
    void onVote(NodeId from, Message.Accepted vote) {
        if (from.equals(members.self())) {
            own = joined(own, vote);
        } else if (vote.ballot().isAbove(leaders.ballot())
                || (vote.ballot().equals(leaders.ballot()) && vote.lastSlot() > leaders.lastSlot())) {
            leaders = vote;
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
                learntUpTo > learner.watermark() && acceptor.promised().equals(leaders.ballot());
        return isAhead ? Math.min(learner.watermark(), learner.chosenUpTo()) : learner.chosenUpTo();
    }

    /** See {@link Message.HeartbeatAck#deliveredAtMost}. */
    long deliveredAtMost() {
        return isAllowed
                ? Math.max(restoredUpTo, learner.chosenUpTo() + learner.missingSlots())
                : Message.HeartbeatAck.UNKNOWN;
    }
}
