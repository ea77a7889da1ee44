package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Paths;
import synod.tree.WatchKind;

final class LeftoverWatchesTest {
    @Test
    void serverRemovesTheWatchesOfAClosedConnectionOverSeveralTurns() {
        Ensemble ensemble = Ensemble.of(1);
        ensemble.runUntilServing();
        Ensemble.Node node = ensemble.node(1);
        TestClient closing = TestClient.connect(ensemble, node, 8_000);
        TestClient writer = TestClient.connect(ensemble, node, 8_000);
        Watches watches = node.replica().front().clients().figures().watches();
        for (int i = 0; i < 20_000; i++) {
            watches.add(WatchKind.DATA, Paths.of("/n" + i), closing.connection);
        }
        node.disconnect(closing);
        ensemble.run(1);
        assertThat(watches.size()).isGreaterThan(10_000);
        // An idle server goes on without another input.
        ensemble.run(5);
        assertThat(watches.isEmpty()).isTrue();
        assertThat(writer.closed).isFalse();
    }
}
