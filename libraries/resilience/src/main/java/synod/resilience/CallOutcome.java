package synod.resilience;

/**
 * Outcome of a call. Each call has exactly one.
 *
 * <p>The circuit breaker counts {@link #SUCCESS}, {@link #FAILURE} and {@link #TIMEOUT}. An idempotent command retries after {@link
 * #FAILURE}, {@link #TIMEOUT} and {@link #REFUSED}. A timeout that the code throws, such as {@code HttpTimeoutException}, is a {@link
 * #TIMEOUT} too.
 *
 * <p>Each kind of refusal ends by itself when the service is healthy again:
 *
 * <ul>
 *   <li>{@link #SHORT_CIRCUITED}: with the default settings, the breaker sends probes after at most 36 seconds.
 *   <li>{@link #EXPIRED}: one call passes after each second without an answer. All calls pass after an answer that was fast enough.
 *   <li>{@link #REJECTED}: code that still blocks 30 seconds after its timeout loses its permit. A command gives up at most 1,000
 *       threads in this way.
 * </ul>
 */
public enum CallOutcome {
    /** The service answered. An answer such as "not found" is also a success. */
    SUCCESS,
    /** The caller made a mistake, such as an invalid argument. The service is healthy. */
    BAD_REQUEST,
    /** The call failed, or the connection was lost. */
    FAILURE,
    /** No answer arrived in time. The service may have executed the request nevertheless. */
    TIMEOUT,
    /** The service was too busy and did not execute the request. */
    REFUSED,
    /** Too many calls of this process were in progress. */
    REJECTED,
    /** The circuit breaker was open. */
    SHORT_CIRCUITED,
    /** The timeout of a command around this one left too little time for an attempt. */
    EXPIRED,
    /** The caller gave up, or another attempt was faster. */
    CANCELLED;

    /** Returns true if the circuit breaker counts this outcome. */
    boolean isCounted() {
        return this == SUCCESS || isFailed();
    }

    boolean isFailed() {
        return this == FAILURE || this == TIMEOUT;
    }

    /** Returns true if another attempt may succeed. */
    boolean isRetryable() {
        return isFailed() || this == REFUSED;
    }
}
