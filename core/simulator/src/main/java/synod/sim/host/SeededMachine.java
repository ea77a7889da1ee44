package synod.sim.host;

import java.util.SplittableRandom;
import synod.sim.disk.Chance;
import synod.sim.disk.SimDisk;

/** Machine with a clock that drifts, and short random delays. A subclass adds the faults of its simulation. */
public abstract class SeededMachine implements Machine {
    private static final long MICROSECOND = 1_000L;
    private static final long FIRST_MILLIS = 1_700_000_000_000L;

    private final Timeline timeline;
    private final SplittableRandom random;
    private final SplittableRandom diskRandom;
    private final double speed;

    /** @param driftPerMille the maximum difference in speed between two clocks, per thousand */
    protected SeededMachine(Timeline timeline, SplittableRandom random, int driftPerMille) {
        this.timeline = timeline;
        this.random = random;
        this.diskRandom = random.split();
        this.speed = 1 + (driftPerMille == 0 ? 0 : (random.nextInt(2 * driftPerMille + 1) - driftPerMille) / 2_000.0);
    }

    @Override
    public long nanos() {
        return (long) (timeline.now() * speed) + 1;
    }

    @Override
    public long nanosUntil(long deadline) {
        return Math.max(0, (long) ((deadline - nanos()) / speed) + 1);
    }

    @Override
    public long wallMillis() {
        return FIRST_MILLIS + timeline.now() / 1_000_000L;
    }

    @Override
    public long coin() {
        return random.nextLong();
    }

    @Override
    public SimDisk newDisk() {
        return new SimDisk(Chance.of(diskRandom));
    }

    @Override
    public long wakeUpNanos() {
        return random.nextLong(200 * MICROSECOND) + MICROSECOND;
    }

    @Override
    public long blockNanos() {
        return random.nextLong(500 * MICROSECOND);
    }
}
