package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.replica.log.CloseReason;
import synod.service.flow.load.FlowSettings;
import synod.service.flow.load.OverloadStep;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.access.Schemes;
import synod.wire.zookeeper.OpCode;

/** A client moves from the leader to a follower while all disks stall. */
@SuppressWarnings("NullAway.Init") // Each test starts its ensemble, with its own settings.
final class EarlyAnswersTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final int TIMEOUT = 8_000;
    private static final long STALL_MILLIS = 1_000;

    private Ensemble ensemble;
    private TestClient old;

    private void start(UnaryOperator<ZooKeeperSettings> settings) {
        ensemble = new Ensemble(Membership.ofVoters(1, 2, 3), settings, FlowSettings.TINY);
        ensemble.runUntilServing();
        old = TestClient.connect(ensemble, ensemble.leader(), TIMEOUT);
        // The followers must know the session.
        ensemble.run(100);
    }

    private void stallDisks() {
        ensemble.all().forEach(node -> node.diskStalledUntil = ensemble.now() + STALL_MILLIS * MILLISECOND);
    }

    private TestClient reconnect(int timeoutMillis, Bytes password) {
        TestClient moved = TestClient.begin(ensemble, ensemble.follower(), timeoutMillis, old.session, password);
        ensemble.run(200);
        return moved;
    }

    private void ping(TestClient client) {
        client.pong = null;
        client.ping();
        ensemble.run(50);
    }

    @Test
    void onlyLeadingPingsAreAnsweredAndAReadShowsTheLostWrite() {
        start(UnaryOperator.identity());
        old.create("/a", "before", 0);
        stallDisks();
        old.send(OpCode.SET_DATA, TestClient.setBody("/a", "lost", -1));

        TestClient moved = reconnect(TIMEOUT, old.password);
        assertThat(moved.isConnected()).isTrue();
        ping(moved);
        assertThat(moved.pong).isNotNull();
        moved.send(OpCode.GET_DATA, TestClient.readBody("/a", false));
        ping(moved);
        assertThat(moved.pong).isNull();
        assertThat(moved.answers).isEmpty();

        assertThat(TestClient.data(moved.await())).isEqualTo("lost");
        assertThat(moved.pong).isNotNull();
        ensemble.run(100);
        assertThat(old.reason).isEqualTo(CloseReason.SESSION_MOVED);
    }

    @Test
    void wrongPasswordOrAnotherTimeoutWaitsForTheLog() {
        start(UnaryOperator.identity());
        stallDisks();

        TestClient stranger = reconnect(TIMEOUT, Bytes.wrap(new byte[16]));
        TestClient shorter = reconnect(TIMEOUT / 2, old.password);

        assertThat(List.of(stranger, shorter)).noneMatch(TestClient::isConnected);
        ensemble.runUntil("the attachment", shorter::isConnected);
        assertThat(stranger.reason).isEqualTo(CloseReason.SESSION_REFUSED);
    }

    @Test
    void attemptThatAnotherOneOvertakesIsClosed() {
        start(UnaryOperator.identity());
        stallDisks();
        TestClient first = reconnect(TIMEOUT, old.password);
        TestClient second = reconnect(TIMEOUT, old.password);
        assertThat(second.isConnected()).isTrue();

        ensemble.run(STALL_MILLIS);

        assertThat(second.reason).isEqualTo(CloseReason.SESSION_MOVED);
        assertThat(first.get("/", false).error()).isZero();
    }

    @Test
    void firstRequestsPassTheFlowControl() {
        start(UnaryOperator.identity());
        old.create("/a", "before", 0);
        ensemble.follower()
                .replica()
                .front()
                .admission()
                .forceSteps(OverloadStep.RELEASE_ONLY, OverloadStep.RELEASE_ONLY, 60_000 * MILLISECOND);
        stallDisks();
        TestClient moved = reconnect(TIMEOUT, old.password);
        assertThat(moved.isConnected()).isTrue();

        moved.send(OpCode.SET_DATA, TestClient.setBody("/a", "after", -1));
        ensemble.run(2 * STALL_MILLIS);

        assertThat(old.closed).isTrue();
        assertThat(moved.answers).isEmpty();
    }

    @Test
    void pingWithoutARequiredLoginGetsNoReply() {
        start(settings ->
                settings.withRules(new ClientRules(null, "SHA-1", true, false, false, false, List.of(Schemes.DIGEST))));
        stallDisks();
        TestClient moved = reconnect(TIMEOUT, old.password);

        ping(moved);

        assertThat(moved.isConnected()).isTrue();
        assertThat(moved.pong).isNull();
    }
}
