package synod.bench.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class SuccessesTest {
    @Test
    void gapStartsAtLastSuccessBeforeFault() {
        assertThat(of(10, 20, 300, 310).longestGap(25, 320)).isEqualTo(280);
    }

    @Test
    void ignoresEarlierGaps() {
        assertThat(of(10, 900, 910, 930, 940).longestGap(905, 950)).isEqualTo(20);
    }

    @Test
    void unfinishedGapEndsAtLimit() {
        assertThat(of(10, 20, 30).longestGap(25, 530)).isEqualTo(500);
    }

    @Test
    void ignoresSuccessesAfterEnd() {
        assertThat(of(10, 20, 30, 600).longestGap(25, 130)).isEqualTo(100);
    }

    @Test
    void refusesGapWithoutSuccess() {
        assertThatThrownBy(() -> of().longestGap(0, 10)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> of(20).longestGap(0, 10)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void waitStartsAtFirstMoment() {
        Successes successes = new Successes();
        successes.add(10, 300);
        assertThat(successes.longestWait(100, 150)).isEqualTo(200);
    }

    @Test
    void waitStartsAtItsBeginIfLater() {
        Successes successes = new Successes();
        successes.add(120, 300);
        successes.add(290, 310);
        assertThat(successes.longestWait(100, 150)).isEqualTo(180);
    }

    @Test
    void ignoresWaitsBeforeAndAfter() {
        Successes successes = new Successes();
        successes.add(10, 90);
        successes.add(100, 101);
        successes.add(160, 900);
        assertThat(successes.longestWait(100, 150)).isEqualTo(1);
    }

    @Test
    void findsLongestWaitOfAllClients() {
        Successes successes = new Successes();
        successes.add(105, 110);
        successes.add(115, 120);
        successes.add(104, 125);
        successes.add(124, 130);
        assertThat(successes.longestWait(100, 150)).isEqualTo(21);
        assertThat(successes.longestGap(100, 130)).isEqualTo(10);
    }

    @Test
    void storesManySuccesses() {
        Successes successes = new Successes();
        for (int i = 0; i < 5_000; i++) {
            successes.add(i, i);
        }
        assertThat(successes.count()).isEqualTo(5_000);
        assertThat(successes.longestGap(0, 5_000)).isEqualTo(1);
    }

    private static Successes of(long... times) {
        Successes successes = new Successes();
        for (long each : times) {
            successes.add(each, each);
        }
        return successes;
    }
}
