package synod.sim.world;

import java.util.SplittableRandom;

/** The clocks of a simulated node: a monotonic one that drifts, and a wall clock that can jump. */
final class DriftingClock {
    private final World world;
    private final double speed;
    private long wallOffsetMillis;

    DriftingClock(World world, SplittableRandom random) {
        this.world = world;
        int drift = world.plan().driftPerMille();
        this.speed = 1 + (drift == 0 ? 0 : (random.nextInt(2 * drift + 1) - drift) / 2_000.0);
    }

    long nanos() {
        return (long) (world.now() * speed) + 1;
    }

    /** Returns the time of the world that passes until this clock shows a deadline. */
    long nanosUntil(long deadline) {
        return Math.max(0, (long) ((deadline - nanos()) / speed) + 1);
    }

    long wallMillis() {
        return 1_700_000_000_000L + world.now() / 1_000_000L + wallOffsetMillis;
    }

    void jumpWall(long millis) {
        wallOffsetMillis = millis;
    }
}
