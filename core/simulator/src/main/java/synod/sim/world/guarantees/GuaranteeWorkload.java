package synod.sim.world.guarantees;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.check.ClientHistory;
import synod.check.FaultEpisode;
import synod.check.Guarantee;
import synod.check.GuaranteeChecker;
import synod.kernel.NodeId;
import synod.replica.log.ReplyBacklog;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimRequests;
import synod.sim.world.SlowSockets;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.locks.LockWorkload;
import synod.wire.zookeeper.ClientRequest;

/** Holders and workers at every server. No fault moves them: they leave a server only as their library does. */
public final class GuaranteeWorkload implements Workload, Episodes.Listener {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final List<Integer> TIMEOUT_TICKS = List.of(2, 5, 5, 9, 9, 15, 20);
    private static final int HOLDERS_PER_SERVER = 4;
    private static final int HURRIED_REQUESTS = 20;

    private final SplittableRandom random;
    private final ClientHistory history = new ClientHistory();
    private final GuaranteeChecker.Bounds bounds;

    /** Null if the world has faults besides the episodes. Only the rules that need no working quorum apply then. */
    private final @Nullable Timers timers;

    private final Predicate<FaultEpisode> wanted;
    private final List<LibraryClient> started = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private final Map<NodeId, SlowSockets> sockets = new TreeMap<>();
    private @Nullable Clients all;
    private @Nullable DyingLockHolders lockHolders;
    private @Nullable EndingAdmin admin;
    private boolean hasAdmin = true;
    private boolean isOver;

    /** Creates the clients for a world with tiny timers and any faults. */
    public GuaranteeWorkload(long seed) {
        this(seed, 2 * ZooKeeperSettings.tiny().tickNanos(), null, episode -> true);
    }

    private GuaranteeWorkload(long seed, long tickNanos, @Nullable Timers timers, Predicate<FaultEpisode> wanted) {
        this.wanted = wanted;
        this.random = new SplittableRandom(seed ^ 0x6a7eeL);
        this.timers = timers;
        this.bounds = new GuaranteeChecker.Bounds(
                tickNanos, Math.max(5 * tickNanos, 10 * SECOND), 6 * SECOND + 2 * tickNanos);
    }

    /** Runs servers with the limits of production and drawn timers, whose only faults are episodes. With 0 nodes the seed decides. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        Timers timers = Timers.draw(seed);
        return new GuaranteeWorkload(seed, timers.tickNanos(), timers, episode -> true)
                .runAlone(seed, nodes, trace, timers);
    }

    /** Runs with only some of the episodes and without the admin, which shortens the search for a known bug. */
    public static WorldResult run(
            long seed,
            int nodes,
            @Nullable Consumer<String> trace,
            Timers timers,
            Predicate<FaultEpisode> wanted,
            Workload... more) {
        GuaranteeWorkload clients = new GuaranteeWorkload(seed, timers.tickNanos(), timers, wanted);
        clients.hasAdmin = false;
        return clients.runAlone(seed, nodes, trace, timers, more);
    }

    private WorldResult runAlone(
            long seed, int nodes, @Nullable Consumer<String> trace, Timers timers, Workload... more) {
        List<Workload> workloads = new ArrayList<>(List.of(timers, new Episodes(seed, timers.tickNanos(), this), this));
        workloads.addAll(List.of(more));
        if (timers.hasLocks()) {
            workloads.add(new LockWorkload(seed, 2, 2));
        }
        WorldSettings settings = new WorldSettings(nodes, 0, 70 * timers.tickNanos(), 120 * SECOND, 1, false, false);
        return new World(settings, seed, trace, workloads).run();
    }

    private SlowSockets socketsOf(SimServer server) {
        return sockets.computeIfAbsent(server.id, id -> new SlowSockets(server));
    }

    /** Among other workloads, the backlog belongs to the greedy clients. */
    @Override
    public ReplyBacklog backlog(SimServer server) {
        return timers == null ? ReplyBacklog.NONE : socketsOf(server);
    }

    private Clients all() {
        return Objects.requireNonNull(all);
    }

    @Override
    public void onFormed(World world) {
        all = new Clients(world, history, random, bounds.tickNanos(), timers, new TreeSet<>(), this::socketsOf);
        for (int server = 0; server < world.nodes().size(); server++) {
            for (Worker.Role role : Worker.Role.values()) {
                Worker worker = new Worker(all(), role, server);
                workers.add(worker);
                started.add(worker.client);
            }
            for (int i = 0; i < HOLDERS_PER_SERVER; i++) {
                keepHolder(server, null);
            }
        }
        if (timers != null && timers.hasLocks()) {
            lockHolders = new DyingLockHolders(all());
            lockHolders.start();
        }
        if (hasAdmin) {
            admin = new EndingAdmin(all(), lockHolders);
            admin.start();
        }
    }

    private void keepHolder(int server, @Nullable LibraryClient last) {
        if (isOver) {
            return;
        }
        LibraryClient present = last == null || last.isDead()
                ? new Holder(all(), started.size(), server, TIMEOUT_TICKS.get(random.nextInt(TIMEOUT_TICKS.size())))
                        .client
                : last;
        if (present != last) {
            started.add(present);
        }
        all().world().timeline().after(bounds.tickNanos(), () -> keepHolder(server, present));
    }

    @Override
    public boolean wants(FaultEpisode episode) {
        return wanted.test(episode);
    }

    @Override
    public boolean reliesOnClocks(World world) {
        return world.readsRelyOnClocks() && lockHolders != null;
    }

    /** Fills the link from one side or from both. A holder dies while its last write waits behind that. */
    @Override
    public void onThinLink(SimServer server, long bytesPerSecond, long nanos) {
        Holder holder = new Holder(all(), started.size(), server.id.value() - 1, random.nextInt(2, 5));
        started.add(holder.client);
        all().world().timeline().after(bounds.tickNanos() * 9 / 4, () -> holder.client.ifIdle(() -> holder.die(true)));
        String value = "x".repeat((int) (bytesPerSecond * nanos / SECOND / 16));
        for (int side : List.of(server.id.value() - 1, all().anyServer())) {
            LibraryClient writer = new LibraryClient(all(), "bulk writer", 20, side);
            started.add(writer);
            all().world()
                    .timeline()
                    .after(
                            2 * bounds.tickNanos(),
                            () -> writer.ifIdle(() -> {
                                for (int i = random.nextInt(3) * 8; i > 0; i--) {
                                    writer.connection.send(
                                            new ClientRequest.Write(SimRequests.setData("/", value, -1)),
                                            ReplyHandler.NONE);
                                }
                            }));
        }
    }

    /** A wrong lease of a leader lasts for milliseconds, so the workers hurry after a pause. */
    @Override
    public void onResumed(boolean isFirst) {
        if (lockHolders != null) {
            lockHolders.cutOffHolder();
        }
        for (int i = 0; isFirst && i < HURRIED_REQUESTS; i++) {
            all().world()
                    .timeline()
                    .after(
                            2L * i * MILLISECOND,
                            () -> workers.forEach(worker -> worker.client.ifIdle(worker::useCounter)));
        }
    }

    @Override
    public void onEnded(SimServer server, FaultEpisode episode, long from, boolean hitsQuorum) {
        World world = all().world();
        boolean hasShortPauses = episode.kinds().equals(Set.of(FaultEpisode.Kind.PAUSES))
                && episode.downNanos()
                        < Math.min(
                                episode.upNanos() / 2,
                                Objects.requireNonNull(timers).harmlessPauseNanos());
        // The last slow fsync, and the last bytes on a thin link, outlast the episode.
        long lateNanos = episode.kinds().contains(FaultEpisode.Kind.SLOW_DISK) ? episode.downNanos() : 0;
        long to = Math.max(world.now() + lateNanos, world.network().busyUntil(server.id));
        history.fault(new ClientHistory.Fault(
                Set.of(server.id.value()), from, to, hitsQuorum && !hasShortPauses, episode.pauseNanos()));
    }

    @Override
    public void onFaultsEnded(World world) {
        isOver = true;
        if (admin != null) {
            admin.stop();
        }
        started.forEach(LibraryClient::die);
        if (timers == null) {
            history.fault(new ClientHistory.Fault(Set.of(), 0, world.now(), true, 0));
        }
        GuaranteeChecker.Result result = GuaranteeChecker.check(history, bounds);
        result.judged().keySet().forEach(guarantee -> world.count(guarantee.text()));
        for (int i = 0; i < result.lostSessions(); i++) {
            world.count("session of a live holder lost");
        }
        world.judge(Check.GUARANTEES);
        Map<Guarantee, GuaranteeChecker.Violation> firsts = new EnumMap<>(Guarantee.class);
        result.violations().forEach(violation -> firsts.putIfAbsent(violation.guarantee(), violation));
        if (!firsts.isEmpty()) {
            throw new ViolationException(firsts.values() + (timers == null ? "" : " with " + timers));
        }
    }
}
