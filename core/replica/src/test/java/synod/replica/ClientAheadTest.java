package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Membership;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.ZooKeeperSettings;

/** Clients that have seen a later zxid than their new server has. */
final class ClientAheadTest {
    private final Ensemble ensemble =
            new Ensemble(Membership.ofVoters(1, 2, 3), tiny -> ZooKeeperSettings.defaults(2_000));

    @BeforeEach
    void start() {
        ensemble.runUntilServing();
    }

    @Test
    void followerWaitsForTheLastWriteOfADeadLeader() {
        Ensemble.Node leader = ensemble.leader();
        Ensemble.Node follower = ensemble.follower();
        long zxid =
                TestClient.connect(ensemble, leader, 10_000).create("/a", "", 0).zxid();
        leader.crash();
        leader.cut = true;
        assertThat(follower.status().zxid()).isLessThan(zxid);

        TestClient client = TestClient.beginAfter(ensemble, follower, zxid);
        ensemble.runUntil("an answer", () -> client.isConnected() || client.closed);
        assertThat(client.closed).isFalse();
        assertThat(client.get("/a", false).error()).isZero();
    }

    @Test
    void zxidThatTheEnsembleLacksIsRefusedAfterOneQuestion() {
        TestClient client = TestClient.beginAfter(ensemble, ensemble.follower(), Long.MAX_VALUE);
        ensemble.run(50);
        assertThat(client.reason).isEqualTo(CloseReason.CLIENT_AHEAD);
        assertThat(ensemble.leader().status().sessions()).isZero();
    }

    @Test
    void serverThatIsCutOffEndsTheWait() {
        Ensemble.Node follower = ensemble.follower();
        follower.cut = true;
        TestClient client = TestClient.beginAfter(ensemble, follower, Long.MAX_VALUE);
        ensemble.run(4_000);
        assertThat(client.closed).isTrue();
    }
}
