package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.Membership;
import synod.replica.wire.peer.PeerMessage;
import synod.service.flow.load.FlowSettings;
import synod.service.zookeeper.SessionRules;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.wire.zookeeper.OpCode;

/** Writes of local sessions that wait at a follower which does not reach its leader. */
final class WithdrawnWritesTest {
    private static final int TIMEOUT = 10_000;

    private final Ensemble ensemble = new Ensemble(
            Membership.ofVoters(1, 2, 3),
            tiny -> ZooKeeperSettings.defaults(2_000)
                    .withSessions(new SessionRules(true, true, SessionRules.NEVER, 40)),
            FlowSettings.DEFAULTS);

    private Ensemble.Node follower;
    private TestClient client;

    @BeforeEach
    void connect() {
        ensemble.runUntilServing();
        follower = ensemble.follower();
        client = TestClient.connect(ensemble, follower, TIMEOUT);
        client.create("/a", "first", 0);
    }

    private static void write(TestClient writer, String value) {
        writer.send(OpCode.SET_DATA, TestClient.setBody("/a", value, -1));
    }

    private TestClient atLeader() {
        return TestClient.connect(ensemble, ensemble.leader(), TIMEOUT);
    }

    @ParameterizedTest
    @CsvSource({"true, 22000", "false, 22000", "true, 500"})
    void oldWritesDoNotLandOnThoseOfANewSession(boolean closeArrives, int cutMillis) {
        follower.cut = true;
        write(client, "old");
        write(client, "old, in the same batch");
        ensemble.run(10);
        write(client, "old, in the next batch");
        ensemble.run(10);
        if (closeArrives) {
            client.disconnect();
        }
        atLeader().set("/a", "new", -1);
        ensemble.run(cutMillis);
        follower.cut = false;
        ensemble.runUntilServing();

        TestClient.connect(ensemble, follower, TIMEOUT).create("/later", "", 0);
        assertThat(TestClient.data(atLeader().get("/a", false))).isEqualTo("new");
    }

    @Test
    void otherWritesOfTheBatchStayAndTheSessionContinues() {
        TestClient second = TestClient.connect(ensemble, follower, TIMEOUT);
        TestClient staying = TestClient.connect(ensemble, follower, TIMEOUT);
        ensemble.lost = PeerMessage.Submit.class::isInstance;
        write(client, "withdrawn first");
        write(staying, "kept");
        write(second, "withdrawn later");
        for (TestClient leaving : List.of(client, second)) {
            ensemble.run(10);
            leaving.disconnect();
            ensemble.run(2_000);
        }
        ensemble.lost = message -> false;

        assertThat(staying.await().error()).isZero();
        TestClient returned = TestClient.resume(ensemble, follower, TIMEOUT, client.session, client.password);
        assertThat(TestClient.data(returned.get("/a", false))).isEqualTo("kept");
        assertThat(returned.set("/a", "", 1).error()).isZero();
    }
}
