package synod.sim.world.zookeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.replica.ReplicaSettings;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;

/** Runs simulations of complete servers whose clients use keys, watches and sessions. */
public final class WorldRun {
    private WorldRun() {}

    /**
     * Runs one simulation.
     *
     * @param more further workloads
     * @param trace receives one line for each event, in order; null for none
     */
    public static WorldResult run(
            WorldSettings settings, long seed, @Nullable Consumer<String> trace, Workload... more) {
        List<Workload> workloads =
                new ArrayList<>(List.of(new KeyWorkload(), new SessionWorkload(), new WatchWorkload(false)));
        workloads.addAll(List.of(more));
        return new World(settings, seed, trace, workloads).run();
    }

    /** Runs one simulation whose servers have no flow control. */
    public static WorldResult runWithoutFlowControl(WorldSettings settings, long seed) {
        Workload variant = new Workload() {
            @Override
            public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
                return usual.withFlow(usual.flow().with(false));
            }
        };
        return run(settings, seed, null, variant);
    }
}
