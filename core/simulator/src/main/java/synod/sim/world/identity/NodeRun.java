package synod.sim.world.identity;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.kernel.LevelRange;
import synod.kernel.LogLine;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.PaxosSettings;
import synod.replica.ReplicaSettings;
import synod.replica.Services;
import synod.replica.identity.MemberLines;
import synod.replica.identity.ServerIdentity;
import synod.replica.identity.StartStep;
import synod.replica.identity.Startup;
import synod.replica.identity.Supervisor;
import synod.replica.identity.links.LinkTable;
import synod.replica.identity.links.StartHistory;
import synod.replica.log.Durability;
import synod.replica.log.OtherVotersException;
import synod.replica.members.MemberPolicy;
import synod.replica.members.MemberSettings;
import synod.replica.paxos.PaxosReplica;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.wire.peer.PeerMessage;
import synod.service.flow.load.FlowSettings;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.zookeeper.SessionRules;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.sim.disk.CrashStyle;
import synod.sim.host.Peers;
import synod.sim.host.SeededMachine;
import synod.sim.host.ServerOwner;
import synod.sim.host.ServerSetup;
import synod.sim.host.SimServer;

/** One {@link StartStep.Run}: it connects a {@link SimServer} to its {@link ServerIdentity}, as the event loop of a real server does. */
final class NodeRun implements ServerOwner, Peers, ServerIdentity.Host {
    private static final long MILLISECOND = IdentityWorld.MILLISECOND;

    /** A run lasts minutes, so its heartbeats are slow. The memory is small, so that servers also copy snapshots. */
    static final PaxosSettings PAXOS = new PaxosSettings(
            300 * MILLISECOND,
            300 * MILLISECOND,
            700 * MILLISECOND,
            1_000 * MILLISECOND,
            600 * MILLISECOND,
            10,
            200 * MILLISECOND,
            8,
            1_024,
            512,
            4_096,
            3,
            1 << 20);

    final SimServer server;

    /** Null for a standalone server. */
    @Nullable
    ServerIdentity identity;

    /** Null before the first node, and in a run without a mirror. */
    @Nullable
    SimMirrorPort mirrors;

    private final SimHost host;
    private final SimDirectory data;
    private final ReplicaSettings settings;
    private final MemberLines lines;
    private final Supervisor supervisor;

    /** The work of the links. It runs inside a turn, so that a handshake sees the node after all earlier messages. */
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    private @Nullable Services services;
    private boolean isInstalled;
    private boolean isStopping;

    NodeRun(SimHost host, Startup startup) {
        this.host = host;
        this.data = host.files.data;
        NodeId self = host.files.self();
        this.settings = MemberLines.applyTo(
                settingsOf(self, host.world.policy), host.files.lines, data.members, host.files.volumes);
        this.lines = new MemberLines(
                settings,
                this::replica,
                others -> withLinks(links -> links.setMembers(others)),
                (atStart, rereads) -> inBackground(() -> data.members = rereads ? host.files.lines.text() : atStart));
        this.supervisor = startup.supervise(this::stopFor);
        this.server = new SimServer(
                self,
                host.world.timeline,
                new SeededMachine(host.world.timeline, host.world.random.split(), 0) {
                    @Override
                    public boolean hasRestoredDisk() {
                        return host.hasRestoredDisk;
                    }

                    @Override
                    public long fsyncNanos() {
                        return 3 * MILLISECOND;
                    }
                },
                this,
                this);
    }

    private static ReplicaSettings settingsOf(NodeId self, MemberPolicy policy) {
        ReplicaSettings usual = ReplicaSettings.defaults(self, Membership.ofVoters(self.value()), 2_000);
        ZooKeeperSettings service = usual.zookeeper();
        ZooKeeperSettings shortSessions = new ZooKeeperSettings(
                service.reads(),
                service.minSessionTimeoutMillis(),
                10_000,
                service.tickNanos(),
                service.maxAgeNanos(),
                service.connectionRequests(),
                1_000,
                service.sessionSecret(),
                service.rules(),
                new SessionRules(
                        false, false, service.tickNanos(), service.sessions().keptChanges()),
                service.expiry(),
                service.reconfig(),
                service.limits(),
                service.protocol());
        return new ReplicaSettings(
                self,
                usual.membership(),
                usual.leaderlessNanos(),
                PAXOS,
                usual.log(),
                usual.upgrade(),
                SnapshotSettings.TINY.withRequests(20),
                MemberSettings.DEFAULTS.withPolicy(policy),
                shortSessions,
                FlowSettings.TINY);
    }

    void start() {
        data.format(server.id);
        server.mount(data.disk, host.boot);
        host.world.checker.onRun(host, data);
        if (!host.files.lines.servers().isEmpty()) {
            SimLinks links = new SimLinks(host, this::onLoop);
            host.links = links;
            long wallMillis = 1_800_000_000_000L + host.world.timeline.now() / MILLISECOND;
            identity = new ServerIdentity(
                    settings,
                    owner -> new StartHistory(data.startStore(this::inBackground), owner, links::coin)
                            .withNewStart(wallMillis),
                    links,
                    links,
                    this,
                    links,
                    supervisor);
            links.start(identity.links());
        }
        if (host.world.drawsCrash(host)) {
            server.crashAfter(host.world.random.nextInt(1, 80));
        }
        inBackground(() -> server.guarded(() -> data.stamp(server.id, server::effect)));
        try {
            server.start();
        } catch (OtherVotersException e) {
            host.refuse(String.valueOf(e.getMessage()));
        }
    }

    void end() {
        tasks.clear();
        identity = null;
        server.losePower(CrashStyle.KEPT);
        data.disk.probe(null);
    }

    boolean isStopping() {
        return isStopping;
    }

    private void stopFor(StartStep step) {
        if (!isStopping) {
            isStopping = true;
            host.world.timelines.onStep(host, step);
            host.world.checker.onStopping(host, step.reason());
            host.proceed(step);
        }
    }

    private void inBackground(Runnable write) {
        host.after(5 * MILLISECOND, write);
    }

    private void withLinks(Consumer<LinkTable> action) {
        if (identity != null) {
            action.accept(identity.links());
        }
    }

    private void onLoop(Runnable task) {
        tasks.addLast(task);
        if (tasks.size() == 1) {
            server.toNode(node -> runTasks());
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.removeFirst().run();
        }
    }

    // ---- the owner

    @Override
    public ServerSetup setup(SimServer starting) {
        ServerSetup setup = ServerSetup.of(
                settings.withMembers(lines.lines()), HostFiles.JOURNAL.withIdentity(host.world.random.nextLong()));
        services = setup.services();
        mirrors = host.world.sites == null ? null : new SimMirrorPort(host.world, starting);
        return setup;
    }

    @Override
    public @Nullable MirrorPort mirrors(SimServer starting) {
        return mirrors;
    }

    @Override
    public Durability.Mode durability(SimServer starting) {
        return host.world.durability;
    }

    @Override
    public void onNote(SimServer from, Note note) {
        if (host.world.isTracing()) {
            host.log(note instanceof ConsensusNote.Elected ? LogLine.info("{}", note) : note.logLine());
        }
        if (note instanceof ConsensusNote.Elected elected) {
            host.leaderBallot = elected.ballot();
        } else if (note instanceof ConsensusNote.LeaderChanged changed) {
            host.leaderBallot = changed.ballot();
        }
        host.world.checker.onNote(host, data, note);
        host.world.timelines.onNote(this, note);
        lines.onNote(note);
        if (identity != null) {
            identity.onNote(note);
        }
    }

    @Override
    public void onCrashed(SimServer crashed) {
        host.crash(host.world.random.nextBoolean() ? CrashStyle.KEPT : CrashStyle.TORN);
    }

    @Override
    public void onRefused(SimServer refusing, String why) {
        host.refuse(why);
    }

    @Override
    public void onDiverged(SimServer diverged, String why) {
        ServerIdentity.onOutvoted(identity, supervisor, why);
    }

    // ---- the way to the peers

    @Override
    public void onStarted(SimServer started) {
        server.input(node -> {
            isInstalled = true;
            if (identity != null) {
                identity.onInstalled(node);
            }
            lines.onMembers();
            runTasks();
        });
    }

    @Override
    public void onEnded(SimServer ended, boolean isUnnoticed) {
        isInstalled = false;
        if (mirrors != null) {
            mirrors.end();
        }
        withLinks(LinkTable::closeAll);
    }

    @Override
    public void send(SimServer from, NodeId to, PeerMessage message) {
        withLinks(links -> links.send(to, message));
    }

    @Override
    public void relink(SimServer from, NodeId peer) {
        withLinks(links -> links.renew(peer));
    }

    @Override
    public void expect(SortedMap<NodeId, HostPort> joining) {
        withLinks(links -> links.expect(joining));
    }

    @Override
    public boolean isPlaced(NodeId peer) {
        return identity != null && identity.links().isPlaced(peer);
    }

    // ---- the host of the identity

    @Override
    public @Nullable PaxosReplica replica() {
        return isInstalled ? server.replica() : null;
    }

    @Override
    public void input(String kind, Consumer<PaxosReplica> input) {
        PaxosReplica node = replica();
        if (node != null) {
            input.accept(node);
        }
    }

    @Override
    public Services.Use use() {
        return Objects.requireNonNull(services).use();
    }

    @Override
    public void onLinkUp(NodeId peer, LevelRange supported) {
        input("link up", node -> node.onLinkUp(peer, supported));
    }

    @Override
    public void onLinkDown(NodeId peer) {
        input("link down", node -> node.onLinkDown(peer));
    }

    @Override
    public void onPeerBytes(NodeId from) {
        input("receiving", node -> node.onPeerBytes(from));
    }

    @Override
    public void onPeerMessage(NodeId from, PeerMessage message) {
        input("received", node -> node.onPeerMessage(from, message));
    }
}
