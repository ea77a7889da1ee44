package synod.resilience;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides when a read that is late goes to a second server as well. */
final class HedgeRule<A, R> {
    private static final double LATE_PERCENTILE = 95;
    private static final long MIN_DELAY = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int CALLS_PER_HEDGE = 20;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int CALLS = 0;
    private static final int HEDGES = 1;

    private final Environment environment;
    private final CommandStats stats;
    private final @Nullable Breaker breaker;
    private final RollingCounts counts;
    private final Work<A, R> otherServer;

    HedgeRule(Environment environment, CommandStats stats, @Nullable Breaker breaker, Work<A, R> otherServer) {
        this.environment = environment;
        this.stats = stats;
        this.breaker = breaker;
        this.otherServer = otherServer;
        this.counts = new RollingCounts(environment.nanoTime(), SECOND, CommandStats.WINDOW_SECONDS, 2);
    }

    Work<A, R> otherServer() {
        return otherServer;
    }

    /** Returns the time after which a call is late, or -1 if the usual latency is not known yet. */
    long delayNanos() {
        synchronized (counts) {
            counts.add(environment.nanoTime(), CALLS, 1);
        }
        long late = stats.usualNanos(LATE_PERCENTILE);
        // The percentile can be up to 4 percent too low.
        return late == 0 ? -1 : Math.max(MIN_DELAY, late + late / 25);
    }

    /** Allows one second request. At most 5 percent of the calls get one, and none while the service recovers. */
    boolean tryTake() {
        if (breaker != null && breaker.state() != BreakerState.CLOSED) {
            return false;
        }
        synchronized (counts) {
            long now = environment.nanoTime();
            if ((counts.total(now, HEDGES) + 1) * CALLS_PER_HEDGE > counts.total(now, CALLS)) {
                return false;
            }
            counts.add(now, HEDGES, 1);
            return true;
        }
    }
}
