package synod.replica.paxos;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import synod.kernel.Bytes;
import synod.kernel.LevelRange;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ChangeMode;
import synod.multipaxos.Entry;
import synod.multipaxos.Event;
import synod.multipaxos.Notice;
import synod.multipaxos.PaxosSettings;
import synod.replica.Capability;
import synod.replica.Freshness;
import synod.replica.Node;
import synod.replica.ReplicaStats;
import synod.replica.ServerReports;
import synod.replica.Status;
import synod.replica.ZooKeeperFront;
import synod.replica.log.ClientSide;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.ServerStart;
import synod.replica.members.MemberChanges;
import synod.replica.migration.Switcher;
import synod.replica.snapshot.SnapshotFetch;
import synod.replica.snapshot.SnapshotSchedule;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.ServerProtocol;
import synod.service.flow.Admission;
import synod.service.mirror.tasks.MirrorTasks;
import synod.service.zookeeper.clients.SessionLeases;

/**
 * One server with Multi-Paxos, without its threads, sockets and files. A batch of inputs begins with {@link #advance} and ends with {@link
 * #endOfBatch}. Everything that leaves the server goes through {@link Ports}. Single-threaded.
 *
 * <p>Time is an input. {@link #endOfBatch} needs a time that was read after the inputs of its batch had arrived, because the
 * replica checks at that time whether its lease is valid.
 */
public final class PaxosReplica implements Node {
    private final NodeId self;
    private final PaxosLog log;
    private final LogApplier applier;
    private final OutgoingBatches outgoing;
    private final BatchRouter batches;
    private final LeaderContact contact;
    private final Proposer proposer;
    private final ZooKeeperFront front;
    private final ClientSides sides;
    private final ServingMonitor serving;
    private final SnapshotSchedule snapshots;
    private final SnapshotFetch fetch;
    private final MemberChanges members;
    private final ServerReports reports;
    private final Divergence divergence;
    private final SplitBrain split;
    private final Admission admission;
    private final PeerRouter peers;
    private final FollowUpTick followUp;
    private final LevelRange levels;
    private final long idleHeartbeatNanos;
    private long now;
    private long wallMillis;
    private boolean isHeld;
    private boolean wasOvertaken;

    /** Called by {@link ReplicaStart#start}. */
    PaxosReplica(ReplicaParts parts, ServerStart start, PaxosSettings settings, Runnable heapCheck) {
        this.self = parts.self();
        this.log = parts.log();
        this.applier = parts.applier();
        this.outgoing = parts.outgoing();
        this.batches = parts.batches();
        this.contact = parts.contact();
        this.proposer = parts.proposer();
        this.front = parts.front();
        this.sides = parts.sides();
        this.serving = parts.serving();
        this.snapshots = parts.snapshots();
        this.fetch = parts.fetch();
        this.members = parts.members();
        this.reports = parts.reports();
        this.divergence = parts.divergence();
        this.split =
                new SplitBrain(self, log, members, proposer.levels().linked().keySet(), parts.ports());
        this.admission = front.admission();
        this.peers = new PeerRouter(parts, split, start.now());
        this.followUp = new FollowUpTick(settings.heartbeatNanos(), start.now());
        this.levels = proposer.levels().supported();
        this.idleHeartbeatNanos = settings.idleHeartbeatNanos();
        this.now = start.now();
        this.wallMillis = start.wallMillis();
        log.inform(new Notice.MembersVersion(members::newestVersion));
        log.start(new LogDelivery(parts, () -> now, heapCheck));
    }

    @Override
    public Set<Capability> capabilities() {
        return Capability.of(ServerProtocol.PAXOS);
    }

    @Override
    public ZooKeeperFront front() {
        return front;
    }

    @Override
    public void advance(long newNow, long newWallMillis) {
        now = Math.max(now, newNow);
        wallMillis = newWallMillis;
        sides.advance(now, wallMillis);
    }

    /** A peer has sent a message. */
    public void onPeerMessage(NodeId from, PeerMessage message) {
        peers.onMessage(now, from, message);
        settle();
    }

    /** A part of a long message of a peer has arrived. */
    public void onPeerBytes(NodeId from) {
        peers.onBytes(now, from);
        settle();
    }

    /** There is a link to a peer, whose release supports these feature levels. {@link #accepts} is true for them. */
    public void onLinkUp(NodeId peer, LevelRange supported) {
        peers.onLinkUp(now, peer, supported);
        settle();
    }

    /** A peer has answered at its address. One of the two may refuse the link. */
    public void onAnswered(NodeId peer) {
        peers.onAnswered(now, peer);
        settle();
    }

    /** Returns true if this server is a voter that has its promises. */
    public boolean isVoting() {
        return log.isVoting();
    }

    /** Returns true if this server knows of chosen slots that it lacks, and will get them. */
    public boolean isBehind() {
        return log.awaitedSlots() > 0;
    }

    /** Returns true if this server hears a leader that has shown its quorum, or is such a leader. */
    public boolean hasWorkingLeader(long freshNow) {
        return log.liveness(freshNow).isLeaderWorking()
                || ((serving.isServing() || knowsOtherQuorum())
                        && log.liveness(freshNow).isInTouch());
    }

    /** While it is held, this server has no clients, and begins no change of the members by itself. */
    public void hold(boolean isNowHeld) {
        isHeld = isNowHeld;
        serving.onHeld(isHeld);
        holdServices();
        settle();
    }

    /** Ends each input that can reach the log. */
    private void settle() {
        contact.settle(now);
    }

    /** The lock service and the changes of the members need only a leader, which each side of a split brain has. */
    private void holdServices() {
        sides.onHeld(isHeld || wasOvertaken);
        members.hold(isHeld || wasOvertaken);
    }

    /** The link to a peer was lost. */
    public void onLinkDown(NodeId peer) {
        peers.onLinkDown(now, peer);
        settle();
    }

    @Override
    public boolean advanceTimers() {
        if (!log.takeHeartbeat()) {
            return false;
        }
        boolean isReportDue = front.clients().leases().onHeartbeat(idleHeartbeatNanos);
        boolean isReviewDue = members.onHeartbeat(now, idleHeartbeatNanos);
        return isReportDue || isReviewDue;
    }

    @Override
    public void onTick(long coin) {
        followUp.onTick(now, applier.appliedSlot());
        log.step(now, new Event.Tick(coin));
        settle();
        advanceTimers();
        contact.onTick(now);
        fetch.onTick(now);
        members.onTick(now);
        members.priorities()
                .onTick(
                        now,
                        applier.featureLevel(),
                        serving.isServing() && !serving.report().isHandingOver(),
                        voter -> reports.hasBadDisk(now, voter));
        divergence.onTick(now);
        peers.onTick(now);
        boolean isOvertaken = split.review(now);
        if (isOvertaken != wasOvertaken) {
            wasOvertaken = isOvertaken;
            peers.setOvertaken(isOvertaken);
            holdServices();
        }
        if (serving.check(isOvertaken, now)) {
            contact.onLeaderReachable(now);
        }
        sides.onTick(log.liveness(now).isFollowed(), log.liveness(now).isLeaderWorking());
        front.clients().endAbandonedSessions(log.liveness(now).isLeaderWorking());
        batches.onTick(now);
        settle();
    }

    @Override
    public void onDurable(long position) {
        log.onDurable(now, position);
        settle();
    }

    @Override
    public void onWritten(long position) {
        log.onWritten(now, position);
        settle();
    }

    @Override
    public void onJournalFull() {
        log.onJournalFull(now);
        settle();
    }

    /** Takes the last measurement of the disks. Without free space, this server no longer counts among those that can replace another. */
    public void onSpace(boolean isGone) {
        log.onSpace(now, isGone);
        settle();
    }

    @Override
    public void onSnapshotWanted() {
        snapshots.want();
    }

    @Override
    public void sync(Runnable then) {
        contact.sync(then);
    }

    @Override
    public void onSnapshotBlockWritten() {
        snapshots.onBlockWritten();
    }

    @Override
    public void onSnapshotSaved(long slot) {
        snapshots.onSaved(slot);
        admission.onSnapshotSaved(now - snapshots.begunAt());
        log.onSnapshotSaved(now, slot, snapshots.lastBytes());
        settle();
    }

    @Override
    public void onSnapshotAbandoned() {
        snapshots.onAbandoned(now);
        settle();
    }

    /**
     * A piece of a snapshot file was read for a peer.
     *
     * @param total the length of the file
     * @param bytes the piece; empty if the snapshot is not kept any more
     */
    public void onSnapshotChunkRead(NodeId forPeer, long slot, long offset, long total, Bytes bytes) {
        peers.onSnapshotChunkRead(forPeer, slot, offset, total, bytes);
    }

    /** Chosen values were read from the journal. The list ends before the first value that is unreadable. */
    public void onJournalRead(NodeId reader, long firstSlot, List<Entry> entries) {
        log.onJournalRead(now, reader, firstSlot, entries);
        settle();
    }

    /**
     * A piece of the snapshot that is being fetched was stored.
     *
     * @param nextOffset the offset of the next piece
     * @param complete true if the snapshot is complete, checked, and the newest on this disk
     */
    public void onSnapshotChunkStored(long slot, long nextOffset, boolean complete) {
        fetch.onStored(slot, nextOffset, complete, now);
        settle();
    }

    @Override
    public void endOfBatch(long freshNow) {
        now = Math.max(now, freshNow);
        sides.advance(now, wallMillis);
        if (divergence.isFound()) {
            return;
        }
        // Clients and the members have had inputs that did not pass through this class.
        settle();
        serving.endOfBatch(now);
        admission.release();
        outgoing.seal(applier.appliedBatches(), batches::send);
        contact.endOfBatch(now);
        log.run(now);
        settle();
        proposer.endOfBatch(now, wallMillis, snapshots.isFull());
        batches.endOfBatch(now);
        if (!divergence.awaitsCopy()) {
            snapshots.advance(now, admission.delaysSnapshots());
        }
        sides.endOfBatch();
        followUp.endOfBatch(applier.appliedSlot());
    }

    @Override
    public long deadline() {
        long due = Math.min(Math.min(sides.deadline(), fetch.deadline()), members.deadline());
        due = Math.min(due, Math.min(snapshots.deadline(now), serving.deadline()));
        due = Math.min(due, Math.min(batches.deadline(), contact.deadline()));
        due = Math.min(due, Math.min(divergence.deadline(), split.deadline()));
        if (log.membership().hasOneMember()) {
            due = Math.min(due, followUp.deadline());
        }
        return Math.min(due, Math.min(log.deadline(), proposer.deadline()));
    }

    @Override
    public Membership membership() {
        return log.membership();
    }

    /** Proposes other members, if this server leads. Every new voter must be an observer that has caught up. */
    public void changeMembership(Membership membership) {
        log.changeMembership(now, membership, ChangeMode.PROPOSE);
        settle();
    }

    /** Proposes other members, if this server leads, and if a quorum of the new voters has caught up. */
    public void changeMembershipWithQuorum(Membership membership) {
        log.changeMembership(now, membership, ChangeMode.PROPOSE_WITH_QUORUM);
        settle();
    }

    @Override
    public Switcher switcher() {
        return proposer.switcher();
    }

    @Override
    public void onElectionMessage(NodeId from, ElectionMessage message) {
        proposer.switcher().onElectionMessage(from, message);
    }

    @Override
    public ServerReports reports() {
        return reports;
    }

    @Override
    public MemberChanges members() {
        return members;
    }

    @Override
    public void handOver() {
        serving.handOver();
        if (log.membership().voters().size() > 1) {
            log.transfer(now, null);
        }
        settle();
    }

    @Override
    public boolean isHandedOver() {
        return serving.report().isHandingOver()
                && (!log.isLeading() || log.membership().voters().size() == 1);
    }

    /** The server stops. The next start then needs no election to learn the slots that this server has applied. */
    public void onStop() {
        if (log.chosenUpTo() > 0) {
            log.recordProgress();
        }
        log.onStop();
    }

    @Override
    public List<NodeId> divergedPeers() {
        SortedSet<NodeId> diverged = new TreeSet<>(log.matching().divergedMembers(now));
        diverged.addAll(split.otherSide());
        return List.copyOf(diverged);
    }

    /** Returns true if one of the {@link #divergedPeers} has worked in a quorum. */
    public boolean knowsOtherQuorum() {
        return !split.otherSide().isEmpty();
    }

    /** Returns true if such a quorum lacks a membership change of this server, so that it may have stopped serving. */
    public boolean mayStopOtherQuorum() {
        return split.mayStopOtherSide();
    }

    /** Returns true if this server leaves the clients to such a quorum. */
    public boolean isOvertaken() {
        return split.isStopped(now);
    }

    /** Returns the log, for its figures. */
    public PaxosLog log() {
        return log;
    }

    @Override
    public boolean isServing() {
        return serving.isServing();
    }

    @Override
    public Freshness freshness(long freshNow) {
        SessionLeases leases = front.clients().leases();
        if (wasOvertaken) {
            // Its own quorum confirms a history that the other one has left.
            return Freshness.STALE;
        }
        if (members.isRemoved() && leases.hasCaughtUp() && !serving.isServing() && !isBehind()) {
            // It gets no later write, so a revocation "on all servers" does not reach it.
            return Freshness.STALE;
        }
        if (leases.isWithinBound(freshNow)) {
            // A server that has just started cannot tell yet whether it is cut off.
            return leases.hasCaughtUp() || serving.isServing() ? Freshness.CURRENT : Freshness.CATCHING_UP;
        }
        // A copy that was interrupted can end long before the state that this server had on its last disk.
        boolean isPartial = !leases.hasCaughtUp() && isBehind();
        return isPartial || log.liveness(freshNow).isLeaderWorking() ? Freshness.CATCHING_UP : Freshness.STALE;
    }

    @Override
    public Status status() {
        return Status.of(self, log, applier, front, serving.report(), snapshots.isRunning());
    }

    @Override
    public int featureLevel() {
        return applier.featureLevel();
    }

    /** Returns true if a server that supports these feature levels can work with this one. A link to any other is refused. */
    public boolean accepts(LevelRange supported) {
        return levels.objectionTo(supported) == null && supported.supports(applier.featureLevel());
    }

    @Override
    public SortedMap<NodeId, LevelRange> linkedLevels() {
        return proposer.levels().linked();
    }

    @Override
    public void finishUpgrade() {
        contact.toLeader(proposer.levels()::request, new PeerMessage.FinishUpgrade());
    }

    @Override
    public ClientSide clientSide(int service) {
        return (ClientSide) sides.of(service);
    }

    @Override
    public MirrorTasks mirrors() {
        return (MirrorTasks) sides.of(MirrorTasks.ID);
    }

    @Override
    public void endOfTurn(long freshNow) {
        admission.endOfTurn(freshNow);
    }

    @Override
    public ReplicaStats figures() {
        return new ReplicaStats(
                front.state(), outgoing::hasPending, batches.proposals().sizes(), front.clients());
    }

    @Override
    public long ensembleId() {
        return proposer.switcher().ensembleId();
    }

    @Override
    public ClusterId cluster() {
        return log.cluster();
    }

    @Override
    public long appliedSlot() {
        return applier.appliedSlot();
    }

    /** Returns 64 bits that depend on everything applied so far. */
    public long stateDigest() {
        return applier.digest();
    }
}
