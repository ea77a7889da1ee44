package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The deadline for the next ping. With a timeout of 12 s and a tolerance of 250 ms, a punctual client pings within 4.25 s. */
final class PingPatternTest {
    private final PingPattern pings = new PingPattern(12_000, 250_000_000L, at(0));

    private static long at(long millis) {
        return SessionFixture.nanos(millis);
    }

    private void assertDueAt(long millis) {
        assertThat(pings.isOverdue(at(millis))).isFalse();
        assertThat(pings.isOverdue(at(millis) + 1)).isTrue();
    }

    @Test
    void unknownClientIsRenewedByEventsAfterAThirdOfTheTimeout() {
        assertThat(pings.onEvents(at(4_000))).isFalse();
        assertThat(pings.onEvents(at(4_001))).isTrue();
        assertThat(pings.isOverdue(at(60_000))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1499, false", "1500, true", "4250, true", "4251, false"})
    void pingBetweenAnEighthAndAThirdOfTheTimeoutIsPunctual(long millis, boolean isPunctual) {
        pings.onPing(at(millis));
        assertThat(pings.isOverdue(at(60_000))).isEqualTo(isPunctual);
        assertThat(pings.onEvents(at(60_000))).isEqualTo(!isPunctual);
    }

    @Test
    void lateClientIsRenewedByEveryEventUntilItIsPunctual() {
        pings.onPing(at(8_000));
        assertThat(pings.onEvents(at(8_001))).isTrue();
        pings.onPing(at(12_000));
        assertThat(pings.onEvents(at(12_001))).isFalse();
    }

    @Test
    void intervalMayCountFromTheLastRequest() {
        pings.onRequest(at(3_000));
        pings.onPing(at(7_000));
        assertDueAt(11_250);
    }

    @Test
    void intervalMayCountFromTheLastPing() {
        pings.onRequest(at(3_900));
        pings.onPing(at(4_000));
        assertDueAt(8_250);
    }

    @ParameterizedTest
    @CsvSource({"374, 9250", "375, 8250", "3499, 8250", "3500, 9250"})
    void eventsPostponeThePingUnlessOneWasClearlyIgnored(long ageMillis, long dueMillis) {
        pings.onEvents(at(4_000 - ageMillis));
        pings.onPing(at(4_000));
        pings.onEvents(at(5_000));
        assertDueAt(dueMillis);
    }

    @ParameterizedTest
    @CsvSource({"199, true", "200, false"})
    void jitterIsAtMostASixthOfAShortTimeout(long ageMillis, boolean wasIgnored) {
        PingPattern brief = new PingPattern(1_200, 0, at(0));
        brief.onEvents(at(400 - ageMillis));
        brief.onPing(at(400));
        brief.onEvents(at(800));
        assertThat(brief.isOverdue(at(801))).isEqualTo(wasIgnored);
    }

    @Test
    void denseEventsDoNotHideAnIgnoredOne() {
        for (long millis = 3_000; millis < 4_000; millis += 100) {
            pings.onEvents(at(millis));
        }
        pings.onPing(at(4_000));
        pings.onEvents(at(5_000));
        assertDueAt(8_250);
    }

    @ParameterizedTest
    @CsvSource({"374, 9250", "375, 8250"})
    void eventsCloseTogetherCountAsTheFirst(long gapMillis, long dueMillis) {
        pings.onEvents(at(400));
        pings.onEvents(at(400 + gapMillis));
        pings.onPing(at(4_000));
        pings.onEvents(at(5_000));
        assertDueAt(dueMillis);
    }

    @Test
    void onlyRequestsAndRepliesPostponeAClientThatHasIgnoredAnEvent() {
        pings.onEvents(at(2_000));
        pings.onPing(at(4_000));
        pings.onPing(at(8_000));
        pings.onEvents(at(9_000));
        assertDueAt(12_250);
        pings.onRequest(at(10_000));
        assertDueAt(14_250);
        pings.onReply(at(11_000));
        assertDueAt(15_250);
    }
}
