package synod.replica.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TurnTimerTest {
    private final List<Long> delays = new ArrayList<>();
    private final TurnTimer timer = new TurnTimer(delays::add);

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -1, 0, 999, 1_000})
    void firesAtOnceForEveryTimeInThePast(long deadline) {
        timer.set(deadline, 1_000);
        assertThat(delays).containsExactly(0L);
    }

    @Test
    void isSetAgainOnlyForAnEarlierDeadline() {
        timer.set(5_000, 1_000);
        timer.set(6_000, 1_000);
        timer.set(Long.MAX_VALUE, 1_000);
        timer.set(3_000, 1_000);
        assertThat(delays).containsExactly(4_000L, 2_000L);
    }

    @Test
    void reportsItsDelayUntilItHasFired() {
        timer.set(2_000, 1_000);
        assertThat(timer.lateness(1_500)).isZero();
        assertThat(timer.lateness(2_700)).isEqualTo(700);
        timer.onFired();
        assertThat(timer.lateness(2_700)).isZero();
    }
}
