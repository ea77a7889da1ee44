package synod.multipaxos;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * Rounds of heartbeats of a leader. An answered round proves that the voters still followed this leader when it sent
 * the round, and that no other node can be elected until the lease ends.
 */
final class Heartbeats {
    /** Maximum number of waiting reads. The leader refuses more. */
    private static final int MAX_READS = 1 << 16;

    private record PendingRead(long token, long slot, long round, long askedAt) {}

    private record ObserverAck(Message.HeartbeatAck ack, long at) {}

    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final Acceptor acceptor;
    private final Ballot ballot;
    private final RecentContacts contacts;

    private final SentRounds sent;

    /** The highest round that each voter has answered, by index; 0 for none. */
    private final long[] ackedRound;

    /** Time at which that round was sent, by index. */
    private final long[] ackedSentAt;

    /** Each voter has reported that it knows every slot up to this one to be chosen, by index. */
    private final long[] progress;

    /** Slot of the newest membership on each voter's disk, by index. */
    private final long[] membershipSlots;

    /** The latest answer of each observer, and its time. */
    private final TreeMap<NodeId, ObserverAck> observers = new TreeMap<>();

    private final ArrayDeque<PendingRead> reads = new ArrayDeque<>();
    private long round;

    /** The highest round that an accept quorum has answered. */
    private long confirmedRound;

    /**
     * An accept quorum has answered heartbeats that were sent at this time or later. At first, the start of this
     * leadership.
     */
    private long confirmedSentAt;

    /** The time at which the last answer arrived that completed a round. */
    private long confirmedAt;

    /** True if an accept quorum has answered, and none of its answers was discarded later. */
    private boolean hasLease;

    private boolean isReleased;
    private long dueAt;

    private final Following following;

    Heartbeats(MembershipIndex members, PaxosSettings settings, Acceptor acceptor, Ballot ballot, long now) {
        this.members = members;
        this.settings = settings;
        this.acceptor = acceptor;
        this.ballot = ballot;
        this.sent = new SentRounds(settings);
        this.contacts = new RecentContacts(members, settings, now);
        this.ackedRound = new long[members.voters().size()];
        this.ackedSentAt = new long[members.voters().size()];
        this.progress = new long[members.voters().size()];
        this.membershipSlots = new long[members.voters().size()];
        this.confirmedSentAt = now;
        this.dueAt = now;
        this.following = new Following(members, settings, now);
    }

    long dueAt() {
        return dueAt;
    }

    /** Returns the last slot that a member has reported as chosen. */
    long progressOf(NodeId member) {
        if (members.isVoter(member)) {
            return progress[members.indexOf(member)];
        }
        ObserverAck last = observers.get(member);
        return last == null ? 0 : last.ack.chosenUpTo();
    }

    /**
     * Returns the most suitable next leader among the voters of a membership, or null. It must answer heartbeats; then the
     * priority decides, then the number of known slots.
     */
    @Nullable
    NodeId bestSuccessor(long now, Membership membership) {
        return bestSuccessor(now, membership, voter -> true);
    }

    /** Returns the most suitable next leader among the voters that meet a condition, or null. */
    @Nullable
    NodeId bestSuccessor(long now, Membership membership, Predicate<NodeId> condition) {
        Member best = null;
        for (Member voter : membership.voters()) {
            if (isAnswering(now, voter.id()) && condition.test(voter.id()) && (best == null || isBetter(voter, best))) {
                best = voter;
            }
        }
        return best == null ? null : best.id();
    }

    private boolean isBetter(Member voter, Member than) {
        return voter.priority() != than.priority()
                ? voter.priority() > than.priority()
                : progressOf(voter.id()) > progressOf(than.id());
    }

    /**
     * Returns the time at which the newest heartbeat was sent that the voter has answered; {@link Long#MIN_VALUE} for
     * none.
     */
    long answeredSentAt(NodeId voter) {
        int index = members.indexOf(voter);
        return ackedRound[index] == 0 ? Long.MIN_VALUE : ackedSentAt[index];
    }

    /** Notes the answer of an observer. */
    void onObserverAck(long now, NodeId from, Message.HeartbeatAck ack) {
        observers.put(from, new ObserverAck(ack, now));
    }

    /**
     * Returns the disk id of an observer that can become a voter; 0 if it is not connected or has not caught up.
     *
     * @param chosenUpTo the last chosen slot. The observer may be behind by the size of the leader's window
     */
    long readyDiskId(long now, NodeId observer, long chosenUpTo) {
        ObserverAck last = observers.get(observer);
        if (last == null || !isAnswering(now, observer)) {
            return 0;
        }
        // In a short log, an observer without any data would be within the window.
        long needed = Math.max(members.slot() + 1, chosenUpTo - settings.windowSlots());
        return last.ack.chosenUpTo() < needed ? 0 : last.ack.diskId();
    }

    /** Returns the disk id of an observer; 0 if it is not connected. */
    long diskId(long now, NodeId observer) {
        ObserverAck last = observers.get(observer);
        return last == null || !isAnswering(now, observer) ? 0 : last.ack.diskId();
    }

    /** Returns true if another member has answered a heartbeat within the last election timeout. */
    boolean isAnswering(long now, NodeId member) {
        if (!members.isVoter(member)) {
            ObserverAck last = observers.get(member);
            return last != null && now - last.at < settings.electionTimeoutNanos();
        }
        long sentAt = answeredSentAt(member);
        return sentAt != Long.MIN_VALUE && now - sentAt < settings.electionTimeoutNanos() + roundTripNanos(member);
    }

    /** Returns the longest recent time from a heartbeat to the answer of a voter. */
    long roundTripNanos(NodeId voter) {
        return following.roundTripNanos(voter);
    }

    /** Notes that this node has a membership on its disk. */
    void onMembershipStored(long slot) {
        int self = members.indexOf(members.self());
        if (self >= 0) {
            membershipSlots[self] = Math.max(membershipSlots[self], slot);
        }
    }

    /** Returns true if an accept quorum has the current membership on disk, with all slots up to it. */
    boolean isMembershipStored() {
        long set = 0;
        for (int i = 0; i < membershipSlots.length; i++) {
            set |= membershipSlots[i] >= members.slot() ? 1L << i : 0;
        }
        return members.quorums().isAcceptQuorum(set);
    }

    /** Starts a round. */
    void beat(long now, long chosenUpTo, Effects<Message, Record, Value> out) {
        round++;
        long leaseNanos = sent.add(now, confirmedRound == 0 ? settings.leaseNanos() : confirmedAt - confirmedSentAt);
        dueAt = now + settings.heartbeatNanos();
        if (!isReleased) {
            // This node grants the lease too, from the time of sending.
            acceptor.holdLease(ballot, now, settings.leaseNanos());
        }
        Message.Heartbeat heartbeat = new Message.Heartbeat(
                ballot,
                round,
                chosenUpTo,
                contacts.recent(now),
                leaseNanos < settings.leaseNanos() ? leaseNanos : Message.Heartbeat.FULL_LEASE);
        for (NodeId peer : members.others()) {
            // Safe before the disk: the ballot has been durable since before phase 1, and chosen slots stay chosen.
            out.sendAhead(peer, heartbeat);
        }
        count(now, out);
    }

    /** Notes that a member answered a heartbeat or connected. */
    void onHeard(long now, NodeId member) {
        contacts.onHeard(now, member);
    }

    /** Notes a time in which this node did not run. */
    void onPause(long nanos) {
        contacts.onPause(nanos);
    }

    /** Notes a sign that a voter follows this leader. Unlike an answered round, it says nothing about a lease. */
    void onFollowed(long now, NodeId voter) {
        following.onFollowed(now, voter);
    }

    /** Counts the answer of a voter. The caller has checked its generation. */
    void onAck(long now, NodeId from, Message.HeartbeatAck ack, Effects<Message, Record, Value> out) {
        int index = members.indexOf(from);
        progress[index] = Math.max(progress[index], ack.chosenUpTo());
        membershipSlots[index] = Math.max(membershipSlots[index], ack.membershipSlot());
        if (ack.round() > round) {
            throw LogRule.LEASE_FROM_SENDING.broken(
                    "round " + ack.round() + " is answered, but the last round is " + round);
        }
        if (ack.round() > 0) {
            following.onFollowed(now, from);
        }
        if (ack.round() > ackedRound[index] && sent.isKnown(ack.round())) {
            ackedRound[index] = ack.round();
            ackedSentAt[index] = sent.sentAt(ack.round());
            following.onRoundTrip(now, from, now - ackedSentAt[index]);
            count(now, out);
        }
    }

    /** Discards the answers of voters that have lost their promises since they answered. */
    void discardVotes(long voters) {
        for (int i = 0; i < ackedRound.length; i++) {
            if ((voters & (1L << i)) != 0) {
                ackedRound[i] = 0;
                progress[i] = 0;
                membershipSlots[i] = 0;
            }
        }
        hasLease = false;
    }

    /** Finds the newest round that an accept quorum has answered. This node takes part in every round. */
    private void count(long now, Effects<Message, Record, Value> out) {
        long self = members.bit(members.self());
        if (members.quorums().isAcceptQuorum(self)) {
            confirmedRound = round;
            confirmedSentAt = now;
            confirmedAt = now;
            hasLease = true;
        }
        for (int i = 0; i < ackedRound.length; i++) {
            if (ackedRound[i] > confirmedRound
                    && members.quorums().isAcceptQuorum(self | answeredSince(ackedRound[i]))) {
                confirmedRound = ackedRound[i];
                confirmedSentAt = Math.max(confirmedSentAt, ackedSentAt[i]);
                confirmedAt = now;
                hasLease = true;
            }
        }
        answerReads(out);
    }

    private long answeredSince(long aRound) {
        long set = 0;
        for (int i = 0; i < ackedRound.length; i++) {
            set |= ackedRound[i] >= aRound ? 1L << i : 0;
        }
        return set;
    }

    // ---- leases

    void allowShortLeases() {
        sent.allowShortLeases();
    }

    /**
     * Returns true if no other ballot can have been prepared by {@code now}. The voters of an accept quorum, which has
     * a common member with every prepare quorum, have each granted a lease at {@link #confirmedSentAt} or later.
     */
    boolean isLeaseValid(long now) {
        return !isReleased && hasLease && now - confirmedSentAt < sent.usableLeaseNanos(confirmedRound);
    }

    /**
     * Returns true if answers of an accept quorum keep arriving. Unlike a lease, this does not exclude another leader, and it also holds
     * on a link whose round trip is longer than a lease.
     */
    boolean isFollowed(long now) {
        return !isReleased
                && hasLease
                && now - confirmedAt < settings.usableLeaseNanos() + following.quorumRoundTripNanos();
    }

    /** Returns the signs that the voters follow this leader. */
    Following following() {
        return following;
    }

    /** Gives up the lease for good. Afterwards other nodes need not wait for it. */
    void release() {
        isReleased = true;
        acceptor.releaseLease(ballot);
    }

    boolean isReleased() {
        return isReleased;
    }

    // ---- reads

    /** Answers a read after the next round, which starts after the read arrived. */
    void read(long now, long token, long chosenUpTo, Effects<Message, Record, Value> out) {
        if (reads.size() >= MAX_READS) {
            out.note(new ConsensusNote.ReadRefused(token));
            return;
        }
        boolean isIdle = confirmedRound == round;
        reads.addLast(new PendingRead(token, chosenUpTo, round + 1, now));
        if (isIdle) {
            beat(now, chosenUpTo, out);
        }
    }

    /** Returns true if reads are waiting and no running round can answer them. */
    boolean needsRound() {
        return !reads.isEmpty() && confirmedRound == round;
    }

    private void answerReads(Effects<Message, Record, Value> out) {
        while (!reads.isEmpty() && reads.getFirst().round <= confirmedRound) {
            PendingRead read = reads.removeFirst();
            if (confirmedSentAt < read.askedAt) {
                throw LogRule.READ_ROUND_AFTER.broken("read " + read.token + " arrived at " + read.askedAt
                        + " and would use a heartbeat sent at " + confirmedSentAt);
            }
            out.note(new ConsensusNote.ReadReady(read.token, read.slot));
        }
    }

    void refuseReads(Effects<Message, Record, Value> out) {
        for (PendingRead read : reads) {
            out.note(new ConsensusNote.ReadRefused(read.token));
        }
        reads.clear();
    }

    @Override
    public String toString() {
        return "round " + round + ", answered " + Arrays.toString(ackedRound);
    }

    /** Notes that this node runs. */
    void onTick(long now) {
        following.onTick(now);
    }

    /** Returns true if no quorum has followed for too long, while this node was running. */
    boolean isQuorumLost(long now) {
        return following.isQuorumLost(now);
    }

    /**
     * Returns true if other voters might choose a slot without this node: those that have voted for it, and those that this node does not
     * hear. This node cannot know if the latter have stopped, or if only its links to them are broken.
     */
    boolean mayOthersChoose(long now, long votes) {
        long others = votes;
        for (NodeId voter : members.otherVoters()) {
            others |= isAnswering(now, voter) ? 0 : members.bit(voter);
        }
        return following.hasListened(now) && members.quorums().isAcceptQuorum(others & ~members.bit(members.self()));
    }
}
