package synod.sim.world.mirror;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Note;
import synod.replica.ReplicaSettings;
import synod.replica.paxos.PaxosReplica;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorNote;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.MirrorTasks;
import synod.service.zookeeper.ClientLimits;
import synod.sim.disk.CrashStyle;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldSettings;
import synod.tree.Paths;

/** One ensemble that can be a source and a mirror. Its mirror has the name of the source. */
final class Site implements Workload {
    final Sites sites;
    final String name;
    final World world;
    final MirrorSettings limits;

    /** The notes of log shipping of all servers. */
    final List<String> notes = new ArrayList<>();

    /** The memory of the servers from their next start on. */
    ClientLimits memory = ClientLimits.NONE;

    private final List<SiteServer> servers = new ArrayList<>();

    Site(
            Sites sites,
            String name,
            WorldSettings settings,
            MirrorSettings limits,
            List<Workload> others,
            @Nullable Consumer<String> trace) {
        this.sites = sites;
        this.name = name;
        this.limits = limits;
        List<Workload> workloads = new ArrayList<>(List.of(this));
        workloads.addAll(others);
        this.world = new World(settings, sites.random.nextLong(), trace, workloads, sites.timeline);
        world.nodes().forEach(node -> servers.add(new SiteServer(this, node, sites.random.split())));
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings settings) {
        return settings.withZooKeeper(settings.zookeeper().withLimits(memory));
    }

    List<SiteServer> servers() {
        return servers;
    }

    private SiteServer server(SimServer node) {
        return servers.get(node.id.value() - 1);
    }

    /** Returns the running server that has applied most, preferably the leader; null if all are down. */
    @Nullable
    SiteServer newest() {
        return servers.stream()
                .filter(SiteServer::hasTasks)
                .max(Comparator.<SiteServer>comparingLong(
                                server -> server.replica().appliedSlot())
                        .thenComparing(server -> server.node.isLeading()))
                .orElse(null);
    }

    /** Waits for a leader that serves clients, and returns it. */
    SiteServer leader() {
        Predicate<SiteServer> leads =
                server -> server.node.isServing() && (servers.size() == 1 || server.node.isLeading());
        sites.await(this + " has a leader", () -> servers.stream().anyMatch(leads));
        return servers.stream().filter(leads).findFirst().orElseThrow();
    }

    /** Returns the settings of a mirror of this ensemble. */
    MirrorConfig config(PathFilter filter, String under, long delayMillis, boolean isSemiSync) {
        return config(filter, under, delayMillis, isSemiSync, MirrorConfig.Serve.ALL);
    }

    /** Returns the settings of a mirror of this ensemble that serves only some clients. */
    MirrorConfig config(
            PathFilter filter, String under, long delayMillis, boolean isSemiSync, MirrorConfig.Serve serve) {
        List<String> addresses = servers.stream().map(SiteServer::toString).toList();
        MirrorConfig config =
                new MirrorConfig(name, addresses, "", false, filter, Paths.of(under), delayMillis, serve, isSemiSync);
        sites.checker.onConfigured(config);
        return config;
    }

    /** Gives an operator's request to the leader, and waits. Returns the refusal, or an empty text. */
    String operate(BiConsumer<MirrorTasks, Consumer<@Nullable String>> request) {
        return leader().<String>await(
                        (tasks, then) -> request.accept(tasks, refusal -> then.accept(refusal == null ? "" : refusal)));
    }

    /** Applies a command that must not be refused. */
    void submit(ShippingCommand command) {
        String refusal = operate((tasks, then) -> tasks.submit(command, then));
        if (!refusal.isEmpty()) {
            throw new ViolationException(this + " refuses " + command + ": " + refusal);
        }
    }

    /** Returns the newest state of the mirror of a source, or null. */
    @Nullable
    MirrorState mirrorOf(Site source) {
        SiteServer server = newest();
        return server == null ? null : server.state().mirrors().get(source.name);
    }

    boolean isIn(MirrorPhase phase, Site source) {
        MirrorState mirror = mirrorOf(source);
        return mirror != null && mirror.phase() == phase;
    }

    boolean hasCaughtUpWith(Site source) {
        SiteServer origin = source.newest();
        return origin != null
                && newest() != null
                && servers.stream().filter(SiteServer::hasTasks).allMatch(server -> {
                    MirrorState mirror = server.state().mirrors().get(source.name);
                    return mirror != null
                            && mirror.copy() == null
                            && !mirror.applied().isNone()
                            && mirror.applied().equals(origin.tasks().position());
                });
    }

    /** Ends all faults, and starts all servers. */
    void heal() {
        world.endFaults();
        for (SiteServer server : servers) {
            server.node.crashAfter(Long.MAX_VALUE);
            server.node.disk().capacity(Long.MAX_VALUE);
            server.node.applyDiskFaults();
            server.repairFolders();
            server.node.start();
        }
    }

    String describe() {
        return servers.stream()
                .map(server -> "\n" + server + ": "
                        + (server.hasTasks() ? server.tasks().status() : "down"))
                .collect(Collectors.joining());
    }

    @Override
    public MirrorPort mirrors(SimServer node) {
        return server(node);
    }

    /** A mirror needs one command for the outcome registry, and one for the end of a session with all its ephemerals. */
    @Override
    public int longestValueBytes() {
        return sites.checker.longestCommandBytes();
    }

    @Override
    public boolean needsSession(PaxosReplica replica, long owner) {
        MirrorState whole = replica.mirrors().state().whole();
        if (!sites.checker.comparesStates) {
            return false;
        }
        return whole == null
                ? !replica.tree().ephemerals(owner, Bytes.EMPTY).isEmpty()
                : whole.config().filter().hasSessions();
    }

    @Override
    public void onDamagedSnapshots(SimServer node, String findings) {
        throw new ViolationException(server(node) + " cannot load its own snapshot: " + findings);
    }

    @Override
    public void onTurn(SimServer node, PaxosReplica replica) {
        server(node).onTurn();
        sites.checker.onTurn(server(node));
    }

    @Override
    public void onNote(SimServer node, Note note) {
        if (note instanceof MirrorNote ofMirror) {
            notes.add(server(node) + ": " + ofMirror.text());
        }
    }

    @Override
    public void onEnded(SimServer node, CrashStyle style) {
        server(node).onEnded(style);
        sites.checker.onEnded(server(node));
    }

    @Override
    public String toString() {
        return "ensemble " + name;
    }
}
