package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.multipaxos.Message;
import synod.replica.log.CloseReason;
import synod.replica.wire.peer.PeerMessage;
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
        TestClient first = TestClient.connect(ensemble, leader, 10_000);
        ensemble.lost =
                message -> message instanceof PeerMessage.Paxos paxos && paxos.message() instanceof Message.LeaderVote;
        long zxid = first.create("/a", "", 0).zxid();
        leader.crash();
        leader.cut = true;
        assertThat(follower.status().zxid()).isLessThan(zxid);

        TestClient client = TestClient.beginAfter(ensemble, follower, zxid, first.session, first.password);
        ensemble.runUntil("an answer", () -> client.isConnected() || client.closed);
        assertThat(client.closed).isFalse();
        assertThat(client.get("/a", false).error()).isZero();
    }

    @Test
    void requestThatWasGivenUpDoesNotTakeTheSessionBack() {
        Ensemble.Node follower = ensemble.follower();
        TestClient first = TestClient.connect(ensemble, ensemble.leader(), 10_000);
        ensemble.run(10);
        follower.cut = true;
        long zxid = first.create("/a", "", 0).zxid();
        TestClient givenUp = TestClient.beginAfter(ensemble, follower, zxid, first.session, first.password);
        ensemble.run(1_000);
        TestClient moved = TestClient.resume(ensemble, ensemble.leader(), 10_000, first.session, first.password);
        follower.cut = false;
        ensemble.run(1_000);
        assertThat(moved.closed).isFalse();
        assertThat(givenUp.reason).isEqualTo(CloseReason.SESSION_MOVED);
    }

    @Test
    void zxidThatTheEnsembleLacksIsRefusedAfterOneQuestion() {
        TestClient client = TestClient.beginAfter(ensemble, ensemble.follower(), Long.MAX_VALUE, 0, Bytes.EMPTY);
        ensemble.run(50);
        assertThat(client.reason).isEqualTo(CloseReason.CLIENT_AHEAD);
        assertThat(ensemble.leader().status().sessions()).isZero();
    }

    @Test
    void serverThatIsCutOffEndsTheWait() {
        Ensemble.Node follower = ensemble.follower();
        follower.cut = true;
        TestClient client = TestClient.beginAfter(ensemble, follower, Long.MAX_VALUE, 0, Bytes.EMPTY);
        ensemble.run(4_000);
        assertThat(client.closed).isTrue();
    }
}
