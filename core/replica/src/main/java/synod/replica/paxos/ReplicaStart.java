package synod.replica.paxos;

import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.journal.OpenedJournal;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.multipaxos.Hosting.Founding;
import synod.multipaxos.Notice;
import synod.replica.DiskReader;
import synod.replica.HeapWatch;
import synod.replica.ReplicaNote;
import synod.replica.ReplicaSettings;
import synod.replica.ServerReports;
import synod.replica.Services;
import synod.replica.ZooKeeperFront;
import synod.replica.log.CommandLog;
import synod.replica.log.Durability;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.ReadBarriers;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;
import synod.replica.log.ServiceContext;
import synod.replica.members.MemberChanges;
import synod.replica.migration.LogSwitcher;
import synod.replica.migration.WayBack;
import synod.replica.snapshot.SnapshotFetch;
import synod.replica.snapshot.SnapshotSchedule;
import synod.replica.snapshot.StateLoader;
import synod.replica.wire.peer.ClusterId;
import synod.service.flow.Admission;
import synod.service.flow.FlowHost;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.mirror.tasks.MirrorTasks;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ReadMode;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.commands.PlainWrites;
import synod.service.zookeeper.commands.StateMemory;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.LeaseTimes;
import synod.service.zookeeper.session.SessionSecrets;
import synod.snapshot.SnapshotInfo;

/**
 * Restores a replica from its disk: from the newest good snapshot, if there is one, then from all records of the journal in
 * order, then from the damage that the journal found. {@link synod.replica.NodeStorage#open} reads the disk in this order.
 */
public final class ReplicaStart implements DiskReader {
    private final ReplicaSettings settings;
    private final Services services;
    private final StateLoader state;
    private final PaxosLogLoader log;
    private final HeapWatch watch;
    private final Consumer<ZooKeeperState> whenLoaded;
    private @Nullable WayBack wayBack;
    private boolean knowsSwitch;
    private Durability durability = Durability.DEFAULT;
    private long waitedNanos;
    private long fsyncNanos;
    private long wrongSlot;
    private long snapshotBytes;
    private long loadedBytes;

    /** Creates a start without data. */
    public ReplicaStart(ReplicaSettings settings) {
        this(settings, Services.all(settings.zookeeper()), HeapWatch.NONE, loaded -> {});
    }

    /**
     * Creates a start without data.
     *
     * @param services without data; they belong to this start
     * @param watch gets the memory of the data during the start, and afterwards
     * @param whenLoaded sees the loaded state, before any command is applied to it
     */
    public ReplicaStart(
            ReplicaSettings settings, Services services, HeapWatch watch, Consumer<ZooKeeperState> whenLoaded) {
        this.watch = watch;
        this.whenLoaded = whenLoaded;
        this.settings = settings;
        this.services = services;
        this.state = new StateLoader(settings.upgrade().levels(), services.hosted());
        this.log = new PaxosLogLoader(
                settings.self(),
                settings.membership(),
                settings.paxos(),
                settings.zookeeper().reads() == ReadMode.LEASE);
    }

    /**
     * Lets the first election begin without the usual wait. This is safe only for the first start of a disk that a switch
     * names: after any earlier start, this server may have granted a lease.
     */
    public void skipFirstWait() {
        waitedNanos = settings.paxos().electionTimeoutNanos();
    }

    /** Reports how long an fsync has taken during this start. */
    public void expectFsync(long nanos) {
        fsyncNanos = nanos;
    }

    /** Sets when the replica may vote, and the boot of its machine. */
    public void use(Durability chosen) {
        durability = chosen;
    }

    /** Reports that the folder knows a switch of the protocol. That proves that the ensemble exists, so an empty server founds none. */
    public void afterSwitch() {
        knowsSwitch = true;
    }

    /** Allows the replica to return to ZAB. */
    public void allow(WayBack way) {
        wayBack = way;
    }

    @Override
    public void snapshot(SnapshotInfo info) {
        state.begin(info);
        snapshotBytes = info.length();
        loadedBytes = 0;
    }

    @Override
    public void wrongState(long slot) {
        wrongSlot = slot;
    }

    @Override
    public void abandonSnapshot() {
        state.clear();
    }

    @Override
    public void block(Bytes block) {
        state.block(block);
        loadedBytes += block.length();
        watch.onData(treeBytes(), this::finalTreeBytes);
    }

    private long treeBytes() {
        return services.partialTree().memoryBytes();
    }

    private long finalTreeBytes() {
        return (long) ((double) treeBytes() * snapshotBytes / Math.max(1, loadedBytes));
    }

    @Override
    public void record(long position, JournalRecord entry) {
        log.record(position, entry, state.slot());
        watch.onData(treeBytes() + log.valueBytes(), () -> 0);
    }

    @Override
    public void checkMembers() {
        state.refuseOtherEnsemble(log.ensembles());
        // With server lines, a server has a port for other members, whichever servers they list. ZAB needs them too.
        if (wayBack == null
                && settings.members().listed().length() == 0
                && settings.membership().observers().isEmpty()) {
            log.refuseMissingVoters(state.membership());
        }
    }

    /** Starts a simulated replica. Its passwords follow from the coin. */
    public PaxosReplica start(OpenedJournal opened, Ports ports, long now, long wallMillis, long coin) {
        return start(opened, ports, new ServerStart(settings.self(), now, wallMillis, coin));
    }

    /**
     * Starts the replica.
     *
     * @param opened the journal and its damage
     * @throws synod.replica.log.UnusableStateException if the data cannot be used and no other server can repair them
     */
    public PaxosReplica start(OpenedJournal opened, Ports ports, ServerStart start) {
        LogApplier loaded = state.finish();
        whenLoaded.accept(services.zookeeper());
        long seed = state.isSeed() ? loaded.identity() : 0;
        if (state.isSeed()) {
            services.zookeeper().shipping().onRestored(services.zookeeper().zxid());
        }
        boolean hasCluster = knowsSwitch || !settings.members().mayBootstrap();
        Founding founding = settings.members().isLenient() ? Founding.BY_QUORUM : Founding.BY_ALL;
        log.hostWith(hasCluster && !state.hasSnapshot() ? Founding.FORBIDDEN : founding, durability.boot());
        PaxosLog paxos = log.start(
                opened,
                state.slot(),
                state.hasSnapshot(),
                state.membership(),
                state.logState(),
                seed,
                ports,
                start.now() - waitedNanos,
                start.coin());
        paxos.belongTo(clusterOfLog());
        paxos.inform(new Notice.FirstFsync(fsyncNanos));
        paxos.source().onSnapshot(state.slot(), snapshotBytes);
        Runnable heapCheck = heapCheck(loaded, services.zookeeper().memory(), log.valueBytes(), log.lastSlot(), watch);
        ReplicaParts parts = new Wiring(ports, paxos, loaded, start).parts(opened.diskId());
        PaxosReplica replica = new PaxosReplica(parts, start, settings.paxos(), heapCheck);
        ZooKeeperState zookeeper = services.zookeeper();
        if ((state.isSeed() || paxos.cluster().isRecovered()) && zookeeper.isMigrating()) {
            // A new ensemble has no way back to ZAB, so it needs none of the rules that keep this way open.
            replica.switcher().finish(new SessionSecrets(start.key()).nextEnsembleKey());
        }
        ports.note(new ReplicaNote.Restored(
                state.slot(),
                log.lastSlot(),
                zookeeper.zxid(),
                zookeeper.tree().nodeCount(),
                zookeeper.sessions().size()));
        return replica;
    }

    /**
     * Static, because the replica must not keep this loader and its records in the heap.
     *
     * @param valueBytes the values of the journal, which stay in the heap up to the last slot
     */
    private static Runnable heapCheck(
            LogApplier applier, StateMemory memory, long valueBytes, long lastSlot, HeapWatch watch) {
        LongSupplier limit = () -> memory.limitBytes() == ClientLimits.UNLIMITED ? 0 : memory.limitBytes();
        return () -> watch.onData(memory.dataBytes() + (applier.appliedSlot() < lastSlot ? valueBytes : 0), limit);
    }

    /** A server that has switched without the state knows its cluster before it has a snapshot, or has joined the log. */
    private LongFunction<ClusterId> clusterOfLog() {
        LongFunction<ClusterId> ofSnapshot = state.clusterOfLog();
        if (wayBack == null || !wayBack.since().cluster().isKnown()) {
            return ofSnapshot;
        }
        ClusterId ofSwitch = wayBack.since().cluster();
        long switchedTo = wayBack.since().ensembleId();
        return id -> id == 0 || id == switchedTo ? ofSwitch : ofSnapshot.apply(id);
    }

    /** Creates the parts of a replica around its log, and connects them. */
    private final class Wiring {
        private final NodeId self = settings.self();
        private final ClientSides sides = new ClientSides();
        private final LevelSchedule levels =
                new LevelSchedule(self, settings.upgrade(), settings.members().policy());
        private final Set<NodeId> linked = levels.linked().keySet();
        private final Ports ports;
        private final PaxosLog log;
        private final LogApplier applier;
        private final ServerStart start;
        private final OutgoingBatches outgoing;
        private final BatchRouter batches;
        private final ReadBarriers barriers;

        Wiring(Ports ports, PaxosLog log, LogApplier applier, ServerStart start) {
            this.ports = ports;
            this.log = log;
            this.applier = applier;
            this.start = start;
            this.outgoing =
                    new OutgoingBatches(self, start.coin(), settings.log().requestBatchBytes());
            this.batches =
                    new BatchRouter(self, settings.log(), ports, ports::note, log, outgoing, applier.appliedBatches());
            this.barriers = new ReadBarriers(self, ports, log, applier::appliedSlot, start.coin());
        }

        ReplicaParts parts(long diskId) {
            ZooKeeperFront front = startServices();
            ZooKeeperClients clients = front.clients();
            MemberChanges members = startMembers();
            ServingMonitor serving =
                    new ServingMonitor(settings, log, members, clients, ports, sides::onServing, start.now());
            LeaseTimes times = new LeaseTimes(settings.zookeeper().tickNanos());
            LeaderAbsence absence = new LeaderAbsence(self, ports, log, linked, times, start.now());
            SessionReports reports = new SessionReports(
                    self, ports, ports::note, log, applier, barriers, clients, absence, outgoing, batches.pacer());
            clients.leases().reportTo(reports::send);
            barriers.renewWith(clients::renewUnlessEnding);
            LeaderContact contact =
                    new LeaderContact(settings, ports, log, applier, batches, barriers, reports, serving, sides);
            clients.changeMembersWith(members);
            LogSwitcher.Host host = new LogSwitcher.Host(
                    front.state(),
                    commandLog(Service.ZOOKEEPER),
                    services::obstaclesToZab,
                    () -> serving.isServing() && !members.isBusy(),
                    ports::note);
            LogSwitcher switcher = new LogSwitcher(self, diskId, wayBack, ports, log, applier, host);
            EarlyCommands early = new EarlyCommands(durability, new PlainWrites(front.state()));
            SnapshotFetch fetch = new SnapshotFetch(settings.snapshots(), ports, ports, ports::note);
            Divergence divergence = new Divergence(settings, ports, log, applier, serving, linked);
            if (wrongSlot > 0) {
                fetch.refuseBefore(wrongSlot);
                divergence.repairWith(
                        new StateRepair(settings, ports, log, applier, linked, state.hasSnapshot() ? null : fetch));
            }
            return new ReplicaParts(
                    self,
                    ports,
                    log,
                    applier,
                    outgoing,
                    batches,
                    barriers,
                    contact,
                    new Proposer(settings.log(), log, applier, levels, batches, switcher, early, contact::settle),
                    front,
                    sides,
                    serving,
                    new SnapshotSchedule(
                            settings.snapshots(), ports, ports::note, log, applier, front.state()::zxid, start.coin()),
                    fetch,
                    members,
                    new ServerReports(self, ports, ports::note, log, clients),
                    divergence,
                    new SessionHandover(self, ports, log, applier, clients));
        }

        /** Fills {@link #sides}, and returns the first of them. */
        private ZooKeeperFront startServices() {
            ZooKeeperClients clients = services.startZooKeeper(commandLog(Service.ZOOKEEPER), ports, start);
            services.zookeeper().tree().work().limitTurns(settings.flow().maxTurnUnits());
            FlowHost host = new FlowHost(self, log, applier, outgoing, ports, ports);
            Admission admission = new Admission(settings.flow(), clients, host, start.now());
            sides.add(Service.ZOOKEEPER, admission);
            services.startOthers(
                    id -> new ServiceContext(
                            start,
                            commandLog(id),
                            ports.clientsOf(id),
                            clients.serviceCalls(),
                            admission::cover,
                            log::ensembleId,
                            () -> log.cluster().id(),
                            log::membership),
                    sides::add);
            MirrorPort mirrors = ports.mirrors();
            if (mirrors != null) {
                sides.add(
                        MirrorTasks.ID,
                        new MirrorTasks(
                                services.commands(), clients, log, this::commandLog, mirrors, ports::note, start));
            }
            return new ZooKeeperFront(services.zookeeper(), clients, admission);
        }

        private MemberChanges startMembers() {
            MemberChanges members = new MemberChanges(
                    self,
                    settings.members(),
                    ports,
                    log,
                    linked,
                    ports::note,
                    settings.log().retransmitNanos(),
                    start.now());
            if (state.isSeed()) {
                applier.beginMembership(log.deliveredMembership());
            } else {
                applier.restoreMembership(log.deliveredMembership(), members.version() == 0);
            }
            return members;
        }

        private CommandLog commandLog(int service) {
            return new ServiceLog(service, outgoing, batches, barriers, applier);
        }
    }
}
