package synod.service.flow.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The thresholds of the overload steps. */
class OverloadStepsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long TENTH = SECOND / 10;

    private final OverloadSteps steps = new OverloadSteps();
    private long now = SECOND;

    /** Applies a constant load and returns the number of changes. */
    private int hold(double load, long nanos) {
        int changes = 0;
        for (long end = now + nanos; now < end; now += TENTH) {
            OverloadStep before = steps.step();
            steps.onLoad(now, load, load);
            changes += steps.step() == before ? 0 : 1;
        }
        return changes;
    }

    @Test
    void r78_theStepRisesAndFallsOneByOneAtItsThresholds() {
        OverloadStep[] all = OverloadStep.values();
        for (int i = 1; i < all.length; i++) {
            assertThat(hold(all[i].up - 0.01, 60 * SECOND))
                    .as("below %s", all[i])
                    .isZero();
            hold(all[i].up, all[i].upNanos);
            assertThat(steps.step()).as("just before").isEqualTo(all[i - 1]);
            steps.onLoad(now, all[i].up, all[i].up);
            assertThat(steps.step()).isEqualTo(all[i]);
        }
        for (int i = all.length - 1; i > 0; i--) {
            assertThat(hold(all[i].down, 60 * SECOND))
                    .as("above the end of %s", all[i])
                    .isZero();
            hold(all[i].down - 0.01, all[i].downNanos);
            steps.onLoad(now, all[i].down - 0.01, all[i].down - 0.01);
            assertThat(steps.step()).isEqualTo(all[i - 1]);
        }
    }

    @Test
    void r78_anIdleServerLeavesAllStepsAlthoughTheSmoothedLoadIsStillHigh() {
        hold(2, 60 * SECOND);
        steps.onLoad(now, 2, 0);
        steps.onLoad(now + SECOND - 1, 1, 0);
        assertThat(steps.step()).isEqualTo(OverloadStep.RELEASE_ONLY);
        steps.onLoad(now + SECOND, 1, 0);
        assertThat(steps.step()).isEqualTo(OverloadStep.NORMAL);
    }

    @Test
    void r78_aLoadThatSwingsAroundAThresholdDoesNotChangeTheStep() {
        int changes = 0;
        for (int i = 0; i < 100; i++) {
            changes += hold(i % 2 == 0 ? 0.75 : 0.45, SECOND);
        }
        assertThat(changes).isZero();
    }
}
