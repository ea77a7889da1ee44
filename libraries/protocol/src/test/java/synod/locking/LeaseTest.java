package synod.locking;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** All transitions between the states of a session. */
class LeaseTest {
    private static final long SECOND = 1_000_000_000L;

    /** The clock begins shortly before its overflow. */
    private final long start = Math.subtractExact(Long.MAX_VALUE, 5 * SECOND);

    private final Lease lease = new Lease(start, 10_000, 45 * SECOND);

    private SessionState after(double seconds) {
        return lease.at(start + (long) (seconds * SECOND));
    }

    @Test
    void leaseEndsBeforeThatOfTheMaster() {
        assertThat(after(9.7)).isEqualTo(SessionState.SAFE);
        assertThat(after(9.9)).isEqualTo(SessionState.JEOPARDY);
    }

    @Test
    void keepAliveWithinGracePeriodSavesSession() {
        assertThat(after(50)).isEqualTo(SessionState.JEOPARDY);
        lease.extend(start + 50 * SECOND, 10_000, start + 51 * SECOND);
        assertThat(after(52)).isEqualTo(SessionState.SAFE);
        assertThat(after(60)).isEqualTo(SessionState.JEOPARDY);
    }

    @Test
    void lateAnswerDoesNotMakeSessionSafe() {
        assertThat(after(20)).isEqualTo(SessionState.JEOPARDY);
        lease.extend(start + SECOND, 10_000, start + 21 * SECOND);
        assertThat(after(21)).isEqualTo(SessionState.JEOPARDY);
    }

    @Test
    void sessionExpiresAfterGracePeriod() {
        assertThat(after(54)).isEqualTo(SessionState.JEOPARDY);
        assertThat(after(55)).isEqualTo(SessionState.EXPIRED);
        lease.extend(start + 55 * SECOND, 10_000, start + 56 * SECOND);
        assertThat(after(56)).as("after a late answer").isEqualTo(SessionState.EXPIRED);
        lease.close();
        assertThat(after(56)).isEqualTo(SessionState.EXPIRED);
    }

    @Test
    void masterCanEndSession() {
        lease.expire();
        assertThat(after(0)).isEqualTo(SessionState.EXPIRED);
    }

    @Test
    void closedSessionStaysClosed() {
        lease.close();
        lease.extend(start, 60_000, start + SECOND);
        lease.expire();
        assertThat(after(1)).isEqualTo(SessionState.CLOSED);
    }

    @Test
    void extensionNeverShortensLease() {
        lease.extend(start, 60_000, start + SECOND);
        lease.extend(start + SECOND, 1_000, start + 2 * SECOND);
        assertThat(after(50)).isEqualTo(SessionState.SAFE);
        assertThat(lease.untilChange(start + 50 * SECOND)).isBetween(8 * SECOND, 9 * SECOND);
    }
}
