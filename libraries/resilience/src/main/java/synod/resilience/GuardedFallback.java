package synod.resilience;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.resilience.CallResult.Source;
import synod.resilience.CommandStats.Counter;

/** Runs the fallback of a command. A fallback that hangs blocks only a few callers. */
final class GuardedFallback<A, R> {
    static final int MAX_CONCURRENT = 10;
    private static final int MAX_VALUES = 1_000;

    private final Environment environment;
    private final CommandStats stats;
    private final CallPermits permits;
    private final @Nullable Fallback<A, R> fallback;
    private final long maxAgeNanos;
    private final Map<A, Kept<R>> lastGood = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<A, Kept<R>> eldest) {
            return size() > MAX_VALUES;
        }
    };

    /**
     * Creates a fallback.
     *
     * @param fallback null to use only earlier answers
     * @param maxAge limit for the age of an earlier answer; zero to keep none
     */
    GuardedFallback(
            String name,
            Environment environment,
            CommandStats stats,
            @Nullable Fallback<A, R> fallback,
            Duration maxAge) {
        this.environment = environment;
        this.stats = stats;
        this.permits = new CallPermits(name + ".fallback", MAX_CONCURRENT, null);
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
    CallResult<R> recover(A argument, CommandException error) {
        if (!permits.tryTake(1)) {
            stats.count(Counter.FALLBACK_REJECTION);
            return null;
        }
        try {
            CallResult<R> result = value(argument, error);
            stats.count(result == null ? Counter.FALLBACK_FAILURE : Counter.FALLBACK_SUCCESS);
            return result;
        } catch (Exception e) {
            error.addSuppressed(e);
            stats.count(Counter.FALLBACK_FAILURE);
            return null;
        } finally {
            permits.giveBack();
        }
    }

    private @Nullable CallResult<R> value(A argument, CommandException error) throws Exception {
        Kept<R> kept;
        synchronized (lastGood) {
            kept = lastGood.get(argument);
        }
        long age = kept == null ? Long.MAX_VALUE : environment.nanoTime() - kept.atNanos();
        if (kept != null && age <= maxAgeNanos) {
            return new CallResult<>(kept.value(), Source.FALLBACK, Duration.ofNanos(age), error.attempts());
        }
        return fallback == null
                ? null
                : new CallResult<>(fallback.value(argument, error), Source.FALLBACK, Duration.ZERO, error.attempts());
    }
}
