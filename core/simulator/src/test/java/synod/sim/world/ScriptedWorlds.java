package synod.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.sim.host.SimServer;

/** Worlds of three voters with clients and all checkers, in which a script causes every fault. Server 1 may lose data. */
public final class ScriptedWorlds {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;

    private ScriptedWorlds() {}

    /** Returns a world whose servers take snapshots and trim their journals all the time. */
    public static World withTinyLimits(long seed, Workload... workloads) {
        return create(seed, true, workloads);
    }

    /** Returns a world whose servers keep a short run in one journal segment, and take a snapshot only on request. */
    public static World withRealLimits(long seed, Workload... workloads) {
        return create(seed, false, workloads);
    }

    private static World create(long seed, boolean isTiny, Workload... workloads) {
        List<Workload> all = new ArrayList<>(List.of(workloads));
        all.add(new Workload() {
            @Override
            public FaultPlan faults(FaultPlan drawn) {
                return FaultPlan.ofMachines(MILLISECOND, 1)
                        .without(Set.of(FaultPlan.Group.MESSAGES, FaultPlan.Group.SLOW_DISKS));
            }
        });
        return new World(new WorldSettings(3, 5, 0, 0, 100, true, isTiny), seed, null, all);
    }

    /** Ends the load. The sessions stay open. */
    public static void stopClients(World world) {
        world.clients().forEach(SimClient::stop);
    }

    /** Forms the ensemble, lets the clients write, and runs the script. Operators stay idle. Returns the first error, or null. */
    public static @Nullable String run(World world, Runnable script) {
        return world.run(() -> {
                    world.endFaults();
                    world.nodes().forEach(SimServer::start);
                    world.clients().forEach(SimClient::start);
                    world.form();
                    world.runUntil(world.now() + 2 * SECOND);
                    script.run();
                })
                .failure();
    }
}
