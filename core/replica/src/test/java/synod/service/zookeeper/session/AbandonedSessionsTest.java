package synod.service.zookeeper.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;

/** A server ends a session of its own after two timeouts and a tick, which is 26 s here. */
final class AbandonedSessionsTest {
    private static final long SECOND = 1_000_000_000L;

    private final Sessions sessions = new Sessions(Bytes.EMPTY);
    private final long session = sessions.create(12_000, 7, 1);
    private final SessionExpiry expiry = new SessionExpiry(sessions, 2 * SECOND);
    private final AbandonedSessions abandoned = expiry.abandoned();
    private final List<String> ends = new ArrayList<>();

    @BeforeEach
    void hear() {
        abandoned.onHeard(session, 7, 0);
    }

    private void run(long first, long last, boolean isLeaderWorking) {
        for (long second = first; second <= last; second++) {
            String when = " at " + second;
            abandoned.onTick(
                    second * SECOND,
                    isLeaderWorking,
                    (id, attachment, silent) -> ends.add("ended" + when),
                    (id, attachment, silent) -> ends.add("repeated" + when));
        }
    }

    @Test
    void endIsRepeatedEachTickUntilItIsApplied() {
        run(0, 30, true);
        expiry.onEnded(session);
        run(31, 40, true);
        assertThat(ends).containsExactly("ended at 26", "repeated at 28", "repeated at 30");
    }

    @Test
    void timeWithoutAWorkingLeaderDoesNotCount() {
        run(0, 9, true);
        run(10, 49, false);
        run(50, 66, true);
        assertThat(ends).containsExactly("ended at 66");
    }

    @Test
    void newAttachmentTakesTheSessionAway() {
        assertThat(abandoned.isOwn(session)).isTrue();
        sessions.attach(session, 12_000, 8, 2);
        expiry.onActive(session, 12_000, 0);
        abandoned.onHeard(session, 7, 0);
        assertThat(abandoned.isOwn(session)).isFalse();
    }

    @Test
    void postponementSelectsByTheSessionTimeout() {
        run(0, 10, true);
        expiry.postpone(3 * SECOND, timeout -> timeout == 12_000);
        expiry.postpone(5 * SECOND, timeout -> timeout != 12_000);
        run(11, 30, true);
        assertThat(ends).containsExactly("ended at 29");
    }

    @Test
    void timeoutBelowATickIsReportedOnceToo() {
        expiry.onEnded(session);
        abandoned.onHeard(sessions.create(1_000, 8, 2), 8, 0);
        run(0, 8, true);
        assertThat(ends).containsExactly("ended at 4", "repeated at 6", "repeated at 8");
    }
}
