package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.service.flow.load.FlowSettings;
import synod.wire.zookeeper.OpCode;

/** A client need not wait for all writes of others that one turn applies after its own. */
final class EarlyRepliesTest {
    private static final int WRITES = 6;

    @ParameterizedTest
    @CsvSource({"3, 0", "10, 1"})
    void onlyManyAnswersLeaveBeforeTheEndOfTheTurn(int clientCount, int flushes) {
        Ensemble ensemble = Ensemble.of(1);
        RealSizes.restart(ensemble, 1L << 30, settings -> settings.withFlow(FlowSettings.DEFAULTS));
        Ensemble.Node node = ensemble.leader();
        List<TestClient> clients = Stream.generate(() -> TestClient.connect(ensemble, node, 8_000))
                .limit(clientCount)
                .toList();
        clients.get(0).create("/n", "", 0);

        for (TestClient client : clients) {
            for (int i = 0; i < WRITES; i++) {
                client.send(OpCode.SET_DATA, TestClient.setBody("/n", "", -1));
            }
        }
        ensemble.runUntil("answered", () -> clients.stream().allMatch(client -> client.answers.size() == WRITES));

        assertThat(node.earlyFlushes).isEqualTo(flushes);
    }
}
