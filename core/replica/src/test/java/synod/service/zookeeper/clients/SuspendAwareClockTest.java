package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A forward jump of the wall clock counts as a suspension. */
final class SuspendAwareClockTest {
    private static final long MILLISECOND = 1_000_000L;

    private final SuspendAwareClock clock = new SuspendAwareClock(0);

    @Test
    void firstReadingIsNoJump() {
        assertThat(clock.advance(7, 1_000_000)).isZero();
        assertThat(clock.nanos()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"-5000, 0", "0, 0", "10, 0", "11, 11", "9000000000000000, 2147483647"})
    void jumpCountsBetweenTheToleranceAndAMaximum(long jumpMillis, long missedMillis) {
        clock.advance(500 * MILLISECOND, 9_000);
        assertThat(clock.advance(600 * MILLISECOND, 9_100 + jumpMillis)).isEqualTo(missedMillis * MILLISECOND);
        assertThat(clock.nanos()).isEqualTo((600 + missedMillis) * MILLISECOND);
    }

    @Test
    void jumpsAddUpAndAreNeverTakenBack() {
        clock.advance(0, 1_000);
        clock.advance(0, 1_100);
        clock.advance(0, 500);
        clock.advance(0, 520);
        assertThat(clock.nanos()).isEqualTo(120 * MILLISECOND);
    }

    @Test
    void coarseWallClockIsNoSuspension() {
        clock.advance(0, 1_000);
        clock.advance(49 * MILLISECOND, 1_000);
        assertThat(clock.advance(50 * MILLISECOND, 1_050)).isZero();
    }
}
