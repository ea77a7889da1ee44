package synod.sim.world.migration;

import java.util.SplittableRandom;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;

/** Servers crash during the first election of their ensemble, and during its first synchronization. It must form in spite of that. */
public final class FirstElectionWorkload implements Workload {
    private static final long ROUND_NANOS = 300_000_000L;

    private final SplittableRandom random;

    /** Creates the faults of a seed. */
    public FirstElectionWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0xf125L);
    }

    @Override
    public void onStarted(World world) {
        world.withGoodDisks(() -> crash(world));
    }

    private void crash(World world) {
        for (int round = random.nextInt(4); round >= 0; round--) {
            world.count("crashes in the first election");
            world.nodes().forEach(server -> server.crashAfter(1 + random.nextInt(40)));
            world.runUntil(world.now() + random.nextLong(ROUND_NANOS));
            for (SimServer server : world.nodes()) {
                if (random.nextBoolean()) {
                    server.crashHere();
                }
                server.start();
            }
        }
        for (SimServer server : world.nodes()) {
            server.crashAfter(Long.MAX_VALUE);
            server.start();
        }
    }
}
