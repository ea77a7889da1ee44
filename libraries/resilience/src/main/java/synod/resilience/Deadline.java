package synod.resilience;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Time limit for all calls that a thread makes. While a command runs its function, the timeout of the attempt is the deadline
 * of the commands inside it.
 */
final class Deadline {
    private static final ThreadLocal<@Nullable Deadline> CURRENT = new ThreadLocal<>();

    private final Environment environment;
    private final long atNanos;
    private final boolean isRetried;

    private Deadline(Environment environment, long atNanos, boolean isRetried) {
        this.environment = environment;
        this.atNanos = atNanos;
        this.isRetried = isRetried;
    }

    /** Returns the time that is left for the current task, or null if the thread has no deadline. */
    static @Nullable Duration remaining() {
        Deadline deadline = CURRENT.get();
        return deadline == null ? null : Duration.ofNanos(Math.max(0, deadline.remainingNanos()));
    }

    /** Returns the nanoseconds that are left, or {@code Long.MAX_VALUE} without a deadline. */
    static long currentNanos() {
        Deadline deadline = CURRENT.get();
        return deadline == null ? Long.MAX_VALUE : deadline.remainingNanos();
    }

    /** Returns true if a command around this code repeats it after an error. Then the code must not retry itself. */
    static boolean isRetriedOutside() {
        Deadline deadline = CURRENT.get();
        return deadline != null && deadline.isRetried;
    }

    /** Runs code with a deadline. An earlier deadline of the thread stays in force. */
    static <T> T call(Environment environment, long nanos, boolean isRetried, Callable<T> code) throws Exception {
        Deadline outer = CURRENT.get();
        long at = environment.nanoTime() + nanos;
        if (outer != null && outer.atNanos - at < 0) {
            at = outer.atNanos;
        }
        CURRENT.set(new Deadline(environment, at, isRetried || isRetriedOutside()));
        try {
            return code.call();
        } finally {
            if (outer == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(outer);
            }
        }
    }

    private long remainingNanos() {
        return atNanos - environment.nanoTime();
    }
}
