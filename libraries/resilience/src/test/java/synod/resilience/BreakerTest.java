package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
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
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rules 1 to 18 of {@code testing/integration/conformance/resilience.md}, on virtual time. */
class BreakerTest {
    private static final long TIMEOUT = TimeUnit.SECONDS.toNanos(1);
    private static final int THREADS = 64;

    private final VirtualTime time = new VirtualTime(1);
    private final List<BreakerChange> changes = new ArrayList<>();
    private final Breaker breaker = new Breaker("users", BreakerSettings.DEFAULT, time, changes::add);

    private Breaker.Pass begin() {
        Breaker.Pass pass = breaker.tryBegin(TIMEOUT);
        assertThat(pass).as("permission in state %s", breaker.state()).isNotNull();
        return Objects.requireNonNull(pass);
    }

    private void results(int count, boolean isFailed, boolean isSlow) {
        for (int i = 0; i < count; i++) {
            breaker.end(begin(), isFailed, isSlow);
        }
    }

    private void open() {
        results(20, true, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
    }

    private void waitForProbes() {
        time.advance(breaker.timeUntilProbe().plusMillis(1));
    }

    private void close() {
        waitForProbes();
        results(2, false, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.CLOSED);
    }

    @Test
    void r01_opensAtTheTwentiethResult() {
        results(19, true, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.CLOSED);
        results(1, true, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
    }

    @Test
    void r02_opensAtHalfOfTheCalls() {
        results(9, true, false);
        results(11, false, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.CLOSED);
        // 10 of 21 is less than half, 11 of 22 is half.
        results(1, true, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.CLOSED);
        results(1, true, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
    }

    @Test
    void r03_resultCountsUntilItsBucketLeaves() {
        // The results of one bucket, at its first and at its last moment, leave together after 10 s.
        for (long offset : new long[] {0, 999}) {
            VirtualTime clock = new VirtualTime(1);
            Breaker late = new Breaker("late", BreakerSettings.DEFAULT, clock, change -> {});
            clock.advance(Duration.ofMillis(offset));
            for (int i = 0; i < 19; i++) {
                late.end(pass(late), true, false);
            }
            clock.advance(Duration.ofMillis(9_999 - offset));
            late.end(pass(late), true, false);
            assertThat(late.state()).as("in the window").isEqualTo(BreakerState.OPEN);

            clock = new VirtualTime(1);
            late = new Breaker("late", BreakerSettings.DEFAULT, clock, change -> {});
            clock.advance(Duration.ofMillis(offset));
            for (int i = 0; i < 19; i++) {
                late.end(pass(late), true, false);
            }
            clock.advance(Duration.ofMillis(10_000 - offset));
            late.end(pass(late), true, false);
            assertThat(late.state()).as("after the window").isEqualTo(BreakerState.CLOSED);
        }
    }

    private static Breaker.Pass pass(Breaker breaker) {
        return Objects.requireNonNull(breaker.tryBegin(TIMEOUT));
    }

    @Test
    void r04_slowCallsOpen() {
        results(5, false, false);
        results(19, false, true);
        assertThat(breaker.state()).as("19 of 24 are slow").isEqualTo(BreakerState.CLOSED);
        results(1, false, true);
        assertThat(breaker.state()).as("20 of 25 are slow").isEqualTo(BreakerState.OPEN);
        assertThat(changes.get(0).failed()).isZero();
        close();

        results(10, false, false);
        results(10, true, true);
        BreakerChange last = changes.get(changes.size() - 1);
        assertThat(last.to()).isEqualTo(BreakerState.OPEN);
        assertThat(last.failed()).as("a slow failure counts in both rates").isEqualTo(10);
        assertThat(last.slow()).isEqualTo(10);
    }

    private int permittedAtOnce() throws Exception {
        CyclicBarrier barrier = new CyclicBarrier(THREADS);
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<Future<Boolean>> passes = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                passes.add(threads.submit(() -> {
                    barrier.await();
                    return breaker.tryBegin(TIMEOUT) != null;
                }));
            }
            int permitted = 0;
            for (Future<Boolean> pass : passes) {
                permitted += pass.get() ? 1 : 0;
            }
            return permitted;
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void r06_openBreakerLetsNothingThrough() throws Exception {
        open();
        long waitMillis = breaker.timeUntilProbe().toMillis();
        for (int part = 0; part < 10; part++) {
            assertThat(permittedAtOnce()).isZero();
            time.advance(Duration.ofMillis(waitMillis / 10));
        }
        assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
    }

    @Test
    void r07_threeProbesPassAfterTheWait() throws Exception {
        open();
        waitForProbes();
        assertThat(permittedAtOnce()).isEqualTo(3);
        assertThat(permittedAtOnce()).isZero();
    }

    @Test
    void r08_decidesWhenFurtherProbesCannotChangeIt() {
        open();
        waitForProbes();
        List<Breaker.Pass> probes = List.of(begin(), begin(), begin());
        breaker.end(probes.get(0), true, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
        breaker.end(probes.get(1), true, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);

        waitForProbes();
        probes = List.of(begin(), begin(), begin());
        breaker.end(probes.get(0), true, false);
        breaker.end(probes.get(1), false, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
        breaker.end(probes.get(2), false, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.CLOSED);
    }

    @Test
    void r09_lostProbesEndTheHalfOpenState() {
        open();
        waitForProbes();
        long timeout = TimeUnit.SECONDS.toNanos(4);
        for (int i = 0; i < 3; i++) {
            assertThat(breaker.tryBegin(timeout)).isNotNull();
        }
        time.advance(Duration.ofMillis(7_999));
        assertThat(breaker.tryBegin(timeout)).isNull();
        assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
        time.advance(Duration.ofMillis(1));
        assertThat(breaker.tryBegin(timeout)).isNull();
        assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
        waitForProbes();
        begin();
    }

    @Test
    void r10_probeThatSaysNothingReturnsItsPlace() {
        open();
        waitForProbes();
        Breaker.Pass probe = begin();
        begin();
        begin();
        assertThat(breaker.tryBegin(TIMEOUT)).isNull();
        breaker.giveBack(probe);
        breaker.giveBack(probe);
        begin();
        assertThat(breaker.tryBegin(TIMEOUT)).as("one place only").isNull();
    }

    @Test
    void r11_resultOfAnEarlierStateHasNoEffect() {
        List<Breaker.Pass> late = List.of(begin(), begin(), begin(), begin(), begin());
        open();
        breaker.end(late.get(0), false, false);
        waitForProbes();
        Breaker.Pass probe = begin();
        breaker.end(late.get(1), true, false);
        breaker.end(late.get(2), true, false);
        breaker.giveBack(late.get(3));
        assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
        begin();
        begin();
        assertThat(breaker.tryBegin(TIMEOUT)).isNull();
        breaker.end(probe, false, false);
        breaker.end(late.get(4), false, false);
        assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
    }

    @Test
    void r12_waitsDoubleUpToThirtySeconds() {
        open();
        for (int expected : new int[] {5, 10, 20, 30, 30}) {
            assertThat(breaker.timeUntilProbe().toMillis() / 1_000.0).isCloseTo(expected, within(expected * 0.2));
            waitForProbes();
            results(2, true, false);
        }
        close();
        // The breaker fails again before a whole window has passed.
        time.advance(Duration.ofSeconds(9));
        open();
        assertThat(breaker.timeUntilProbe().toSeconds()).isGreaterThanOrEqualTo(24);
        close();
        time.advance(Duration.ofSeconds(10));
        open();
        assertThat(breaker.timeUntilProbe().toMillis()).isBetween(4_000L, 6_000L);
    }

    @Test
    void r12_waitsAreSpread() {
        long shortest = Long.MAX_VALUE;
        long longest = 0;
        for (int process = 0; process < 100; process++) {
            Breaker other = new Breaker("users", BreakerSettings.DEFAULT, new VirtualTime(process), change -> {});
            for (int i = 0; i < 20; i++) {
                other.end(pass(other), true, false);
            }
            shortest = Math.min(shortest, other.timeUntilProbe().toMillis());
            longest = Math.max(longest, other.timeUntilProbe().toMillis());
        }
        assertThat(shortest).isBetween(4_000L, 4_200L);
        assertThat(longest).isBetween(5_800L, 6_000L);
    }

    /** Only the monotonic clock of the environment exists for a breaker. */
    @Test
    @Tag("full")
    void r13_wallClockHasNoEffect() {
        ArchRuleDefinition.noClasses()
                // Its events contain the date.
                .that()
                .doNotBelongToAnyOf(MetricsServer.class)
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethodWhere(DescribedPredicate.<JavaCall<?>>describe(
                        "read the clock of java.time",
                        call -> call.getTargetOwner().getPackageName().equals("java.time")
                                && call.getName().matches("now|system.*")))
                .check(new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages("synod.resilience"));
    }

    @Test
    void r14_concurrencyGrowsAfterClosing() {
        assertThat(breaker.allowedShare()).isEqualTo(1);
        open();
        close();
        assertThat(breaker.allowedShare()).isCloseTo(1 / 3.0, within(0.001));
        time.advance(Duration.ofSeconds(5));
        assertThat(breaker.allowedShare()).isCloseTo(2 / 3.0, within(0.001));
        time.advance(Duration.ofSeconds(5));
        assertThat(breaker.allowedShare()).isEqualTo(1);
    }

    /** While the breaker is closed, both machines follow the same rules. */
    @Test
    void r16_agreesWithResilience4j() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            VirtualTime clock = new VirtualTime(seed);
            Breaker ours = new Breaker("ours", BreakerSettings.DEFAULT, clock, change -> {});
            CircuitBreaker theirs = CircuitBreaker.of(
                    "theirs",
                    CircuitBreakerConfig.custom()
                            .slidingWindowType(SlidingWindowType.TIME_BASED)
                            .slidingWindowSize(10)
                            .slidingWindowSynchronizationStrategy(SlidingWindowSynchronizationStrategy.SYNCHRONIZED)
                            .minimumNumberOfCalls(20)
                            .slowCallRateThreshold(80)
                            .slowCallDurationThreshold(Duration.ofMillis(500))
                            .clock(new ClockOf(clock))
                            .build());
            double failing = random.nextDouble();
            for (int call = 0; call < 300 && ours.state() == BreakerState.CLOSED; call++) {
                boolean isFailed = random.nextDouble() < failing;
                boolean isSlow = random.nextInt(10) < 7;
                ours.end(pass(ours), isFailed, isSlow);
                assertThat(theirs.tryAcquirePermission()).isTrue();
                if (isFailed) {
                    theirs.onError(isSlow ? 600 : 100, TimeUnit.MILLISECONDS, new IllegalStateException());
                } else {
                    theirs.onSuccess(isSlow ? 600 : 100, TimeUnit.MILLISECONDS);
                }
                assertThat(ours.state().name())
                        .as("seed %d, call %d", seed, call)
                        .isEqualTo(theirs.getState().name());
                clock.advance(Duration.ofMillis(random.nextInt(900)));
            }
        }
    }

    @Test
    void probesNeedNoMoreResultsThanTheClosedState() {
        VirtualTime clock = new VirtualTime(1);
        Breaker eager = new Breaker("eager", BreakerSettings.DEFAULT.opensAt(1, 50, 80), clock, change -> {});
        eager.end(pass(eager), true, false);
        assertThat(eager.state()).isEqualTo(BreakerState.OPEN);
        clock.advance(Duration.ofMinutes(1));
        eager.end(pass(eager), false, false);
        assertThat(eager.state()).isEqualTo(BreakerState.CLOSED);
    }

    private static final class ClockOf extends Clock {
        private final Environment environment;

        ClockOf(Environment environment) {
            this.environment = environment;
        }

        @Override
        public Instant instant() {
            return Instant.ofEpochSecond(0, environment.nanoTime());
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }

    @Test
    void r17_eachChangeIsReportedOnce() {
        open();
        close();
        assertThat(changes)
                .extracting(BreakerChange::from, BreakerChange::to, BreakerChange::calls, BreakerChange::failed)
                .containsExactly(
                        Tuple.tuple(BreakerState.CLOSED, BreakerState.OPEN, 20, 20),
                        Tuple.tuple(BreakerState.OPEN, BreakerState.HALF_OPEN, 0, 0),
                        Tuple.tuple(BreakerState.HALF_OPEN, BreakerState.CLOSED, 2, 0));
        assertThat(changes.get(0).openFor()).isPositive();
    }
}
