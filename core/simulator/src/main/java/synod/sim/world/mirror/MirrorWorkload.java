package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.SECOND;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.Position;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.ShippingStatus;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;

/**
 * Gives a world a mirror, sometimes with a mirror of the mirror, over a line with faults. The seed draws a {@link MirrorPlan}, a
 * {@link MirrorOperator} carries it out, and {@link MirrorChecker} compares the states of the sites. After the faults, the promotions
 * must succeed, and each mirror must catch up.
 */
public final class MirrorWorkload implements Workload {

    private static final long PATIENCE_NANOS = 180 * SECOND;
    static final int IDLE_SESSIONS = 200;
    private static final int IDLE_SESSION_MILLIS = 10_000;

    private final Sites sites;
    private final SplittableRandom random;
    private final MirrorPlan plan;
    private final LineFaults faults;

    /** The number of servers at each further site; 0 if the seed decides. */
    private final int nodes;

    private @Nullable MirrorClients clients;
    private @Nullable MirrorOperator operator;

    MirrorWorkload(Sites sites, int nodes, boolean isShared) {
        this.sites = sites;
        this.nodes = nodes;
        this.random = sites.random.split();
        this.faults = new LineFaults(sites);
        this.plan = MirrorPlan.draw(random, isShared);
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
        return sites.run(settings, workloads.apply(new MirrorWorkload(sites, 0, true)));
    }

    @Override
    public void onFormed(World world) {
        world.trace(null, "has " + plan);
        world.count(plan.filter().isWhole() ? "whole mirror" : "part mirror");
        addSite(world);
        if (plan.hasChain()) {
            world.count("chain");
            addSite(world);
        }
        sites.all.stream().skip(1).forEach(site -> site.world.planFaults());
        faults.begin(plan.filter().isWhole());
        clients = new MirrorClients(sites, plan);
        operator = new MirrorOperator(sites, plan, clients);
        operator.begin();
        // Other workloads size the memory of a server for their own sessions.
        if (!plan.isShared() && random.nextInt(8) == 0) {
            openIdleSessions(world);
        }
    }

    /** The last chunk of a copy carries all sessions, so these make it much longer than any other command. */
    static void openIdleSessions(World world) {
        for (int i = 0; i < IDLE_SESSIONS; i++) {
            ClientRoute route = ClientRoute.delayed(world.timeline(), () -> Sites.MILLISECOND);
            new ClientConnection(world, () -> IDLE_SESSION_MILLIS, route)
                    .connect(world.nodes().get(i % world.nodes().size()));
        }
    }

    private void addSite(World world) {
        int size = nodes > 0 ? nodes : random.nextInt(plan.isShared() ? 3 : 2) == 0 ? 3 : 1;
        WorldSettings settings = new WorldSettings(size, 0, 0, 0, 0, random.nextInt(4) > 0, true);
        sites.add(settings, MirrorSettings.TINY, world.workloads.atMirror());
    }

    @Override
    public void onFaultsEnded(World world) {
        faults.end();
        sites.line.delayNanos = Sites.MILLISECOND;
        sites.all.forEach(Site::heal);
        Objects.requireNonNull(operator).calmDown();
    }

    @Override
    public void onHealed(World world) {
        MirrorOperator finishing = Objects.requireNonNull(operator);
        Site source = sites.all.get(0);
        await("the operator finishes", finishing::isFinished);
        Objects.requireNonNull(clients).stop();
        // The healthy phase expects replies sooner than a source gives up its wait for a mirror.
        finishing.endSemiSync();
        await("the mirror is asynchronous", () -> finishing.isFinished() && isAsynchronous(source));
        if (plan.promotions() != 1) {
            awaitCatchUp(source, sites.all.get(1));
        }
        if (plan.hasChain()) {
            awaitCatchUp(sites.all.get(1), sites.all.get(2));
        }
    }

    private static boolean isAsynchronous(Site source) {
        return source.servers().stream()
                .allMatch(server ->
                        server.hasTasks() && server.tasks().acknowledgement() == ShippingStatus.Acknowledgement.ASYNC);
    }

    /** Waits until all servers of a mirror have the present position of their source. Other workloads may continue to write. */
    private void awaitCatchUp(Site source, Site follower) {
        await(source + " runs", () -> source.newest() != null);
        Position wanted = source.servers().stream()
                .filter(SiteServer::hasTasks)
                .map(server -> server.tasks().position())
                .max(Comparator.comparingLong(Position::zxid))
                .orElseThrow();
        await(
                follower + " reaches " + wanted,
                () -> follower.servers().stream().allMatch(server -> {
                    MirrorState mirror =
                            server.hasTasks() ? server.state().mirrors().get(source.name) : null;
                    return mirror != null
                            && mirror.copy() == null
                            && !mirror.applied().isNone()
                            && !mirror.applied().isBefore(wanted);
                }));
    }

    private void await(String what, BooleanSupplier condition) {
        sites.await(what, PATIENCE_NANOS, condition);
    }
}
