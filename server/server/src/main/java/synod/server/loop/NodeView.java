package synod.server.loop;

import io.netty.channel.SingleThreadEventLoop;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.Health;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.replica.Capability;
import synod.replica.Node;
import synod.replica.ServerReports;
import synod.replica.Status;
import synod.replica.disk.Backups;
import synod.replica.identity.IdentityStatus;
import synod.replica.identity.ServerIdentity;
import synod.replica.log.ClientSide;
import synod.replica.members.MemberChanges;
import synod.replica.members.ParsedServers;
import synod.replica.members.list.ServerList;
import synod.replica.migration.Switcher;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.disk.JournalThread;
import synod.server.disk.JournalTimes;
import synod.server.loop.notes.LongReplies;
import synod.server.loop.notes.NodeStats;
import synod.server.loop.notes.SessionHistory;
import synod.server.peers.PeerLinks;
import synod.service.zookeeper.WriteLimit;
import synod.service.zookeeper.clients.ClientActions;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Paths;

/**
 * The way of routes and features to the present node, whichever protocol it uses. It answers with empty values while the data is
 * loaded. For the event loop only, unless a method says otherwise.
 */
public final class NodeView {
    private static final long HANGING_FSYNC_NANOS = 3_000_000_000L;

    private final SingleThreadEventLoop executor;
    private final Supplier<NodeState> states;
    private final NodeEvents events;
    private final ClientEvents clientEvents;
    private final Backups backups;
    private final WriteLimits limits = new WriteLimits();
    private final JournalTimes journalTimes = new JournalTimes();
    private final OwnPorts ownPorts = new OwnPorts();

    private final ParsedServers servers = new ParsedServers();

    NodeView(SingleThreadEventLoop executor, Supplier<NodeState> states, NodeEvents events, ClientEvents clientEvents) {
        this.executor = executor;
        this.states = states;
        this.events = events;
        this.clientEvents = clientEvents;
        this.backups = new Backups(
                (kind, number, input) -> loop().take(kind, number, input), this::replica, this::backupFiles);
    }

    private NodeState state() {
        return states.get();
    }

    private NodeLoop<?> loop() {
        return state().loop();
    }

    private @Nullable BackupFiles backupFiles() {
        NodeState.Disks disks = state().disks();
        return disks == null ? null : new BackupFiles(disks.snapshots(), executor);
    }

    /** Returns the present protocol, to show it. Decisions use {@link #can}. Any thread may call it. */
    public ServerProtocol protocol() {
        return state().protocol().kind();
    }

    /** Returns true if the present protocol can do this, also while the data is loaded. Any thread may call it. */
    public boolean can(Capability capability) {
        return capabilities().contains(capability);
    }

    /** Returns everything that the present protocol can do. Any thread may call it. */
    public Set<Capability> capabilities() {
        return Capability.of(protocol());
    }

    /** Returns the number of this server. Any thread may call it. */
    public NodeId self() {
        return state().protocol().settings().replica().self();
    }

    /** Returns the receiver of events on client connections. */
    public ClientEvents clientEvents() {
        return clientEvents;
    }

    /** Returns the status of the replica; null while the replica is restored. */
    public @Nullable Status status() {
        return loop().status();
    }

    /** Returns the replica for reading; null while it is restored. */
    public @Nullable Node replica() {
        return loop().current();
    }

    /** Returns true while the node applies the journal that it has found at its start. */
    public boolean isReplaying() {
        return replica() instanceof PaxosReplica paxos && paxos.log().isReplaying();
    }

    /** Returns true if this server serves clients. Any thread may call it. */
    public boolean isServing() {
        return events.isServing();
    }

    /** Sets the action after each change of {@link #isServing}. It runs on the event loop, and must not call the node. */
    public void onServingChanged(Runnable action) {
        events.onServingChanged(action);
    }

    /**
     * Runs an action on the event loop soon, and again whenever a turn ends with another version. Any thread may call it.
     *
     * @param intervalMillis the minimum time between two runs
     * @param version changes with the inputs of the action. It is read after each turn, so it must be cheap
     */
    public void follow(long intervalMillis, LongSupplier version, Runnable action) {
        ChangeWatch watch = new ChangeWatch(executor, TimeUnit.MILLISECONDS.toNanos(intervalMillis), version, action);
        executor.execute(() -> {
            events.add(watch);
            watch.run();
        });
    }

    /** Returns a version for {@link #follow}. It changes with the node, {@link #isServing}, and the members and leader of Multi-Paxos. */
    public long membersVersion() {
        Node node = replica();
        long version = System.identityHashCode(node);
        if (node instanceof PaxosReplica paxos) {
            NodeId leader = paxos.log().leader();
            version = ((version + System.identityHashCode(paxos.membership())) << Integer.SIZE)
                    + (leader == null ? -1 : leader.value());
        }
        return 2 * version + (isServing() ? 1 : 0);
    }

    /**
     * Passes an input to the client side of a service. Any thread may call it.
     *
     * @param refused runs instead of the input while there is no replica
     */
    public void toService(int service, Consumer<ClientSide> input, Runnable refused) {
        executor.execute(() -> {
            Node replica = loop().current();
            if (replica != null && replica.supports(Capability.SERVICES)) {
                loop().take("service", service, node -> input.accept(replica.clientSide(service)));
            } else {
                refused.run();
            }
        });
    }

    /** Passes a request about a migration to the node, if there is one. */
    public void migrate(Consumer<Switcher> request) {
        loop().take("migrate", 0, node -> request.accept(node.switcher()));
    }

    /** Asks the node to end a session as if its client were silent. It has an effect only on the leader. */
    public void expireSession(long session) {
        loop().take("expire session", session, node -> node.front().clients().expire(session));
    }

    /** Runs an action of an admin on the clients at once, if there is a node. */
    public void actOnClients(Consumer<ClientActions> action) {
        loop().take(
                        "act on clients",
                        0,
                        node -> action.accept(node.front().clients().actions()));
    }

    /** Returns the port for the peers of Multi-Paxos; -1 if there is none. For the thread that has started the server. */
    public int peerPort() {
        return state().protocol().links() instanceof PeerLinks links ? links.port() : -1;
    }

    /** Asks the leader to raise the feature level, see {@link Node#finishUpgrade}. */
    public void finishUpgrade() {
        loop().finishUpgrade();
    }

    /** Limits the writes of this server's clients for one reason; the strongest limit of all reasons applies. Any thread may call it. */
    public void limitWrites(LimitReason reason, WriteLimit limit) {
        executor.execute(() -> {
            limits.set(reason, limit);
            applyLimits();
        });
    }

    /** Passes the present limit of writes to the node. A new node needs it too. */
    void applyLimits() {
        WriteLimit limit = limits.strongest();
        loop().take("limit writes", 0, node -> node.front().limitWrites(limit));
    }

    /**
     * Reports the state of the disks to the other servers, which may change the leader. To be called every second.
     *
     * @param isShort true if a disk is almost full
     * @param isFull true if a disk has no free space
     * @param backupMillis the time of the last backup that this server made; 0 for none
     * @return the time of the last backup that any server made, in milliseconds since 1970; 0 for none
     */
    public long report(boolean isShort, boolean isFull, long backupMillis) {
        long now = System.nanoTime();
        JournalThread writer = journal();
        long running = writer == null ? 0 : writer.runningFsyncNanos(now);
        long fsyncMicros = Math.max(running, journalTimes.takeAverageNanos()) / 1_000;
        long[] last = {ServerReports.believed(backupMillis, System.currentTimeMillis())};
        loop().take("report", fsyncMicros, node -> {
            if (node instanceof PaxosReplica paxos) {
                paxos.onSpace(isFull);
            }
            if (node.supports(Capability.PEER_REPORTS)) {
                ServerReports reports = node.reports();
                reports.onOwn(loop().now(), isShort, fsyncMicros, backupMillis, loop().wallMillis());
                last[0] = reports.lastBackupMillis();
            }
        });
        return last[0];
    }

    /** Returns the newest members that this server knows. */
    public Membership membership() {
        Node node = loop().current();
        return node == null ? state().protocol().settings().replica().membership() : node.membership();
    }

    /** Returns the members with their addresses; none for a server that has always been alone. */
    public ServerList servers() {
        return servers.of(membership());
    }

    /**
     * Changes the members, if the protocol can do it.
     *
     * @param change receives the changes and the present time, in monotonic nanoseconds
     */
    public void changeMembers(ObjLongConsumer<MemberChanges> change) {
        loop().take("change members", 0, node -> {
            if (node.supports(Capability.STORED_MEMBERS)) {
                change.accept(node.members(), loop().now());
            }
        });
    }

    /** Returns the content of {@code /zookeeper/config}. */
    public String membershipText() {
        Node replica = loop().current();
        Znode config = new Znode();
        boolean isFound = replica != null && replica.tree().find(Paths.CONFIG, config);
        Bytes data = isFound ? config.data() : null;
        return data == null ? "" : new String(data.toArray(), StandardCharsets.UTF_8);
    }

    /** Returns the state of this server and of the others. With ZAB, it names no others. */
    public Health health() {
        return replica() instanceof PaxosReplica paxos ? paxos.log().health(System.nanoTime()) : Health.UNKNOWN;
    }

    /** Returns true if this server was removed, or waits to be added. */
    public boolean isNoMember() {
        return replica() instanceof PaxosReplica paxos
                && (paxos.members().isRemoved() || paxos.members().isUnlisted());
    }

    /** Returns true if this server votes, and its disk takes the votes. */
    public boolean votes() {
        Status status = status();
        return status != null && status.voting() && health().canWrite();
    }

    /** Returns the voters without a connection to this server, and those whose connection carries nothing. */
    public List<NodeId> silentVoters() {
        Membership members = membership();
        Stream<NodeId> unheard = health().peers().stream()
                .filter(peer -> peer.state() == PeerState.SILENT)
                .map(Health.Peer::id);
        return Stream.concat(state().protocol().missing().stream(), unheard)
                .filter(peer -> members.indexOf(peer) >= 0)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns null for a standalone server, and with ZAB. */
    public @Nullable ServerIdentity identity() {
        return state().protocol().identity();
    }

    /** Returns the state of this server, with its reason. */
    public IdentityStatus identityStatus() {
        ServerIdentity identity = identity();
        return identity == null ? IdentityStatus.of(replica()) : identity.status();
    }

    /** Returns the connected members with a conflicting history, or null. */
    public @Nullable Divergence divergence() {
        Node replica = replica();
        if (replica == null || replica.divergedPeers().isEmpty()) {
            return null;
        }
        Status status = replica.status();
        return new Divergence(List.copyOf(replica.divergedPeers()), !status.serving() || status.readOnly());
    }

    /** Returns true if there is a connection to another server. */
    public boolean isLinked(NodeId peer) {
        return state().protocol().linked().contains(peer);
    }

    /** Returns the ports that this server announces. Any thread may call it. */
    public OwnPorts ownPorts() {
        return ownPorts;
    }

    /** Returns the ports that another server has last announced; null if it has not, as with ZAB. */
    public PeerMessage.@Nullable Ports portsOf(NodeId peer) {
        ServerIdentity identity = state().protocol().identity();
        return identity == null ? null : identity.links().portsOf(peer);
    }

    /** Returns true if another server is connected, and its release announces no ports. */
    public boolean predatesPorts(NodeId peer) {
        ServerIdentity identity = state().protocol().identity();
        PeerHello hello = identity == null ? null : identity.links().helloOf(peer);
        return hello != null && !hello.supported().supports(FeatureLevel.SEVENTH);
    }

    /** Returns a version for {@link #follow}. It changes with {@link #membersVersion} and with {@link #portsOf}. */
    public long portsVersion() {
        ServerIdentity identity = state().protocol().identity();
        return membersVersion() + (identity == null ? 0 : identity.links().portsVersion() << 20);
    }

    /** Returns the connected servers. */
    public List<NodeId> linkedPeers() {
        return state().protocol().linked();
    }

    /**
     * Returns the number of peers that keep up with this server. With ZAB, all connected ones count.
     *
     * @param areVoters true to count the voters, false for all others
     */
    public int syncedPeers(boolean areVoters) {
        Membership members = membership();
        Stream<NodeId> synced = can(Capability.PEER_REPORTS)
                ? health().peers().stream()
                        .filter(peer -> areVoters ? peer.countsForQuorum() : peer.isInSync())
                        .map(Health.Peer::id)
                : state().protocol().linked().stream();
        return (int)
                synced.filter(peer -> (members.indexOf(peer) >= 0) == areVoters).count();
    }

    /** Returns the progress of the connected servers; with ZAB as of the previous call. */
    public List<Health.Peer> askProgress() {
        return state().protocol().askProgress(health());
    }

    /** Returns the known events of sessions. */
    public SessionHistory sessionHistory() {
        return events.sessionHistory();
    }

    /** Returns the latest replies that were too long for a Java client, or almost. */
    public LongReplies longReplies() {
        return events.longReplies();
    }

    /** Sets the source of sentences for the log line about a write that the full data has refused. */
    public void explainFullData(Supplier<String> cause) {
        events.explainFullData(cause);
    }

    /** Returns the counters since the start. */
    public NodeStats stats() {
        return events.stats();
    }

    /** Returns the journal thread, for its statistics; null while the replica is restored. */
    public @Nullable JournalThread journal() {
        NodeState.Disks disks = state().disks();
        return disks == null ? null : disks.journal();
    }

    /** Returns the number and duration of fsyncs since the start. Any thread may read them. */
    public JournalTimes journalTimes() {
        return journalTimes;
    }

    /** Asks for a snapshot of the present state, or of a later one. */
    public void requestSnapshot() {
        loop().take("snapshot wanted", 0, Node::onSnapshotWanted);
    }

    /** Returns true while the journal waits for space. */
    public boolean isJournalFull() {
        JournalThread writer = journal();
        return writer != null && writer.isDiskFull();
    }

    /** Returns true if the journal waits for space, or an fsync hangs. */
    public boolean waitsForDisk() {
        JournalThread writer = journal();
        return isJournalFull() || (writer != null && writer.runningFsyncNanos(System.nanoTime()) > HANGING_FSYNC_NANOS);
    }

    /** Returns the last snapshot that was saved since the start. */
    public SavedSnapshot lastSnapshot() {
        return events.saved();
    }

    /** Returns the source of snapshots for backups. */
    public Backups backups() {
        return backups;
    }

    /** Adds the figures about the memory of the log, if the protocol has them. */
    public void putLogMemory(Map<String, Number> figures) {
        if (replica() instanceof PaxosReplica paxos) {
            figures.put("synod_memory_log_bytes", paxos.log().memory().bytes());
            figures.put("synod_memory_log_limit_bytes", paxos.log().memory().maxBytes());
            figures.put("synod_memory_log_waits_total", paxos.log().memoryWaits());
        }
    }

    /** Adds the figures about the links of Multi-Paxos, if this server has that protocol. */
    public void putPeerFigures(Map<String, Number> figures) {
        if (can(Capability.PEER_REPORTS)) {
            stats().catchUps().putInto(figures);
            long refusals = state().protocol().links() instanceof PeerLinks links
                    ? links.buffers().refusals()
                    : 0;
            figures.put("synod_memory_peers_refusals_total", refusals);
        }
    }
}
