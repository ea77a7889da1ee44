package synod.resilience;

import org.jspecify.annotations.Nullable;

/**
 * Shared objects that each call of one command uses.
 *
 * @param isBlocking the work runs on the thread of the caller, so that no timer can end the attempt
 * @param hedges rule for second requests, or null if there are none
 * @param shared calls that equal reads can join, or null if each read makes its own call
 * @param versions rule against old answers, or null if answers have no version
 * @param isCached answers are kept in the {@link RequestContext}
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
        @Nullable HedgeRule<A, R> hedges,
        @Nullable SharedCalls<A, R> shared,
        @Nullable VersionRule<R> versions,
        boolean isCached) {}
