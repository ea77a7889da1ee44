package synod.multipaxos;

import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.paxos.Ballot;

/** Phase 2b and the answers to heartbeats. The caller has checked that this replica follows the sender. */
final class Follower {
    private final MembershipIndex members;
    private final Acceptor acceptor;
    private final Learner learner;
    private final IdentityStore identityStore;
    private final VotingStatus votingStatus;
    private final PrepareHandler prepareHandler;

    /**
     * Time of the first heartbeat in a row that does not list this node; {@link Long#MAX_VALUE} if the last one lists
     * it.
     */
    private long unheardSince = Long.MAX_VALUE;

    /** Slot of the newest membership that is durable on this node, with all slots up to it. */
    private long storedMembershipSlot;

    Follower(
            MembershipIndex members,
            Acceptor acceptor,
            Learner learner,
            IdentityStore identityStore,
            VotingStatus votingStatus,
            PrepareHandler prepareHandler) {
        this.members = members;
        this.acceptor = acceptor;
        this.learner = learner;
        this.identityStore = identityStore;
        this.votingStatus = votingStatus;
        this.prepareHandler = prepareHandler;
    }

    /**
     * Accepts the proposed values and confirms them when they are durable. An observer stores the values and does not
     * answer.
     */
    void onAccept(long now, NodeId from, Message.Accept message, Effects<Message, Record, Value> out) {
        long last = message.firstSlot() + message.values().size() - 1;
        Ballot settled = highestLearnt(message.firstSlot(), last);
        if (settled.isAbove(message.ballot())) {
            prepareHandler.refuse(from, message.ballot(), settled, out);
            return;
        }
        if (members.isVoter() && !votingStatus.isVoting()) {
            out.note(Ignored.of(IgnoreReason.NOT_VOTING));
        } else if (last >= acceptor.log().first() && !acceptor.log().canHold(last)) {
            out.note(Ignored.of(IgnoreReason.LOG_TOO_OLD));
        } else {
            accept(message, out);
            if (members.isVoter()) {
                NodeNumbers generations = identityStore.generations();
                out.send(from, new Message.Accepted(message.ballot(), message.firstSlot(), last, generations));
            }
        }
        learner.onWatermark(message.ballot(), message.chosenUpTo(), now, out);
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
        // Slots below the log are chosen and in a snapshot, so they count as accepted. The ballot must be promised all
        // the same.
        acceptor.follow(message.ballot(), out);
        for (int i = 0; i < message.values().size(); i++) {
            long slot = message.firstSlot() + i;
            Value value = message.values().get(i);
            if (slot < acceptor.log().first()) {
                continue;
            }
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
        unheardSince = message.heard().contains(members.self()) ? Long.MAX_VALUE : Math.min(unheardSince, now);
        boolean isVoting = votingStatus.isVoting();
        if (isVoting) {
            acceptor.holdLease(message.ballot(), now);
        }
        // Safe before the disk: the message says that this node has promised no higher ballot, and will promise none
        // during the lease. A crash does not break the second part, because a restarted replica waits for the duration
        // of a lease.
        out.sendAhead(
                from,
                new Message.HeartbeatAck(
                        message.ballot(),
                        isVoting ? message.round() : 0,
                        learner.chosenUpTo(),
                        identityStore.generations(),
                        members.isVoter() ? 0 : identityStore.identity().diskId(),
                        isVoting ? storedMembershipSlot : 0));
    }

    /** Notes that a membership and all slots up to it are durable on this node. */
    void onMembershipStored(long slot) {
        MembershipRule.COMPLETE_WHEN_STORED.require(learner.chosenUpTo() >= slot, slot);
        storedMembershipSlot = Math.max(storedMembershipSlot, slot);
    }

    long storedMembershipSlot() {
        return storedMembershipSlot;
    }

    /** Restarts the measurement of {@link #unheardNanos}, because the leader or the connection to it is new. */
    void onLeaderReached() {
        unheardSince = Long.MAX_VALUE;
    }

    /** Returns how long the leader has not listed this node in its heartbeats; 0 if the last one lists it. */
    long unheardNanos(long now) {
        return unheardSince == Long.MAX_VALUE ? 0 : now - unheardSince;
    }
}
