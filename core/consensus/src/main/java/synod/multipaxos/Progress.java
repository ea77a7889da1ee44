package synod.multipaxos;

import org.jspecify.annotations.Nullable;
import synod.kernel.Health;
import synod.kernel.NodeId;
import synod.kernel.PeerState;

/**
 * Everything that this replica knows of one peer. The decisions about sends, the lease and the figures of health all read this record.
 *
 * <p>Each replica has the first part, because any of them may send chosen values or be asked about the ensemble. The second part belongs
 * to one leadership. The {@linkplain #state state} follows from these facts, so it cannot be out of date.
 */
final class Progress {
    /** A time before all others. Its distance to them does not overflow. */
    static final long NEVER = Long.MIN_VALUE / 2;

    /** A link of 5 Mbit/s carries this within a third of a usual session timeout. */
    private static final long MAX_OBSERVER_BYTES = 2 << 20;

    /** Below this round trip, a further message costs more than a saved round trip gains. */
    private static final long NEAR_NANOS = 500_000L;

    private final NodeId peer;
    private final PaxosSettings settings;
    private final DeliveryMarks delivered;

    private boolean isDown;
    private long heardAt = NEVER;

    /** True if {@link #learnt} and {@link #votes} have come over the present link. Otherwise the peer may have restarted since. */
    private boolean hasAnswered;

    private long learnt;
    private boolean votes;
    private Health.@Nullable Report report;

    /** The last sign that the link works in both directions: a report, or before the first one an answer to a heartbeat. */
    private long reportedAt;

    /** The peer has asked for this slot, and was offered a snapshot instead. */
    private long snapshotFor;

    private PageStream pages;

    /** The last slot that was proposed, whether it was sent to the peer or not. */
    private long proposed;

    /** The peer has answered the proposals up to this slot, or they are not on their way to it. */
    private long settled;

    private long accepted;
    private long generation;
    private boolean isHeld;

    /** The highest round of heartbeats that counts for the lease, and the time at which it was sent; 0 for none. */
    private long round;

    private long roundSentAt;
    private long lastRoundTripNanos;
    private long nearAt = NEVER;
    private long answeredAt = NEVER;
    private long diskId;
    private long membershipSlot;
    private long followedAt;
    private boolean hasLostLink;
    private RecentPeak roundTrips;

    Progress(NodeId peer, PaxosSettings settings, DeliveryMarks delivered) {
        this.peer = peer;
        this.settings = settings;
        this.delivered = delivered;
        this.pages = new PageStream(settings);
        this.roundTrips = new RecentPeak(settings, 0);
    }

    private void check() {
        if (accepted > settled || settled > proposed || (isHeld && settled == 0) || !pages.isConsistent()) {
            throw LogRule.PROGRESS_ORDERED.broken(toString());
        }
    }

    // ---- on every replica

    /** Notes any sign of the peer. */
    void onHeard(long now) {
        heardAt = now;
    }

    /** Notes that a long message is arriving. The answers and reports of the peer wait behind it. */
    void onReceiving(long now) {
        heardAt = now;
        reportedAt = now;
        onFollowed(now);
    }

    /** Notes a new or broken link. Nothing is on its way any more. */
    void onLink(boolean isUp) {
        isDown = !isUp;
        hasAnswered = false;
        report = null;
        snapshotFor = 0;
        pages = new PageStream(settings);
        settled = proposed;
        isHeld = false;
        hasLostLink |= !isUp;
        check();
    }

    void onReported(long now, Event.Reported reported) {
        heardAt = now;
        hasAnswered = true;
        report = reported.report();
        reportedAt = now;
        // An answer to a heartbeat is as new, and it names the disk that has these slots.
        if (!hasJustAnswered(now)) {
            votes = reported.isVoting();
            onLearnt(reported.learnt());
        }
    }

    private void onLearnt(long slot) {
        learnt = slot;
        pages.onLearnt(slot);
        check();
    }

    void onSnapshotOffered(long slot) {
        snapshotFor = slot;
    }

    /** Notes a time in which this node did not run, and so could not hear the peer. */
    void onPause(long nanos) {
        heardAt += nanos;
        reportedAt += nanos;
    }

    NodeId peer() {
        return peer;
    }

    boolean isDown() {
        return isDown;
    }

    boolean isHeardWithin(long now, long nanos) {
        return now - heardAt < nanos;
    }

    /** Returns true if the reports of the peer arrive. They end if it takes the link for broken, but its pre-votes do not. */
    boolean isHeard(long now) {
        return hasAnswered && now - reportedAt < settings.longestSilenceNanos();
    }

    /** Returns false if the peer has reported that it does not hear a node. */
    boolean hears(NodeId node) {
        return report == null || report.heard().contains(node);
    }

    /** Returns the slot up to which the peer has last said that it knows all chosen values. */
    long learnt() {
        return learnt;
    }

    /** Returns the pages of chosen values that are on their way to the peer. */
    PageStream pages() {
        return pages;
    }

    boolean canWrite() {
        return report == null || report.state() != PeerState.UNABLE_TO_WRITE;
    }

    boolean votes() {
        return votes;
    }

    boolean canVote() {
        return votes && canWrite();
    }

    PeerState state(long now, NodeId self) {
        PeerState reported = report == null ? PeerState.REPLICATING : report.state();
        if (!isHeard(now) || !hears(self)) {
            return PeerState.SILENT;
        }
        if (!canWrite()) {
            return PeerState.UNABLE_TO_WRITE;
        }
        if (reported == PeerState.OUT_OF_SPACE) {
            return reported;
        }
        if (reported == PeerState.FROM_SNAPSHOT || learnt < snapshotFor) {
            return PeerState.FROM_SNAPSHOT;
        }
        boolean isCatchingUp = reported == PeerState.FROM_JOURNAL || isHeld || pages.isRunning() || isFarBehind(now);
        return isCatchingUp ? PeerState.FROM_JOURNAL : PeerState.REPLICATING;
    }

    private boolean isFarBehind(long now) {
        return delivered.nanosAfter(learnt, now) >= settings.stalledSlotNanos();
    }

    Health.Peer health(long now, NodeId self) {
        PeerState state = state(now, self);
        // Under a heavy load, the voter outside the fastest quorum lives on pages. It is as good as the others if it
        // stays close.
        boolean isInSync = state == PeerState.REPLICATING || (state == PeerState.FROM_JOURNAL && !isFarBehind(now));
        long slots = Math.max(0, delivered.slot() - learnt);
        return new Health.Peer(peer, state, votes, isInSync, slots, delivered.nanosAfter(learnt, now));
    }

    // ---- during a leadership

    /**
     * Forgets the last leadership.
     *
     * @param lastSlot the next leadership proposes the slots after this one
     */
    void reset(long now, long lastSlot) {
        proposed = lastSlot;
        settled = lastSlot;
        accepted = 0;
        generation = 0;
        isHeld = false;
        answeredAt = NEVER;
        followedAt = now;
        hasLostLink = false;
        roundTrips = new RecentPeak(settings, now);
        discardVotes();
    }

    /** Forgets what a voter has granted, because it has lost its promises since. */
    void discardVotes() {
        round = 0;
        membershipSlot = 0;
        check();
    }

    /** Notes that the slots up to this one are proposed. Returns true if the peer should get them now. */
    boolean onProposed(long slot) {
        proposed = slot;
        check();
        return !isHeld;
    }

    /**
     * Returns true if an observer should fetch the next values in pages, which adapt to its link. Further proposals would only queue up
     * before the heartbeats and the confirmations of its sessions.
     */
    boolean needsPages() {
        return delivered.bytesAfter(learnt) > MAX_OBSERVER_BYTES;
    }

    void onAccepted(long now, long lastSlot, long voterGeneration) {
        accepted = Math.max(accepted, lastSlot);
        settled = Math.max(settled, lastSlot);
        generation = voterGeneration;
        isHeld = false;
        onFollowed(now);
        check();
    }

    /** Notes the answer to a heartbeat, whether it counts as a vote or not. */
    void onAnswer(long now, Message.HeartbeatAck ack) {
        hasAnswered = true;
        answeredAt = now;
        if (report == null) {
            reportedAt = now;
        }
        votes = ack.round() > 0;
        diskId = ack.diskId();
        if (!isHeld) {
            isHeld = isFlooded(ack.chosenUpTo());
        } else if (ack.chosenUpTo() >= settled) {
            // The proposals that the peer has taken have left its memory.
            isHeld = false;
            settled = proposed;
        }
        onLearnt(ack.chosenUpTo());
    }

    /**
     * Returns true for a peer that is far behind and has stopped taking proposals. It drops them for lack of memory, and they would take
     * the bandwidth that it needs to catch up. Only slots that were chosen without the peer count, so a member of the quorum is never held.
     */
    private boolean isFlooded(long nowLearnt) {
        return nowLearnt < settled
                && delivered.bytesAfter(nowLearnt) > 2 * settings.windowBytes()
                && delivered.bytesAfter(settled) > settings.windowBytes();
    }

    /** Notes that a voter has granted the lease of a later round than before. */
    void onRound(long now, long answered, long sentAt) {
        round = answered;
        roundSentAt = sentAt;
        lastRoundTripNanos = now - sentAt;
        nearAt = lastRoundTripNanos < NEAR_NANOS ? now : nearAt;
        roundTrips.add(now, now - sentAt);
    }

    /** Notes a sign that a voter follows this leader. Unlike an answered round, it says nothing about a lease. */
    void onFollowed(long now) {
        followedAt = now;
        hasLostLink = false;
    }

    /** Notes that a voter has a membership on its disk, with all slots up to it. */
    void onMembershipStored(long slot) {
        membershipSlot = Math.max(membershipSlot, slot);
    }

    /** Returns the last slot that the voter has accepted under this leadership. */
    long accepted() {
        return accepted;
    }

    /** Returns the generation of the voter in its last vote. */
    long generation() {
        return generation;
    }

    long round() {
        return round;
    }

    /** Returns the time at which {@link #round} was sent; {@link #NEVER} without one. */
    long roundSentAt() {
        return round == 0 ? NEVER : roundSentAt;
    }

    /** Returns the longest recent time from a heartbeat to the answer of a voter; 0 before its first answer. */
    long roundTripNanos() {
        return roundTrips.nanos();
    }

    /** Returns the time from the heartbeat of {@link #round} to its answer. */
    long lastRoundTripNanos() {
        return lastRoundTripNanos;
    }

    /** Returns true if the link to a voter is very short. Its fastest recent answer shows that, because load delays the others. */
    boolean isNear(long now) {
        return now - nearAt < settings.longestSilenceNanos();
    }

    long membershipSlot() {
        return membershipSlot;
    }

    /** Returns true if a voter has granted the lease of a heartbeat of the last election timeout. */
    boolean hasJustVoted(long now) {
        return now - roundSentAt() < settings.electionTimeoutNanos() + roundTripNanos();
    }

    /** Returns true if an answer to a heartbeat has arrived within the last election timeout. */
    boolean hasJustAnswered(long now) {
        return now - answeredAt < settings.electionTimeoutNanos();
    }

    /** Returns the disk id of an observer; 0 if it does not answer. */
    long diskId(long now) {
        return hasJustAnswered(now) ? diskId : 0;
    }

    /** Returns true if a voter has followed within a time, which depends on whether its link has broken since. */
    boolean hasFollowed(long now, long linkedNanos, long unlinkedNanos) {
        return now - followedAt < (hasLostLink ? unlinkedNanos : linkedNanos);
    }

    @Override
    public String toString() {
        return peer + ": learnt " + learnt + ", accepted " + accepted + ", settled " + settled + ", proposed "
                + proposed + (isHeld ? ", held" : "") + ", round " + round + ", " + pages;
    }
}
