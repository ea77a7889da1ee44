package synod.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The end of a wait, on the clock of {@link System#nanoTime}. */
record Deadline(long startNanos, long timeoutNanos) {
    /** Returns a deadline from now. A timeout of centuries does not overflow. */
    static Deadline after(Duration timeout) {
        return new Deadline(System.nanoTime(), TimeUnit.NANOSECONDS.convert(timeout));
    }

    /** Returns the timeout, if it is positive. */
    static Duration requirePositive(String name, Duration timeout) {
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException(name + " must be positive: " + timeout);
        }
        return timeout;
    }

    /** Returns true for a timeout of centuries, which needs no timer. */
    boolean isNever() {
        return timeoutNanos == Long.MAX_VALUE;
    }

    long leftNanos() {
        return timeoutNanos - (System.nanoTime() - startNanos);
    }

    long timeoutMillis() {
        return TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
    }
}
