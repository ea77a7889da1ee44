package synod.sim.world.overload;

import java.util.SplittableRandom;
import synod.replica.port.RequestMemory;
import synod.replica.port.ThrottleSettings;
import synod.sim.host.HostLimits;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * Gives each start of each server little memory for requests, a throttle, and a small disk for the journal. Clients may have to wait
 * or to reconnect, but the checks of all other workloads still apply.
 */
public final class SmallHostWorkload implements Workload {
    /** The longest request besides its value: a multi, or the watches that a client sets again. */
    private static final int REQUEST_BYTES = 2_000;

    /** Most creates are longer, and reads are shorter. */
    private static final int SMALL_BYTES = 64;

    private final SplittableRandom random;
    private int maxFrameBytes;

    public SmallHostWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0x5a11L);
    }

    @Override
    public void onCreated(World world) {
        maxFrameBytes = REQUEST_BYTES + world.workloads.longestValueBytes();
    }

    @Override
    public HostLimits limits(SimServer node, HostLimits usual) {
        boolean limitsLarge = random.nextInt(4) == 0;
        ThrottleSettings throttle = new ThrottleSettings(
                limitsLarge ? SMALL_BYTES : -1,
                4L * maxFrameBytes,
                random.nextBoolean() ? 0 : 2 << random.nextInt(5),
                random.nextBoolean() ? 0 : 10 << random.nextInt(6),
                random.nextBoolean(),
                random.nextInt(4) > 0
                        ? ThrottleSettings.Connects.free()
                        : new ThrottleSettings.Connects(4, 20, 1, 100, 0.02, 0.1, 0.5, 2, 1));
        return new HostLimits(
                new RequestMemory.Sizes(500L << random.nextInt(6), maxFrameBytes, SMALL_BYTES),
                throttle,
                random.nextBoolean() ? Long.MAX_VALUE : 100L << random.nextInt(5));
    }
}
