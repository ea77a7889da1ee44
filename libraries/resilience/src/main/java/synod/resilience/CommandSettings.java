package synod.resilience;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Settings of one command.
 *
 * @param group name of the service; its commands share a retry budget
 * @param breaker settings of the circuit breaker, or null if calls pass without one
 * @param timeout time limit for one attempt
 * @param slowAfter duration from which the breaker counts an attempt as slow
 * @param isWrite the command is marked as one that changes data
 * @param isIdempotent the command may run twice
 * @param hasThreads each attempt runs on a thread of its own
 * @param maxConcurrent limit for the attempts in progress
 * @param maxFallbacks limit for the fallbacks in progress
 * @param maxAttempts limit for the attempts of one call
 * @param isNotExecuted accepts the errors that prove that the request had no effect
 */
record CommandSettings(
        String name,
        String group,
        @Nullable BreakerSettings breaker,
        Duration timeout,
        Duration slowAfter,
        boolean isWrite,
        boolean isIdempotent,
        boolean hasThreads,
        int maxConcurrent,
        int maxFallbacks,
        int maxAttempts,
        Predicate<Throwable> isNotExecuted,
        List<ContextPropagator> propagators) {
    /** Returns true unless the application has declared a read. A command without any mark may be a payment. */
    boolean mayWrite() {
        return isWrite || !isIdempotent;
    }
}
