package synod.sim.world.locks;

import java.util.SplittableRandom;
import synod.locking.Pending;
import synod.sim.world.Workload;
import synod.sim.world.World;

/** A client of the lock service makes changes, and finds them in the lists of the master; see {@link LockListingRound}. */
public final class LockListingWorkload implements Workload {
    /** A round that fails leaves its nodes behind. */
    private static final int MAX_ROUNDS = 10;

    private final SplittableRandom random;
    private int rounds;

    public LockListingWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0x1157edL);
    }

    @Override
    public void onFormed(World world) {
        new LockProcess(world, random, false)
                .run(client -> client.repeat(
                        2_000,
                        () -> rounds < MAX_ROUNDS
                                ? new LockListingRound(world, client, "/listed" + rounds++).run()
                                : Pending.done()));
    }

    @Override
    public void onFaultsEnded(World world) {
        rounds = MAX_ROUNDS;
    }
}
