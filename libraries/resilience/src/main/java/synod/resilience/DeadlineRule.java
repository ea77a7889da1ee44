package synod.resilience;

import java.util.concurrent.TimeUnit;

/** Decides if an attempt can end before the deadline of its caller. */
final class DeadlineRule {
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Environment environment;
    private final CommandStats stats;

    /** Duration of the last answer; unlimited after a timeout. */
    private long neededNanos;

    private long nextProbeNanos;

    DeadlineRule(Environment environment, CommandStats stats) {
        this.environment = environment;
        this.stats = stats;
        this.nextProbeNanos = environment.nanoTime();
    }

    /** Returns true if most answers of the last minute took longer. */
    boolean isShort(long nanos) {
        return nanos < stats.usualNanos(50);
    }

    /**
     * Returns true if an attempt may start although its time is short. Calls that do not start cannot show that the service is fast
     * again. So one of them passes after each second without an answer, and all of them after an answer that was fast enough.
     */
    synchronized boolean mayTry(long nanos) {
        if (nanos >= neededNanos) {
            return true;
        }
        long now = environment.nanoTime();
        if (now - nextProbeNanos < 0) {
            return false;
        }
        nextProbeNanos = now + PROBE_NANOS;
        return true;
    }

    /** Records a finished attempt. */
    synchronized void record(CallOutcome outcome, long nanos) {
        if (outcome == CallOutcome.SUCCESS) {
            neededNanos = nanos;
            nextProbeNanos = environment.nanoTime() + PROBE_NANOS;
        } else if (outcome == CallOutcome.TIMEOUT) {
            neededNanos = Long.MAX_VALUE;
        }
    }
}
