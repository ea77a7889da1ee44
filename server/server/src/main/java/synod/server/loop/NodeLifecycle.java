package synod.server.loop;

import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Note;
import synod.replica.Capability;
import synod.replica.Node;
import synod.replica.ReplicaSettings;
import synod.replica.Status;
import synod.replica.disk.JournalGrowth;
import synod.replica.identity.IdentityStatus;
import synod.replica.identity.MemberLines;
import synod.replica.identity.ServerIdentity;
import synod.replica.identity.Supervisor;
import synod.replica.log.Durability;
import synod.replica.log.UnusableStateException;
import synod.replica.migration.ProtocolEnd;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.disk.HistoryFiles;
import synod.server.disk.JournalThread;
import synod.server.disk.MachineBoot;
import synod.server.disk.SnapshotThread;
import synod.server.loop.NodeState.Phase;
import synod.server.loop.notes.NodeStats;
import synod.server.loop.notes.OperatorLog;
import synod.server.net.Sockets;
import synod.server.peers.PeerNames;
import synod.server.process.Background;
import synod.server.process.EventFiles;
import synod.server.process.ExitCode;
import synod.server.process.FatalExit;
import synod.server.process.NoRestarts;
import synod.server.process.StallHistory;

/**
 * Opens, reloads, switches and stops the node of this server. It reads the data from disk and installs the node on the event
 * loop, next to the journal thread and the snapshot thread. {@link NodeView} is the way to the running node.
 *
 * <p>Each change of the {@link NodeState} holds the lock of this object and may wait for the event loop. So the event loop never
 * takes that lock: it starts a thread instead.
 */
public final class NodeLifecycle {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long HAND_OVER_NANOS = 2_000_000_000L;
    private static final int HAND_OVER_POLL_MILLIS = 5;
    private static final int REMIND_SECONDS = 5;

    private final Sockets sockets;
    private final FatalExit fatalExit;
    private final Background background = new Background();
    private final PeerNames names;
    private final SecureRandom random = new SecureRandom();
    private final StallHistory stalls = new StallHistory();
    private final OperatorLog operator;
    private final NodeEvents events;
    private final ClientRoute route;
    private final NodeView view;
    private final Supervisor supervisor;
    private final MemberFiles memberFiles;
    private final MemberLines members;
    private final SortedMap<Integer, Clients> services = new TreeMap<>();
    private @Nullable ServiceClients allClients;
    private @Nullable JournalGrowth growth;
    private MirrorInputs.@Nullable Host mirrors;
    private @Nullable HistoryFiles history;
    private @Nullable ScheduledFuture<?> reminder;

    private volatile NodeState state;

    /** Creates a node that nothing restarts. */
    public NodeLifecycle(Sockets sockets, NodeSettings settings, FatalExit fatalExit) {
        this(sockets, settings, fatalExit, new NoRestarts(fatalExit));
    }

    /** Creates the node without starting it. */
    public NodeLifecycle(Sockets sockets, NodeSettings settings, FatalExit fatalExit, Supervisor supervisor) {
        this.supervisor = supervisor;
        this.memberFiles = new MemberFiles(settings.eventsFolder(), background);
        this.sockets = sockets;
        this.fatalExit = fatalExit;
        this.names = new PeerNames(sockets.loop());
        boolean isAlone = settings.peers() == null;
        this.operator = new OperatorLog(
                settings.replica().self(),
                isAlone,
                () -> view().silentVoters(),
                () -> view().servers().find(view().self()) != null);
        NodeStats stats = new NodeStats(isAlone, this::isObserver, () -> loop().wallMillis());
        this.events = new NodeEvents(operator, stalls, stats, new Listener());
        this.state = new NodeState(Phase.NEW, protocolAfter(settings, ReplicaFiles.lastSwitch(settings)), null);
        this.route = new ClientRoute(sockets.loop(), state.loop());
        this.view = new NodeView(sockets.loop(), () -> state, events, route);
        this.members = new MemberLines(
                settings.replica(), view::replica, others -> state.protocol().setMembers(others), memberFiles);
    }

    /** Passes the events of the node to the parts that call the node in turn. */
    private final class Listener implements NodeEvents.Listener {
        @Override
        public void onNote(Note note) {
            view.backups().onNote(note);
            members.onNote(note);
        }

        @Override
        public void onGivenUp() {
            view.backups().onGivenUp();
        }
    }

    private NodeLoop<?> loop() {
        return state.loop();
    }

    private boolean isObserver() {
        return view.membership().indexOf(view.self()) < 0;
    }

    /** The last switch decides. The configured protocol counts only for a server that has never switched. */
    private NodeProtocol protocolAfter(NodeSettings settings, @Nullable ProtocolSwitch last) {
        NodeLoop.Context process = new NodeLoop.Context(
                sockets.loop(),
                events,
                stalls,
                fatalExit,
                supervisor,
                new EventFiles(settings.eventsFolder())::write,
                discard -> inBackground("reload the data from disk", () -> reload(discard)),
                this::onProtocolEnded,
                settings.environment().wallMillis(),
                random.nextLong());
        ReplicaSettings replica = settings.replica();
        ZabNodeSettings zab = settings.zab();
        if (last == null ? zab == null : last.to() == ServerProtocol.PAXOS) {
            NodeSettings after = last == null ? settings : settings.withReplica(replica.after(last));
            PaxosProtocol paxos =
                    new PaxosProtocol(sockets, after, process, background, names, memberFiles::currentLines, last);
            paxos.announce(() -> view().ownPorts().message());
            return paxos;
        }
        if (zab == null) {
            throw UnusableStateException.ofZab();
        }
        NodeSettings after =
                settings.withReplica(replica.withMembership(zab.replica().membership()));
        return new ZabProtocol(sockets, after, zab, process, names, last);
    }

    /** Returns the way to the node. It stays valid when the node is replaced. */
    public NodeView view() {
        return view;
    }

    /** Returns the pauses and slow fsyncs of this server. */
    public StallHistory stalls() {
        return stalls;
    }

    /** Connects the clients of a service other than ZooKeeper's. Call it before {@link #start}. */
    public void connect(int service, Clients clients) {
        services.put(service, clients);
    }

    /** Connects the network and the disks of mirrors. Call it before {@link #start}. */
    public void connect(MirrorInputs.Host host) {
        mirrors = host;
    }

    /** Records the history of znodes. Call it before {@link #start}. */
    public void keepIn(HistoryFiles files) {
        history = files;
    }

    /** Returns the zxid up to which an admin has purged the history of znodes; 0 for none. For any thread. */
    public long purgedZxid() {
        HistoryFiles files = history;
        return files == null ? 0 : files.purgedZxid();
    }

    /** Returns the state of the history of znodes; null if this server keeps none. Any thread may call it. */
    public HistoryFiles.@Nullable Figures historyFigures() {
        return history == null ? null : history.figures();
    }

    /** Passes the audited writes of clients to a log. Call it before {@link #start}. */
    public void auditTo(AuditSink audit) {
        events.auditTo(audit);
    }

    /**
     * Sets the source of the server lines that the configuration file has at the moment. It may have been edited since the start.
     *
     * @param source runs in the background; returns null if the file cannot be read
     */
    public void readServerLinesFrom(Supplier<@Nullable String> source) {
        memberFiles.readLinesFrom(source);
    }

    /** The server has written its server lines itself, so they are no edit. Any thread may call it. */
    public void onServerLinesWritten() {
        members.onLinesWritten();
    }

    /**
     * Restores the replica and starts it. Not for the event loop.
     *
     * @throws IOException if the peer port is in use
     * @throws synod.journal.DiskFailureException if a disk fails
     * @throws synod.journal.UnusableFormatException if a newer release wrote the files
     * @throws synod.replica.log.UnusableStateException if the stored state cannot be used
     * @throws synod.replica.log.OtherVotersException if this server is configured alone, and its disk voted with others
     */
    public synchronized void start(Clients clients, JournalGrowth journalGrowth) throws IOException {
        growth = journalGrowth;
        allClients = new ServiceClients(clients, services);
        startProtocol();
        if (state.protocol().links() != null) {
            reminder =
                    sockets.loop().scheduleAtFixedRate(this::remind, REMIND_SECONDS, REMIND_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void startProtocol() throws IOException {
        NodeProtocol protocol = state.protocol();
        if (mirrors != null) {
            protocol.connect(mirrors);
        }
        protocol.loop().connect(Objects.requireNonNull(allClients), protocol.links());
        state = state.in(Phase.LOADING);
        load();
        protocol.startLinks();
    }

    private void load() {
        long began = System.nanoTime();
        NodeProtocol protocol = state.protocol();
        NodeSettings settings = protocol.settings();
        boolean hasHistory = view.can(Capability.SERVICES);
        HistoryFiles recorder = hasHistory ? history : null;
        if (recorder != null) {
            recorder.prepare(settings.replica().membership().addresses());
        }
        ReplicaFiles files =
                protocol.open(members.lines(), settings.journal().withIdentity(random.nextLong()), loaded -> {
                    if (recorder != null) {
                        recorder.record(loaded);
                    }
                });
        if (history != null) {
            history.begin(hasHistory ? Long.valueOf(files.journal().identity()) : null);
        }
        JournalThread journal = new JournalThread(
                files.journal(),
                Objects.requireNonNull(growth),
                protocol.loop()::onDurable,
                protocol.loop()::onJournalFull,
                settings.fsyncWarningNanos(),
                fatalExit);
        journal.reportTo(stalls, view.journalTimes());
        if (settings.durability() == Durability.Mode.REPLICAS && protocol.kind() == ServerProtocol.PAXOS) {
            journal.writeAhead(protocol.loop()::onWritten, new MachineBoot(settings.journalFolder()));
        }

        SnapshotThread snapshots = new SnapshotThread(files.snapshots(), protocol.loop(), this::syncHistory, fatalExit);
        state = state.withDisks(new NodeState.Disks(files, journal, snapshots));
        journal.start();
        snapshots.start();
        sockets.loop()
                .submit(() -> {
                    protocol.install(files, journal, snapshots);
                    long now = System.nanoTime();
                    ReplicaFiles.LoadTimes parts = files.loaded();
                    events.stats().onLoaded(now - began);
                    events.stats().onPartsLoaded(parts.snapshotNanos(), now - parts.snapshotEnded(), parts.records());
                    view.applyLimits();
                    members.onMembers();
                })
                .awaitUninterruptibly();
        state = state.in(Phase.RUNNING);
    }

    private synchronized void reload(boolean discardSnapshots) {
        if (state.phase() == Phase.STOPPED) {
            return;
        }
        state = state.in(Phase.LOADING);
        log.info("reloading all data from disk");
        closeDisks(discardSnapshots);
        load();
    }

    private void onProtocolEnded(ProtocolEnd end) {
        stopIdentity();
        int shortestSession = state.protocol().settings().replica().zookeeper().minSessionTimeoutMillis();
        route.moveTo(() -> state.loop(), System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(shortestSession / 2));
        inBackground("switch the protocol", () -> switchProtocol(end));
    }

    private synchronized void switchProtocol(ProtocolEnd end) {
        if (state.phase() == Phase.STOPPED) {
            return;
        }
        state = state.in(Phase.SWITCHING);
        logSwitch(end);
        NodeSettings settings = state.protocol().settings();
        state.protocol().stopLinks();
        closeDisks(false);
        ReplicaFiles.switchProtocol(settings, settings.journal().withIdentity(random.nextLong()), end);
        NodeProtocol next = protocolAfter(settings, end.change());
        if (end.isNamed()) {
            next.expectNewFiles();
        }
        NodeState switched = state.withProtocol(next);
        // On the event loop, so that none of its tasks sees both protocols.
        sockets.loop()
                .submit(() -> {
                    next.loop().connect(Objects.requireNonNull(allClients), next.links());
                    state = switched;
                    members.onSwitched();
                })
                .syncUninterruptibly();
        try {
            startProtocol();
        } catch (IOException e) {
            fatalExit.stop(ExitCode.ADDRESS, e.getMessage() + ". Start this server again", e);
        }
    }

    private static void logSwitch(ProtocolEnd end) {
        String to = end.change().to().title();
        String zxid = Long.toHexString(end.change().zxid());
        if (end.isNamed() && end.state() != null) {
            log.info("switching to {} at zxid 0x{}", to, zxid);
        } else {
            log.warn(
                    "the ensemble has switched to {} at zxid 0x{} without this server. It copies the data from the"
                            + " others. Its earlier files get the prefix old-: delete them when it serves clients",
                    to,
                    zxid);
        }
    }

    private void inBackground(String what, Runnable work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (Throwable e) {
                        fatalExit.stop(ExitCode.DISK, "cannot " + what + ": " + e.getMessage(), e);
                    }
                },
                "synod-restart");
        thread.setDaemon(true);
        thread.start();
    }

    private void closeDisks(boolean discardSnapshots) {
        NodeState.Disks disks = state.disks();
        if (disks != null) {
            state = state.withDisks(null);
            disks.close(discardSnapshots);
        }
    }

    private void stopIdentity() {
        ServerIdentity identity = state.protocol().identity();
        if (identity != null) {
            identity.stop();
        }
    }

    private void remind() {
        Status status = state.loop().status();
        if (status != null && view.divergence() == null && addsToStateLine(status)) {
            operator.remind(status, awaited(), System.nanoTime());
        }
    }

    /** The identity logs each state that has a remedy. A reminder can only add the policy, or the limit of edited lines. */
    private boolean addsToStateLine(Status status) {
        IdentityStatus own = view.identityStatus();
        return switch (own.state()) {
            case BOOTSTRAPPING -> status.ensembleId() == 0 && own.remedy() != IdentityStatus.Remedy.FIND_CLUSTER;
            case NON_MEMBER -> awaited() == OperatorLog.Wait.ADDITION;
            case NO_QUORUM ->
                own.remedy() == IdentityStatus.Remedy.NONE || awaited() == OperatorLog.Wait.DROPPED_VOTERS;
            case IN_DOUBT, DIVERGED, FOREIGN, STUCK -> false;
            case LOADING, PROBING, CATCHING_UP, VOTING, OBSERVING -> true;
        };
    }

    private OperatorLog.Wait awaited() {
        Node replica = view.replica();
        if (replica == null || !replica.supports(Capability.STORED_MEMBERS)) {
            return OperatorLog.Wait.ALL_VOTERS;
        }
        if (replica.members().isUnlisted()) {
            return OperatorLog.Wait.ADDITION;
        }
        if (replica.members().dropsQuorum()) {
            return OperatorLog.Wait.DROPPED_VOTERS;
        }
        if (state.protocol().knowsSwitch()) {
            return OperatorLog.Wait.SWITCHED_ENSEMBLE;
        }
        return replica.members().settings().isLenient() ? OperatorLog.Wait.QUORUM : OperatorLog.Wait.ALL_VOTERS;
    }

    /**
     * Hands leadership over to another voter if this node leads, and waits up to two seconds for it. Not for the event
     * loop.
     */
    public void handOver() {
        sockets.loop().submit(state.loop()::handOver).awaitUninterruptibly();
        long until = System.nanoTime() + HAND_OVER_NANOS;
        while (!isHandedOver() && System.nanoTime() - until < 0) {
            try {
                Thread.sleep(HAND_OVER_POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /** Disconnects clients until at most this many are left. Any thread may call it. */
    public void keepClients(int connections) {
        state.loop()
                .onLoop(
                        "keep clients",
                        connections,
                        node -> node.front().clients().keepAtMost(connections));
    }

    private boolean isHandedOver() {
        return sockets.loop()
                .submit(state.loop()::isHandedOver)
                .syncUninterruptibly()
                .getNow();
    }

    /** Writes the remaining records to disk and closes all connections and files. Not for the event loop. */
    public synchronized void stop() {
        if (reminder != null) {
            reminder.cancel(false);
        }
        sockets.loop().execute(this::stopIdentity);
        sockets.loop().submit(state.loop()::stop).awaitUninterruptibly();
        state = state.in(Phase.STOPPED);
        closeDisks(false);
        state.protocol().stopLinks();
        names.close();
        background.closeAndWait();
    }

    private void syncHistory() {
        HistoryFiles port = history;
        if (port != null) {
            port.fsync();
        }
    }
}
