package synod.sim.world;

import java.util.SplittableRandom;

/**
 * The lasting speed of one disk. It adds to the times of the {@link FaultPlan}.
 *
 * @param stallPerMille the fsyncs that take {@code stallNanos}, per thousand
 */
public record DiskCondition(long shortestFsyncNanos, long longestFsyncNanos, int stallPerMille, long stallNanos) {
    public static final DiskCondition IDEAL = new DiskCondition(0, 0, 0, 0);

    long drawFsyncNanos(SplittableRandom random) {
        if (stallPerMille > 0 && random.nextInt(1_000) < stallPerMille) {
            return stallNanos;
        }
        return longestFsyncNanos == 0 ? 0 : random.nextLong(shortestFsyncNanos, longestFsyncNanos + 1);
    }
}
