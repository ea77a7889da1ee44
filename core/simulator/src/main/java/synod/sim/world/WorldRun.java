package synod.sim.world;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.replica.ReplicaSettings;

/** Runs simulations of complete servers. */
public final class WorldRun {
    private WorldRun() {}

    /**
     * Runs one simulation.
     *
     * @param trace receives one line for each event, in order; null for none
     */
    public static WorldResult run(WorldSettings settings, long seed, @Nullable Consumer<String> trace) {
        return new World(settings, seed, trace, WorldVariant.USUAL).run();
    }

    /** Runs one simulation whose servers have no flow control. */
    public static WorldResult runWithoutFlowControl(WorldSettings settings, long seed) {
        WorldVariant variant = new WorldVariant() {
            @Override
            public ReplicaSettings settings(SimNode node, ReplicaSettings usual) {
                return usual.withFlow(usual.flow().with(false));
            }
        };
        return new World(settings, seed, null, variant).run();
    }
}
