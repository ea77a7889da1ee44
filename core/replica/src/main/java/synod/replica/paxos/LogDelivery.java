package synod.replica.paxos;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.ZooKeeperFront;
import synod.replica.log.LogApplier;
import synod.replica.log.LogNote;
import synod.replica.log.OrderedLog;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.PossibleLoss;
import synod.replica.log.ReadBarriers;
import synod.replica.members.MemberChanges;
import synod.replica.snapshot.SnapshotFetch;
import synod.replica.snapshot.SnapshotSchedule;

/**
 * Applies the slots that the log delivers, and passes its other news to the parts of a replica that they concern. These may call the log
 * back only for {@link OrderedLog#readIndex}.
 */
final class LogDelivery {
    private final NodeId self;
    private final Ports ports;
    private final OrderedLog log;
    private final LogApplier applier;
    private final OutgoingBatches outgoing;
    private final BatchRouter batches;
    private final ReadBarriers barriers;
    private final LeaderContact contact;
    private final Proposer proposer;
    private final ClientSides sides;
    private final ZooKeeperFront front;
    private final ServingMonitor serving;
    private final SnapshotSchedule snapshots;
    private final SnapshotFetch fetch;
    private final MemberChanges members;
    private final Divergence divergence;
    private final SessionHandover sessions;
    private final LongSupplier now;
    private final Runnable heapCheck;

    /**
     * @param now supplies the time of the present input, in monotonic nanoseconds
     * @param heapCheck runs after each command
     */
    LogDelivery(ReplicaParts parts, LongSupplier now, Runnable heapCheck) {
        this.self = parts.self();
        this.ports = parts.ports();
        this.log = parts.log();
        this.applier = parts.applier();
        this.outgoing = parts.outgoing();
        this.batches = parts.batches();
        this.barriers = parts.barriers();
        this.contact = parts.contact();
        this.proposer = parts.proposer();
        this.front = parts.front();
        this.sides = parts.sides();
        this.serving = parts.serving();
        this.snapshots = parts.snapshots();
        this.fetch = parts.fetch();
        this.members = parts.members();
        this.divergence = parts.divergence();
        this.sessions = parts.sessions();
        this.now = now;
        this.heapCheck = heapCheck;
    }

    /** The next slot holds a command. Every slot is delivered once, in order, by one of four methods. */
    void onCommand(long slot, Bytes command) {
        proposer.onApplied(now.getAsLong());
        snapshots.onApplied(command.length());
        if (LogApplier.isPossibleLoss(command)) {
            ports.note(new PossibleLoss(front.state().zxid(), applier.timeMillis()));
            divergence.forgetReports();
        }
        int levelBefore = applier.featureLevel();
        applier.apply(slot, command, outgoing, sides);
        heapCheck.run();
        if (applier.featureLevel() != levelBefore) {
            onLevel(levelBefore);
        }
        int renumbered = outgoing.reviewIncarnation(applier.appliedBatches());
        if (renumbered >= 0) {
            ports.note(new LogNote.Renumbered(outgoing.counter(), renumbered));
            batches.sendAll();
        }
        divergence.onApplied(slot);
    }

    private void onLevel(int before) {
        proposer.onLevelRaised();
        ports.note(new LogNote.LevelRaised(before, applier.featureLevel()));
        if (!proposer.levels().isServed(before) && log.leader() != null) {
            contact.onLeaderReachable(now.getAsLong());
        }
    }

    /** The next slot begins a leadership. */
    void onLeadership(long slot) {
        applier.beginLeadership(slot);
        divergence.onApplied(slot);
    }

    /** The next slot holds the members from there on. */
    void onMembership(long slot, Membership membership) {
        applier.changeMembership(slot, membership);
        members.onMembership(now.getAsLong(), slot, membership);
        divergence.onApplied(slot);
    }

    /** This server has learnt which ensemble it belongs to, so {@link OrderedLog#deliveredMembership} can be another one. */
    void onFormed() {
        applier.restoreMembership(log.deliveredMembership(), members.version() == 0);
    }

    /** The next slot is empty. */
    void onEmptySlot(long slot) {
        applier.skip(slot);
        divergence.onApplied(slot);
    }

    /** Answers {@link OrderedLog#readIndex}; {@code slot} is -1 if the log cannot answer. */
    void onReadIndex(@Nullable NodeId asker, long token, long slot) {
        // After the end of the log, ZAB may have newer writes, also while the lease is valid.
        if (applier.end() == null) {
            barriers.onReadIndex(asker, token, slot);
        }
    }

    /** This server leads from now on and takes commands, or it does not any more. */
    void onLeading(boolean isLeading) {
        proposer.onLeading(isLeading);
        sides.onLeading(isLeading);
        if (isLeading) {
            sessions.onElected();
            contact.onLeaderReachable(now.getAsLong());
        }
    }

    /** This server has asked another voter to lead. Comes before {@link #onLeading}. */
    void onHandedOver() {
        sessions.offer();
    }

    /** Another leader is known, or none. */
    void onLeader(@Nullable NodeId leader) {
        if (leader != null && !leader.equals(self)) {
            contact.onLeaderReachable(now.getAsLong());
        }
    }

    /** Some commands that were proposed here will not be chosen as they were proposed. */
    void onProposalsDropped() {
        proposer.onDropped();
    }

    /** The peers have forgotten the slots that this server needs; {@code from} has a snapshot. */
    void onSnapshotNeeded(NodeId from) {
        fetch.begin(from, now.getAsLong());
        serving.onSnapshotNeeded();
    }

    /** A peer needs a newer snapshot than this server has. */
    void onSnapshotWanted() {
        snapshots.want();
    }

    /** The ensemble began with another state than this server. */
    void onWrongState() {
        divergence.discardState();
    }
}
