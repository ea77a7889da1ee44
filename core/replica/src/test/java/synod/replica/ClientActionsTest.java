package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Membership;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.clients.ClientActions;
import synod.wire.zookeeper.OpCode;

/** An admin ends sessions and moves clients, in whole servers with ZooKeeper's usual tick. */
final class ClientActionsTest {
    private static final int TIMEOUT = 12_000;

    private final Ensemble ensemble =
            new Ensemble(Membership.ofVoters(1, 2, 3), tiny -> ZooKeeperSettings.defaults(2_000));
    private Ensemble.Node follower;
    private TestClient holder;

    @BeforeEach
    void connect() {
        ensemble.runUntilServing();
        follower = ensemble.follower();
        holder = TestClient.connect(ensemble, follower, TIMEOUT);
        holder.create("/lock", "", 1);
    }

    private static ClientActions at(Ensemble.Node node) {
        return node.replica().front().clients().actions();
    }

    private boolean isAlive() {
        return ensemble.leader().replica().sessions().contains(holder.session);
    }

    private TestClient resume(Ensemble.Node node) {
        TestClient again = TestClient.resume(ensemble, node, TIMEOUT, holder.session, holder.password);
        ensemble.runUntil("the close", () -> again.closed);
        return again;
    }

    @Test
    void revokedSessionGetsNoConnectionAndEndsAfterItsTimeout() {
        at(ensemble.leader()).revoke(holder.session);
        ensemble.run(100);
        assertThat(holder.reason).isEqualTo(CloseReason.SESSION_REVOKED);
        for (int second = 0; second < TIMEOUT / 1_000 - 1; second++) {
            assertThat(resume(ensemble.node(1 + second % 3)).reason).isEqualTo(CloseReason.SESSION_REVOKED);
            ensemble.run(1_000);
            assertThat(isAlive()).isTrue();
        }
        ensemble.run(3_000);
        assertThat(isAlive()).isFalse();
        assertThat(resume(follower).reason).isEqualTo(CloseReason.SESSION_REFUSED);
    }

    @Test
    void sessionOutlastsAClientWhoseServerMissesTheRevocation() {
        follower.cut = true;
        at(ensemble.leader()).revoke(holder.session);
        ensemble.runUntil("the close", () -> holder.closed);
        assertThat(isAlive()).isTrue();
        ensemble.runUntil("the end", () -> !isAlive());
    }

    @Test
    void attachmentOnItsWayDoesNotTakeTheRevocationBack() {
        at(ensemble.leader()).revoke(holder.session);
        assertThat(resume(follower).reason).isEqualTo(CloseReason.SESSION_REVOKED);
        assertThat(ensemble.leader().replica().sessions().isRevoked(holder.session))
                .isTrue();
    }

    @Test
    void revocationSurvivesSnapshotsAndRestarts() {
        at(follower).revoke(holder.session);
        ensemble.run(100);
        ensemble.all().forEach(node -> node.replica().onSnapshotWanted());
        ensemble.run(200);
        ensemble.all().forEach(Ensemble.Node::crash);
        ensemble.all().forEach(Ensemble.Node::start);
        ensemble.runUntilServing();
        assertThat(resume(follower).reason).isEqualTo(CloseReason.SESSION_REVOKED);
        ensemble.runUntil("the end", () -> !isAlive());
    }

    @Test
    void onlyAnIdleClientMovesAndKeepsItsSession() {
        assertThat(at(follower).move(holder.connection)).as("just heard").isFalse();
        ensemble.delayMillis = 400;
        holder.send(OpCode.CREATE, TestClient.createBody("/slow", "", 0));
        ensemble.run(1_100);
        assertThat(holder.answers).isEmpty();
        assertThat(at(follower).move(holder.connection)).as("open request").isFalse();
        ensemble.delayMillis = 2;
        assertThat(holder.await().error()).isZero();
        assertThat(at(follower).move(holder.connection)).isTrue();
        assertThat(TestClient.resume(ensemble, ensemble.leader(), TIMEOUT, holder.session, holder.password).session)
                .isEqualTo(holder.session);
    }

    @Test
    void clientsThatMayLoseTheirSessionAreSpared() {
        TestClient clickHouse = TestClient.connect(ensemble, follower, TIMEOUT);
        clickHouse.call(OpCode.GET_DATA, TestClient.readBody("/keeper/feature_flags", false));
        List<TestClient> spared = List.of(
                clickHouse,
                TestClient.inOldForm(ensemble, follower, TIMEOUT),
                TestClient.connect(ensemble, follower, 4_000));
        ensemble.run(1_500);
        assertThat(spared).noneMatch(client -> at(follower).move(client.connection));
        ensemble.run(TIMEOUT / 2);
        assertThat(at(follower).move(holder.connection)).as("missed its ping").isFalse();
    }
}
