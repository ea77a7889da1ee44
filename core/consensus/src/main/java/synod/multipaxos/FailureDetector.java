package synod.multipaxos;

import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * Detects the loss of the leader. A wrong suspicion costs time, but never safety.
 *
 * <p>A broken connection is strong evidence, so the node acts on it within moments. Silence is weak evidence: it also comes from a pause, a
 * busy link or jitter. So the node tolerates a long silence, and at least twice the longest recent gap between the leader's messages.
 * An election gets the time of two measured rounds on top of its timeout, because both of its phases wait for links and disks.
 *
 * <p>The timeout doubles, up to a limit, after a wrong suspicion, a short leadership or a lost election, and no shorter silence counts
 * then. It halves again after a stable time. A higher limit would delay the reaction to each real failure.
 */
final class FailureDetector {
    /** Maximum number of doublings. It keeps the time without a leader within seconds. */
    private static final int MAX_DOUBLINGS = 2;

    /** A leadership with fewer election timeouts than this is short. */
    private static final int SHORT_LEADERSHIP = 100;

    /** The timeout halves after this number of election timeouts without a problem. */
    private static final int STABLE_TIME = 100;

    /** Maximum number of doublings of the time that a candidate waits for the next answer. */
    private static final int MAX_CAMPAIGN_DOUBLINGS = 4;

    private final PaxosSettings settings;
    private final TickRandom random;
    private final RoundTimer rounds;
    private final RecentPeak gaps;

    /** Additional waiting time, so that voters with a higher priority start their elections first. */
    private long priorityDelayNanos;

    private @Nullable NodeId leader;
    private Ballot ballot = Ballot.ZERO;
    private long lastHeard;
    private boolean isLinkDown;
    private boolean isQuorumLost;

    /** Time at which this node asks for another leader. */
    private long deadline;

    /** The longest time that the leader gets to restore a broken connection, and the end of the time that it has now. */
    private long graceNanos;

    private long graceUntil = Long.MIN_VALUE;

    /** True if the deadline was already moved for another candidate since the last message of a leader. */
    private boolean hasDelayed;

    /** The highest ballot to whose pre-vote this node has agreed since the last message of a leader, and the end of its precedence. */
    private Ballot agreed = Ballot.ZERO;

    private long agreedUntil;

    /** The first voter to which this node has agreed since then, and the time by which its pre-vote has reached the others. */
    private int firstAsker;

    private long firstAskerHeardBy;

    /** Number of times that the timeout is doubled now. */
    private int doublings;

    /** Start of the current leadership, as seen by this node; {@link Long#MIN_VALUE} before the first one. */
    private long leadershipSince = Long.MIN_VALUE;

    /** Time of the last change of {@link #doublings}, or of the last event that confirmed it. */
    private long doublingsChangedAt;

    /** True from a suspicion of this node until the next message of a leader. */
    private boolean hasSuspected;

    private boolean hasWaitedAfterPause;

    /** Number of candidacies of this node that ran out of time since the last message of a leader. */
    private int expiredCampaigns;

    /** The candidate that has this node's promise and is still collecting others, and the time of its last message. */
    private @Nullable NodeId candidate;

    private long candidateHeardAt;

    FailureDetector(PaxosSettings settings, TickRandom random, int rank, long now) {
        this.settings = settings;
        this.random = random;
        this.rounds = new RoundTimer(settings, now);
        this.gaps = new RecentPeak(settings, now);
        setRank(rank);
        this.lastHeard = now;
        this.doublingsChangedAt = now;
        this.deadline = now + startTimeout();
    }

    /** Sets the number of different priorities above that of this node. */
    void setRank(int rank) {
        priorityDelayNanos = rank * (settings.electionTimeoutNanos() / 2);
    }

    /** Returns the time that an election may take. */
    private long timeoutNanos() {
        return limited((settings.electionTimeoutNanos() << doublings) + 2 * rounds.nanos());
    }

    /** Returns the time for which a peer or a disk may give no sign before it counts as failed. */
    long silenceNanos() {
        long shortest = Math.max(settings.silenceNanos(), settings.electionTimeoutNanos() << doublings);
        return limited(Math.max(shortest, 2 * gaps.nanos()));
    }

    private long limited(long nanos) {
        return Math.min(nanos, settings.longestSilenceNanos());
    }

    /** Returns the time from a proposal until it is chosen, in the slowest recent case. */
    long roundNanos() {
        return rounds.nanos();
    }

    /** Returns true if a slot was chosen since this node follows its present leader. */
    boolean hasLeaderChosen() {
        return rounds.hasMeasured();
    }

    /** After a restart of all voters, the first election would otherwise time out again and again on slow disks. */
    void onFirstFsync(long nanos) {
        // The timeout has room for the three fsyncs of an election if they are shorter.
        if (3 * nanos > settings.electionTimeoutNanos()) {
            rounds.expect(Math.min(nanos, settings.silenceNanos()));
        }
    }

    /** Measures the rounds. Due after each event. */
    void onLog(long now, long lastAccepted, long chosenUpTo) {
        rounds.observe(now, leader == null ? Ballot.ZERO : ballot, lastAccepted, chosenUpTo);
    }

    /** Returns true if this node has heard a leader within an election timeout. */
    boolean hearsLeader(long now) {
        return leader != null && now - lastHeard < settings.electionTimeoutNanos();
    }

    /** Returns true if a candidate that has this node's promise is at work. */
    boolean hearsCandidate(long now) {
        return candidate != null && now - candidateHeardAt < timeoutNanos();
    }

    /** Returns a short timeout for the start: if there is a leader, its heartbeat arrives soon. */
    private long startTimeout() {
        long timeout = settings.electionTimeoutNanos();
        return timeout / 2 + random.below(timeout / 2) + priorityDelayNanos;
    }

    private long randomTimeout() {
        return randomized(timeoutNanos());
    }

    private long randomized(long nanos) {
        return nanos + random.below(settings.electionTimeoutNanos() << Math.min(1, doublings)) + priorityDelayNanos;
    }

    @Nullable
    NodeId leader() {
        return leader;
    }

    /** Returns the highest ballot of a leader that this node has heard. */
    Ballot ballot() {
        return ballot;
    }

    long deadline() {
        return deadline;
    }

    /** Returns true if this node knows no leader and no running election, other than possibly those of {@code asker}. */
    boolean isLeaderMissing(long now, NodeId asker) {
        if (hearsCandidate(now) && !asker.equals(candidate)) {
            return false;
        }
        return leader == null || leader.equals(asker) || isLinkDown || now - lastHeard >= silenceNanos();
    }

    /** Handles a message of a leader. Its ballot is not below the promise, nor below that of an earlier leader. */
    void onLeader(long now, NodeId from, Ballot leaderBallot, Effects<Message, Record, Value> out) {
        if (now < graceUntil && leaderBallot.equals(ballot) && !agreed.equals(Ballot.ZERO)) {
            // The asker still waits for the grace period. Safe before the disk: a refusal promises nothing.
            out.sendAhead(NodeId.of(agreed.node()), new Message.Refused(agreed, leaderBallot));
        }
        adaptTimeout(now, leaderBallot);
        lastHeard = now;
        isLinkDown = false;
        graceUntil = Long.MIN_VALUE;
        candidate = null;
        expiredCampaigns = 0;
        hasDelayed = false;
        agreed = Ballot.ZERO;
        deadline = now + randomized(silenceNanos());
        if (!from.equals(leader) || !leaderBallot.equals(ballot)) {
            leader = from;
            ballot = leaderBallot;
            out.note(new ConsensusNote.LeaderChanged(from, leaderBallot));
        }
        if (isQuorumLost) {
            isQuorumLost = false;
            out.note(new ConsensusNote.QuorumRegained());
        }
    }

    /** Adapts the timeout when a leader is heard. */
    private void adaptTimeout(long now, Ballot leaderBallot) {
        boolean isNew = !leaderBallot.equals(ballot);
        // A longer gap has ended in a suspicion, or this node did not run.
        if (!isNew && now - lastHeard < silenceNanos()) {
            gaps.add(now, now - lastHeard);
        }
        boolean wasWrong = !isNew && hasSuspected;
        boolean isShort = isNew
                && leadershipSince != Long.MIN_VALUE
                && now - leadershipSince < SHORT_LEADERSHIP * settings.electionTimeoutNanos();
        if (wasWrong || isShort) {
            doublings = Math.min(MAX_DOUBLINGS, doublings + 1);
            doublingsChangedAt = now;
        } else if (doublings > 0 && now - doublingsChangedAt >= STABLE_TIME * settings.electionTimeoutNanos()) {
            doublings--;
            doublingsChangedAt = now;
        }
        hasSuspected = false;
        hasWaitedAfterPause = false;
        leadershipSince = isNew ? now : leadershipSince;
    }

    /** Handles the end of the timeout. */
    void onSilence(long now, Effects<Message, Record, Value> out) {
        if (leader != null) {
            hasSuspected = true;
            onQuorumLost(out);
        }
        onLeaderGone(now, out);
    }

    /** Notes that there is no leader, for a reason that does not show the loss of the quorum. */
    void onLeaderGone(long now, Effects<Message, Record, Value> out) {
        if (leader != null) {
            leader = null;
            out.note(new ConsensusNote.LeaderChanged(null, ballot));
        }
        deadline = now + randomTimeout();
    }

    /** Lets the followers of this node elect one of them, because it has stepped down in their favour. */
    void standBack(long now) {
        deadline = now + randomized(silenceNanos());
    }

    /** Reports that no value can be chosen now, as far as this node knows. */
    void onQuorumLost(Effects<Message, Record, Value> out) {
        if (!isQuorumLost) {
            isQuorumLost = true;
            out.note(new ConsensusNote.QuorumLost());
        }
    }

    void onHeartbeat(Message.Heartbeat heartbeat) {
        graceNanos = heartbeat.graceNanos() > 0 ? heartbeat.graceNanos() : heartbeat.askedLeaseNanos(settings);
    }

    /**
     * Handles a broken connection. If it was the leader's, this node asks for another leader soon. The election itself waits for the grace
     * period, because a firewall or a proxy may have ended the connection.
     *
     * @param place the number of voters that should ask before this one
     */
    void onLinkDown(long now, NodeId peer, int place) {
        if (peer.equals(candidate)) {
            candidate = null;
        }
        if (peer.value() == agreed.node()) {
            agreedUntil = now;
        }
        if (peer.equals(leader)) {
            isLinkDown = true;
            // This is the range that a leader lease leaves, so a broken connection has the same effect in all read
            // modes.
            long brokenAt = Math.min(now, lastHeard + settings.idleHeartbeatNanos());
            graceUntil = brokenAt + graceNanos - random.below(settings.heartbeatNanos());
            long timeout = settings.electionTimeoutNanos();
            // The question of one voter reaches the next within half a round.
            long turnNanos = timeout / 8 + Math.min(rounds.nanos(), timeout) / 2;
            deadline = Math.min(deadline, now + priorityDelayNanos + timeout / 12 + place * turnNanos);
        }
    }

    /** Returns the time for which an election should still wait for a new connection to the leader. */
    long graceLeftNanos(long now) {
        return now < graceUntil ? graceUntil - now : 0;
    }

    /**
     * Returns false if this node has just agreed to elect a higher ballot. That voter may be far away: the asker could be elected before
     * hearing of it, and would then be deposed. This holds once until the next leader, because the other voter may never win.
     */
    boolean mayAgreeTo(long now, Ballot asked) {
        return !asked.isBelow(agreed) || now >= agreedUntil;
    }

    /**
     * Notes that this node has agreed to a pre-vote, and returns how long the asker should wait. Two askers may be near this node and far
     * from each other. The later one must hear of the first before its election, or it would depose the first. If this node has asked too,
     * the asker already waits for the answers of its rivals, and would take more time for a lease.
     */
    long onAgreed(long now, Ballot asked) {
        if (agreed.equals(Ballot.ZERO)) {
            agreedUntil = now + settings.electionTimeoutNanos() + rounds.nanos();
            firstAsker = asked.node();
            firstAskerHeardBy = now + Math.min(rounds.nanos(), settings.electionTimeoutNanos());
        }
        agreed = asked.isAbove(agreed) ? asked : agreed;
        boolean isNeedless = asked.node() == firstAsker || hasSuspected;
        return Math.max(graceLeftNanos(now), isNeedless ? 0 : firstAskerHeardBy - now);
    }

    /** Delays the own election once, because this node has agreed to elect another voter. Returns false the second time. */
    boolean onOtherCandidate(long now, long waitNanos) {
        if (hasDelayed) {
            return false;
        }
        hasDelayed = true;
        deadline = Math.max(deadline, now + waitNanos + randomTimeout());
        return true;
    }

    /** Delays the own election, because this node has promised the ballot of another voter. */
    void onPromised(long now) {
        deadline = Math.max(deadline, now + randomTimeout());
    }

    /** Delays all other elections, because the candidate that has this node's promise is still at work. */
    void onCandidateHeard(long now, NodeId from) {
        candidate = from;
        candidateHeardAt = now;
        onPromised(now);
    }

    /** Notes that a long message is arriving. Returns true if it comes from the leader. */
    boolean onReceiving(long now, NodeId peer) {
        if (!peer.equals(leader)) {
            return false;
        }
        lastHeard = now;
        deadline = now + randomized(silenceNanos());
        return true;
    }

    /** Returns the time that the next candidacy of this node waits for an answer. Slow voters get longer each time. */
    long campaignTimeoutNanos() {
        return (settings.electionTimeoutNanos() << Math.min(expiredCampaigns, MAX_CAMPAIGN_DOUBLINGS)) + rounds.nanos();
    }

    /** Handles a candidacy that got too few answers in its time. */
    void onCampaignExpired(long now) {
        expiredCampaigns++;
        onCampaignLost(now);
    }

    /**
     * Delays the suspicion if this node itself was paused: the messages of that time are about to arrive. Happens once
     * per timeout.
     *
     * @return true if the node has to wait
     */
    boolean waitAfterPause(long now) {
        boolean waitAfterPause = !hasWaitedAfterPause && now - deadline >= settings.heartbeatNanos();
        if (waitAfterPause) {
            hasWaitedAfterPause = true;
            deadline = now + 2 * settings.heartbeatNanos();
        }
        return waitAfterPause;
    }

    /**
     * Handles a lost election. A quorum missed the leader too, but another voter was not ready: this node was too
     * early.
     */
    void onCampaignLost(long now) {
        doublings = Math.min(MAX_DOUBLINGS, doublings + 1);
        doublingsChangedAt = now;
        retryLater(now);
    }

    /** Starts a random time until the next attempt. */
    void retryLater(long now) {
        deadline = now + timeoutNanos() / 2 + random.below(timeoutNanos());
    }

    /** Ends the time until the next attempt. */
    void retryNow(long now) {
        deadline = Math.min(deadline, now);
    }

    /**
     * Restarts the timeout. From now on this node may ask to lead.
     *
     * @param isAlone true if this node needs no other voter, and therefore need not wait
     */
    void restart(long now, boolean isAlone) {
        deadline = isAlone ? now : now + startTimeout();
    }
}
