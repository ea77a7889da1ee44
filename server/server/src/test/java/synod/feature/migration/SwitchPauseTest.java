package synod.feature.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.service.zookeeper.session.Sessions;

class SwitchPauseTest {
    @Test
    void warnsIfZnodesOrBytesOutlastTheShortestSession() {
        Sessions sessions = new Sessions(Sessions.ZOOKEEPER_SECRET);
        SwitchPause large = SwitchPause.of(1_000_000, 0);
        assertThat(large.against(sessions.shortestTimeoutMillis()))
                .singleElement()
                .asString()
                .endsWith("No session is open.");
        sessions.open(1, 30_000, 0, 1);
        sessions.open(2, 4_000, 0, 2);
        int shortest = sessions.shortestTimeoutMillis();
        assertThat(SwitchPause.of(100_000, 10_000_000).against(shortest))
                .containsExactly(
                        "The switch will pause writes for about 2.4 s. The shortest session timeout is 4.0 s.");
        for (SwitchPause pause : List.of(large, SwitchPause.of(1_000, 500_000_000), new SwitchPause(shortest))) {
            assertThat(pause.against(shortest)).last().asString().startsWith("Warning");
        }
    }

    @Test
    void unknownSessionsCountWithTheMinimum() {
        assertThat(String.join(" ", new SwitchPause(5_000).againstMinimum(4_000)))
                .contains("were not read", "Warning");
    }
}
