package synod.multipaxos;

import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.paxos.Ballot;

/** Phase 2b and the answers to heartbeats. The caller has checked that this replica follows the sender. */
final class Follower {
    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final Acceptor acceptor;
    private final Learner learner;
    private final IdentityStore identityStore;
    private final VotingStatus votingStatus;
    private final PrepareHandler prepareHandler;
    private final FollowerVotes votes;

    /** The time since the first heartbeat in a row that does not list this node, without the gaps between heartbeats. */
    private long unheardNanos;

    /** Time of the last heartbeat if it does not list this node; otherwise {@link Long#MAX_VALUE}. */
    private long unlistedAt = Long.MAX_VALUE;

    private Message.@Nullable HeartbeatAck lastAck;
    private boolean areAllVotersHeard;

    /** Slot of the newest membership that is durable on this node, with all slots up to it. */
    private long storedMembershipSlot;

    Follower(
            MembershipIndex members,
            PaxosSettings settings,
            Acceptor acceptor,
            Learner learner,
            IdentityStore identityStore,
            VotingStatus votingStatus,
            PrepareHandler prepareHandler,
            FollowerVotes votes) {
        this.members = members;
        this.settings = settings;
        this.acceptor = acceptor;
        this.learner = learner;
        this.identityStore = identityStore;
        this.votingStatus = votingStatus;
        this.prepareHandler = prepareHandler;
        this.votes = votes;
    }

    /**
     * Accepts the proposed values and confirms them when they are durable. An observer stores the values and does not
     * answer.
     */
    void onAccept(long now, NodeId from, Message.Accept message, Effects<Message, Record, Value> out) {
        long last = message.firstSlot() + message.values().size() - 1;
        if (!hasRoomFor(message)) {
            // The watermark may close open slots.
            learner.onWatermark(message.ballot(), message.chosenUpTo(), now, out);
        }
        Ballot settled = highestLearnt(message.firstSlot(), last);
        if (settled.isAbove(message.ballot())) {
            prepareHandler.refuse(from, message.ballot(), settled, out);
            return;
        }
        if (members.isVoter() && !votingStatus.votesFor(message.ballot())) {
            out.note(Ignored.of(IgnoreReason.NOT_VOTING));
        } else if (message.firstSlot() < acceptor.log().first()) {
            // Without the chosen values, this node cannot tell a deposed leader that proposes others. So the leader has
            // to learn them.
            learner.tell(from, out);
        } else if (!acceptor.log().canHold(last)) {
            out.note(Ignored.of(IgnoreReason.LOG_TOO_OLD));
        } else if (!hasRoomFor(message)) {
            out.note(Ignored.of(IgnoreReason.LOG_FULL));
        } else if (acceptor.earlyVotes().wouldLeaveHole(message.firstSlot(), lastHeld(), message.chosenUpTo())) {
            out.note(Ignored.of(IgnoreReason.ABOVE_LOST_SLOT));
        } else {
            long lastBefore = acceptor.log().last();
            accept(message, out);
            if (members.isVoter()) {
                NodeNumbers generations = identityStore.generations();
                Message.Accepted vote = new Message.Accepted(message.ballot(), message.firstSlot(), last, generations);
                acceptor.earlyVotes().vote(from, vote, lastBefore, out);
                out.send(from, vote);
                if (votes.awaitsOwnVotes(message.ballot())) {
                    out.send(members.self(), vote);
                }
            }
        }
        learner.onWatermark(message.ballot(), message.chosenUpTo(), now, out);
    }

    private long lastHeld() {
        return Math.max(acceptor.log().last(), learner.chosenUpTo());
    }

    private boolean hasRoomFor(Message.Accept message) {
        return learner.memory().admits(message.firstSlot(), message.values(), learner.chosenUpTo());
    }

    /**
     * Returns the highest ballot among the chosen slots of a range. It can be above the promise: this replica may have
     * learnt the slot from a peer and never have heard the leader of that ballot. A proposal of an earlier ballot then
     * comes from a deposed leader, and may carry another value.
     */
    private Ballot highestLearnt(long first, long last) {
        Ballot highest = Ballot.ZERO;
        long end = Math.min(last, learner.chosenUpTo());
        for (long slot = Math.max(first, acceptor.log().first()); slot <= end; slot++) {
            Ballot ballot = acceptor.log().ballotAt(slot);
            highest = ballot.isAbove(highest) ? ballot : highest;
        }
        return highest;
    }

    private void accept(Message.Accept message, Effects<Message, Record, Value> out) {
        acceptor.follow(message.ballot(), out);
        learner.onAccepted(message.firstSlot());
        for (int i = 0; i < message.values().size(); i++) {
            long slot = message.firstSlot() + i;
            Value value = message.values().get(i);
            if (slot <= learner.chosenUpTo()) {
                acceptor.requireSame(LogRule.CHOSEN_STAYS, slot, value);
            }
            if (acceptor.accept(message.ballot(), slot, value, out)) {
                out.note(new ConsensusNote.SlotRepaired(slot));
            }
        }
    }

    void onHeartbeat(long now, NodeId from, Message.Heartbeat message, Effects<Message, Record, Value> out) {
        learner.onWatermark(message.ballot(), message.chosenUpTo(), now, out);
        if (message.heard().contains(members.self())) {
            onLeaderReached();
        } else {
            // This node may not have run during a longer gap. Then the leader had nothing to hear.
            unheardNanos += unlistedAt > now ? 0 : Math.min(now - unlistedAt, 2 * settings.idleHeartbeatNanos());
            unlistedAt = now;
        }
        areAllVotersHeard = acceptor.earlyVotes().isInUse()
                && members.voters().stream()
                        .allMatch(voter -> voter.equals(from) || message.heard().contains(voter));
        long doubtUpTo = acceptor.earlyVotes().doubtUpTo();
        if (doubtUpTo > learner.chosenUpTo() && !learner.isBehind()) {
            // This makes an idle leader fill the slots. Safe before the disk: the request depends on no durable state.
            out.sendAhead(from, new Message.LearnRequest(doubtUpTo, doubtUpTo));
        }
        boolean isVoting = votingStatus.votesFor(message.ballot());
        if (isVoting) {
            acceptor.holdLease(message.ballot(), now, message.askedLeaseNanos(settings));
        }
        // Safe before the disk: the message says that this node has promised no higher ballot, and will promise none
        // during the lease. A crash does not break the second part, because a restarted replica waits for the duration
        // of a lease.
        lastAck = new Message.HeartbeatAck(
                message.ballot(),
                isVoting ? message.round() : 0,
                learner.chosenUpTo(),
                identityStore.generations(),
                members.isVoter() ? 0 : identityStore.identity().diskId(),
                isVoting ? storedMembershipSlot : 0);
        out.sendAhead(from, lastAck);
    }

    /** Shows the leader that this node is there, while its heartbeats wait behind a long message. */
    void onReceiving(NodeId leader, Ballot ballot, Effects<Message, Record, Value> out) {
        if (lastAck != null && lastAck.ballot().equals(ballot)) {
            // Safe before the disk: the network could repeat this message too.
            out.sendAhead(leader, lastAck);
        }
    }

    /** Notes that a membership and all slots up to it are durable on this node. */
    void onMembershipStored(long slot) {
        MembershipRule.COMPLETE_WHEN_STORED.require(learner.chosenUpTo() >= slot, slot);
        storedMembershipSlot = Math.max(storedMembershipSlot, slot);
    }

    /** Returns true if the last heartbeat has listed all other voters. Only known while early votes are in use. */
    boolean areAllVotersHeard() {
        return areAllVotersHeard;
    }

    long storedMembershipSlot() {
        return storedMembershipSlot;
    }

    /** Restarts the measurement of {@link #unheardNanos}, because the leader or the connection to it is new. */
    void onLeaderReached() {
        unheardNanos = 0;
        unlistedAt = Long.MAX_VALUE;
    }

    /** Returns how long the leader has not listed this node in its heartbeats; 0 if the last one lists it. */
    long unheardNanos() {
        return unheardNanos;
    }
}
