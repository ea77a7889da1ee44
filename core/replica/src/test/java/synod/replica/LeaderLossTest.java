package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.wire.zookeeper.OpCode;

/** Tests that the clients of all remaining servers get answers soon after a loss of the leader, even under load. */
final class LeaderLossTest {
    /** Two lease times and a few messages: the longest time without a leader that a clean network can cause. */
    private static final int LIMIT_MILLIS = 1_000;

    private final Ensemble ensemble = Ensemble.of(1, 2, 3);

    /** A client that sends a write every few milliseconds without waiting for the answers. */
    private final class Writer {
        private final TestClient client;
        private int sent;

        Writer(Ensemble.Node node) {
            client = TestClient.connect(ensemble, node, 8_000);
        }

        void write() {
            client.send(OpCode.SET_DATA, TestClient.setBody("/n", "value", -1));
            sent++;
        }

        int unanswered() {
            return sent - client.answers.size();
        }
    }

    @Test
    void clientsOfAllOtherServersWriteAgainAfterACrashOfTheLeader() {
        Ensemble.Node leader = withWriters();
        leader.crash();
        requireProgress(leader);
    }

    @Test
    void clientsOfAllOtherServersWriteAgainAfterTheLeaderHandsOver() {
        Ensemble.Node leader = withWriters();
        leader.handOver();
        ensemble.runUntil("handed over", () -> leader.replica().isHandedOver());
        leader.crash();
        requireProgress(leader);
    }

    @Test
    void aServerThatTheLeaderDoesNotHearSendsItsClientsAwayAndMakesANewLink() {
        Ensemble.Node leader = withWriters();
        Ensemble.Node follower = ensemble.follower();
        follower.mute = true;
        ensemble.runUntil("not serving", () -> !follower.status().serving());
        assertThat(follower.status().leader()).as("it still hears the leader").isEqualTo(leader.id);
        ensemble.runUntil("its clients are sent away", follower.clients::isEmpty);
        assertThat(follower.relinked).contains(leader.id);
        assertThat(follower.notes).anyMatch(ReplicaNote.NotHeard.class::isInstance);
        follower.mute = false;
        ensemble.runUntilServing();
        TestClient.connect(ensemble, follower, 8_000);
    }

    @Test
    void anObserverThatTheLeaderHearsKeepsServing() {
        Membership voters = Membership.ofVoters(1, 2, 3);
        Ensemble watched = new Ensemble(
                new Membership(voters.voters(), List.of(NodeId.of(4)), voters.quorums()), settings -> settings);
        watched.runUntilServing();
        watched.run(2_000);
        assertThat(watched.node(4).status().serving()).isTrue();
        assertThat(watched.node(4).notes).noneMatch(ReplicaNote.NotHeard.class::isInstance);
    }

    private final List<Writer> writers = new ArrayList<>();

    private Ensemble.Node withWriters() {
        ensemble.runUntilServing();
        Ensemble.Node leader = ensemble.leader();
        TestClient.connect(ensemble, leader, 8_000).create("/n", "value", 0);
        for (Ensemble.Node node : ensemble.all()) {
            if (node != leader) {
                writers.add(new Writer(node));
            }
        }
        for (int i = 0; i < 10; i++) {
            writers.forEach(Writer::write);
            ensemble.run(40);
        }
        return leader;
    }

    private void requireProgress(Ensemble.Node lost) {
        for (int millis = 0; millis < LIMIT_MILLIS; millis += 40) {
            writers.forEach(Writer::write);
            ensemble.run(40);
        }
        assertThat(writers)
                .allSatisfy(writer -> assertThat(writer.unanswered())
                        .as("requests of %s without an answer after %s was lost", writer.client.node, lost)
                        .isLessThanOrEqualTo(2));
    }
}
