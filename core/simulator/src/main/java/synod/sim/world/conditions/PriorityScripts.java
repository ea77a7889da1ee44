package synod.sim.world.conditions;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Member;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.ServerList;
import synod.sim.host.LinkCondition;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.DiskCondition;
import synod.sim.world.FaultPlan;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.zookeeper.KeyWorkload;
import synod.sim.world.zookeeper.SessionWorkload;

/**
 * Three zones with the leader priorities 2, 1 and 0, and a client that writes. The seed decides which server is in which zone. Each
 * script returns the first violation, or null. The steady time is shorter than a server's, so that minutes pass in fewer steps.
 */
public final class PriorityScripts {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final long STEADY = 6 * SECOND;

    /** The wait of a voter that was slow or has flapped. */
    private static final long LONG = 10 * STEADY;

    private static final long MARGIN = 10 * SECOND;

    private final World world;
    private final SimServer main;
    private final SimServer second;
    private final SimServer tie;
    private long mainFsyncNanos;

    private PriorityScripts(long seed) {
        int first = Math.floorMod(seed, 3);
        Workload calm = new Workload() {
            @Override
            public FaultPlan faults(FaultPlan drawn) {
                return FaultPlan.ofMachines(MILLISECOND, 1)
                        .without(Set.of(FaultPlan.Group.MESSAGES, FaultPlan.Group.SLOW_DISKS));
            }
        };
        PriorityChecker checker =
                new PriorityChecker(id -> 2 - Math.floorMod(id.value() - 1 - first, 3), STEADY).withSteadyLeaders();
        this.world = new World(
                new WorldSettings(3, 0, 0, 0, 1, true, false),
                seed,
                null,
                List.of(new SessionWorkload(), calm, checker));
        this.main = world.nodes().get(first);
        this.second = world.nodes().get((first + 1) % 3);
        this.tie = world.nodes().get((first + 2) % 3);
    }

    private static @Nullable String run(long seed, Consumer<PriorityScripts> script) {
        PriorityScripts zones = new PriorityScripts(seed);
        return zones.world
                .run(() -> {
                    zones.begin(seed);
                    script.accept(zones);
                })
                .failure();
    }

    private void begin(long seed) {
        world.endFaults();
        world.nodes().forEach(SimServer::start);
        world.form();
        reportDisks();
        SteadyClient client = new SteadyClient(world, tie, 8, new SplittableRandom(seed));
        await("the first write", MARGIN, client::isWriting);
        client.reset();
        await("the first leadership of main", STEADY + MARGIN, () -> main.isLeading() && tieKnowsPriority(2));
        hold("main leads", LONG + MARGIN, main::isLeading);
        require("the client keeps its connection", client.disconnects() == 0 && client.isWriting());
    }

    /** Does what the host of a server does every second. */
    private void reportDisks() {
        for (SimServer node : world.nodes()) {
            long micros = Math.max(MILLISECOND, node.equals(main) ? mainFsyncNanos : 0) / 1_000;
            node.input(replica -> replica.reports().onOwn(node.clock(), false, micros, 0, 0));
        }
        world.timeline().after(SECOND, this::reportDisks);
    }

    /** The second zone takes over from the first, and the leadership returns. An election does not need the preferred voter. */
    public static @Nullable String failover(long seed) {
        return run(seed, zones -> {
            zones.stop(zones.main);
            zones.await("the election of the second zone", 2 * SECOND, zones.second::isLeading);
            zones.restart(zones.main);
            zones.await("the return to main", STEADY + MARGIN, zones.main::isLeading);
            zones.stop(zones.main);
            zones.stop(zones.second);
            zones.restart(zones.second);
            zones.await("an election", MARGIN, () -> zones.tie.isLeading() || zones.second.isLeading());
        });
    }

    /** The tie-breaker leads while the second zone is down and the first one stops. */
    public static @Nullable String onlyTieCanLead(long seed) {
        return run(seed, zones -> {
            zones.stop(zones.second);
            zones.hold("main leads", 2 * SECOND, zones.main::isLeading);
            zones.main.input(replica -> replica.handOver());
            zones.await("the election of the tie-breaker", 2 * SECOND, zones.tie::isLeading);
            zones.hold("a server that stops does not lead again", STEADY + MARGIN, zones.tie::isLeading);
        });
    }

    /** The preferred server crashes again and again, each time after it has run for longer than the steady time. */
    public static @Nullable String flapping(long seed) {
        return run(seed, zones -> {
            int before = zones.world.countOf(PriorityChecker.TRANSFER);
            for (int round = 0; round < 5; round++) {
                zones.stop(zones.main);
                zones.world.runUntil(zones.world.now() + 2 * SECOND);
                zones.restart(zones.main);
                zones.world.runUntil(zones.world.now() + STEADY + MARGIN);
            }
            zones.require("one transfer", zones.world.countOf(PriorityChecker.TRANSFER) == before + 1);
            zones.await("the return to main", LONG, zones.main::isLeading);
        });
    }

    /** The disk of the preferred server becomes slow, and stays so after a restart has made it forget that. */
    public static @Nullable String slowDisk(long seed) {
        return run(seed, zones -> {
            zones.setMainDisk(400 * MILLISECOND);
            zones.await("the transfer away from a slow disk", MARGIN, () -> !zones.main.isLeading());
            zones.stop(zones.main);
            zones.restart(zones.main);
            zones.staysAwayUntil(() -> zones.setMainDisk(0));
        });
    }

    /** The links of the preferred server stall, and are slow from then on. */
    public static @Nullable String slowLink(long seed) {
        return run(seed, zones -> {
            zones.setMainLinks(400 * MILLISECOND);
            zones.world.network().hold(zones.main.id, 4 * SECOND);
            zones.await("a failover", MARGIN, () -> zones.second.isLeading() || zones.tie.isLeading());
            zones.world.runUntil(zones.world.now() + 5 * SECOND);
            zones.staysAwayUntil(() -> zones.setMainLinks(0));
        });
    }

    private void staysAwayUntil(Runnable repair) {
        hold("a slow server does not lead", LONG + 2 * MARGIN, () -> !main.isLeading());
        require("a failover does not prefer a slow server", tieKnowsPriority(0));
        repair.run();
        hold("a repaired server waits", LONG - MARGIN, () -> !main.isLeading());
        await("the return to main", 3 * MARGIN, main::isLeading);
    }

    /** An operator chooses the tie-breaker. That outlasts a change of the members, and ends with a crash. */
    public static @Nullable String operatorTransfer(long seed) {
        return run(seed, zones -> {
            zones.second.input(replica -> replica.members().transferLeadership(zones.second.clock(), zones.tie.id));
            zones.await("the transfer", 2 * SECOND, zones.tie::isLeading);
            zones.reconfigure();
            zones.require("the priorities survive a reconfig", zones.tieKnowsPriority(2));
            zones.hold("an operator's transfer lasts", LONG + MARGIN, zones.tie::isLeading);
            zones.stop(zones.tie);
            zones.await("the election of main", 2 * SECOND, zones.main::isLeading);
        });
    }

    /** An operator's transfer fails, and another voter takes over soon afterwards. Nobody has chosen that one. */
    public static @Nullable String failedOperatorTransfer(long seed) {
        return run(seed, zones -> {
            zones.stop(zones.tie);
            zones.main.input(replica -> replica.members().transferLeadership(zones.main.clock(), zones.tie.id));
            zones.world.runUntil(zones.world.now() + 3 * SECOND);
            zones.restart(zones.tie);
            zones.await("the return of the tie-breaker", 5 * SECOND, zones.tie::isServing);
            // A leader steps down for a successor that has all slots, even if that one is gone.
            zones.stop(zones.main);
            zones.await("the election of the second zone", 2 * SECOND, zones.second::isLeading);
            zones.restart(zones.main);
            zones.await("the return to main", STEADY + MARGIN, zones.main::isLeading);
        });
    }

    /** Runs random faults and clients in a world with random priorities. */
    public static WorldResult underFaults(long seed) {
        SplittableRandom random = new SplittableRandom(seed ^ 0x9510517L);
        int[] priorities = random.ints(16, 0, 3).toArray();
        PriorityChecker checker = new PriorityChecker(id -> priorities[id.value()], SECOND / 2);
        return new World(WorldSettings.usual(), seed, null, List.of(new SessionWorkload(), new KeyWorkload(), checker))
                .run();
    }

    private void reconfigure() {
        List<MemberChanges.Outcome> outcomes = new ArrayList<>();
        second.input(
                replica -> replica.members().begin(second.clock(), ServerList.of(replica.membership()), outcomes::add));
        await("the end of a reconfig", MARGIN, () -> outcomes.contains(MemberChanges.Outcome.DONE));
    }

    private boolean tieKnowsPriority(int priority) {
        return Objects.requireNonNull(tie.replica()).membership().voters().contains(new Member(main.id, priority));
    }

    private void setMainDisk(long fsyncNanos) {
        mainFsyncNanos = fsyncNanos;
        world.setDisk(main, new DiskCondition(fsyncNanos, fsyncNanos, 0, 0));
    }

    private void setMainLinks(long delayNanos) {
        List.of(second, tie)
                .forEach(other -> world.network().setLink(main.id, other.id, new LinkCondition(delayNanos, 0, 0)));
    }

    private void stop(SimServer node) {
        node.keepDown(true);
        node.crashHere();
    }

    private void restart(SimServer node) {
        node.keepDown(false);
        node.start();
    }

    private void await(String what, long limitNanos, BooleanSupplier condition) {
        long end = world.now() + limitNanos;
        while (!condition.getAsBoolean()) {
            require(what, world.now() < end);
            world.runUntil(world.now() + 20 * MILLISECOND);
        }
    }

    private void hold(String what, long nanos, BooleanSupplier condition) {
        for (long end = world.now() + nanos; world.now() < end; world.runUntil(world.now() + 20 * MILLISECOND)) {
            require(what, condition.getAsBoolean());
        }
    }

    private void require(String what, boolean holds) {
        if (!holds) {
            throw new ViolationException("expected: " + what);
        }
    }
}
