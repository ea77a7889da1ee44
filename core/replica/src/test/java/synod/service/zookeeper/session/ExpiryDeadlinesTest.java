package synod.service.zookeeper.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.Bytes;

/** The exact deadlines of {@link SessionExpiry}, for a timeout of 12 s and a grace of 1 s. */
final class ExpiryDeadlinesTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final long ATTACHMENT = 7;

    private final Sessions sessions = new Sessions(Bytes.EMPTY);
    private final long session = sessions.create(12_000, ATTACHMENT, 1);
    private final SessionExpiry expiry = new SessionExpiry(sessions, 2_000 * MILLISECOND);
    private final List<Long> silences = new ArrayList<>();
    private long now = 1_000_000 * MILLISECOND;

    @BeforeEach
    void elect() {
        expiry.onElected(now);
    }

    private void run(long millis) {
        long end = now + millis * MILLISECOND;
        while (now < end) {
            now = Math.min(end, now + 500 * MILLISECOND);
            expiry.onTick(now, true, this::onSilent);
        }
    }

    private void onSilent(long id, long attachment, long silentMillis) {
        assertThat(id).isEqualTo(session);
        assertThat(attachment).isEqualTo(ATTACHMENT);
        silences.add(silentMillis);
    }

    private List<Long> leftMillis() {
        List<Long> left = new ArrayList<>();
        assertThat(expiry.eachDeadline((id, nanos) -> left.add(nanos / MILLISECOND)))
                .isTrue();
        return left;
    }

    @Test
    void deadlineIsRoundedUpToASixteenthOfATick() {
        run(1);
        expiry.onTouched(new long[] {session}, now);
        assertThat(leftMillis()).containsExactly(13_124L);
    }

    @Test
    void handoverListsSessionsThatAreSilentForHalfTheirTimeout() {
        run(5_999);
        expiry.eachSilent(this::onSilent);
        assertThat(silences).isEmpty();
        run(1);
        expiry.eachSilent(this::onSilent);
        assertThat(silences).containsExactly(6_000L);
    }

    @ParameterizedTest
    @CsvSource({"7, 6000, 7000", "7, 12000, 4000", "6, 6000, 13000"})
    void handoverContinuesTheSilenceOfTheSameAttachmentButLeavesAQuarter(
            long attachment, long silentMillis, long leftMillis) {
        expiry.continueSilence(session, attachment, silentMillis);
        run(leftMillis - 1);
        assertThat(silences).isEmpty();
        run(1);
        assertThat(silences).containsExactly(13_000L);
        run(20_000);
        assertThat(silences).hasSize(1);
    }

    @Test
    void attachmentStartsItsOwnTimeout() {
        run(3_000);
        expiry.onActive(session, 4_000, now);
        assertThat(leftMillis()).containsExactly(5_000L);
    }

    @Test
    void endedSessionHasNoTimer() {
        expiry.onEnded(session);
        assertThat(leftMillis()).isEmpty();
        assertThat(expiry.deadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void reportWithoutATimeoutKeepsTheKnownOne() {
        run(3_000);
        assertThat(expiry.onTouched(session, 0, now)).isTrue();
        assertThat(leftMillis()).containsExactly(13_000L);
    }

    @Test
    void postponementGivesAtMostAWholeTimeout() {
        run(3_000);
        expiry.postpone(1_000 * MILLISECOND, timeout -> true);
        assertThat(leftMillis()).containsExactly(11_000L);
        expiry.postpone(9_000 * MILLISECOND, timeout -> true);
        assertThat(leftMillis()).containsExactly(13_000L);
    }

    @Test
    void timeUntilTheLossOfTheQuorumCounts() {
        expiry.onTick(now + 500 * MILLISECOND, false, this::onSilent);
        expiry.onTick(now + 900 * MILLISECOND, false, this::onSilent);
        expiry.postpone(500 * MILLISECOND, timeout -> true);
        assertThat(leftMillis()).containsExactly(12_500L);
    }

    @Test
    void leaderWakesAfterHalfATickOrAtTheNextExpiry() {
        run(3_000);
        assertThat(expiry.deadline()).isEqualTo(now + 1_000 * MILLISECOND);
        run(9_700);
        assertThat(expiry.deadline()).isEqualTo(now + 300 * MILLISECOND);
        expiry.stretch(true, now);
        assertThat(expiry.deadline()).isEqualTo(now + 600 * MILLISECOND);
    }

    @Test
    void formerLeaderHasNoDeadlines() {
        assertThat(expiry.leadingSinceNanos()).isEqualTo(now);
        expiry.onSteppedDown();
        assertThat(expiry.leadingSinceNanos()).isZero();
        assertThat(expiry.deadline()).isEqualTo(Long.MAX_VALUE);
        assertThat(expiry.eachDeadline((id, nanos) -> {})).isFalse();
    }
}
