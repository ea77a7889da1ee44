package synod.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MomentTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2030-01-31T14:00:00+01:00");

    private static long minutesAgo(String text) {
        return (NOW.toInstant().toEpochMilli()
                        - Long.parseLong(Moment.parse("--at", text, NOW).argument()))
                / 60_000;
    }

    @Test
    void readsWhatPeopleTypeAndWhatTheHistoryPrints() {
        assertThat(Stream.of(
                        "10 minutes ago",
                        "1h30m",
                        "13:55",
                        "23:00",
                        "2030-01-31 13:00",
                        "2030-01-31 12:58:00.000 +00:00"))
                .map(MomentTest::minutesAgo)
                .containsExactly(10L, 90L, 5L, 900L, 60L, 2L);
        assertThat(Moment.parse("--before", "0x20", NOW).argument()).isEqualTo("0x20");
        assertThatThrownBy(() -> minutesAgo("2031-01-01 00:00")).hasMessageContaining("in the future");
        assertThatThrownBy(() -> minutesAgo("4294968361")).hasMessageContaining("a zxid begins with 0x");
        assertThatThrownBy(() -> minutesAgo("10")).hasMessageContaining("--at needs a time");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "9:05                                | 2030-01-31T08:05:00Z",
                "9:05:30 pm                          | 2030-01-30T20:05:30Z",
                "9:05 UTC                            | 2030-01-31T09:05:00Z",
                "2030-01-31 9:05:30 UTC              | 2030-01-31T09:05:30Z",
                "2030-01-31 09:05:30+0530            | 2030-01-31T03:35:30Z",
                "2030-01-31 09:05:30,123             | 2030-01-31T08:05:30.123Z",
                "2030-01-31T09:05:30,123456789-02:00 | 2030-01-31T11:05:30.123Z",
                "2030-01-31T09:05:30.5Z              | 2030-01-31T09:05:30.500Z",
                "2030-01-31 09:05 Asia/Tokyo         | 2030-01-31T00:05:00Z",
                "2030-01-31 09:05:30 -0800 PST       | 2030-01-31T17:05:30Z",
                "Thu Jan 31 09:05:30 UTC 2030        | 2030-01-31T09:05:30Z",
                "Thu Jan  3 09:05:30 CET 2030        | 2030-01-03T08:05:30Z",
                "Thu Jan 31 12:05:30 AM EST 2030     | 2030-01-31T05:05:30Z",
                "Thu Jan 31 09:05:30 +04 2030        | 2030-01-31T05:05:30Z",
                "Thu 31 Jan 2030 09:05:30 AM UTC     | 2030-01-31T09:05:30Z",
                "Thu, 31 Jan 2030 09:05:30 +0000     | 2030-01-31T09:05:30Z",
                "Sun Oct 28 02:30:00 CEST 2029       | 2029-10-28T00:30:00Z",
                "Sun Oct 28 02:30:00 CET 2029        | 2029-10-28T01:30:00Z",
                "1896080730123                       | 2030-01-31T09:05:30.123Z",
                "@1896080730                         | 2030-01-31T09:05:30Z"
            })
    void readsTheTimesOfLogsAndOfDate(String typed, Instant expected) {
        ZonedDateTime now = NOW.withZoneSameInstant(ZoneId.of("Europe/Berlin"));
        assertThat(Instant.ofEpochMilli(Moment.time("--at", typed, now))).isEqualTo(expected);
    }

    @Test
    void refusesWhatItWouldHaveToGuess() {
        for (String typed :
                List.of("2030-02-30 10:00", "25:00", "13:00 pm", "10:00 XYZ", "Jan 31 10:00", "2030-01-31")) {
            assertThatThrownBy(() -> minutesAgo(typed)).as(typed).hasMessageContaining("--at needs a time");
        }
        assertThatThrownBy(() -> minutesAgo("2030-01-31 09:05 IST")).hasMessageContaining("write the offset");
    }
}
