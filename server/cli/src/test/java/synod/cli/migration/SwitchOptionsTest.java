package synod.cli.migration;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.kernel.JsonPart;

/** Tests the checks of the servers' reports before a switch. */
class SwitchOptionsTest {
    private static SwitchOptions.Report report(Map<String, Object> fields) {
        return new SwitchOptions.Report("server", null, new JsonPart(fields), false);
    }

    @Test
    void olderLeaderIsRefusedOnlyIfANewerServerHasQuotas() {
        SwitchOptions.Report older = report(Map.of("id", 1, "protocol", "zab"));
        SwitchOptions.Report newer = report(Map.of("has_quotas", true));
        older.requireQuotaAlignment(List.of(older, report(Map.of("has_quotas", false))));
        newer.requireQuotaAlignment(List.of(older, newer));
        assertThatThrownBy(() -> older.requireQuotaAlignment(List.of(older, newer)))
                .hasMessageContaining("Upgrade server 1");
    }

    /** A server that has missed the last switch, or is ahead in this one, still reports its quotas. */
    @Test
    void switchBackNeedsNoAlignment() {
        SwitchOptions.Report leader = report(Map.of("id", 1, "protocol", "paxos"));
        assertThatCode(() -> leader.requireQuotaAlignment(List.of(leader, report(Map.of("has_quotas", true)))))
                .doesNotThrowAnyException();
    }
}
