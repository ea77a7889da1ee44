package synod.replica.paxos;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.log.LogApplier;
import synod.replica.log.LogNote;
import synod.replica.log.OrderedLog;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.ReadBarriers;
import synod.replica.members.MemberChanges;
import synod.replica.snapshot.SnapshotFetch;
import synod.replica.snapshot.SnapshotSchedule;

/** Applies the slots that the log delivers, and passes its other news to the parts of a replica that they concern. */
final class LogDelivery implements OrderedLog.Listener {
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
    private final ServingState serving;
    private final SnapshotSchedule snapshots;
    private final SnapshotFetch fetch;
    private final MemberChanges members;
    private final Divergence divergence;
    private final SessionHandover sessions;
    private final LongSupplier now;

    /** @param now supplies the time of the present input, in monotonic nanoseconds */
    LogDelivery(ReplicaParts parts, LongSupplier now) {
        this.self = parts.self();
        this.ports = parts.ports();
        this.log = parts.log();
        this.applier = parts.applier();
        this.outgoing = parts.outgoing();
        this.batches = parts.batches();
        this.barriers = parts.barriers();
        this.contact = parts.contact();
        this.proposer = parts.proposer();
        this.sides = parts.sides();
        this.serving = parts.serving();
        this.snapshots = parts.snapshots();
        this.fetch = parts.fetch();
        this.members = parts.members();
        this.divergence = parts.divergence();
        this.sessions = parts.sessions();
        this.now = now;
    }

    @Override
    public void onCommand(long slot, Bytes command) {
        proposer.onApplied(now.getAsLong());
        snapshots.onApplied(command.length());
        int levelBefore = applier.featureLevel();
        applier.apply(slot, command, outgoing);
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
        if (before == FeatureLevel.NONE && log.leader() != null) {
            contact.onLeaderReachable(now.getAsLong());
        }
    }

    @Override
    public void onLeadership(long slot) {
        applier.beginLeadership(slot);
        divergence.onApplied(slot);
    }

    @Override
    public void onMembership(long slot, Membership membership) {
        applier.changeMembership(slot, membership);
        members.onMembership(now.getAsLong(), slot, membership);
        divergence.onApplied(slot);
    }

    @Override
    public void onFormed() {
        applier.restoreMembership(log.deliveredMembership(), members.version() == 0);
    }

    @Override
    public void onEmptySlot(long slot) {
        applier.skip(slot);
        divergence.onApplied(slot);
    }

    @Override
    public void onReadIndex(long token, long slot) {
        // After the end of the log, ZAB may have newer writes, also while the lease is valid.
        if (applier.end() == null) {
            barriers.onReadIndex(token, slot);
        }
    }

    @Override
    public void onLeading(boolean isLeading) {
        proposer.onLeading(isLeading);
        sides.onLeading(isLeading);
        if (isLeading) {
            sessions.onElected();
            contact.onLeaderReachable(now.getAsLong());
        }
    }

    @Override
    public void onHandedOver() {
        sessions.offer();
    }

    @Override
    public void onLeader(@Nullable NodeId leader) {
        if (leader != null && !leader.equals(self)) {
            contact.onLeaderReachable(now.getAsLong());
        }
    }

    @Override
    public void onProposalsDropped() {
        proposer.onDropped();
    }

    @Override
    public void onSnapshotNeeded(NodeId from) {
        fetch.begin(from, now.getAsLong());
        if (serving.onFarBehind()) {
            contact.onLeaderReachable(now.getAsLong());
        }
    }

    @Override
    public void onSnapshotWanted() {
        snapshots.want();
    }

    @Override
    public void onWrongState() {
        divergence.discardState();
    }
}
