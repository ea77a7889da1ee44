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
    private boolean hasMarks;

    @BeforeEach
    void hear() {
        abandoned.onHeard(session, 7, 0);
    }

    private void run(long first, long last, boolean isLeaderWorking) {
        for (long second = first; second <= last; second++) {
            String when = " at " + second;
            abandoned.onTick(second * SECOND, isLeaderWorking, hasMarks, new AbandonedSessions.Commands() {
                @Override
                public void mark(long id) {
                    ends.add("marked" + when);
                }

                @Override
                public void expire(long id, long silentMillis) {
                    ends.add("ended" + when);
                }

                @Override
                public void expireAgain(long id) {
                    ends.add("repeated" + when);
                }
            });
        }
    }

    private void applyMark(long second) {
        assertThat(sessions.markSilent(session, 7)).isTrue();
        abandoned.onMarked(session, second * SECOND);
    }

    private void hearWithMarks() {
        hasMarks = true;
        run(0, 0, true);
        hear();
    }

    @Test
    void endFollowsItsMarkByATimeoutAndTheGrace() {
        hearWithMarks();
        run(1, 20, true);
        applyMark(20);
        run(21, 33, true);
        assertThat(ends).containsExactly("marked at 14", "ended at 33");
    }

    @Test
    void markThatIsNotAppliedEndsNothing() {
        hearWithMarks();
        run(1, 60, true);
        assertThat(ends).containsExactly("marked at 14", "marked at 40");
    }

    @Test
    void clientThatIsHeardDuringItsMarkGetsTheWholeWait() {
        hearWithMarks();
        run(1, 15, true);
        abandoned.onHeard(session, 7, 15 * SECOND);
        applyMark(15);
        run(16, 41, true);
        assertThat(ends).containsExactly("marked at 14", "ended at 41");
    }

    @Test
    void timerFromBeforeTheUpgradeNeedsAMarkToo() {
        run(0, 10, true);
        hasMarks = true;
        run(11, 30, true);
        assertThat(ends).containsExactly("marked at 26");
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
