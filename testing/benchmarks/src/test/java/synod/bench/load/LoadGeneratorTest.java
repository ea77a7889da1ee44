package synod.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class LoadGeneratorTest {
    @ParameterizedTest
    @EnumSource(names = "MULTI_.*", mode = EnumSource.Mode.MATCH_NONE)
    void countsRepliesOfEveryScenarioAndClosesItsSessions(LoadScenario scenario) throws IOException {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.Fault.NONE)) {
            LoadResult result = LoadGenerator.run(plan(server, scenario, 0));
            // The machine can pause during the measured time. So only the number of all replies is certain.
            assertThat(result.operations()).isNotNegative();
            assertThat(result.allOperations()).isGreaterThanOrEqualTo(result.operations() + scenario.outstanding);
            assertThat(result.seconds()).isGreaterThanOrEqualTo(0.05);
            assertThat(result.p50Micros()).isLessThanOrEqualTo(result.p99Micros());
            assertThat(result.p99Micros()).isLessThanOrEqualTo(result.maxMicros());
            int makers = scenario.isCreating() ? 0 : 1;
            assertThat(server.closedSessions).hasValue(scenario.connections + makers);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 300})
    void anyNumberOfConnectionsSharesTheOutstandingRequests(int connections) throws IOException {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.Fault.NONE)) {
            LoadResult result = LoadGenerator.run(plan(server, LoadScenario.CREATE, connections));
            assertThat(result.allOperations()).isGreaterThanOrEqualTo(LoadScenario.CREATE.outstanding);
            assertThat(server.closedSessions).hasValue(connections);
        }
    }

    @Test
    void refusesRepliesOutOfOrder() throws IOException {
        assertFails(ScriptedServer.Fault.WRONG_XID, "instead of");
    }

    @Test
    void fixedRateSendsOnlyRequestsThatAreDue() throws IOException {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.Fault.NONE)) {
            long begin = System.nanoTime();
            LoadResult result = LoadGenerator.run(plan(server, LoadScenario.GET, 0), 100);
            // A slow machine only raises this bound.
            long due = 1 + (System.nanoTime() - begin) / 10_000_000;
            assertThat(result.allOperations()).isBetween(1L, due);
        }
    }

    @Test
    void alternatingPlansHaveTheirOwnResults() throws IOException {
        try (ScriptedServer one = new ScriptedServer(ScriptedServer.Fault.NONE);
                ScriptedServer other = new ScriptedServer(ScriptedServer.Fault.NONE)) {
            List<LoadResult> results =
                    LoadGenerator.alternate(plan(one, LoadScenario.GET, 1), plan(other, LoadScenario.SET, 2), 1_000);
            assertThat(results).hasSize(2).allSatisfy(result -> {
                assertThat(result.seconds()).isEqualTo(0.094);
                assertThat(result.operations()).isBetween(0L, result.allOperations());
            });
            assertThat(one.closedSessions).hasValue(2);
            assertThat(other.closedSessions).hasValue(3);
        }
    }

    @Test
    void refusesErrors() throws IOException {
        assertFails(ScriptedServer.Fault.ERROR_CODE, "with error -101");
    }

    @Test
    void refusesRepliesOfWrongLength() throws IOException {
        assertFails(ScriptedServer.Fault.SHORT_REPLY, "bytes instead of");
    }

    @Test
    void reportsClosedConnection() throws IOException {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.Fault.HANG_UP)) {
            assertThatThrownBy(() -> LoadGenerator.run(plan(server, LoadScenario.GET, 0)))
                    .isInstanceOf(IOException.class);
        }
    }

    private static void assertFails(ScriptedServer.Fault fault, String message) throws IOException {
        try (ScriptedServer server = new ScriptedServer(fault)) {
            assertThatThrownBy(() -> LoadGenerator.run(plan(server, LoadScenario.GET, 0)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(message);
        }
    }

    private static LoadPlan plan(ScriptedServer server, LoadScenario scenario, int connections) {
        return new LoadPlan(
                List.of(server.address()),
                scenario,
                "test",
                10,
                connections,
                100,
                10,
                50,
                List.of(ProcessHandle.current().pid()),
                "");
    }
}
