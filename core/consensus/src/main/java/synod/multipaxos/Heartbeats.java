package synod.multipaxos;

import java.util.List;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * Rounds of heartbeats of a leader. An answered round proves that the voters still followed this leader when it sent
 * the round, and that no other node can be elected until the lease ends.
 *
 * <p>Each round wakes every member, so the leader uses the longer of two intervals while nothing depends on the answers.
 */
final class Heartbeats {
    /** Reads start no further round while this many are in flight. They are spread over twice the round trip. */
    private static final int MAX_OPEN_ROUNDS = 32;

    /** On a link that is faster than this, a read waits for the answers to the last round, because that saves work. */
    private static final long MIN_SPACING_NANOS = 500_000L;

    /** The answers also tell how far each member has learnt, which paces the proposals. After this many bytes they must be fresh. */
    private static final int BUSY_BYTES = 64 << 10;

    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final Acceptor acceptor;
    private final Ballot ballot;
    private final Learner learner;
    private final Peers peers;
    private final SentRounds sent;
    private final PauseDetector pauses;
    private final long beganAt;

    private final LeaderReads reads;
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

    /** The last round for which a client waits. */
    private long awaitedRound;

    /** The time of the last round for which a client has waited. */
    private long awaitedAt = Progress.NEVER;

    /** The size of the proposals since the last round began. */
    private long proposedBytes;

    Heartbeats(
            MembershipIndex members,
            PaxosSettings settings,
            Acceptor acceptor,
            Learner learner,
            LeaderReads reads,
            Ballot ballot,
            long now) {
        this.members = members;
        this.settings = settings;
        this.acceptor = acceptor;
        this.learner = learner;
        this.reads = reads;
        this.peers = learner.peers();
        this.ballot = ballot;
        this.sent = new SentRounds(settings);
        this.pauses = new PauseDetector(settings.electionTimeoutNanos(), now);
        this.beganAt = now;
        this.confirmedSentAt = now;
        this.dueAt = now;
    }

    long dueAt() {
        return Math.min(dueAt, awaitedRoundAt());
    }

    /** Returns true if there is no other member. Then nobody waits for a heartbeat, and nobody else can be elected. */
    boolean isOnlyMember() {
        return members.others().isEmpty();
    }

    /** Starts a round. */
    void beat(long now, Effects<Message, Record, Value> out) {
        // An unanswered round may be lost, and so may the next one.
        boolean isIdle = confirmedRound == round && awaitedRound <= round && !sent.asksForLease(now);
        round++;
        awaitedAt = round == awaitedRound ? now : awaitedAt;
        proposedBytes = 0;
        long roundTripNanos = confirmedRound == 0 ? settings.leaseNanos() : confirmedAt - confirmedSentAt;
        long leaseNanos = sent.add(now, roundTripNanos);
        dueAt = now + (isIdle ? settings.idleHeartbeatNanos() : settings.heartbeatNanos());
        if (!isReleased) {
            // This node grants the lease too, from the time of sending.
            acceptor.holdLease(ballot, now, leaseNanos);
        }
        List<NodeId> heard = heard(now);
        long lease = leaseNanos < settings.leaseNanos() ? leaseNanos : Message.Heartbeat.FULL_LEASE;
        long grace = sent.graceNanos(roundTripNanos);
        for (NodeId peer : members.others()) {
            // Safe before the disk: the ballot has been durable since before phase 1, and chosen slots stay chosen.
            out.sendAhead(peer, new Message.Heartbeat(ballot, round, learner.watermarkFor(peer), heard, lease, grace));
        }
        count(now, out);
    }

    void onProposed(long bytes) {
        proposedBytes += bytes;
        if (proposedBytes >= BUSY_BYTES) {
            hurry();
        }
    }

    /** Uses the shorter interval for the next round. */
    void hurry() {
        dueAt = Math.min(dueAt, sent.sentAt(round) + settings.heartbeatNanos());
    }

    /** Returns the members that were heard within an election timeout. At first all count, so that they have that time to answer. */
    private List<NodeId> heard(long now) {
        long nanos = settings.electionTimeoutNanos();
        return members.others().stream()
                .filter(peer -> now - beganAt < nanos || peers.of(peer).isHeardWithin(now, nanos))
                .toList();
    }

    /** Counts the answer of a voter. The caller has checked its generation. */
    void onAck(long now, Progress voter, Message.HeartbeatAck ack, Effects<Message, Record, Value> out) {
        if (ack.round() > round) {
            throw LogRule.LEASE_FROM_SENDING.broken(
                    "round " + ack.round() + " is answered, but the last round is " + round);
        }
        if (ack.round() > 0) {
            voter.onFollowed(now);
        }
        if (ack.round() > voter.round() && sent.isKnown(ack.round())) {
            voter.onRound(now, ack.round(), sent.sentAt(ack.round()));
            count(now, out);
        }
    }

    /** Ends the lease until the next round, because some of its votes were discarded. */
    void onVotesDiscarded() {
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
        for (NodeId id : members.otherVoters()) {
            Progress voter = peers.of(id);
            if (voter.round() > confirmedRound && peers.isQuorumWithSelf(other -> other.round() >= voter.round())) {
                confirmedRound = voter.round();
                confirmedSentAt = Math.max(confirmedSentAt, voter.roundSentAt());
                confirmedAt = now;
                hasLease = true;
            }
        }
        reads.onConfirmed(confirmedRound, confirmedSentAt, out);
    }

    // ---- leases

    void allowShortLeases() {
        sent.allowShortLeases();
    }

    /** Returns true if the next round asks for a lease. */
    boolean asksForLease(long now) {
        return sent.asksForLease(now);
    }

    /** Lets the next rounds ask for a lease. */
    void onLeaseWanted(long now) {
        sent.onLeaseWanted(now);
    }

    /**
     * Returns true if no other ballot can have been prepared by {@code now}. The voters of an accept quorum, which has
     * a common member with every prepare quorum, have each granted a lease at {@link #confirmedSentAt} or later.
     */
    boolean isLeaseValid(long now) {
        if (isOnlyMember()) {
            return !isReleased;
        }
        return !isReleased && hasLease && now - confirmedSentAt < sent.usableLeaseNanos(confirmedRound);
    }

    /**
     * Returns true if answers of an accept quorum keep arriving. Unlike a lease, this does not exclude another leader, and it also holds
     * on a link whose round trip is longer than a lease.
     */
    boolean isFollowed(long now) {
        return !isReleased
                && hasLease
                && (isOnlyMember() || now - confirmedAt < settings.usableLeaseNanos() + peers.quorumRoundTripNanos());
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
    void read(long now, Event.ReadIndex question, Effects<Message, Record, Value> out) {
        if (reads.await(now, question, round + 1, out) && (!question.mayWait() || isOnlyMember())) {
            awaitedRound = round + 1;
            hurry();
            if (needsRound(now)) {
                beat(now, out);
            }
        }
    }

    /** Returns true if a client waits for a read that no running round can answer, and the next one may start. */
    boolean needsRound(long now) {
        return awaitedRound > round && (confirmedRound == round || now >= awaitedRoundAt());
    }

    /** Returns the time at which a round for waiting reads starts although others are in flight. */
    private long awaitedRoundAt() {
        if (awaitedRound <= round || round - confirmedRound >= MAX_OPEN_ROUNDS) {
            return Long.MAX_VALUE;
        }
        return awaitedAt + Math.max(MIN_SPACING_NANOS, 2 * (confirmedAt - confirmedSentAt) / MAX_OPEN_ROUNDS);
    }

    // ---- the quorum

    /** Notes that this node runs. */
    void onTick(long now) {
        pauses.onTick(now);
    }

    /** Returns true if this node has run long enough to have heard every voter that it can reach. */
    private boolean hasListened(long now) {
        return pauses.hasRunSince(now - settings.quorumTimeoutNanos());
    }

    /** Returns true if no quorum has followed for too long, while this node was running. */
    boolean isQuorumLost(long now) {
        return hasListened(now)
                && !peers.isQuorumWithSelf(
                        voter -> voter.hasFollowed(now, settings.longestSilenceNanos(), settings.quorumTimeoutNanos()));
    }

    /** Returns true if an accept quorum has followed within an election timeout. */
    boolean hearsQuorum(long now) {
        long nanos = settings.electionTimeoutNanos();
        return peers.isQuorumWithSelf(voter -> voter.hasFollowed(now, nanos, nanos));
    }

    /**
     * Returns true if other voters might choose a slot without this node: those that have voted for it, and those that this node does not
     * hear. This node cannot know if the latter have stopped, or if only its links to them are broken.
     */
    boolean mayOthersChoose(long now, long votes) {
        long others = votes | peers.voters(voter -> !voter.hasJustVoted(now));
        return hasListened(now) && members.quorums().isAcceptQuorum(others & ~members.bit(members.self()));
    }
}
