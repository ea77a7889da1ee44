package synod.replica.paxos;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.LogMatching;
import synod.replica.ReplicaNote;
import synod.replica.ReplicaSettings;
import synod.replica.catchup.CatchUpNote;
import synod.replica.catchup.DiskStall;
import synod.replica.log.PeerPort;
import synod.replica.log.ServingMode;
import synod.replica.members.MemberChanges;
import synod.service.zookeeper.SessionRules;
import synod.service.zookeeper.clients.ZooKeeperClients;

/**
 * Decides which clients this server serves. It serves all when there is a leader and the state is as new as the ensemble's
 * was when the leader was found. Without a leader it serves, after a while, clients that only read, if the operator allows
 * it.
 *
 * <p>A server that has not heard a leader for a while, or whose disk keeps it from following the log, takes no new clients. It keeps its
 * connections, because some applications give up their session with the connection. No guarantee depends on these times, so only the time
 * in which this server ran counts. {@link synod.service.zookeeper.clients.SessionLeases} protects the sessions.
 */
final class ServingState {
    /**
     * No other server would serve a client better during an election, and no session expires. The time counts all the same, but so
     * many times more slowly, because an election can fail for ever.
     */
    private static final int RECOVERY_SLOWNESS = 4;

    private final ReplicaSettings settings;
    private final ZooKeeperClients clients;
    private final PeerPort peers;
    private final Consumer<Note> notes;
    private final Consumer<ServingMode> modes;
    private final long leaderlessNanos;
    private final long readOnlyNanos;
    private final long checkNanos;
    private final DiskStall stall;

    private boolean serving;
    private boolean isAsked;
    private boolean isReadOnly;
    private boolean isOver;
    private boolean isRemoved;
    private boolean isHandingOver;
    private boolean isHeld;
    private boolean isStallLong;

    /** True while a member has another history, and this server has no quorum to vouch for its own. */
    private boolean isDiverged;

    /** True if this server knows that its ensemble exists, but has none of its data. */
    private boolean awaitsData;

    /** See {@link SplitBrain} and {@link #mayBeAbandoned}. */
    private boolean isOvertaken;

    private long lastBatchNanos;

    /** Until this time, a quorum proves nothing: its answers may have waited during a pause of this server. */
    private long doubtsQuorumUntil;

    private long checkedAtNanos;

    /** The time without a sign of a leader. */
    private long missedNanos;

    /** True while this server only keeps the connections that it has. */
    private boolean isDraining;

    /** True if the state was too old for any client at the last check. */
    private boolean isTooOld;

    /** @param modes receives each change of the clients that are served */
    ServingState(
            ReplicaSettings settings,
            ZooKeeperClients clients,
            PeerPort peers,
            Consumer<Note> notes,
            Consumer<ServingMode> modes,
            long now) {
        this.settings = settings;
        this.clients = clients;
        this.peers = peers;
        this.notes = notes;
        this.modes = modes;
        this.leaderlessNanos = settings.leaderlessNanos();
        this.readOnlyNanos = settings.zookeeper().sessions().readOnlyNanos();
        this.checkNanos = settings.paxos().electionTimeoutNanos() / 2;
        this.stall = new DiskStall(2 * checkNanos);
        this.checkedAtNanos = now;
        this.lastBatchNanos = now;
        this.doubtsQuorumUntil = now;
    }

    boolean isServing() {
        return serving;
    }

    boolean isReadOnly() {
        return isReadOnly;
    }

    boolean isHandingOver() {
        return isHandingOver;
    }

    /** Takes no new clients from now on, because this server is about to stop. */
    void handOver() {
        isHandingOver = true;
        if (serving || isReadOnly) {
            announce(ServingMode.CONNECTED);
        }
    }

    private void announce(ServingMode mode) {
        modes.accept(isHandingOver && mode != ServingMode.NONE ? ServingMode.CONNECTED : mode);
    }

    /** A leader was found. Returns true if it must be asked how far the log is before clients are served. */
    boolean onLeaderReachable() {
        missedNanos = 0;
        boolean asks = !serving && !isAsked;
        isAsked = isAsked || asks;
        return asks;
    }

    /** The state is as new as the ensemble's was when this server found its leader. */
    void begin(@Nullable NodeId leader) {
        isAsked = false;
        isTooOld = clients.leases().isTooFarBehind();
        if (serving || leader == null || isOver || isRemoved || isOvertaken || isHeld || isTooOld) {
            return;
        }
        isReadOnly = false;
        isDraining = false;
        serving = true;
        announce(ServingMode.ALL);
        notes.accept(new ReplicaNote.Serving(leader));
    }

    /** The leader has answered, but clients must wait. The next {@link #onLeaderReachable} asks it again. */
    void postpone() {
        isAsked = false;
    }

    /**
     * Time has passed.
     *
     * @param overtaken true if this server must leave the clients to another quorum
     * @return true if this server is a member again, hears its leader again or has its disk again, and must ask the leader how far the
     *     log is
     */
    boolean check(PaxosLog log, MemberChanges members, boolean overtaken, long now) {
        boolean removed = members.isRemoved();
        NodeId leader = log.leader();
        boolean isInTouch = log.core().isInTouch(now);
        boolean returns = !removed && leader != null && (isRemoved || (isInTouch && missedNanos > 0 && !serving));
        if (removed && !isRemoved) {
            notes.accept(new ReplicaNote.Removed());
            serving = false;
            isDraining = false;
            isReadOnly = false;
            announce(ServingMode.LEAVING);
        }
        isRemoved = removed;
        // While the time counts, checks are due at short intervals. In a longer gap this server did not run.
        long ranNanos = Math.min(now - checkedAtNanos, 2 * checkNanos);
        checkedAtNanos = now;
        if (!removed) {
            returns |= checkHistory(log.core().matching(), overtaken, now) && leader != null;
            checkData(log, members);
            returns |= checkAge() && leader != null;
            returns |= checkDisk(log, ranNanos) && isInTouch;
            checkLeader(log, isInTouch, log.core().isElecting(now) ? ranNanos / RECOVERY_SLOWNESS : ranNanos);
        }
        return returns;
    }

    /** Returns when {@link #check} is due. */
    long deadline(PaxosLog log) {
        boolean awaitsReadOnly = !isReadOnly && !isOver && readOnlyNanos != SessionRules.NEVER;
        boolean isCounting = isDraining || ((log.leader() == null || missedNanos > 0) && (serving || awaitsReadOnly));
        boolean isStalled = stall.nanos() > 0 || (serving && waitsForDisk(log));
        return (isCounting || isStalled) && !isRemoved ? checkedAtNanos + checkNanos : Long.MAX_VALUE;
    }

    /** Stops serving as soon as the messages of a batch suggest that the others have left this history. It does not wait for {@link #check}. */
    void stopIfAbandoned(LogMatching matching, long now) {
        // The others do not give up a connected server after a shorter pause.
        if (now - lastBatchNanos >= settings.paxos().silenceNanos()) {
            doubtsQuorumUntil = now + settings.paxos().longestSilenceNanos();
        }
        lastBatchNanos = now;
        if (!isOvertaken && mayBeAbandoned(matching, now)) {
            checkHistory(matching, true, now);
        }
    }

    /** After a pause, one member with another history is enough, because the rest of its quorum may be out of reach. */
    private boolean mayBeAbandoned(LogMatching matching, long now) {
        return matching.isOutnumbered(now) || (now < doubtsQuorumUntil && matching.hasMetDivergedMember(now));
    }

    /** Returns true if a divergence has ended that has kept clients away despite a quorum. */
    private boolean checkHistory(LogMatching matching, boolean overtaken, long now) {
        boolean wasOvertaken = isOvertaken;
        isOvertaken = overtaken || mayBeAbandoned(matching, now);
        isDiverged = isOvertaken || (!serving && !matching.divergedMembers(now).isEmpty());
        if (isDiverged && (serving || isReadOnly || isDraining)) {
            isReadOnly = false;
            stop();
        }
        return wasOvertaken && !isOvertaken;
    }

    /** A new or wiped server would tell read-only clients that the znodes of its ensemble do not exist. */
    private void checkData(PaxosLog log, MemberChanges members) {
        awaitsData = log.chosenUpTo() == 0 && (log.ensembleId() != 0 || members.isUnlisted());
        if (awaitsData && isReadOnly) {
            isReadOnly = false;
            stop();
        }
    }

    /** Returns true if the state is recent enough again. */
    private boolean checkAge() {
        boolean wasTooOld = isTooOld;
        isTooOld = clients.leases().isTooFarBehind();
        if (isTooOld && serving) {
            clients.leases().noteLag();
            notes.accept(missedNanos > 0 ? new ReplicaNote.NotServing(missedNanos) : new ReplicaNote.TooFarBehind());
            drain();
        }
        return wasTooOld && !isTooOld && !serving;
    }

    private static boolean waitsForDisk(PaxosLog log) {
        return log.core().missingSlots() > 0 && log.isDiskSlow();
    }

    /** Returns true if a stall has ended that has kept clients away. */
    private boolean checkDisk(PaxosLog log, long ranNanos) {
        if (waitsForDisk(log)) {
            stall.onWaiting(log.chosenUpTo(), log.core().missingSlots(), ranNanos);
        } else {
            stall.end();
        }
        boolean wasLong = isStallLong;
        // A disk that hangs may answer at any moment. A full one waits for an operator.
        isStallLong = stall.nanos() >= (log.isJournalFull() ? Math.min(checkNanos, leaderlessNanos) : leaderlessNanos);
        if (!isStallLong) {
            return wasLong;
        }
        if (serving) {
            notes.accept(new CatchUpNote.WaitsForDisk(log.core().missingSlots()));
            drain();
        }
        if (isDraining && log.isJournalFull()) {
            stop();
        }
        return false;
    }

    private void checkLeader(PaxosLog log, boolean isInTouch, long ranNanos) {
        NodeId leader = log.leader();
        missedNanos = isInTouch ? 0 : missedNanos + ranNanos;
        if (leader != null && log.core().unheardNanos() >= settings.unheardNanos()) {
            // The leader learns neither of requests nor of living sessions.
            notes.accept(new ReplicaNote.NotHeard(leader, log.core().unheardNanos()));
            peers.relink(leader);
            drain();
        }
        if (serving && missedNanos >= leaderlessNanos) {
            notes.accept(new ReplicaNote.NotServing(missedNanos));
            drain();
        }
        // During a replay, the state is older than the one that this server has shown before its start.
        boolean beginsReadOnly = !serving
                && !isReadOnly
                && !isOver
                && !isDiverged
                && !isHeld
                && !awaitsData
                && missedNanos >= readOnlyNanos
                && !log.isPartlyLoaded();
        if (isDraining && (beginsReadOnly || !clients.closeSessionless())) {
            // Each client decides for itself whether it accepts a server that only reads, so it has to connect again.
            stop();
        }
        if (beginsReadOnly) {
            isReadOnly = true;
            announce(ServingMode.READ_ONLY);
            notes.accept(new ReplicaNote.ReadOnly(missedNanos));
        }
    }

    /** Takes no new clients. */
    private void drain() {
        if (serving) {
            serving = false;
            isDraining = true;
            announce(ServingMode.CONNECTED);
        }
    }

    /**
     * This server has to load a snapshot, which closes all connections. Until then it could answer no write, so its clients should find
     * another server now. Returns true if it has served them, and must ask the leader again how far the log is.
     */
    boolean onFarBehind() {
        boolean wasServing = serving;
        if (serving || isDraining) {
            stop();
        }
        return wasServing;
    }

    private void stop() {
        serving = false;
        isDraining = false;
        announce(ServingMode.NONE);
    }

    /** Serves no clients any more, because the state of this server is wrong. */
    void end() {
        isReadOnly = false;
        isOver = true;
        stop();
    }

    /** Serves no clients while another ensemble may have the same servers. */
    void hold(boolean isNowHeld) {
        isHeld = isNowHeld;
        if (isHeld) {
            isReadOnly = false;
            stop();
        }
    }

    /** Keeps this server from beginning to serve while its state may be wrong. */
    void distrust(boolean mayBeWrong) {
        isOver = mayBeWrong;
    }
}
