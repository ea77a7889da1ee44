package synod.replica.paxos;

import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.log.LogApplier;
import synod.replica.log.LogNote;
import synod.replica.log.OrderedLog;
import synod.replica.log.ReadBarrier;
import synod.replica.log.ReadBarriers;
import synod.replica.wire.peer.PeerMessage;

/** Everything that a server needs a leader for: it repeats its open requests when it finds one, and releases the confirmed reads. */
final class LeaderContact {
    private final NodeId self;
    private final long retransmitNanos;
    private final LevelRange levels;
    private final Ports peers;
    private final OrderedLog log;
    private final LogApplier applier;
    private final BatchRouter batches;
    private final ReadBarriers barriers;
    private final SessionReports reports;
    private final ServingMonitor serving;
    private final ReadBarrier.Receiver readable;
    private final Runnable beginServing;

    LeaderContact(
            ReplicaSettings settings,
            Ports peers,
            OrderedLog log,
            LogApplier applier,
            BatchRouter batches,
            ReadBarriers barriers,
            SessionReports reports,
            ServingMonitor serving,
            ClientSides sides) {
        this.self = settings.self();
        this.retransmitNanos = settings.log().retransmitNanos();
        this.peers = peers;
        this.log = log;
        this.applier = applier;
        this.batches = batches;
        this.barriers = barriers;
        this.reports = reports;
        this.serving = serving;
        this.readable = (service, waiter) -> sides.of(service).onReadable(waiter);
        this.levels = settings.upgrade().levels();
        this.beginServing = this::beginServing;
    }

    /** The state is as new as the ensemble's was. Below the served level, {@link LogDelivery} asks again after the raise. */
    private void beginServing() {
        if (isLevelServed()) {
            serving.onCaughtUp();
        } else {
            serving.postpone();
            peers.note(new LogNote.LevelAwaited(applier.featureLevel()));
        }
    }

    private boolean isLevelServed() {
        return applier.featureLevel() != FeatureLevel.NONE && applier.featureLevel() >= levels.lowestServed();
    }

    /** See {@link synod.replica.Node#sync}. */
    void sync(Runnable then) {
        ReadBarrier barrier = barriers.open();
        barrier.needsQuorum = true;
        barrier.await(then);
    }

    /** Applies the serving rules, and then answers the reads whose barriers the applied state has passed. Due after each input of the log. */
    void settle(long now) {
        serving.settle(now);
        reports.release();
        barriers.release(readable, beginServing);
        if (isLevelServed() && serving.mustAskLeader(now)) {
            onLeaderReachable(now);
        }
    }

    /** A leader is known, is reachable again, or asks: sends everything that may not have reached it. */
    void onLeaderReachable(long now) {
        // Clients of a new ensemble wait for its feature level, so that they find every operation that it has.
        if (applier.featureLevel() != FeatureLevel.NONE && serving.onLeaderReachable()) {
            barriers.open().opensService = true;
        }
        reports.onLeaderReachable(now);
        barriers.askAgain(now);
        batches.sendAll();
    }

    /** A peer has not heard a leader for a while. */
    void onLeaderMissed(long now, NodeId peer) {
        reports.onLeaderMissed(now, peer);
    }

    void onLinkDown(NodeId peer) {
        reports.onLinkDown(peer);
    }

    /** Does something here if this server leads, and otherwise asks the leader for it. */
    void toLeader(Runnable own, PeerMessage message) {
        NodeId leader = log.leader();
        if (batches.leads()) {
            own.run();
        } else if (leader != null && !leader.equals(self)) {
            peers.send(leader, message);
        }
    }

    /** Asks the leader how far the log is, if reads of this batch of inputs wait for that. */
    void endOfBatch(long now) {
        barriers.endOfBatch(now);
    }

    /** Asks again if the leader has not answered. */
    void onTick(long now) {
        reports.onTick(now);
        barriers.onTick(now, retransmitNanos);
    }

    /** Returns when {@link #onTick} is due. */
    long deadline() {
        return barriers.deadline(retransmitNanos);
    }
}
