package synod.resilience;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import synod.resilience.CallResult.Source;
import synod.resilience.CommandStats.Counter;

/** Runs the fallback of a command. A fallback that hangs blocks a limited number of callers. */
final class GuardedFallback<A, R> {
    private final Environment environment;
    private final CommandStats stats;
    private final CallPermits permits;
    private final @Nullable Fallback<A, R> fallback;
    private final long maxAgeNanos;
    private final int maxValues;
    private final Map<A, Kept<R>> lastGood = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<A, Kept<R>> eldest) {
            return size() > maxValues;
        }
    };

    /**
     * Creates a fallback.
     *
     * @param fallback null to use only earlier answers
     * @param maxAge limit for the age of an earlier answer; zero to keep none
     */
    GuardedFallback(
            Environment environment,
            CommandStats stats,
            @Nullable Fallback<A, R> fallback,
            Duration maxAge,
            int maxValues,
            int maxConcurrent) {
        this.environment = environment;
        this.stats = stats;
        this.permits = new CallPermits(maxConcurrent, null);
        this.maxValues = maxValues;
        this.fallback = fallback;
        this.maxAgeNanos = maxAge.toNanos();
    }

    private record Kept<R>(R value, long atNanos) {}

    void onSuccess(A argument, R value) {
        if (maxAgeNanos > 0) {
            synchronized (lastGood) {
                lastGood.put(argument, new Kept<>(value, environment.nanoTime()));
            }
        }
    }

    /** Returns the value for a failed call, or null if there is none. */
    @Nullable
    CallResult<R> recover(A argument, CommandException error, CallerContext context) {
        try {
            // An earlier answer cannot block, so it needs no permit.
            CallResult<R> result = kept(argument, error);
            if (result == null && fallback != null) {
                if (!permits.tryTake(1)) {
                    error.addSuppressed(new RejectedExecutionException("the fallback did not run, because "
                            + (int) permits.limit() + " calls are in it; see maxConcurrentFallbacks"));
                    stats.count(Counter.FALLBACK_REJECTION);
                    return null;
                }
                try {
                    R value = context.call(() -> fallback.value(argument, error));
                    result = new CallResult<>(value, Source.FALLBACK, Duration.ZERO, error.attempts());
                } finally {
                    permits.giveBack();
                }
            }
            stats.count(result == null ? Counter.FALLBACK_FAILURE : Counter.FALLBACK_SUCCESS);
            return result;
        } catch (Exception e) {
            // A fallback may rethrow the error, which cannot suppress itself.
            if (!e.equals(error)) {
                error.addSuppressed(e);
            }
            stats.count(Counter.FALLBACK_FAILURE);
            return null;
        }
    }

    private @Nullable CallResult<R> kept(A argument, CommandException error) {
        Kept<R> kept;
        synchronized (lastGood) {
            kept = lastGood.get(argument);
        }
        long age = kept == null ? Long.MAX_VALUE : environment.nanoTime() - kept.atNanos();
        if (kept != null && age <= maxAgeNanos) {
            return new CallResult<>(kept.value(), Source.FALLBACK, Duration.ofNanos(age), error.attempts());
        }
        return null;
    }
}
