package synod.resilience;

import java.time.Duration;

/**
 * Answer of a command.
 *
 * @param source origin of the value
 * @param age time since the service returned the value; zero for a new answer
 * @param attempts number of attempts that reached the service for this call
 */
public record CallResult<R>(R value, Source source, Duration age, int attempts) {
    /** Origin of a value. */
    public enum Source {
        /** The service answered this call. */
        LIVE,
        /** The fallback supplied the value, because the call failed. */
        FALLBACK
    }
}
