package synod.replica;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.log.BatchRouter;
import synod.replica.log.ClientSide;
import synod.replica.log.ClientSides;
import synod.replica.log.CommandLog;
import synod.replica.log.DigestComparison;
import synod.replica.log.LevelSchedule;
import synod.replica.log.LogApplier;
import synod.replica.log.LogNote;
import synod.replica.log.OrderedLog;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.Proposals;
import synod.replica.log.ReadBarriers;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;
import synod.replica.log.ServiceLog;
import synod.replica.log.ServingMode;
import synod.replica.members.MemberChanges;
import synod.replica.migration.LogSwitcher;
import synod.replica.migration.Switcher;
import synod.replica.migration.WayBack;
import synod.replica.snapshot.SnapshotFetch;
import synod.replica.snapshot.SnapshotSchedule;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.quorum.ElectionMessage;
import synod.service.flow.Admission;
import synod.service.flow.RequestGate;
import synod.service.mirror.tasks.MirrorTasks;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.commands.ZooKeeperState;

/**
 * One server without its threads, sockets and files. A batch of inputs begins with {@link #advance} and ends with {@link
 * #endOfBatch}. Everything that leaves the server goes through {@link Ports}. Single-threaded.
 *
 * <p>Time is an input. {@link #endOfBatch} needs a time that was read after the inputs of its batch had arrived, because the
 * replica checks at that time whether its lease is valid.
 */
public final class Replica extends ZooKeeperNode {
    private final ReplicaSettings settings;
    private final Ports ports;
    private final OrderedLog log;
    private final LogApplier applier;
    private final ZooKeeperState zookeeper;
    private final LevelSchedule levels;
    private final OutgoingBatches outgoing;
    private final BatchRouter batches;
    private final Proposals proposals;
    private final ReadBarriers barriers;
    private final DigestComparison digests;
    private final MemberChanges members;
    private final ServerReports reports;
    private final LogSwitcher switcher;
    private final ZooKeeperClients clients;
    private final RequestGate admission;

    private final ClientSides sides = new ClientSides();
    private final ServingState serving;
    private final SnapshotSchedule snapshots;
    private final SnapshotFetch fetch;

    private long now;
    private long wallMillis;
    private long batchEndedAt;
    private boolean isDiverged;
    private boolean isHandingOver;
    private boolean isLevelNew;

    /** Called by {@link ReplicaStart#start}. */
    Replica(
            ReplicaSettings settings,
            Ports ports,
            OrderedLog log,
            LogApplier applier,
            Services services,
            ServerStart start,
            long diskId,
            @Nullable WayBack wayBack) {
        NodeId self = settings.self();
        this.settings = settings;
        this.ports = ports;
        this.log = log;
        this.applier = applier;
        this.zookeeper = services.zookeeper();
        this.levels = new LevelSchedule(self, settings.upgrade());
        this.now = start.now();
        this.wallMillis = start.wallMillis();
        this.outgoing = new OutgoingBatches(self, start.coin(), settings.log().requestBatchBytes());
        this.batches =
                new BatchRouter(self, settings.log(), ports, ports::note, log, outgoing, applier.appliedBatches());
        this.proposals = new Proposals(settings.log(), log, applier, levels, batches, this::releaseReads);
        this.barriers = new ReadBarriers(self, ports, log, applier::appliedSlot);
        this.digests = new DigestComparison(self, settings.log(), ports, ports::note);
        this.clients = services.startZooKeeper(commandLog(Service.ZOOKEEPER), ports, start);
        clients.reportTouched(heard -> toLeader(() -> clients.onTouched(heard), new PeerMessage.Touches(heard)));
        this.admission = services.admission().start(settings, zookeeper, clients, outgoing, log, applier, ports, now);
        sides.add(Service.ZOOKEEPER, admission.front());
        services.startOthers(sides, clients, log, this::commandLog, ports, start);
        this.snapshots = new SnapshotSchedule(
                settings.snapshots(), ports, ports::note, log, applier, zookeeper::zxid, start.coin());
        this.fetch = new SnapshotFetch(settings.snapshots(), ports, ports, ports::note);
        this.serving = new ServingState(settings, clients, ports, ports::note, this::onServing, now);
        this.members = new MemberChanges(
                self,
                settings.members(),
                ports,
                log,
                levels.linked(),
                ports::note,
                settings.log().retransmitNanos(),
                now);
        applier.restoreMembership(log.deliveredMembership(), members.version() == 0);
        clients.changeMembersWith(members);
        this.reports = new ServerReports(self, ports, log, clients);
        LogSwitcher.Host host = new LogSwitcher.Host(
                zookeeper,
                commandLog(Service.ZOOKEEPER),
                services::losses,
                () -> serving.isServing() && !members.isBusy());
        this.switcher = new LogSwitcher(self, diskId, wayBack, ports, log, applier, host);
        log.start(new LogListener());
    }

    private CommandLog commandLog(int service) {
        return new ServiceLog(service, outgoing, batches, barriers, applier);
    }

    @Override
    public void advance(long newNow, long newWallMillis) {
        now = Math.max(now, newNow);
        wallMillis = newWallMillis;
        sides.advance(now, wallMillis);
    }

    /** A peer has sent a message. */
    public void onPeerMessage(NodeId from, PeerMessage message) {
        switch (message.kind()) {
            case PAXOS -> {
                log.onMessage(now, from, (PeerMessage.Paxos) message);
                releaseReads();
            }
            case SUBMIT -> batches.onSubmit(from, ((PeerMessage.Submit) message).requestBatch());
            case SEND_AGAIN -> {
                if (from.equals(log.leader())) {
                    onLeaderReachable();
                }
            }
            case FINISH_UPGRADE -> levels.request();
            case TOUCHES -> clients.onTouched(((PeerMessage.Touches) message).sessions());
            case BARRIER -> barriers.onAsked(from, ((PeerMessage.Barrier) message).token());
            case BARRIER_REPLY -> {
                PeerMessage.BarrierReply reply = (PeerMessage.BarrierReply) message;
                barriers.onAnswered(reply.token(), reply.slot());
            }
            case SERVER_REPORT -> reports.onReceived(now, from, (PeerMessage.ServerReport) message);
            case SWITCH_REPORT -> switcher.onReport(from, (PeerMessage.SwitchReport) message);
            case CHANGE_MEMBERS -> members.onQuestion(now, from, (PeerMessage.ChangeMembers) message);
            case MEMBERS_ANSWER -> members.onAnswer(now, (PeerMessage.MembersAnswer) message);
            case LISTED_SERVERS -> members.onListed(from, (PeerMessage.ListedServers) message);
            case PROGRESS -> members.onProgress(now, from, (PeerMessage.Progress) message);
            case TRANSFER -> log.transfer(now, ((PeerMessage.Transfer) message).to());
            case LIMITS -> admission.onLimits(from, (PeerMessage.Limits) message);
            case STATE_DIGEST -> {
                PeerMessage.StateDigest reported = (PeerMessage.StateDigest) message;
                judge(digests.onReported(from, reported.slot(), reported.digest(), log.membership()));
            }
            case SNAPSHOT_REQUEST -> {
                PeerMessage.SnapshotRequest request = (PeerMessage.SnapshotRequest) message;
                ports.readSnapshotChunk(from, request.slot(), request.offset(), request.max());
            }
            case SNAPSHOT_CHUNK -> fetch.onChunk(from, (PeerMessage.SnapshotChunk) message);
        }
    }

    /** A part of a long message of a peer has arrived. */
    public void onPeerBytes(NodeId from) {
        log.onReceiving(now, from);
    }

    /** There is a link to a peer, whose release supports these feature levels. {@link #accepts} is true for them. */
    public void onLinkUp(NodeId peer, LevelRange supported) {
        levels.onLinkUp(peer, supported);
        members.onLinkUp(peer);
        log.onLink(now, peer, true);
        releaseReads();
        if (peer.equals(log.leader())) {
            onLeaderReachable();
        }
    }

    /** The link to a peer was lost. */
    public void onLinkDown(NodeId peer) {
        levels.onLinkDown(peer);
        members.onLinkDown(peer);
        switcher.onLinkDown(peer);
        fetch.onLinkDown(peer);
        log.onLink(now, peer, false);
        releaseReads();
    }

    @Override
    public void onTick(long coin) {
        log.onTick(now, coin);
        releaseReads();
        barriers.onTick(now, settings.log().retransmitNanos());
        fetch.onTick(now);
        members.onTick(now);
        if (serving.check(log, members.isRemoved(), now)) {
            onLeaderReachable();
        }
        sides.onTick(log.isLeaseValid(now));
        batches.onTick(now);
    }

    @Override
    public void onDurable(long position) {
        log.onDurable(now, position);
        releaseReads();
    }

    @Override
    public void onLateClientFrame(long connection, Bytes frame) {
        admission.onLateRequest(connection, frame);
    }

    @Override
    public void onSnapshotWanted() {
        snapshots.want();
    }

    @Override
    public void onSnapshotBlockWritten() {
        snapshots.onBlockWritten();
    }

    @Override
    public void onSnapshotSaved(long slot) {
        snapshots.onSaved(slot);
        log.onSnapshotSaved(now, slot);
        releaseReads();
    }

    @Override
    public void onSnapshotAbandoned() {
        snapshots.onAbandoned(now);
    }

    /**
     * A piece of a snapshot file was read for a peer.
     *
     * @param total the length of the file
     * @param bytes the piece; empty if the snapshot is not kept any more
     */
    public void onSnapshotChunkRead(NodeId forPeer, long slot, long offset, long total, Bytes bytes) {
        boolean isGone = bytes.length() == 0;
        ports.send(forPeer, new PeerMessage.SnapshotChunk(slot, isGone ? 0 : offset, isGone ? 0 : total, bytes));
    }

    /**
     * A piece of the snapshot that is being fetched was stored.
     *
     * @param nextOffset the offset of the next piece
     * @param complete true if the snapshot is complete, checked, and the newest on this disk
     */
    public void onSnapshotChunkStored(long slot, long nextOffset, boolean complete) {
        fetch.onStored(slot, nextOffset, complete, now);
    }

    @Override
    public void endOfBatch(long freshNow) {
        now = Math.max(now, freshNow);
        batchEndedAt = now;
        sides.advance(now, wallMillis);
        if (isDiverged) {
            return;
        }
        admission.release();
        outgoing.seal(applier.appliedBatches(), batches::send);
        barriers.endOfBatch(now);
        log.run(now);
        releaseReads();
        switcher.endOfBatch(now, proposals.isIdle());
        log.holdCommands(snapshots.isFull());
        if (batches.leads() && !switcher.holdsProposals()) {
            proposals.propose(now, wallMillis);
        }
        if (isLevelNew) {
            // An older release must notice the level at its start: the other servers refuse its connection.
            log.recordProgress();
            isLevelNew = false;
        }
        batches.endOfBatch(now);
        snapshots.advance(now, admission.delaysSnapshots());
        sides.endOfBatch();
    }

    @Override
    public long deadline() {
        long due = Math.min(Math.min(sides.deadline(), fetch.deadline()), members.deadline());
        due = Math.min(due, levels.deadline(applier.featureLevel(), batchEndedAt));
        due = Math.min(due, Math.min(snapshots.deadline(now), serving.deadline(log)));
        due = Math.min(
                due,
                Math.min(batches.deadline(), barriers.deadline(settings.log().retransmitNanos())));
        return Math.min(log.deadline(), Math.min(due, switcher.deadline()));
    }

    @Override
    public Membership membership() {
        return log.membership();
    }

    /** Proposes other members, if this server leads. Every new voter must be an observer that has caught up. */
    public void changeMembership(Membership membership) {
        log.changeMembership(now, membership, false);
    }

    @Override
    public Switcher switcher() {
        return switcher;
    }

    @Override
    public void onElectionMessage(NodeId from, ElectionMessage message) {
        switcher.onElectionMessage(from, message);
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
        isHandingOver = true;
        if (serving.isServing() || serving.isReadOnly()) {
            sides.onServing(ServingMode.CONNECTED);
        }
        if (log.membership().voters().size() > 1) {
            log.transfer(now, null);
            releaseReads();
        }
    }

    @Override
    public boolean isHandedOver() {
        return isHandingOver && (!log.isLeading() || log.membership().voters().size() == 1);
    }

    /** The server stops. The next start then needs no election to learn the slots that this server has applied. */
    public void onStop() {
        if (log.chosenUpTo() > 0) {
            log.recordProgress();
        }
    }

    /** Returns the log, for its figures. */
    public OrderedLog log() {
        return log;
    }

    @Override
    public Status status() {
        return Status.of(settings.self(), log, applier, zookeeper, clients, serving, snapshots.isRunning());
    }

    @Override
    public int featureLevel() {
        return applier.featureLevel();
    }

    /** Returns true if a server that supports these feature levels can work with this one. A link to any other is refused. */
    public boolean accepts(LevelRange supported) {
        return supported.supports(applier.featureLevel());
    }

    @Override
    public SortedMap<NodeId, LevelRange> linkedLevels() {
        return levels.linked();
    }

    @Override
    public void finishUpgrade() {
        toLeader(levels::request, new PeerMessage.FinishUpgrade());
    }

    /** Returns the client side of the service with this id. */
    public ClientSide clientSide(int service) {
        return (ClientSide) sides.of(service);
    }

    /** Returns the tasks of mirrors. The host must have a port for them. */
    public MirrorTasks mirrors() {
        return (MirrorTasks) sides.of(MirrorTasks.ID);
    }

    @Override
    public void endOfTurn(long freshNow) {
        admission.endOfTurn(freshNow);
    }

    @Override
    public Admission admission() {
        return (Admission) admission;
    }

    @Override
    public ReplicaStats figures() {
        return new ReplicaStats(
                zookeeper, outgoing::hasPending, batches.proposals().sizes(), clients);
    }

    @Override
    public long ensembleId() {
        return log.ensembleId();
    }

    @Override
    public long appliedSlot() {
        return applier.appliedSlot();
    }

    /** Returns 64 bits that depend on everything applied so far. */
    public long stateDigest() {
        return applier.digest();
    }

    @Override
    protected ZooKeeperClients clients() {
        return clients;
    }

    @Override
    protected ClientSide entrance() {
        return admission.front();
    }

    @Override
    protected ZooKeeperState state() {
        return zookeeper;
    }

    /** Answers the reads whose barriers the applied state has passed. */
    private void releaseReads() {
        barriers.release((service, waiter) -> sides.of(service).onReadable(waiter), () -> serving.begin(log.leader()));
    }

    private void onLevel(int before) {
        levels.onDecided();
        isLevelNew = true;
        ports.note(new LogNote.LevelRaised(before, applier.featureLevel()));
        if (before == FeatureLevel.NONE && log.leader() != null) {
            onLeaderReachable();
        }
    }

    /** A leader is known, is reachable again, or asks: sends everything that may not have reached it. */
    private void onLeaderReachable() {
        // Clients of a new ensemble wait for its feature level, so that they find every operation that it has.
        if (applier.featureLevel() != FeatureLevel.NONE && serving.onLeaderReachable()) {
            barriers.open().opensService = true;
        }
        barriers.askAgain(now);
        batches.sendAll();
    }

    private void onServing(ServingMode mode) {
        sides.onServing(isHandingOver && mode != ServingMode.NONE ? ServingMode.CONNECTED : mode);
    }

    private void judge(boolean isStateRight) {
        if (!isStateRight && !isDiverged) {
            isDiverged = true;
            serving.end();
            ports.reopen(true);
        }
    }

    /** Does something here if this server leads, and otherwise asks the leader for it. */
    private void toLeader(Runnable own, PeerMessage message) {
        NodeId leader = log.leader();
        if (batches.leads()) {
            own.run();
        } else if (leader != null && !leader.equals(settings.self())) {
            ports.send(leader, message);
        }
    }

    private final class LogListener implements OrderedLog.Listener {
        @Override
        public void onCommand(long slot, Bytes command) {
            proposals.onApplied();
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
            onApplied(slot);
        }

        @Override
        public void onLeadership(long slot) {
            applier.beginLeadership(slot);
            onApplied(slot);
        }

        @Override
        public void onMembership(long slot, Membership membership) {
            applier.changeMembership(slot, membership);
            members.onMembership(now, slot, membership);
            onApplied(slot);
        }

        @Override
        public void onFormed() {
            applier.restoreMembership(log.deliveredMembership(), members.version() == 0);
        }

        @Override
        public void onEmptySlot(long slot) {
            applier.skip(slot);
            onApplied(slot);
        }

        private void onApplied(long slot) {
            if (digests.isDue(slot)) {
                judge(digests.onApplied(slot, applier.digest(), log.membership()));
            }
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
            if (isLeading) {
                batches.onElected();
                proposals.reset();
                levels.onLeading();
                sides.onLeading(true);
                onLeaderReachable();
            } else {
                batches.onSteppedDown();
                levels.onLeading();
                sides.onLeading(false);
            }
        }

        @Override
        public void onLeader(@Nullable NodeId leader) {
            if (leader != null && !leader.equals(settings.self())) {
                onLeaderReachable();
            }
        }

        @Override
        public void onProposalsDropped() {
            proposals.reset();
            levels.onDecided();
            batches.sendAll();
        }

        @Override
        public void onSnapshotNeeded(NodeId from) {
            fetch.begin(from, now);
            if (serving.onFarBehind()) {
                onLeaderReachable();
            }
        }

        @Override
        public void onWrongState() {
            judge(false);
        }
    }
}
