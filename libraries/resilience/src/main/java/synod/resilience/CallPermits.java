package synod.resilience;

import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Limits the calls of one command that are in progress at the same time. A call that finds no permit does not wait. */
final class CallPermits {
    private final Bulkhead bulkhead;
    private final int max;
    private final @Nullable AdaptiveLimit adaptive;
    private volatile boolean wasRefused;
    private volatile long refusedNanos;

    CallPermits(String name, int max, @Nullable AdaptiveLimit adaptive) {
        this.max = max;
        this.adaptive = adaptive;
        this.bulkhead = Bulkhead.of(
                name,
                BulkheadConfig.custom()
                        .maxConcurrentCalls(max)
                        .maxWaitDuration(Duration.ZERO)
                        .writableStackTraceEnabled(false)
                        .build());
    }

    /** Takes a permit, unless the calls in progress use up the given share of all permits. */
    boolean tryTake(double share) {
        if (!bulkhead.tryAcquirePermission()) {
            return false;
        }
        if (running() > Math.ceil(limit() * share)) {
            bulkhead.releasePermission();
            return false;
        }
        return true;
    }

    void giveBack() {
        bulkhead.releasePermission();
    }

    int running() {
        return max - bulkhead.getMetrics().getAvailableConcurrentCalls();
    }

    double limit() {
        return adaptive == null ? max : Math.min(max, adaptive.limit());
    }

    /** Reports a finished attempt, before its permit is returned. */
    void record(long now, long nanos, CallOutcome outcome) {
        if (outcome == CallOutcome.REFUSED) {
            refusedNanos = now;
            wasRefused = true;
        }
        if (adaptive != null) {
            adaptive.record(now, nanos, outcome, running());
        }
    }

    /** Returns true if the service refused a call, or an adaptive limit fell, in the last 10 seconds. */
    boolean isServiceBusy(long now) {
        return (wasRefused && now - refusedNanos < AdaptiveLimit.CALM_AFTER)
                || (adaptive != null && adaptive.hasFallen(now));
    }
}
