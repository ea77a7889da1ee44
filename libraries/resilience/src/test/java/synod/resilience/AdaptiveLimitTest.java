package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The adaptive limit, with a simulated service that processes a fixed number of requests at the same time. */
class AdaptiveLimitTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long BASE = Duration.ofMillis(10).toNanos();

    private final AdaptiveLimit limit = new AdaptiveLimit(0);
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
    void r23_limitFallsWhenTheServiceIsSlower() {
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
            AdaptiveLimit refused = new AdaptiveLimit(0);
            for (int i = 0; i < refusals; i++) {
                refused.record(SECOND / 2, BASE, CallOutcome.REFUSED, 20);
            }
            assertThat(refused.limit()).isEqualTo(18);
        }
    }

    @Test
    void commandAdaptsItsLimit() {
        CallPermits permits = Commands.with(new VirtualTime(1))
                .<String, String>named("a")
                .adaptiveLimit()
                .calls(key -> key)
                .parts()
                .permits();
        permits.record(SECOND, BASE, CallOutcome.REFUSED);
        assertThat(permits.limit()).isEqualTo(18);
    }

    @Test
    void answersWithoutMeasurableLatencyKeepALimit() {
        window(0, 20);
        assertThat(limit.limit()).isBetween(20.0, 21.0);
    }
}
