package synod.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.kernel.JsonPart;

/** Tests which figures of the servers stop a move. */
class ClientTroubleTest {
    private static JsonPart report(int failedLogins, int expiredSessions) {
        return new JsonPart(Map.of(
                "failed_logins",
                failedLogins,
                "expired_sessions",
                expiredSessions,
                "last_expired_sessions",
                List.of("0xc", "0xb", "0xa")));
    }

    @Test
    void onlyEventsAfterTheStepCountAndEachSessionOnce() {
        ClientTrouble trouble = new ClientTrouble(1);
        trouble.onReportBefore("a", report(5, 7));
        trouble.onReport("a", report(5, 8));
        trouble.onReport("b", report(1, 1));
        assertThat(trouble.problem()).isNull();

        trouble.onReport("b", report(1, 2));
        assertThat(trouble.problem()).contains("sessions have expired since this step began: 2, such as 0xc 0xb.");

        trouble.onReport("a", report(6, 9));
        assertThat(trouble.problem()).contains("1 at a, 1 at b");
    }
}
