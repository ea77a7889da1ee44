package synod.resilience;

import java.util.concurrent.TimeUnit;

/**
 * Limits the retries of all commands of one service. Without a limit, retries multiply the load of a service that is
 * overloaded already.
 *
 * <p>In any 10 seconds, one retry is allowed for every 10 calls. One further retry per second is free, so that rare calls can
 * be repeated. Commands have such a budget already. Create one only for a client with its own loop of retries. Thread-safe.
 */
public final class RetryBudget {
    private static final int CALLS_PER_RETRY = 10;
    private static final int CALLS = 0;
    private static final int RETRIES = 1;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int WINDOW_SECONDS = 10;

    private final Environment environment;
    private final RollingCounts counts;
    private long nextFreeNanos;
    private int maxSaved = 1;

    /** Creates a budget that has only the free retry of this second. */
    public RetryBudget(Environment environment) {
        this.environment = environment;
        this.counts = new RollingCounts(environment.nanoTime(), SECOND, WINDOW_SECONDS, 2);
        this.nextFreeNanos = environment.nanoTime();
    }

    /** Lets unused free retries add up to this number, and starts with all of them. */
    synchronized void saveUpTo(int retries) {
        maxSaved = retries;
        nextFreeNanos = environment.nanoTime() - (retries - 1) * SECOND;
    }

    /** Counts the first attempt of a call. */
    public synchronized void onCall() {
        counts.add(environment.nanoTime(), CALLS, 1);
    }

    /** Pays for one retry. Returns false if the budget is empty. */
    public synchronized boolean tryTake() {
        long now = environment.nanoTime();
        if (left() >= 1) {
            counts.add(now, RETRIES, 1);
            return true;
        }
        if (now - nextFreeNanos >= 0) {
            nextFreeNanos = now - Math.min(now - nextFreeNanos, (maxSaved - 1) * SECOND) + SECOND;
            return true;
        }
        return false;
    }

    /** Returns the number of retries that the calls of the window have earned and not used. */
    synchronized double left() {
        long[] totals = counts.totals(environment.nanoTime());
        return Math.max(0, (double) totals[CALLS] / CALLS_PER_RETRY - totals[RETRIES]);
    }
}
