package synod.resilience;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowSynchronizationStrategy;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Circuit breaker: stops calls to a service that fails or is slow, and probes it from time to time.
 *
 * <p>The windows and the state machine are those of resilience4j. This class adds:
 *
 * <ul>
 *   <li>random waits that double while the probes fail
 *   <li>a limit for the time in the half-open state, without a thread
 *   <li>a decision as soon as further probes cannot change it
 *   <li>no effect of results from calls that started in an earlier state
 *   <li>a slow start after the breaker has closed
 * </ul>
 */
public final class Breaker {
    private static final double COLD_SHARE = 1 / 3.0;
    private static final double WAIT_SPREAD = 0.2;
    private static final Duration MIN_PROBE_TIME = Duration.ofSeconds(5);

    // resilience4j measures slow calls by their duration. Commands with different timeouts share a breaker, so the
    // command decides, and reports one of these durations.
    private static final Duration SLOW_LIMIT = Duration.ofMillis(1);
    private static final long SLOW_MILLIS = 2;

    private final String name;
    private final BreakerSettings settings;
    private final Environment environment;
    private final Consumer<BreakerChange> listener;
    private final CircuitBreaker machine;

    /** Number of the current state. A result counts only in the state in which its call started. */
    private long generation;

    private int openingsInARow;
    private long closedSinceNanos;
    private boolean isWarm = true;
    private long waitMillis;
    private long openUntilNanos;

    private final List<Pass> probes = new ArrayList<>();
    private int probeResults;
    private int failedProbes;
    private int slowProbes;

    Breaker(String name, BreakerSettings settings, Environment environment, Consumer<BreakerChange> listener) {
        this.name = name;
        this.settings = settings;
        this.environment = environment;
        this.listener = listener;
        this.closedSinceNanos = environment.nanoTime();
        this.machine = CircuitBreaker.of(
                name,
                CircuitBreakerConfig.custom()
                        .slidingWindowType(SlidingWindowType.TIME_BASED)
                        .slidingWindowSize((int) settings.window().toSeconds())
                        // The lock-free window of resilience4j 2.4.0 ignores the clock below.
                        .slidingWindowSynchronizationStrategy(SlidingWindowSynchronizationStrategy.SYNCHRONIZED)
                        .clock(new MonotonicClock(environment))
                        .minimumNumberOfCalls(settings.minCalls())
                        .failureRateThreshold(settings.failurePercent())
                        .slowCallRateThreshold(settings.slowPercent())
                        .slowCallDurationThreshold(SLOW_LIMIT)
                        .permittedNumberOfCallsInHalfOpenState(settings.probes())
                        .waitIntervalFunctionInOpenState(attempt -> nextWaitMillis())
                        .writableStackTraceEnabled(false)
                        .build());
    }

    /** Permission for one attempt. */
    static final class Pass {
        private final long generation;
        private final long deadlineNanos;
        private boolean isUsed;

        private Pass(long generation, long deadlineNanos) {
            this.generation = generation;
            this.deadlineNanos = deadlineNanos;
        }
    }

    /** Monotonic time for resilience4j, so that changes of the wall clock have no effect. */
    private static final class MonotonicClock extends Clock {
        private final Environment environment;
        private final long startNanos;

        MonotonicClock(Environment environment) {
            this.environment = environment;
            this.startNanos = environment.nanoTime();
        }

        @Override
        public Instant instant() {
            return Instant.ofEpochSecond(0, environment.nanoTime() - startNanos);
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            throw new UnsupportedOperationException("this clock has no time zone");
        }
    }

    /** Returns the name of the breaker. */
    public String name() {
        return name;
    }

    /** Returns the current state. */
    public synchronized BreakerState state() {
        return BreakerState.valueOf(machine.getState().name());
    }

    /** Returns the time until the first probe, or zero if the breaker does not wait. */
    public synchronized Duration timeUntilProbe() {
        return state() == BreakerState.OPEN
                ? Duration.ofNanos(Math.max(0, openUntilNanos - environment.nanoTime()))
                : Duration.ZERO;
    }

    BreakerSettings settings() {
        return settings;
    }

    /** Lets no call pass until {@link #reset}. */
    public void forceOpen() {
        change(machine::transitionToForcedOpenState);
    }

    /** Lets all calls pass and counts nothing until {@link #reset}. */
    public void disable() {
        change(machine::transitionToDisabledState);
    }

    /** Lets all calls pass and counts their results until {@link #reset}. */
    public void countOnly() {
        change(machine::transitionToMetricsOnlyState);
    }

    /** Closes the breaker with an empty window and full concurrency. */
    public void reset() {
        change(() -> {
            machine.reset();
            isWarm = true;
            openingsInARow = 0;
        });
    }

    /**
     * Asks for permission to call the service.
     *
     * @param timeoutNanos timeout of the attempt; a probe without a result after twice this time has failed
     * @return null if the breaker is open
     */
    @Nullable
    Pass tryBegin(long timeoutNanos) {
        failOverdueProbes();
        Pass[] pass = new Pass[1];
        change(() -> {
            long now = environment.nanoTime();
            BreakerState before = state();
            if (machine.tryAcquirePermission()) {
                boolean isNewState = before != state();
                long limit = Math.max(2 * timeoutNanos, MIN_PROBE_TIME.toNanos());
                pass[0] = new Pass(isNewState ? generation + 1 : generation, now + limit);
                if (state() == BreakerState.HALF_OPEN) {
                    probes.add(pass[0]);
                }
            }
        });
        return pass[0];
    }

    /** Counts the result of an attempt. */
    void end(Pass pass, boolean isFailed, boolean isSlow) {
        change(() -> {
            if (use(pass)) {
                count(isFailed, isSlow);
            }
        });
    }

    /** Ends an attempt whose result says nothing about the service. Another call can take the place of a probe. */
    void giveBack(Pass pass) {
        change(() -> {
            if (use(pass)) {
                machine.releasePermission();
            }
        });
    }

    /** Returns the share of the full concurrency that the breaker allows. It is below 1 after the breaker has closed. */
    synchronized double allowedShare() {
        if (isWarm || state() != BreakerState.CLOSED) {
            return 1;
        }
        double passed = (double) (environment.nanoTime() - closedSinceNanos)
                / Math.max(1, settings.ramp().toNanos());
        isWarm = passed >= 1;
        return Math.min(1, COLD_SHARE + (1 - COLD_SHARE) * passed);
    }

    private boolean use(Pass pass) {
        boolean isValid = !pass.isUsed && pass.generation == generation;
        pass.isUsed = true;
        probes.remove(pass);
        return isValid;
    }

    private void count(boolean isFailed, boolean isSlow) {
        boolean isProbe = state() == BreakerState.HALF_OPEN;
        long duration = isSlow ? SLOW_MILLIS : 0;
        if (isProbe) {
            probeResults++;
            failedProbes += isFailed ? 1 : 0;
            slowProbes += isSlow ? 1 : 0;
        }
        if (isFailed) {
            machine.onError(duration, TimeUnit.MILLISECONDS, new FailedCallException());
        } else {
            machine.onSuccess(duration, TimeUnit.MILLISECONDS);
        }
        if (isProbe && state() == BreakerState.HALF_OPEN) {
            decideEarly();
        }
    }

    /** Leaves the half-open state if the results of the other probes cannot change the decision. */
    private void decideEarly() {
        int open = settings.probes() - probeResults;
        if (isAbove(failedProbes, settings.failurePercent()) || isAbove(slowProbes, settings.slowPercent())) {
            machine.transitionToOpenState();
        } else if (!isAbove(failedProbes + open, settings.failurePercent())
                && !isAbove(slowProbes + open, settings.slowPercent())) {
            machine.transitionToClosedState();
        }
    }

    private boolean isAbove(int count, int percent) {
        return count * 100 >= percent * settings.probes();
    }

    private void failOverdueProbes() {
        long now = environment.nanoTime();
        for (Pass probe : copyOfProbes()) {
            if (now - probe.deadlineNanos >= 0) {
                end(probe, true, true);
            }
        }
    }

    private synchronized List<Pass> copyOfProbes() {
        return probes.isEmpty() ? List.of() : List.copyOf(probes);
    }

    /** Computes the wait of an opening. resilience4j calls this method once each time the breaker opens. */
    private long nextWaitMillis() {
        long now = environment.nanoTime();
        if (state() == BreakerState.CLOSED
                && now - closedSinceNanos >= settings.window().toNanos()) {
            openingsInARow = 0;
        }
        long first = settings.firstWait().toMillis();
        long wait = Math.min(
                first << Math.min(openingsInARow, 20), settings.maxWait().toMillis());
        openingsInARow++;
        // Processes that lost the same service must not all probe it at the same time.
        waitMillis = Math.max(1, Math.round(wait * (1 + WAIT_SPREAD * (2 * environment.random() - 1))));
        openUntilNanos = now + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        return waitMillis;
    }

    /** Runs an action, and reports a change of the state that it causes. */
    private void change(Runnable action) {
        List<BreakerChange> changes = new ArrayList<>(1);
        synchronized (this) {
            BreakerState from = state();
            action.run();
            BreakerState to = state();
            if (from != to) {
                changes.add(enter(from, to));
            }
        }
        // The listener runs without the lock, because it may call a command with this breaker.
        changes.forEach(listener);
    }

    private BreakerChange enter(BreakerState from, BreakerState to) {
        int calls = probeResults;
        int failed = failedProbes;
        int slow = slowProbes;
        if (from == BreakerState.CLOSED && to == BreakerState.OPEN) {
            CircuitBreaker.Metrics window = machine.getMetrics();
            calls = window.getNumberOfBufferedCalls();
            failed = window.getNumberOfFailedCalls();
            slow = window.getNumberOfSlowCalls();
        }
        generation++;
        probes.removeIf(probe -> probe.generation != generation);
        probeResults = 0;
        failedProbes = 0;
        slowProbes = 0;
        if (to == BreakerState.CLOSED) {
            closedSinceNanos = environment.nanoTime();
            isWarm = from != BreakerState.HALF_OPEN;
        }
        Duration wait = to == BreakerState.OPEN ? Duration.ofMillis(waitMillis) : Duration.ZERO;
        return new BreakerChange(name, from, to, calls, failed, slow, wait);
    }

    /** Reason for resilience4j, which needs an exception for each failure. */
    private static final class FailedCallException extends Exception {
        private static final long serialVersionUID = 1;

        FailedCallException() {
            super("the call failed", null, false, false);
        }
    }
}
