package synod.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import synod.kernel.MemoryBudget;
import synod.server.net.ConnectionBudget.Port;

final class ConnectionBudgetTest {
    private static int fill(PortQuota quota, boolean withTls) {
        int count = 0;
        while (quota.admits("a test", withTls)) {
            count++;
        }
        return count;
    }

    @Test
    void keepsFilesFreeAndServesEachPortInAnyOrder() {
        for (Port first : Port.values()) {
            ConnectionBudget budget = new ConnectionBudget(512, MemoryBudget.DEFAULT, EnumSet.allOf(Port.class), false);
            int all = fill(budget.quota(first), false);
            for (Port port : Port.values()) {
                all += fill(budget.quota(port), false);
                assertThat(budget.quota(port).connections())
                        .as("%s after %s", port, first)
                        .isGreaterThan(30);
            }
            assertThat(all).isEqualTo(512 - 192);
        }
    }

    @Test
    void countsTheMemoryOfTls() {
        Set<Port> ports = Set.of(Port.CLIENT, Port.ADMIN);
        List<Integer> counts = List.of(false, true).stream()
                .map(tls ->
                        fill(new ConnectionBudget(1 << 20, MemoryBudget.DEFAULT, ports, tls).quota(Port.CLIENT), tls))
                .toList();
        assertThat(counts.get(0)).isBetween(100_000, 200_000);
        assertThat(counts.get(1)).isBetween(5_000, counts.get(0) / 5);
    }

    @Test
    void givesThePlaceOfClosedConnectionToEitherPort() {
        ConnectionBudget budget =
                new ConnectionBudget(512, MemoryBudget.DEFAULT, Set.of(Port.CLIENT, Port.LOCKS), false);
        assertThat(fill(budget.quota(Port.LOCKS), true)).isEqualTo(240);
        assertThat(fill(budget.quota(Port.CLIENT), false)).isEqualTo(80);
        assertThat(budget.quota(Port.CLIENT).used()).isEqualTo(1);
        budget.quota(Port.LOCKS).onClosed(true);
        assertThat(fill(budget.quota(Port.CLIENT), false)).isEqualTo(1);
        assertThat(budget.quota(Port.CLIENT).refusals(PortQuota.Limit.CONNECTIONS))
                .isEqualTo(2);
    }

    @Test
    void eachPortLeavesAQuarterOfWhatAFullPoolLends() {
        ConnectionBudget budget =
                new ConnectionBudget(1 << 20, MemoryBudget.DEFAULT, Set.of(Port.CLIENT, Port.LOCKS), false);
        budget.limitShared(400L * Port.LOCKS.bytes(false));

        assertThat(fill(budget.quota(Port.LOCKS), false)).isEqualTo(300);
        assertThat(fill(budget.quota(Port.CLIENT), false)).isEqualTo(1_200);
    }
}
