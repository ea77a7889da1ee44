package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.replica.wire.peer.PeerMessage;

/** The timers of sessions when a leader hands over. */
@Tag("full")
final class SessionHandoverTest {
    private static final int TIMEOUT_MILLIS = 8_000;

    private final Ensemble ensemble = Ensemble.of(1, 2, 3);

    @BeforeEach
    void start() {
        ensemble.runUntilServing();
    }

    private void handOver() {
        Ensemble.Node old = ensemble.leader();
        old.handOver();
        ensemble.runUntil("handed over", () -> old.replica().isHandedOver());
    }

    private boolean exists(TestClient client) {
        return ensemble.leader().replica().front().state().sessions().contains(client.session);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aDeadSessionEndsAfterItsTimeout(int server) {
        TestClient client = TestClient.connect(ensemble, ensemble.node(server), TIMEOUT_MILLIS);
        client.disconnect();
        ensemble.run(5_000);
        handOver();
        ensemble.run(2_900);
        assertThat(exists(client)).isTrue();
        ensemble.run(600);
        assertThat(exists(client)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void anAnswerCountsThatTheOldLeaderHasNotHeardOf(int server) {
        TestClient client = TestClient.connect(ensemble, ensemble.node(server), TIMEOUT_MILLIS);
        ensemble.run(7_000);
        ensemble.lost = message -> message instanceof PeerMessage.Touches;
        client.ping();
        ensemble.run(100);
        client.disconnect();
        ensemble.lost = message -> false;
        handOver();
        ensemble.run(TIMEOUT_MILLIS - 200);
        assertThat(exists(client)).isTrue();
    }

    @Test
    void afterAFailureASessionGetsAWholeTimeout() {
        TestClient client = TestClient.connect(ensemble, ensemble.follower(), TIMEOUT_MILLIS);
        client.disconnect();
        ensemble.run(6_000);
        ensemble.leader().crash();
        ensemble.run(TIMEOUT_MILLIS - 200);
        assertThat(exists(client)).isTrue();
    }
}
