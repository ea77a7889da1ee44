package synod.service.zookeeper.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The times behind guarantees 1 and 2. */
final class LeaseTimesTest {
    private static final long MILLISECOND = 1_000_000L;

    private final LeaseTimes times = new LeaseTimes(2_000 * MILLISECOND);

    @ParameterizedTest
    @CsvSource({"2000, 250", "1000, 125", "400, 125", "200, 75"})
    void shortTicksGetFewerReports(long tickMillis, long reportMillis) {
        assertThat(new LeaseTimes(tickMillis * MILLISECOND).reportNanos()).isEqualTo(reportMillis * MILLISECOND);
    }

    @Test
    void clientGivesUpAQuarterOfATickBeforeItsSessionCanExpire() {
        long givesUp = times.sendingNanos(12_000) + 8_000 * MILLISECOND;
        long expires = 12_000 * MILLISECOND + times.graceNanos();
        assertThat(times.leaseNanos(12_000)).isEqualTo(givesUp);
        assertThat(expires - givesUp).isEqualTo(500 * MILLISECOND);
    }

    @Test
    void disconnectedClientHasAQuarterOfItsTimeoutLeft() {
        long sincePing = 4_000 * MILLISECOND + times.sendAwayNanos(12_000) + times.checkNanos();
        assertThat(12_000 * MILLISECOND + times.graceNanos() - sincePing).isEqualTo(3_000 * MILLISECOND);
    }

    @Test
    void silenceLastsATimeoutAndATick() {
        assertThat(times.silenceNanos(12_000)).isEqualTo(14_000 * MILLISECOND);
    }
}
