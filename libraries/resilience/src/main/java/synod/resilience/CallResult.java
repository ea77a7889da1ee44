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
        /** The service answered another call that asked for the same. */
        JOINED,
        /** An earlier call of the same request context received the value. */
        CACHED,
        /** The fallback supplied the value, because the call failed. */
        FALLBACK
    }

    /** Returns another value with the same origin and age. */
    <T> CallResult<T> with(T other) {
        return new CallResult<>(other, source, age, attempts);
    }

    /** Returns this answer for a caller that has joined the call. The value of a fallback stays marked as such. */
    CallResult<R> joined() {
        return source == Source.LIVE ? new CallResult<>(value, Source.JOINED, age, attempts) : this;
    }
}
