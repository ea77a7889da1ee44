package synod.resilience;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Circuit breaker: stops calls to a service that fails or is slow, and probes it from time to time.
 *
 * <p>It counts results in a sliding window with one bucket for each second. Besides the usual states, it has:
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

    // The counters of the window.
    private static final int CALLS = 0;
    private static final int FAILED = 1;
    private static final int SLOW = 2;

    private final String name;
    private final BreakerSettings settings;
    private final Environment environment;
    private final Consumer<BreakerChange> listener;
    private final long startNanos;

    private BreakerState state = BreakerState.CLOSED;
    private RollingCounts window;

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
        this.startNanos = environment.nanoTime();
        this.closedSinceNanos = startNanos;
        this.window = emptyWindow();
    }

    private RollingCounts emptyWindow() {
        return new RollingCounts(
                ageNanos(), TimeUnit.SECONDS.toNanos(1), (int) settings.window().toSeconds(), SLOW + 1);
    }

    private long ageNanos() {
        return environment.nanoTime() - startNanos;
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

    /** Returns the name of the breaker. */
    public String name() {
        return name;
    }

    /** Returns the current state. */
    public synchronized BreakerState state() {
        return state;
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

    /** Closes the breaker with an empty window and full concurrency. */
    void reset() {
        change(() -> {
            close();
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
            if (admits(now)) {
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

    private boolean admits(long now) {
        if (state == BreakerState.OPEN && now - openUntilNanos > 0) {
            state = BreakerState.HALF_OPEN;
        }
        return state == BreakerState.HALF_OPEN
                ? probes.size() + probeResults < settings.probes()
                : state == BreakerState.CLOSED;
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
    synchronized void giveBack(Pass pass) {
        use(pass);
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
        if (state == BreakerState.HALF_OPEN) {
            probeResults++;
            failedProbes += isFailed ? 1 : 0;
            slowProbes += isSlow ? 1 : 0;
            decideEarly();
        } else if (state == BreakerState.CLOSED) {
            long age = ageNanos();
            window.add(age, CALLS, 1);
            window.add(age, FAILED, isFailed ? 1 : 0);
            window.add(age, SLOW, isSlow ? 1 : 0);
            long[] totals = window.totals(age);
            if (totals[CALLS] >= settings.minCalls() && isUnhealthy(totals[CALLS], totals[FAILED], totals[SLOW])) {
                open();
            }
        }
    }

    /** Leaves the half-open state if the results of the other probes cannot change the decision. */
    private void decideEarly() {
        // As in the closed state, minCalls results are enough.
        int total = probeResults >= settings.minCalls() ? probeResults : settings.probes();
        int missing = total - probeResults;
        if (isUnhealthy(total, failedProbes, slowProbes)) {
            open();
        } else if (!isUnhealthy(total, failedProbes + missing, slowProbes + missing)) {
            close();
        }
    }

    private boolean isUnhealthy(long calls, long failed, long slow) {
        return failed * 100 >= calls * settings.failurePercent() || slow * 100 >= calls * settings.slowPercent();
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

    private void close() {
        state = BreakerState.CLOSED;
        window = emptyWindow();
    }

    private void open() {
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
        state = BreakerState.OPEN;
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
            // An earlier time leaves the window as it was at the decision.
            long[] totals = window.totals(0);
            calls = (int) totals[CALLS];
            failed = (int) totals[FAILED];
            slow = (int) totals[SLOW];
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
}
