package synod.sim.world.zookeeper;

import synod.sim.world.SimClient;
import synod.sim.world.Workload;
import synod.sim.world.World;

/** A client saves a subtree, damages it and restores it; see {@link RestoreRound}. */
public final class RestoreWorkload implements Workload {
    private static final int MAX_ROUNDS = 8;
    private static final long PAUSE_NANOS = 1_000_000_000L;

    private int rounds;
    private long nextNanos;

    @Override
    public void onCreated(World world) {
        SimClient client = world.clients().get(0);
        client.script().offer(3, (key, value) -> {
            if (rounds < MAX_ROUNDS && world.now() >= nextNanos) {
                nextNanos = world.now() + PAUSE_NANOS;
                new RestoreRound(world, client, "/undo" + rounds++).start();
            }
        });
    }

    @Override
    public void onFaultsEnded(World world) {
        rounds = MAX_ROUNDS;
    }
}
