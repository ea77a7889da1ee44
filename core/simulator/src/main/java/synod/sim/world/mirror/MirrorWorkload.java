package synod.sim.world.mirror;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.replica.paxos.PaxosReplica;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.MirrorTasks;
import synod.service.mirror.tasks.ShippingStatus;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;

/**
 * Gives a world a mirror, over a line with faults. {@link MirrorChecker} compares the states of both sites. In half of the runs an
 * operator switches to the mirror and back. The clients of all workloads then have both sites in their connect strings, so their
 * checks span the switches.
 */
public final class MirrorWorkload implements Workload {

    private static final long SECOND = Sites.SECOND;
    private static final long PATIENCE_NANOS = 180 * SECOND;

    private final Sites sites;
    private final SplittableRandom random;
    private final LineFaults faults;
    private final PathFilter filter;
    private final boolean switches;
    private final List<SiteWriter> writers = new ArrayList<>();
    private int switchesLeft;
    private boolean isSemiSync;

    /** The index of the site that takes the writes. */
    private int active;

    /** True if the other site is known to follow the active one. */
    private boolean follows;

    private boolean hasFollowed;

    private MirrorWorkload(Sites sites) {
        this.sites = sites;
        this.random = sites.random.split();
        this.faults = new LineFaults(sites);
        this.switches = random.nextBoolean();
        this.switchesLeft = switches ? 2 : 0;
        this.filter = switches || random.nextBoolean() ? PathFilter.whole(true) : MirrorWorld.drawPart(random);
        this.isSemiSync = random.nextInt(4) == 0;
    }

    /**
     * Runs a world with a mirror.
     *
     * @param workloads gets this workload, and returns all workloads of the world
     */
    public static WorldResult run(
            WorldSettings settings,
            long seed,
            @Nullable Consumer<String> trace,
            Function<Workload, List<Workload>> workloads) {
        Sites sites = new Sites(seed, trace);
        Site first = sites.create(settings, MirrorSettings.TINY, workloads.apply(new MirrorWorkload(sites)));
        return sites.result(seed, first.world.run().failure());
    }

    private Site source() {
        return sites.all.get(active);
    }

    private Site standby() {
        return sites.all.get(1 - active);
    }

    @Override
    public void onFormed(World world) {
        WorldSettings settings =
                new WorldSettings(random.nextInt(3) == 0 ? 3 : 1, 0, 0, 0, 0, random.nextBoolean(), true);
        sites.add(settings, MirrorSettings.TINY, world.workloads.atMirror())
                .world
                .planFaults();
        world.count(filter.isWhole() ? "whole mirror" : "part mirror");
        writers.add(new SiteWriter(sites, source().servers(), "", 5));
        faults.begin(filter.isWhole());
        operate();
    }

    /** Repeats the present step of the operator, because a request can get lost. */
    private void operate() {
        Site source = source();
        MirrorState mirror = standby().mirrorOf(source);
        if (!follows && (mirror == null || mirror.phase() != MirrorPhase.FOLLOWING)) {
            configure();
        } else if (!follows) {
            follows = !Objects.requireNonNull(mirror).applied().isNone();
            if (follows && !hasFollowed) {
                onFirstCopy();
            }
        } else if (switchesLeft == 0) {
            return;
        } else if (mirror != null && mirror.phase() == MirrorPhase.FINISHED) {
            switchesLeft--;
            active = 1 - active;
            follows = false;
        } else if (hasLevelForSwitch(source) && hasLevelForSwitch(standby())) {
            request(tasks -> tasks.promote(source.name, refusal -> onAnswer("switch", refusal)));
        } else {
            // Also a new ensemble has level 1, if its first leader has not reached all servers.
            sites.all.forEach(site -> site.servers().forEach(server -> server.node.input(PaxosReplica::finishUpgrade)));
        }
        sites.timeline.after(random.nextLong(follows ? 2 * SECOND : SECOND / 2), this::operate);
    }

    /** At feature level 1, a source does not end the sessions of its lock service, and no registry can be handed over. */
    private static boolean hasLevelForSwitch(Site site) {
        SiteServer server = site.newest();
        return server != null && server.replica().featureLevel() >= FeatureLevel.SECOND;
    }

    private void configure() {
        // Clients with both sites in their connect strings must reach the one that takes writes.
        MirrorConfig.Serve serve = switches ? MirrorConfig.Serve.READONLY : MirrorConfig.Serve.ALL;
        // An earlier request can arrive after the next switch. The promoted site has to refuse it.
        ShippingCommand add = new ShippingCommand.Configure(source().config(filter, "/", 0, isSemiSync, serve), true);
        request(tasks -> tasks.submit(add, refusal -> onAnswer("add", refusal)));
    }

    private void request(Consumer<MirrorTasks> request) {
        SiteServer server = standby().newest();
        if (server != null && server.node.isServing()) {
            server.node.input(replica -> request.accept(replica.mirrors()));
        }
    }

    private void onAnswer(String request, @Nullable String refusal) {
        standby()
                .world
                .trace(null, "the operator's " + request + (refusal == null ? " is accepted" : " gets: " + refusal));
    }

    private void onFirstCopy() {
        hasFollowed = true;
        if (switches) {
            World mirror = standby().world;
            mirror.workloads.forEach(workload -> workload.onFormed(mirror));
            useServers(
                    sites.all.stream().flatMap(site -> site.servers().stream()).toList());
        }
    }

    private void useServers(List<SiteServer> servers) {
        List<SimServer> nodes = servers.stream().map(server -> server.node).toList();
        sites.all.get(0).world.clients().forEach(client -> client.useServers(nodes));
        writers.forEach(writer -> writer.client.moveTo(servers));
    }

    @Override
    public void onFaultsEnded(World world) {
        faults.end();
        sites.line.delayNanos = Sites.MILLISECOND;
        sites.all.forEach(Site::heal);
    }

    @Override
    public void onHealed(World world) {
        await(world, "the operator finishes", () -> follows && switchesLeft == 0);
        useServers(source().servers());
        writers.forEach(SiteWriter::stop);
        // The healthy phase expects replies sooner than a source gives up its wait for a mirror.
        isSemiSync = false;
        await(world, "the mirror is asynchronous", this::isAsynchronous);
        Position wanted = source().servers().stream()
                .filter(SiteServer::hasTasks)
                .map(server -> server.tasks().position())
                .max(Comparator.comparingLong(Position::zxid))
                .orElseThrow();
        await(world, "the mirror reaches " + wanted, () -> {
            MirrorState mirror = standby().mirrorOf(source());
            return mirror != null && mirror.copy() == null && !mirror.applied().isBefore(wanted);
        });
    }

    private boolean isAsynchronous() {
        MirrorState mirror = standby().mirrorOf(source());
        if (mirror == null || mirror.config().isSemiSync()) {
            configure();
            return false;
        }
        return source().servers().stream()
                .allMatch(server ->
                        server.hasTasks() && server.tasks().acknowledgement() == ShippingStatus.Acknowledgement.ASYNC);
    }

    private void await(World world, String what, BooleanSupplier condition) {
        long end = world.now() + PATIENCE_NANOS;
        while (!condition.getAsBoolean()) {
            if (world.now() >= end) {
                throw new ViolationException("not within three minutes after the faults: " + what + source().describe()
                        + standby().describe());
            }
            sites.run(SECOND / 10);
        }
    }
}
