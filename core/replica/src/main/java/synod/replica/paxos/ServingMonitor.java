package synod.replica.paxos;

import java.util.Objects;
import java.util.function.Consumer;
import synod.kernel.NodeId;
import synod.multipaxos.LogMatching;
import synod.replica.ReplicaNote;
import synod.replica.ReplicaSettings;
import synod.replica.catchup.CatchUpNote;
import synod.replica.catchup.DiskStall;
import synod.replica.log.ServingMode;
import synod.replica.members.MemberChanges;
import synod.replica.serving.Obstacle;
import synod.replica.serving.ServingFacts;
import synod.replica.serving.ServingFacts.Contact;
import synod.replica.serving.ServingFacts.Data;
import synod.replica.serving.ServingFacts.Disk;
import synod.replica.serving.ServingFacts.History;
import synod.replica.serving.ServingFacts.Progress;
import synod.replica.serving.ServingFacts.Trust;
import synod.replica.serving.ServingReport;
import synod.replica.serving.ServingRules;
import synod.replica.serving.ServingState;
import synod.service.zookeeper.SessionRules;
import synod.service.zookeeper.clients.ZooKeeperClients;

/**
 * Collects the facts for {@link ServingRules}, and carries out the transitions that they choose. No guarantee depends on the times that it
 * measures, so only the time in which this server ran counts.
 */
final class ServingMonitor {
    /**
     * No other server would serve a client better during an election, and no session expires. The time counts all the same, but so
     * many times more slowly, because an election can fail for ever.
     */
    private static final int RECOVERY_SLOWNESS = 4;

    private final ReplicaSettings settings;
    private final PaxosLog log;
    private final MemberChanges members;
    private final ZooKeeperClients clients;
    private final Ports ports;
    private final Consumer<ServingMode> modes;
    private final long readOnlyNanos;
    private final long checkNanos;
    private final DiskStall stall;

    private ServingReport report = ServingReport.FIRST;

    private boolean isHeld;
    private Trust trust = Trust.TRUSTED;
    private History history = History.MATCHED;
    private boolean isRemoved;

    /** Until the first check, the state may be older than the journal. */
    private Data data = Data.REPLAYING;

    private Progress progress = Progress.UNCONFIRMED;
    private Disk disk = Disk.KEEPS_UP;
    private boolean isTooOld;
    private boolean isUnheard;

    /** True while the leader's answer to the question how far the log is has not been applied. */
    private boolean isAsked;

    private long lastBatchNanos;

    /** Until this time, a quorum proves nothing: its answers may have waited during a pause of this server. */
    private long doubtsQuorumUntil;

    private long checkedAtNanos;

    /** The time without a sign of a leader. */
    private long missedNanos;

    /** @param modes receives each change of the clients that are served */
    ServingMonitor(
            ReplicaSettings settings,
            PaxosLog log,
            MemberChanges members,
            ZooKeeperClients clients,
            Ports ports,
            Consumer<ServingMode> modes,
            long now) {
        this.settings = settings;
        this.log = log;
        this.members = members;
        this.clients = clients;
        this.ports = ports;
        this.modes = modes;
        this.readOnlyNanos = settings.zookeeper().sessions().readOnlyNanos();
        this.checkNanos = settings.paxos().electionTimeoutNanos() / 2;
        this.stall = new DiskStall(2 * checkNanos);
        this.checkedAtNanos = now;
        this.lastBatchNanos = now;
        this.doubtsQuorumUntil = now;
    }

    ServingReport report() {
        return report;
    }

    boolean isServing() {
        return report.isOpen();
    }

    // ---- facts that other parts supply

    /** Takes no new clients from now on, because this server is about to stop. */
    void handOver() {
        publish(report.handOver());
    }

    void onHeld(boolean isNowHeld) {
        isHeld = isNowHeld;
        apply();
    }

    void onTrust(Trust nowTrusted) {
        trust = nowTrusted;
        apply();
    }

    void onSnapshotNeeded() {
        progress = Progress.NEEDS_SNAPSHOT;
        apply();
    }

    /** A leader was found. Returns true if it must be asked how far the log is before clients are served. */
    boolean onLeaderReachable() {
        missedNanos = 0;
        isUnheard = false;
        boolean asks = !isServing() && !isAsked;
        isAsked = isAsked || asks;
        return asks;
    }

    /** Returns true if only the leader's answer is missing for this server to open, and nobody has asked for it. */
    boolean mustAskLeader(long now) {
        return !isServing()
                && !isAsked
                && log.leader() != null
                && log.liveness(now).isInTouch()
                && ServingRules.mayOpen(facts(true));
    }

    /** The state is as new as the ensemble's was when this server found its leader. */
    void onCaughtUp() {
        isAsked = false;
        isTooOld = clients.leases().isTooFarBehind();
        progress = log.leader() == null ? Progress.UNCONFIRMED : Progress.CAUGHT_UP;
        apply();
        progress = Progress.UNCONFIRMED;
    }

    /** The leader has answered, but clients must wait. The next {@link #onLeaderReachable} asks it again. */
    void postpone() {
        isAsked = false;
    }

    // ---- facts that are measured

    /**
     * Time has passed.
     *
     * @param isOvertaken true if this server must leave the clients to another quorum
     * @return true if this server has stopped serving, and hears its leader again
     */
    boolean check(boolean isOvertaken, long now) {
        // While the time counts, checks are due at short intervals. In a longer gap this server did not run.
        long ranNanos = Math.min(now - checkedAtNanos, 2 * checkNanos);
        checkedAtNanos = now;
        measureHistory(isOvertaken, now);
        boolean wasRemoved = isRemoved;
        isRemoved = members.isRemoved();
        if (isRemoved) {
            if (!wasRemoved) {
                ports.note(new ReplicaNote.Removed());
            }
            apply();
            return false;
        }
        boolean isInTouch = log.liveness(now).isInTouch();
        boolean hearsLeaderAgain = isInTouch && missedNanos > 0 && !isServing() && log.leader() != null;
        measureData();
        isTooOld = clients.leases().isTooFarBehind();
        measureDisk(ranNanos);
        measureContact(isInTouch, log.liveness(now).isElecting() ? ranNanos / RECOVERY_SLOWNESS : ranNanos);
        apply();
        if (report.state() instanceof ServingState.Draining) {
            apply(facts(clients.closeSessionless()));
        }
        return hearsLeaderAgain;
    }

    /** Returns when {@link #check} is due. */
    long deadline() {
        boolean awaitsReadOnly = !report.isReadOnly() && trust == Trust.TRUSTED && readOnlyNanos != SessionRules.NEVER;
        boolean missesLeader = log.leader() == null || missedNanos > 0;
        boolean isCounting =
                report.state() instanceof ServingState.Draining || (missesLeader && (isServing() || awaitsReadOnly));
        boolean isStalled = stall.nanos() > 0 || (isServing() && waitsForDisk());
        return (isCounting || isStalled) && !isRemoved ? checkedAtNanos + checkNanos : Long.MAX_VALUE;
    }

    /** Applies the rules after an input. A sign that the others have left this history does not wait for the next {@link #check}. */
    void settle(long now) {
        // The others do not give up a connected server after a shorter pause.
        if (now - lastBatchNanos >= settings.paxos().silenceNanos()) {
            doubtsQuorumUntil = now + settings.paxos().longestSilenceNanos();
        }
        if (history != History.OVERTAKEN && mayBeAbandoned(now)) {
            history = History.OVERTAKEN;
        }
        apply();
    }

    void endOfBatch(long now) {
        lastBatchNanos = now;
    }

    /** After a pause, one member with another history is enough, because the rest of its quorum may be out of reach. */
    private boolean mayBeAbandoned(long now) {
        LogMatching matching = log.matching();
        return matching.isOutnumbered(now) || (now < doubtsQuorumUntil && matching.hasMetDivergedMember(now));
    }

    private void measureHistory(boolean isOvertaken, long now) {
        if (isOvertaken || mayBeAbandoned(now)) {
            history = History.OVERTAKEN;
        } else {
            history = log.matching().divergedMembers(now).isEmpty() ? History.MATCHED : History.DISPUTED;
        }
    }

    private void measureData() {
        if (log.chosenUpTo() == 0 && (log.ensembleId() != 0 || members.isUnlisted())) {
            data = Data.MISSING;
        } else {
            data = log.isPartlyLoaded() ? Data.REPLAYING : Data.LOADED;
        }
    }

    private boolean waitsForDisk() {
        return log.status().missingSlots() > 0 && log.isDiskSlow();
    }

    private void measureDisk(long ranNanos) {
        if (waitsForDisk()) {
            stall.onWaiting(log.chosenUpTo(), log.status().missingSlots(), ranNanos);
        } else {
            stall.end();
        }
        if (log.isJournalFull()) {
            disk = stall.nanos() >= Math.min(checkNanos, settings.leaderlessNanos()) ? Disk.FULL : Disk.KEEPS_UP;
        } else {
            disk = stall.nanos() >= settings.leaderlessNanos() ? Disk.STALLED : Disk.KEEPS_UP;
        }
    }

    private void measureContact(boolean isInTouch, long ranNanos) {
        NodeId leader = log.leader();
        missedNanos = isInTouch ? 0 : missedNanos + ranNanos;
        isUnheard = log.status().unheardNanos() >= settings.unheardNanos();
        if (isUnheard && leader != null) {
            ports.note(new ReplicaNote.NotHeard(leader, log.status().unheardNanos()));
            ports.relink(leader);
        }
    }

    private Contact contact() {
        if (isUnheard) {
            return Contact.ONE_WAY;
        }
        return missedNanos >= settings.leaderlessNanos() ? Contact.LOST : Contact.RECENT;
    }

    // ---- transitions

    private void apply() {
        apply(facts(true));
    }

    private ServingFacts facts(boolean hasSessions) {
        return new ServingFacts(
                isHeld,
                trust,
                history,
                isRemoved,
                data,
                progress,
                contact(),
                missedNanos >= readOnlyNanos,
                disk,
                isTooOld,
                hasSessions);
    }

    private void apply(ServingFacts facts) {
        ServingState next = ServingRules.next(report.state(), facts);
        while (!next.equals(report.state())) {
            enter(next);
            next = ServingRules.next(next, facts);
        }
    }

    private void enter(ServingState next) {
        ServingState before = report.state();
        if (before instanceof ServingState.Open && next instanceof ServingState.Draining(Obstacle lapse)) {
            noteLapse(lapse);
        }
        publish(report.become(next));
        if (report.isOpen()) {
            ports.note(new ReplicaNote.Serving(Objects.requireNonNull(log.leader())));
        } else if (report.isReadOnly()) {
            ports.note(new ReplicaNote.ReadOnly(missedNanos));
        }
    }

    private void publish(ServingReport next) {
        ServingMode before = report.mode();
        report = next;
        if (next.mode() != before) {
            modes.accept(next.mode());
        }
    }

    private void noteLapse(Obstacle lapse) {
        if (lapse == Obstacle.TOO_OLD) {
            clients.leases().noteLag();
            ports.note(missedNanos > 0 ? new ReplicaNote.NotServing(missedNanos) : new ReplicaNote.TooFarBehind());
        } else if (lapse == Obstacle.DISK) {
            ports.note(new CatchUpNote.WaitsForDisk(log.status().missingSlots()));
        } else if (lapse == Obstacle.NO_LEADER) {
            ports.note(new ReplicaNote.NotServing(missedNanos));
        }
    }
}
