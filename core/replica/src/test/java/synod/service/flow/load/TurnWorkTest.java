package synod.service.flow.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The limit for the work of a turn. */
class TurnWorkTest {
    private static final long PAUSE_NANOS = 20_000_000L;

    private final TurnWork work = new TurnWork(FlowSettings.DEFAULTS);

    private void turn(int units, long nanos) {
        work.begin(0);
        work.add(units);
        work.end(nanos);
    }

    @Test
    void onePauseInASmallTurnLeavesRoomForTheRequestsThatArrivedMeanwhile() {
        int before = work.limit();
        turn(20, PAUSE_NANOS);
        assertThat(work.limit()).isGreaterThan(before / 2);
    }

    @Test
    void severalSlowTurnsLowerTheLimitToItsMinimum() {
        for (int i = 0; i < 6; i++) {
            turn(20, PAUSE_NANOS);
        }
        assertThat(work.limit()).isEqualTo(FlowSettings.DEFAULTS.minTurnUnits());
    }

    @Test
    void aLargeSlowTurnLowersTheLimitAtOnce() {
        turn(300, PAUSE_NANOS);
        assertThat(work.limit()).isEqualTo(FlowSettings.DEFAULTS.minTurnUnits());
    }
}
