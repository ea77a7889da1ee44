package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.service.zookeeper.session.AbandonedSessions;
import synod.service.zookeeper.session.SessionExpiry;

/** The attempts of a refused client renew its session, which has a timeout of 12 s. */
final class RefusedClientsTest extends SessionFixture {
    private final long session = sessions.create(TIMEOUT_MILLIS, 1, 1);
    private final AbandonedSessions abandoned = new SessionExpiry(sessions, server.settings.tickNanos()).abandoned();
    private final RefusedClients refused = new RefusedClients(sessions, abandoned);

    private void attemptAt(long... seconds) {
        for (long second : seconds) {
            refused.onAttempt(session, 0, nanos(second * 1_000));
        }
    }

    /** Returns the seconds at which the session is renewed without a further attempt. */
    private List<Long> renewalsFrom(long first) {
        List<Long> renewals = new ArrayList<>();
        for (long second = first; second < 200; second++) {
            if (refused.takeDue(nanos(second * 1_000)).length > 0) {
                renewals.add(second);
            }
        }
        return renewals;
    }

    @Test
    void firstAttemptRenewsOnlyAnOwnSession() {
        attemptAt(0);
        assertThat(renewalsFrom(0)).isEmpty();
        abandoned.onHeard(session, 1, nanos(200_000));
        attemptAt(200);
        assertThat(refused.takeDue(nanos(200_250))).containsExactly(session);
    }

    @Test
    void secondAttemptRenewsOnceWithoutAdoptingTheSession() {
        attemptAt(0, 10);
        assertThat(renewalsFrom(10)).containsExactly(10L);
        assertThat(abandoned.isOwn(session)).isFalse();
    }

    @Test
    void laterAttemptsAllowForThreeTimesTheLastPause() {
        attemptAt(0, 4, 10);
        assertThat(renewalsFrom(10)).containsExactly(10L, 14L, 18L, 22L);
    }

    @Test
    void timeWithAConnectionElsewhereIsNoBackoff() {
        attemptAt(0, 1);
        refused.onAttempt(session, 7, nanos(10_000));
        assertThat(renewalsFrom(10)).containsExactly(10L);
    }

    @Test
    void lateNewsOfAnEarlierConnectionKeepsTheAllowance() {
        attemptAt(0, 4, 10);
        refused.onConnected(session, nanos(3_000));
        assertThat(renewalsFrom(10)).containsExactly(10L, 14L, 18L, 22L);
    }

    @Test
    void aNewLinkMakesTheNextRenewalDueWithinTheAllowance() {
        attemptAt(0, 4, 10);
        assertThat(refused.takeDue(nanos(10_000))).containsExactly(session);
        refused.renewEarly(nanos(11_000));
        assertThat(renewalsFrom(11)).containsExactly(11L, 15L, 19L);
        refused.renewEarly(nanos(200_000));
        assertThat(refused.takeDue(nanos(200_000))).isEmpty();
    }

    @Test
    void allowedPauseIsAtMostNinetySeconds() {
        attemptAt(0, 1, 50);
        assertThat(renewalsFrom(50)).endsWith(50L + 90 - 6);
    }

    @ParameterizedTest
    @CsvSource({"12000, 1", "12001, 0"})
    void attemptIsForgottenAfterATimeout(long millis, int count) {
        attemptAt(0);
        assertThat(refused.takeDue(nanos(millis))).isEmpty();
        attemptAt(13);
        assertThat(renewalsFrom(13)).hasSize(count);
    }

    @Test
    void attachmentElsewhereEndsTheRenewals() {
        attemptAt(0, 4, 10);
        sessions.attach(session, TIMEOUT_MILLIS, 2, 2);
        assertThat(renewalsFrom(10)).isEmpty();
    }

    @Test
    void closedSessionIsNotRenewed() {
        attemptAt(0, 4, 10);
        sessions.close(session, 2);
        assertThat(renewalsFrom(10)).isEmpty();
    }

    @Test
    void clientThatKeepsTryingHasNotAbandonedItsSession() {
        List<Long> ended = new ArrayList<>();
        AbandonedSessions.Commands end = new AbandonedSessions.Commands() {
            @Override
            public void mark(long id) {
                ended.add(id);
            }

            @Override
            public void expire(long id, long silentMillis) {
                ended.add(id);
            }

            @Override
            public void expireAgain(long id) {
                ended.add(id);
            }
        };
        abandoned.onHeard(session, 1, nanos(0));
        for (long second = 0; second < 60; second++) {
            attemptAt(second);
            refused.takeDue(nanos(second * 1_000));
            abandoned.onTick(nanos(second * 1_000), true, true, end);
        }
        assertThat(ended).isEmpty();
    }

    @Test
    void attemptsAfterANewAttachmentCountAnew() {
        attemptAt(0);
        sessions.attach(session, TIMEOUT_MILLIS, 2, 2);
        attemptAt(1, 2);
        assertThat(renewalsFrom(2)).containsExactly(2L);
    }
}
