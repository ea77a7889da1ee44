package synod.resilience;

import org.jspecify.annotations.Nullable;

/**
 * Shared objects that each call of one command uses.
 *
 * @param isBlocking the work runs on the thread of the caller, so that no timer can end the attempt
 * @param hedges rule for second requests, or null if there are none
 */
record CommandParts<A, R>(
        CommandSettings settings,
        Environment environment,
        Work<A, R> work,
        boolean isBlocking,
        @Nullable Breaker breaker,
        RetryBudget budget,
        CallPermits permits,
        CommandStats stats,
        DeadlineRule deadlines,
        @Nullable GuardedFallback<A, R> fallback,
        @Nullable HedgeRule<A, R> hedges) {}
