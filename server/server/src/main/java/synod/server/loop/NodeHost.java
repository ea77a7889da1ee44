package synod.server.loop;

import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.audit.AuditLog;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.members.ServerList;
import synod.replica.Node;
import synod.replica.Replica;
import synod.replica.ServerReports;
import synod.replica.Status;
import synod.replica.log.ClientSide;
import synod.replica.log.UnusableStateException;
import synod.replica.members.MemberChanges;
import synod.replica.members.MemberSettings;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.Switcher;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.service.zookeeper.WriteLimit;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Paths;

/**
 * Node with its threads. It restores the replica from disk and runs it on the event loop, next to the journal thread
 * and the snapshot thread. If the replica asks for it, it restores the replica again.
 */
// Ignore the future of the scheduled reminder: its result is not needed.
@SuppressWarnings("FutureReturnValueIgnored")
public final class NodeHost {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long HAND_OVER_NANOS = 2_000_000_000L;
    private static final int HAND_OVER_POLL_MILLIS = 5;
    private static final int REMIND_SECONDS = 5;

    private final Sockets sockets;
    private volatile NodeSettings settings;
    private final Background names = new Background();
    private final FatalExit fatalExit;
    private final SecureRandom random = new SecureRandom();
    private final OperatorLog operator;
    private final StallHistory stalls = new StallHistory();
    private final NodeEvents events;
    private final ClientRoute route;
    private volatile NodeProtocol protocol;
    private volatile NodeLoop<?> loop;
    private @Nullable ServiceClients allClients;
    private MirrorInputs.@Nullable Host mirrors;
    private final Backups backups;
    private final WriteLimits limits = new WriteLimits();
    private final JournalTimes journalTimes = new JournalTimes();
    private final JournalGrowth journalGrowth = new JournalGrowth();
    private final SortedMap<Integer, Clients> services = new TreeMap<>();
    private @Nullable ReplicaFiles files;
    private volatile @Nullable JournalThread journal;
    private volatile @Nullable SnapshotThread snapshots;
    private @Nullable ScheduledFuture<?> reminder;
    private boolean isStopped;

    /** The members that {@link #servers} lists. */
    private @Nullable Membership listed;

    private ServerList servers = ServerList.EMPTY;

    /** The server lines of the configuration. They count as edited only until the members change. */
    private volatile MemberSettings file;

    /** The last known version of the list of members; -1 before the data is loaded. */
    private long version = -1;

    private volatile Supplier<@Nullable String> currentLines = () -> null;

    /** Creates the node without starting it. */
    public NodeHost(Sockets sockets, NodeSettings settings, FatalExit fatalExit) {
        this.sockets = sockets;
        this.settings = settings;
        this.fatalExit = fatalExit;
        this.operator = new OperatorLog(settings.replica().self(), settings.peers() == null, this::disconnectedVoters);
        this.events = new NodeEvents(operator, stalls);
        this.protocol = protocolAfter(ReplicaFiles.lastSwitch(settings));
        this.loop = protocol.loop();
        this.route = new ClientRoute(sockets.loop(), loop);
        this.backups = new Backups(
                sockets.loop(),
                (kind, number, input) -> loop.take(kind, number, input),
                this::replica,
                () -> snapshots);
        events.connect(backups);
        events.onMembers(this::onFormed, this::useMembers);
        this.file = settings.replica().members();
    }

    /** The last switch decides. The configured protocol counts only for a server that has never switched. */
    private NodeProtocol protocolAfter(@Nullable ProtocolSwitch last) {
        NodeLoop.Context process = new NodeLoop.Context(
                sockets.loop(),
                events,
                stalls,
                fatalExit,
                new EventFiles(settings.eventsFolder())::write,
                discard -> inBackground("reload the data from disk", () -> restart(discard)),
                this::onProtocolEnded,
                settings.environment().wallMillis(),
                random.nextLong());
        ZabNodeSettings zab = settings.zab();
        if (last == null ? zab == null : last.to() == ServerProtocol.PAXOS) {
            settings = last == null
                    ? settings
                    : settings.withReplica(settings.replica().after(last));
            return new PaxosProtocol(sockets, settings, process, names, last);
        }
        if (zab == null) {
            throw UnusableStateException.ofZab();
        }
        settings = settings.withReplica(
                settings.replica().withMembership(zab.replica().membership()));
        return new ZabProtocol(sockets, zab, process, names, last);
    }

    /** Returns the receiver of events on client connections. */
    public ClientEvents clientEvents() {
        return route;
    }

    /** Connects the clients of a service other than ZooKeeper's. Call it before {@link #start}. */
    public void connect(int service, Clients clients) {
        services.put(service, clients);
    }

    /** Connects the network and the disks of mirrors. Call it before {@link #start}. */
    public void connect(MirrorInputs.Host host) {
        mirrors = host;
    }

    /**
     * Passes an input to the client side of a service. Any thread may call it.
     *
     * @param refused runs instead of the input while there is no replica
     */
    public void toService(int service, Consumer<ClientSide> input, Runnable refused) {
        sockets.loop().execute(() -> {
            if (loop.current() instanceof Replica replica) {
                loop.take("service", service, node -> input.accept(replica.clientSide(service)));
            } else {
                refused.run();
            }
        });
    }

    /**
     * Restores the replica and starts it. Not for the event loop.
     *
     * @throws IOException if the peer port is in use
     * @throws synod.journal.DiskFailureException if a disk fails
     * @throws synod.journal.UnusableFormatException if a newer release wrote the files
     * @throws synod.replica.log.UnusableStateException if the stored state cannot be used
     * @throws synod.replica.paxos.OtherVotersException if this server is configured alone, and its disk voted with others
     */
    public void start(Clients clients) throws IOException {
        allClients = new ServiceClients(clients, services);
        startProtocol();
        if (protocol.links() != null) {
            reminder =
                    sockets.loop().scheduleAtFixedRate(this::remind, REMIND_SECONDS, REMIND_SECONDS, TimeUnit.SECONDS);
        }
    }

    private synchronized void startProtocol() throws IOException {
        ServiceClients all = Objects.requireNonNull(allClients);
        protocol.connect(all, mirrors);
        loop.connect(all, protocol.links());
        restore();
        protocol.startLinks();
    }

    private void onProtocolEnded(ProtocolEnd end) {
        int shortestSession = settings.replica().zookeeper().minSessionTimeoutMillis();
        route.moveTo(() -> loop, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(shortestSession / 2));
        inBackground("switch the protocol", () -> switchProtocol(end));
    }

    private synchronized void switchProtocol(ProtocolEnd end) {
        if (isStopped) {
            return;
        }
        ZabLog.onSwitch(end);
        protocol.stopLinks();
        closeFiles(false);
        ReplicaFiles.switchProtocol(settings, settings.journal().withIdentity(random.nextLong()), end);
        NodeProtocol next = protocolAfter(end.change());
        if (end.isNamed()) {
            next.expectNewFiles();
        }
        sockets.loop()
                .submit(() -> {
                    next.loop().connect(Objects.requireNonNull(allClients), next.links());
                    protocol = next;
                    loop = next.loop();
                    version = -1;
                    recordFile(currentLines);
                })
                .syncUninterruptibly();
        try {
            startProtocol();
        } catch (IOException e) {
            fatalExit.stop(ExitCode.ADDRESS, e.getMessage() + ". Start this server again", e);
        }
    }

    /** Returns the present protocol. Any thread may call it. */
    public ServerProtocol protocol() {
        return protocol instanceof ZabProtocol ? ServerProtocol.ZAB : ServerProtocol.PAXOS;
    }

    /** Passes a request about a migration to the node, if there is one. For the event loop only. */
    public void migrate(Consumer<Switcher> request) {
        loop.take("migrate", 0, node -> request.accept(node.switcher()));
    }

    private synchronized void restore() {
        long began = System.nanoTime();
        ReplicaFiles opened = protocol.open(
                settings.withReplica(settings.replica().withMembers(file)),
                settings.journal().withIdentity(random.nextLong()));
        JournalThread journalThread =
                new JournalThread(opened.journal(), loop::onDurable, settings.fsyncWarningNanos(), fatalExit);
        journalThread.reportTo(stalls, journalTimes);
        journalThread.limitBy(journalGrowth);
        SnapshotThread snapshotThread = new SnapshotThread(opened.snapshots(), loop, fatalExit);
        files = opened;
        journal = journalThread;
        snapshots = snapshotThread;
        journalThread.start();
        snapshotThread.start();
        sockets.loop()
                .submit(() -> {
                    protocol.install(opened, journalThread, snapshotThread);
                    stats().onLoaded(System.nanoTime() - began);
                    applyLimits();
                    useMembers();
                })
                .awaitUninterruptibly();
    }

    private void applyLimits() {
        WriteLimit limit = limits.strongest();
        loop.take("limit writes", 0, node -> node.limitWrites(limit));
    }

    /** Limits the writes of this server's clients for one reason; the strongest limit of all reasons holds. */
    public void limitWrites(LimitReason reason, WriteLimit limit) {
        sockets.loop().execute(() -> {
            limits.set(reason, limit);
            applyLimits();
        });
    }

    /**
     * Reports the state of the disks to the other servers, which may change the leader. To be called every second, on the
     * event loop.
     *
     * @param isShort true if a disk is almost full
     * @param backupMillis the time of the last backup that this server made; 0 for none
     * @return the time of the last backup that any server made, in milliseconds since 1970; 0 for none
     */
    public long report(boolean isShort, long backupMillis) {
        long now = System.nanoTime();
        JournalThread writer = journal;
        long running = writer == null ? 0 : writer.runningFsyncNanos(now);
        long fsyncMicros = Math.max(running, journalTimes.takeAverageNanos()) / 1_000;
        long[] last = {backupMillis};
        loop.take("report", fsyncMicros, node -> {
            ServerReports reports = node.reports();
            if (reports != null) {
                reports.onOwn(loop.now(), isShort, fsyncMicros, backupMillis);
                last[0] = reports.lastBackupMillis();
            }
        });
        return last[0];
    }

    /** Passes the audited writes of clients to a log. Call it before {@link #start}. */
    public void auditTo(AuditLog audit) {
        events.auditTo(audit);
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

    private synchronized void restart(boolean discardSnapshots) {
        if (isStopped) {
            return;
        }
        log.info("reloading all data from disk");
        closeFiles(discardSnapshots);
        restore();
    }

    private void closeFiles(boolean discardSnapshots) {
        JournalThread journalThread = journal;
        if (journalThread != null) {
            journalThread.close();
            journal = null;
        }
        SnapshotThread snapshotThread = snapshots;
        if (snapshotThread != null) {
            snapshotThread.close();
            snapshots = null;
        }
        ReplicaFiles open = files;
        if (open != null) {
            if (discardSnapshots) {
                open.discardSnapshots();
            }
            open.close();
            files = null;
        }
    }

    private void remind() {
        Status status = loop.status();
        if (status != null) {
            operator.remind(status, System.nanoTime());
        }
    }

    /** Returns the voters without a connection to this server. For the event loop only. */
    public List<NodeId> disconnectedVoters() {
        Membership members = membership();
        return protocol.missing().stream()
                .filter(peer -> members.indexOf(peer) >= 0)
                .toList();
    }

    /** Returns the newest members that this server knows. For the event loop only. */
    public Membership membership() {
        Node node = loop.current();
        return node == null ? settings.replica().membership() : node.membership();
    }

    /** Returns the members with their addresses; none for a server that has always been alone. For the event loop only. */
    public ServerList servers() {
        Membership members = membership();
        if (!members.equals(listed)) {
            listed = members;
            servers = ServerList.of(members);
        }
        return servers;
    }

    /** Returns true if there is a connection to another server. For the event loop only. */
    public boolean isLinked(NodeId peer) {
        return protocol.linked().contains(peer);
    }

    /**
     * Changes the members, if the protocol can do it. For the event loop only.
     *
     * @param change receives the changes and the present time, in monotonic nanoseconds
     */
    public void changeMembers(ObjLongConsumer<MemberChanges> change) {
        loop.take("change members", 0, node -> {
            MemberChanges members = node.members();
            if (members != null) {
                change.accept(members, loop.now());
            }
        });
    }

    /** Returns the content of {@code /zookeeper/config}. For the event loop only. */
    public String membershipText() {
        Node replica = loop.current();
        Znode config = new Znode();
        boolean isFound = replica != null && replica.tree().find(Paths.CONFIG, config);
        Bytes data = isFound ? config.data() : null;
        return data == null ? "" : new String(data.toArray(), StandardCharsets.UTF_8);
    }

    /**
     * Sets the source of the server lines that the configuration file has at the moment. It may have been edited since the start.
     *
     * @param source runs in the background; returns null if the file cannot be read
     */
    public void readServerLinesFrom(Supplier<@Nullable String> source) {
        currentLines = source;
    }

    private void onFormed() {
        recordFile(() -> null);
        useMembers();
    }

    /**
     * Records server lines, so that they do not count as an edit after the next start.
     *
     * @param source returns the lines, or null for those with which this server has started
     */
    private void recordFile(Supplier<@Nullable String> source) {
        file = file.withListed(file.listed(), false);
        String atStart = new String(file.listed().toArray(), StandardCharsets.UTF_8);
        names.execute(() ->
                new MembersFile(settings.eventsFolder()).write(Objects.requireNonNullElse(source.get(), atStart)));
    }

    private boolean isFileInForce() {
        return file.listed().length() == 0 || file.listed().equals(servers().addresses());
    }

    /** Connects to new members, and no longer to former ones. */
    private void useMembers() {
        Node node = loop.current();
        MemberChanges changes = node == null ? null : node.members();
        if (changes != null) {
            if (version >= 0 && version != changes.newestVersion()) {
                recordFile(currentLines);
            } else if (version < 0 && changes.newestVersion() > 0 && isFileInForce()) {
                // The operator has adapted the file to the members. A later return to the recorded lines is an edit.
                recordFile(() -> null);
            }
            version = changes.newestVersion();
        }
        ServerList list = servers();
        if (list.servers().isEmpty()) {
            return;
        }

        ServerList listed = ServerList.parse(new String(file.listed().toArray(), StandardCharsets.UTF_8));
        SortedMap<NodeId, HostPort> others = new TreeMap<>();
        list.servers().forEach(server -> others.put(server.id(), server.peerAddress()));
        if (list.find(self()) == null) {
            // A server that joins or was removed may know outdated addresses. The operator can correct those in its
            // file.
            listed.servers().forEach(server -> others.put(server.id(), server.peerAddress()));
        } else if (file.isNew()) {
            // The servers may have moved. Only edited files can say so while the servers do not find each other.
            listed.servers().forEach(server -> others.replace(server.id(), server.peerAddress()));
        }
        others.remove(self());
        protocol.setMembers(others);
    }

    /** Returns the status of the replica; null while the replica is restored. For the event loop only. */
    public @Nullable Status status() {
        return loop.status();
    }

    /** Returns the replica for reading; null while it is restored. For the event loop only. */
    public @Nullable Node replica() {
        return loop.current();
    }

    /** Returns the number of this server. */
    public NodeId self() {
        return settings.replica().self();
    }

    /** Asks the leader to raise the feature level, see {@link Node#finishUpgrade}. For the event loop only. */
    public void finishUpgrade() {
        loop.finishUpgrade();
    }

    /** Returns the known events of sessions. For the event loop only. */
    public SessionHistory sessionHistory() {
        return events.sessionHistory();
    }

    /** Returns the counters since the start. For the event loop only. */
    public NodeStats stats() {
        return events.stats();
    }

    /** Returns the journal thread, for its statistics; null while the replica is restored. */
    public @Nullable JournalThread journal() {
        return journal;
    }

    /** Returns the number and duration of fsyncs since the start. Any thread may read them. */
    public JournalTimes journalTimes() {
        return journalTimes;
    }

    /** Returns the growth of the journal. For the event loop only. */
    public JournalGrowth journalGrowth() {
        return journalGrowth;
    }

    /** Asks for a snapshot, to free disk space. For the event loop only. */
    public void requestSnapshot() {
        loop.take("snapshot for space", 0, Node::onSnapshotWanted);
    }

    /** Returns the last snapshot that was saved since the start. For the event loop only. */
    public SavedSnapshot lastSnapshot() {
        return events.saved();
    }

    /** Returns the source of snapshots for backups. For the event loop only. */
    public Backups backups() {
        return backups;
    }

    /** Returns true if this server serves clients. Any thread may call it. */
    public boolean isServing() {
        return events.isServing();
    }

    /**
     * Returns the number of connected peers. For the event loop only.
     *
     * @param votersOnly true to count only voters
     */
    public int linkedPeers(boolean votersOnly) {
        Membership members = membership();
        return (int) protocol.linked().stream()
                .filter(peer -> !votersOnly || members.indexOf(peer) >= 0)
                .count();
    }

    /** Returns the progress of the connected servers; with ZAB as of the previous call. For the event loop only. */
    public List<PeerProgress.Lag> askProgress() {
        return protocol.askProgress(stats().peers());
    }

    /** Visits every connected server. For the event loop only. */
    public void forEachLinkedPeer(Consumer<NodeId> visitor) {
        protocol.linked().forEach(visitor);
    }

    /**
     * Hands leadership over to another voter if this node leads, and waits up to two seconds for it. Not for the event
     * loop.
     */
    public void handOver() {
        sockets.loop().submit(loop::handOver).awaitUninterruptibly();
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
        loop.onLoop("keep clients", connections, node -> node.keepClients(connections));
    }

    private boolean isHandedOver() {
        return sockets.loop().submit(loop::isHandedOver).syncUninterruptibly().getNow();
    }

    /** Writes the remaining records to disk and closes all connections and files. Not for the event loop. */
    public void stop() {
        ScheduledFuture<?> timer = reminder;
        if (timer != null) {
            timer.cancel(false);
        }
        synchronized (this) {
            sockets.loop().submit(loop::stop).awaitUninterruptibly();
            isStopped = true;
            closeFiles(false);
        }
        protocol.stopLinks();
        names.closeAndWait();
    }
}
