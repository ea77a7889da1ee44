package synod.sim.world.upgrade;

import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.replica.ReplicaSettings;
import synod.replica.Services;
import synod.sim.world.CounterClient;
import synod.sim.world.CounterService;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.zookeeper.WorldRun;

/** A rolling upgrade with clients of the {@link CounterService}, whose commands change their meaning at the newest level. */
public final class MixedLevelWorld implements Workload {

    private static final long SECOND = 1_000_000_000L;
    private static final int CLIENTS = 3;

    private final SplittableRandom random;

    private MixedLevelWorld(SplittableRandom random) {
        this.random = random;
    }

    /** Runs the world of a seed. */
    public static WorldResult run(long seed, @Nullable Consumer<String> trace) {
        WorldSettings settings = new WorldSettings(0, 2, 25 * SECOND, 60 * SECOND, 30, true, true);
        SplittableRandom random = new SplittableRandom(seed ^ 0x1e7e15L);
        return WorldRun.run(settings, seed, trace, new MixedLevelWorld(random), new UpgradeWorkload(random));
    }

    @Override
    public Services services(ReplicaSettings settings, Services usual) {
        return new Services(settings.zookeeper()).with(new CounterService());
    }

    @Override
    public void onFormed(World world) {
        Set<Long> numbers = CounterClient.noNumbers();
        for (int i = 0; i < CLIENTS; i++) {
            new CounterClient(world, random.split(), numbers).send();
        }
    }
}
