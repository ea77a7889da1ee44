package synod.resilience;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Counters and latencies of one command in the last 10 seconds. */
@SuppressWarnings("EnumOrdinal") // The index of a counter never leaves this object.
final class CommandStats {
    static final int WINDOW_SECONDS = 10;

    /** The deadline check and hedged requests need a longer memory than the dashboard. */
    private static final int LONG_BUCKETS = 6;

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int MIN_SAMPLES = 10;

    /** Events that the metrics stream counts. The names follow Hystrix. */
    enum Counter {
        SUCCESS("Success"),
        FAILURE("Failure"),
        TIMEOUT("Timeout"),
        BAD_REQUESTS("BadRequests"),
        SHORT_CIRCUITED("ShortCircuited"),
        SEMAPHORE_REJECTED("SemaphoreRejected"),
        THREAD_POOL_REJECTED("ThreadPoolRejected"),
        EXCEPTIONS_THROWN("ExceptionsThrown"),
        FALLBACK_SUCCESS("FallbackSuccess"),
        FALLBACK_FAILURE("FallbackFailure"),
        FALLBACK_REJECTION("FallbackRejection"),
        FALLBACK_MISSING("FallbackMissing"),
        RETRIES(""),
        RETRIES_DENIED(""),
        HEDGES("");

        private final String hystrixName;

        Counter(String hystrixName) {
            this.hystrixName = hystrixName;
        }

        /** Returns the end of the field's name in the metrics stream, or an empty text if Hystrix has no such counter. */
        String hystrixName() {
            return hystrixName;
        }
    }

    /** Receives each event, for a system of metrics that keeps its own totals. */
    interface Listener {
        void onCount(Counter counter);

        /** An attempt has ended, or was not allowed to start. */
        void onOutcome(CallOutcome outcome);

        /** An attempt that the breaker counts has ended. */
        void onLatency(CallOutcome outcome, long nanos);
    }

    /** More concurrent calls than this count as this many. */
    private static final int MAX_RUNNING = 511;

    private final Environment environment;
    private final RollingCounts counts;
    private final LatencyWindow attempts;
    private final LatencyWindow calls;
    private final LatencyWindow lastMinute;
    private final RollingCounts concurrent;
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicLong ended = new AtomicLong();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    CommandStats(Environment environment) {
        long now = environment.nanoTime();
        this.environment = environment;
        this.counts = new RollingCounts(now, SECOND, WINDOW_SECONDS, Counter.values().length);
        this.concurrent = new RollingCounts(now, SECOND, WINDOW_SECONDS, MAX_RUNNING + 1);
        this.attempts = new LatencyWindow(now, SECOND, WINDOW_SECONDS);
        this.calls = new LatencyWindow(now, SECOND, WINDOW_SECONDS);
        this.lastMinute = new LatencyWindow(now, WINDOW_SECONDS * SECOND, LONG_BUCKETS);
    }

    void add(Listener listener) {
        listeners.add(listener);
    }

    void count(Counter counter) {
        synchronized (counts) {
            counts.add(environment.nanoTime(), counter.ordinal(), 1);
        }
        listeners.forEach(listener -> listener.onCount(counter));
    }

    void report(CallOutcome outcome) {
        listeners.forEach(listener -> listener.onOutcome(outcome));
    }

    long total(Counter counter) {
        synchronized (counts) {
            return counts.total(environment.nanoTime(), counter.ordinal());
        }
    }

    void attemptStarted() {
        int now = Math.min(running.incrementAndGet(), MAX_RUNNING);
        synchronized (concurrent) {
            concurrent.add(environment.nanoTime(), now, 1);
        }
    }

    void attemptEnded(CallOutcome outcome, long nanos) {
        running.decrementAndGet();
        ended.incrementAndGet();
        long now = environment.nanoTime();
        report(outcome);
        if (outcome.isCounted()) {
            attempts.record(now, nanos);
            listeners.forEach(listener -> listener.onLatency(outcome, nanos));
        }
        if (outcome == CallOutcome.SUCCESS) {
            lastMinute.record(now, nanos);
        }
    }

    void callEnded(long nanos) {
        calls.record(environment.nanoTime(), nanos);
    }

    int running() {
        return running.get();
    }

    /** Returns the largest number of attempts that were in progress at the same time. */
    int maxRunning() {
        synchronized (concurrent) {
            long[] started = concurrent.totals(environment.nanoTime());
            int max = MAX_RUNNING;
            while (max > 0 && started[max] == 0) {
                max--;
            }
            return Math.max(max, running());
        }
    }

    long ended() {
        return ended.get();
    }

    LatencyWindow attempts() {
        return attempts;
    }

    LatencyWindow calls() {
        return calls;
    }

    /** Returns a percentile of the successful attempts of the last minute, or 0 if there are too few. */
    long usualNanos(double percent) {
        long now = environment.nanoTime();
        return lastMinute.samples(now) < MIN_SAMPLES ? 0 : lastMinute.percentiles(now, percent)[0];
    }
}
