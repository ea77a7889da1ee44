package synod.resilience;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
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
    private final List<KeyedPropagator> contexts;
    private final Map<AnswerKey, Kept<R>> lastGood = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<AnswerKey, Kept<R>> eldest) {
            return size() > maxValues;
        }
    };

    /**
     * Creates a fallback.
     *
     * @param fallback null to use only earlier answers
     * @param maxAge limit for the age of an earlier answer; zero to keep none
     * @param contexts tell which callers may get an earlier answer
     */
    GuardedFallback(
            Environment environment,
            CommandStats stats,
            @Nullable Fallback<A, R> fallback,
            Duration maxAge,
            int maxValues,
            List<KeyedPropagator> contexts,
            int maxConcurrent) {
        this.environment = environment;
        this.stats = stats;
        this.permits = new CallPermits(maxConcurrent, null);
        this.maxValues = maxValues;
        this.contexts = contexts;
        this.fallback = fallback;
        this.maxAgeNanos = maxAge.toNanos();
    }

    private record Kept<R>(R value, long atNanos) {}

    /** Returns the key of a call of this thread, or null if the command keeps no answers. */
    @Nullable
    AnswerKey keyOf(A argument) {
        return maxAgeNanos > 0 ? AnswerKey.of(argument, contexts) : null;
    }

    void onSuccess(@Nullable AnswerKey key, R value) {
        if (key != null && key.vagueContext() == null) {
            synchronized (lastGood) {
                lastGood.put(key, new Kept<>(value, environment.nanoTime()));
            }
        }
    }

    /** Returns the value for a failed call, or null if there is none. */
    @Nullable
    CallResult<R> recover(A argument, @Nullable AnswerKey key, CommandException error, CallerContext context) {
        try {
            // An earlier answer cannot block, so it needs no permit.
            CallResult<R> result = key == null ? null : kept(key, error);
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
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            // A fallback may rethrow the error, which cannot suppress itself.
            if (!e.equals(error)) {
                error.addSuppressed(e);
            }
            stats.count(Counter.FALLBACK_FAILURE);
            return null;
        }
    }

    private @Nullable CallResult<R> kept(AnswerKey key, CommandException error) {
        Class<?> vague = key.vagueContext();
        if (vague != null) {
            error.addSuppressed(new IllegalStateException("the command keeps no last good answer for a context of "
                    + vague + ", which has no equals; see ContextPropagator.keyedBy"));
            return null;
        }
        Kept<R> kept;
        synchronized (lastGood) {
            kept = lastGood.get(key);
        }
        long age = kept == null ? Long.MAX_VALUE : environment.nanoTime() - kept.atNanos();
        if (kept != null && age <= maxAgeNanos) {
            return new CallResult<>(kept.value(), Source.FALLBACK, Duration.ofNanos(age), error.attempts());
        }
        return null;
    }
}
