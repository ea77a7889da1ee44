package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.MajorityQuorums;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerMessage;

/** Changes the members of an ensemble while clients use it. */
final class MemberChangeTest {
    private static final int TIMEOUT = 2_000;

    private final Ensemble ensemble = new Ensemble(membership(4, 1, 2, 3), settings -> settings);

    private static Membership membership(int observer, int... voters) {
        return new Membership(
                Membership.ofVoters(voters).voters(), List.of(NodeId.of(observer)), new MajorityQuorums(voters.length));
    }

    @BeforeEach
    void form() {
        ensemble.runUntilServing();
    }

    private void change(Membership membership) {
        ensemble.runUntil("the members have changed", () -> {
            ensemble.all().stream()
                    .filter(node -> node.isUp() && node.status().role() == Status.Role.LEADER)
                    .filter(node -> !node.replica().membership().equals(membership))
                    .forEach(node -> node.replica().changeMembership(membership));
            return ensemble.all().stream()
                    .filter(Ensemble.Node::isUp)
                    .allMatch(node -> node.replica().membership().equals(membership)
                            && node.status().serving());
        });
    }

    @Test
    void observerReplacesAVoterWhileClientsWrite() {
        TestClient client = TestClient.connect(ensemble, ensemble.node(4), TIMEOUT);
        assertThat(client.create("/a", "1", 0).error()).isZero();
        change(membership(3, 1, 2, 4));
        assertThat(client.set("/a", "2", 0).error()).isZero();
        assertThat(client.closed)
                .as("the connection to the new voter stays open")
                .isFalse();
        ensemble.node(1).crash();
        ensemble.node(3).crash();
        ensemble.runUntil(
                "voters 2 and 4 elect a leader",
                () -> ensemble.node(4).status().serving()
                        && ensemble.node(2).status().serving());
        assertThat(client.set("/a", "3", 1).error()).isZero();
    }

    @Test
    void aNewLeaderAsksALaterMemberForItsRequests() {
        Membership voters = Membership.ofVoters(1, 2, 3);
        Membership five = new Membership(voters.voters(), List.of(NodeId.of(4), NodeId.of(5)), voters.quorums());
        ensemble.join(5, five);
        change(five);
        List<PeerMessage> questions = new ArrayList<>();
        ensemble.lost = message -> message instanceof PeerMessage.SendAgain && !questions.add(message);
        ensemble.run(100);
        questions.clear();
        ensemble.leader().handOver();
        ensemble.run(200);
        assertThat(questions).as("one question for each other member").hasSize(4);
    }

    @Test
    void restartedServersKeepTheMembers() {
        TestClient client = TestClient.connect(ensemble, ensemble.node(1), TIMEOUT);
        client.create("/a", "0", 0);
        Membership changed = membership(3, 1, 2, 4);
        change(changed);
        // Enough requests for several snapshots.
        for (int i = 0; i < 300; i++) {
            assertThat(client.set("/a", "v" + i, i).error()).isZero();
        }
        for (Ensemble.Node node : ensemble.all()) {
            node.crash();
            node.start();
            ensemble.runUntilServing();
            assertThat(node.replica().membership()).isEqualTo(changed);
        }
        change(membership(4, 1, 2, 3));
        long digest = ensemble.node(1).replica().stateDigest();
        ensemble.run(500);
        assertThat(ensemble.all())
                .allSatisfy(node -> assertThat(node.replica().appliedSlot())
                        .isEqualTo(ensemble.node(1).replica().appliedSlot()));
        assertThat(digest).isNotZero();
    }
}
