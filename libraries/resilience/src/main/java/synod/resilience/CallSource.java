package synod.resilience;

import org.jspecify.annotations.Nullable;

/**
 * A command or a retry policy, as its metrics see it.
 *
 * @param permits null if the attempts run in another library, which neither reports their start nor lets us limit them
 */
record CallSource(
        String name,
        String service,
        CommandStats stats,
        RetryBudget budget,
        @Nullable Breaker breaker,
        @Nullable CallPermits permits) {}
