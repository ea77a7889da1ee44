package synod.resilience;

import java.time.Duration;
import java.util.Objects;

/** Tells a command that the service was too busy, and certainly did not execute the request. */
public class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Duration retryAfter;

    /** Creates an exception. No retry starts before {@code retryAfter} has passed, and none at all if it is above 30 seconds. */
    public RefusedException(String message, Duration retryAfter) {
        super(message);
        this.retryAfter = Objects.requireNonNull(retryAfter);
    }

    /** Returns the time during which the service does not want a retry. */
    public Duration retryAfter() {
        return retryAfter;
    }
}
