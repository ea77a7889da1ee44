package synod.service.zookeeper.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;

/** The clock of the leader's session timers. */
class SessionExpiryTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int TIMEOUT_MILLIS = 4_000;

    private final Sessions sessions = new Sessions(Bytes.EMPTY);
    private final SessionExpiry expiry = new SessionExpiry(sessions, SECOND);
    private final List<Long> expired = new ArrayList<>();

    private void run(long from, long to) {
        for (long now = from; now <= to; now += SECOND / 4) {
            expiry.onTick(now, true, (session, attachment, silentMillis) -> expired.add(session));
        }
    }

    /** The client gets an answer just before its timeout, and its server reports that a quarter of a tick later. */
    @Test
    void aSessionWaitsForTheReportOfItsLastAnswerAndNoLonger() {
        long session = sessions.create(TIMEOUT_MILLIS, 1, 1);
        expiry.onElected(SECOND);
        run(SECOND, 5 * SECOND + SECOND / 4);
        assertThat(expired).isEmpty();

        expiry.onTouched(new long[] {session}, 5 * SECOND + SECOND / 4);
        run(5 * SECOND + SECOND / 4, 9 * SECOND + 3 * SECOND / 4);
        assertThat(expired).containsExactly(session);
    }

    @Test
    void r80_underLoadASessionLivesTwiceAsLong() {
        long session = sessions.create(TIMEOUT_MILLIS, 1, 1);
        expiry.onElected(SECOND);
        run(SECOND, 3 * SECOND);
        expiry.stretch(true, 3 * SECOND);
        run(3 * SECOND, 6 * SECOND);
        assertThat(expired).isEmpty();
        run(6 * SECOND, 10 * SECOND);
        assertThat(expired).containsExactly(session);
    }

    @Test
    void afterTheLoadTheTimersRunAtFullSpeedAgain() {
        long session = sessions.create(TIMEOUT_MILLIS, 1, 1);
        expiry.onElected(SECOND);
        expiry.stretch(true, SECOND);
        run(SECOND, 3 * SECOND);
        expiry.stretch(false, 3 * SECOND);
        run(3 * SECOND, 5 * SECOND);
        assertThat(expired).isEmpty();
        run(5 * SECOND, 8 * SECOND);
        assertThat(expired).containsExactly(session);
    }

    @Test
    void reportAfterTheDecisionIsRefused() {
        long session = sessions.create(TIMEOUT_MILLIS, 1, 1);
        expiry.onElected(0);
        assertThat(expiry.onTouched(session, 2 * TIMEOUT_MILLIS, 0)).isTrue();
        run(0, 8 * SECOND);
        assertThat(expired).as("the timeout of the report counts").isEmpty();
        run(8 * SECOND, 9 * SECOND);
        assertThat(expiry.onTouched(session, TIMEOUT_MILLIS, 9 * SECOND)).isFalse();
    }
}
