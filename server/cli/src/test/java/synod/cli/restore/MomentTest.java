package synod.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.ZonedDateTime;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MomentTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2030-01-31T14:00:00+01:00");

    private static long minutesAgo(String text) {
        return (NOW.toInstant().toEpochMilli()
                        - Long.parseLong(Moment.parse(text, NOW).argument()))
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
        assertThat(Moment.before("0x20").argument()).isEqualTo("0x1f");
        assertThatThrownBy(() -> minutesAgo("2031-01-01 00:00")).hasMessageContaining("in the future");
        assertThatThrownBy(() -> minutesAgo("10")).hasMessageContaining("--at needs a time");
    }
}
