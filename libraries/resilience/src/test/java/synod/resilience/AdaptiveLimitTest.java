package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The adaptive limit, with a simulated service that processes a fixed number of requests at the same time. */
class AdaptiveLimitTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long BASE = Duration.ofMillis(10).toNanos();

    private final AdaptiveLimit limit = new AdaptiveLimit(LimitRule.GRADIENT, 0);
    private long now;

    private void window(long nanos, int running) {
        now += SECOND;
        for (int i = 0; i < 10; i++) {
            limit.record(now, nanos, CallOutcome.SUCCESS, running);
        }
    }

    /** Runs a service under full load. Requests above its capacity wait. */
    private void windows(int count, int capacity) {
        for (int i = 0; i < count; i++) {
            int running = (int) limit.limit();
            window(Math.round(BASE * Math.max(1, running / (double) capacity)), running);
        }
    }

    @Test
    void limitFallsWhenTheServiceIsSlower() {
        windows(100, 100);
        double before = limit.limit();
        windows(20, 25);
        assertThat(limit.limit()).isLessThan(before * 0.8);
        windows(200, 100);
        assertThat(limit.limit()).isGreaterThan(before * 0.8);
    }

    @Test
    void r24_idleClientDoesNotRaiseTheLimit() {
        for (int i = 0; i < 100; i++) {
            window(BASE, 5);
        }
        assertThat(limit.limit()).isEqualTo(20);
    }

    @Test
    void r25_refusalsOfAWindowCountOnce() {
        for (int refusals : new int[] {1, 50}) {
            AdaptiveLimit refused = new AdaptiveLimit(LimitRule.GRADIENT, 0);
            for (int i = 0; i < refusals; i++) {
                refused.record(SECOND / 2, BASE, CallOutcome.REFUSED, 20);
            }
            assertThat(refused.limit()).isEqualTo(18);
        }
    }

    /** A service with workers and a queue, whose callers use every permit. */
    private static final class QueueService {
        private final VirtualTime time = new VirtualTime(1);
        private final AdaptiveLimit vegas = new AdaptiveLimit(LimitRule.VEGAS, 0);
        private final ArrayDeque<Long> waitingSince = new ArrayDeque<>();
        private int workers;
        private long workNanos;
        private int busy;

        /** Runs for 60 seconds, and returns the median limit of the last three. One of them may be a probe. */
        double run(int newWorkers, long workMillis) {
            workers = newWorkers;
            workNanos = Duration.ofMillis(workMillis).toNanos();
            fill();
            time.advance(Duration.ofSeconds(57));
            double[] limits = new double[3];
            for (int i = 0; i < limits.length; i++) {
                time.advance(Duration.ofSeconds(1));
                limits[i] = vegas.limit();
            }
            Arrays.sort(limits);
            return limits[1];
        }

        private void fill() {
            while (busy + waitingSince.size() < vegas.limit()) {
                waitingSince.add(time.nanoTime());
            }
            for (; busy < workers && !waitingSince.isEmpty(); busy++) {
                long since = waitingSince.remove();
                time.schedule((long) (workNanos * (0.8 + 0.4 * time.random())), () -> {
                    vegas.record(
                            time.nanoTime(), time.nanoTime() - since, CallOutcome.SUCCESS, busy + waitingSince.size());
                    busy--;
                    fill();
                });
            }
        }
    }

    /**
     * The latency doubles because half of the workers are lost, or because each one is slower. The best fixed limit is the number
     * of workers: a lower one loses answers, and a higher one only adds latency.
     */
    @ParameterizedTest
    @CsvSource({"40, 50", "80, 100"})
    void r23_vegasFollowsALatencyThatDoubles(int workers, long workMillis) {
        QueueService service = new QueueService();
        assertThat(service.run(80, 50)).isBetween(0.8 * 80, 1.2 * 80);
        assertThat(service.run(workers, workMillis)).isBetween(0.8 * workers, 1.2 * workers);
        assertThat(service.run(80, 50)).isBetween(0.8 * 80, 1.2 * 80);
    }

    @Test
    void commandUsesTheChosenRule() {
        VirtualTime time = new VirtualTime(1);
        CallPermits permits = Commands.with(time)
                .<String, String>named("a")
                .adaptiveLimit(LimitRule.VEGAS)
                .calls(key -> key)
                .parts()
                .permits();
        for (int i = 0; i < 10; i++) {
            assertThat(permits.tryTake(1)).isTrue();
            permits.record(SECOND, BASE, CallOutcome.SUCCESS);
        }
        assertThat(permits.limit()).isEqualTo(24);
    }

    @Test
    void answersWithoutMeasurableLatencyKeepALimit() {
        window(0, 20);
        assertThat(limit.limit()).isBetween(20.0, 21.0);
    }
}
