package synod.service.zookeeper.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;

/** The edges of the wheel and the arrays of {@link SessionTimers}. */
final class TimerWheelTest {
    private static final long MILLISECOND = 1_000_000L;

    private final SessionTimers timers = new SessionTimers(MILLISECOND, 16 * MILLISECOND);

    @BeforeEach
    void start() {
        timers.resume(0);
    }

    @Test
    void timeoutBeyondOneTurnCausesNoEarlyWakeUp() {
        timers.add(1, 5_000, 0);
        assertThat(timers.deadline()).isEqualTo(8 * MILLISECOND);
    }

    @Test
    void sessionThatIsAlreadyDueExpiresInTheNextInterval() {
        timers.add(1, 100, 0);
        timers.backdate(1, 100);
        assertThat(timers.expire(MILLISECOND, (id, silentMillis) -> {})).isOne();
    }

    @Test
    void restartForgetsEarlierSessions() {
        timers.add(1, 100, 0);
        timers.start(new Sessions(Bytes.EMPTY), 0);
        assertThat(timers.size()).isZero();
    }

    @Test
    void fullArraysArePostponedAndListedByDeadline() {
        int count = new SessionIndex().capacity();
        for (int id = 1; id <= count; id++) {
            timers.add(id, 100 + count - id, 0);
        }
        timers.expire(10 * MILLISECOND, (id, silentMillis) -> {});
        timers.postpone(4 * MILLISECOND, timeoutMillis -> true);
        List<Long> left = new ArrayList<>();
        timers.eachByDeadline((id, nanos) -> left.add(nanos / MILLISECOND));
        assertThat(left).hasSize(count).isSorted().startsWith(94L);
    }
}
