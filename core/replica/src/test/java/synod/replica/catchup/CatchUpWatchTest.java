package synod.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import synod.replica.catchup.CatchUpNote.Reason;
import synod.replica.catchup.CatchUpWatch.Progress;

final class CatchUpWatchTest {
    private static List<Reason> inOneMinute(boolean waitsForDisk, LongFunction<Progress> atSecond) {
        List<Reason> reasons = new ArrayList<>();
        CatchUpWatch watch = new CatchUpWatch(note -> reasons.add(((CatchUpNote.Stalled) note).reason()));
        for (long second = 0; second <= 60; second++) {
            watch.check(second * 1_000_000_000L, atSecond.apply(second), waitsForDisk);
        }
        return reasons;
    }

    @Test
    void aServerThatComesCloserOrCatchesUpNowAndThenIsWell() {
        assertThat(inOneMinute(true, second -> new Progress(second, 100 - second, 0, 0)))
                .isEmpty();
        assertThat(inOneMinute(false, second -> new Progress(0, 1 + second, second, 100 - second)))
                .isEmpty();
        assertThat(inOneMinute(false, second -> new Progress(second, second % 20, 0, 0)))
                .isEmpty();
    }

    @Test
    void namesTheReasonInEachPeriod() {
        assertThat(inOneMinute(true, second -> new Progress(second, 1 + second, 0, 0)))
                .containsExactly(Reason.DISK, Reason.DISK);
        assertThat(inOneMinute(false, second -> new Progress(second, 1 + second, 0, 0)))
                .containsExactly(Reason.SPEED, Reason.SPEED);
        assertThat(inOneMinute(false, second -> new Progress(0, 5, second, 100 - second % 10)))
                .containsExactly(Reason.SNAPSHOT, Reason.SNAPSHOT);
        assertThat(inOneMinute(false, second -> new Progress(0, 5, 0, 0)))
                .containsExactly(Reason.SOURCE, Reason.SOURCE);
    }
}
