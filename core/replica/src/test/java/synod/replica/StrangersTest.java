package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.MemoryDisk;
import synod.kernel.NodeId;
import synod.multipaxos.Message;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.ServerList;
import synod.replica.wire.peer.PeerMessage;
import synod.tree.Identity;

/** A server that is no member gets no data, and learns that it is none. */
@Tag("full")
final class StrangersTest {
    private static final int TIMEOUT = 2_000;

    private final Ensemble ensemble = new Ensemble(list(1, 2, 3, 4).membership(), settings -> settings);

    private static ServerList list(int... ids) {
        return ServerList.parse(IntStream.of(ids).mapToObj(StrangersTest::line).collect(Collectors.joining("\n")));
    }

    private static String line(int id) {
        return "server." + id + "=host" + id + ":2888:3888:participant;2181";
    }

    private TestClient root() {
        ensemble.runUntil("server 1 serves", () -> ensemble.node(1).status().serving());
        return TestClient.connectAs(ensemble, ensemble.node(1), TIMEOUT, List.of(Identity.of("super", "")));
    }

    private void write(String prefix, int count) {
        TestClient client = root();
        for (int i = 0; i < count; i++) {
            assertThat(client.create(prefix + i, "secret", 0).error()).isZero();
        }
    }

    private void removeTheFourth() {
        assertThat(root().reconfig(null, "4", null, -1).error()).isZero();
        // It may still learn for the sake of its clients.
        if (ensemble.node(4).isUp()) {
            ensemble.node(4).crash();
        }
        ensemble.runUntil(
                "it has no place",
                () -> !ensemble.node(1).replica().membership().contains(NodeId.of(4)));
    }

    private void awaitRemoval(Ensemble.Node node) {
        ensemble.runUntil("the news", () -> node.replica().members().isRemoved());
        ensemble.run(2 * TIMEOUT);
        assertThat(node.status().serving()).isFalse();
        assertThat(node.notes).contains(new ReplicaNote.Removed());
        assertThat(node.replica().isBehind()).isFalse();
    }

    private void assertStaysEmpty(Ensemble.Node node) {
        awaitRemoval(node);
        assertThat(node.status().appliedSlot()).isZero();
    }

    @BeforeEach
    void start() {
        ensemble.runUntilServing();
    }

    /** Few writes are in the memory of the others, and many in their snapshots. */
    @ParameterizedTest
    @ValueSource(ints = {1, 300})
    void anEmptyServerGetsNothingUntilItIsAdded(int writes) {
        removeTheFourth();
        write("/a", writes);
        Ensemble.Node stranger = ensemble.join(5, list(1, 2, 3, 5).membership());
        assertStaysEmpty(stranger);

        assertThat(root().reconfig(line(5), null, null, -1).error()).isZero();
        ensemble.runUntil("it serves", () -> stranger.status().serving());
        assertThat(TestClient.connect(ensemble, stranger, TIMEOUT)
                        .get("/a0", false)
                        .error())
                .isZero();
    }

    @Test
    void theNumberOfAFormerMemberGivesNoRights() {
        write("/a", 1);
        removeTheFourth();
        Ensemble.Node former = ensemble.node(4);
        former.disk = new MemoryDisk();
        former.start();
        assertStaysEmpty(former);
    }

    @Test
    void aRemovedServerThatReturnsGetsNothingUntilItIsAdded() {
        removeTheFourth();
        long removal = ensemble.node(1).status().appliedSlot();
        write("/a", 5);
        Ensemble.Node removed = ensemble.node(4);
        removed.start();
        awaitRemoval(removed);
        assertThat(removed.status().appliedSlot()).isLessThan(removal);

        assertThat(root().reconfig(line(4), null, null, -1).error()).isZero();
        ensemble.runUntil("it serves again", () -> removed.status().serving());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 300})
    void aServerThatMissedItsRemovalLearnsOnlyThat(int writes) {
        Ensemble.Node removed = ensemble.node(4);
        long applied = removed.status().appliedSlot();
        removed.crash();
        ensemble.run(TIMEOUT);
        removeTheFourth();
        write("/a", writes);
        removed.start();
        awaitRemoval(removed);
        assertThat(removed.status().appliedSlot()).isLessThanOrEqualTo(applied + 1);
    }

    private boolean hasPlace(Ensemble.Node node) {
        return ensemble.node(1).replica().membership().contains(node.id);
    }

    private void assertGetsNoWrite(Ensemble.Node removed) {
        ensemble.run(TIMEOUT);
        long applied = removed.status().appliedSlot();
        write("/later", 3);
        ensemble.run(TIMEOUT);
        assertThat(removed.status().appliedSlot()).isEqualTo(applied);
    }

    @Test
    void aRemovedServerServesItsClientUntilItLeavesAndThenGetsNothing() {
        Ensemble.Node removed = ensemble.node(4);
        TestClient client = TestClient.connect(ensemble, removed, 10 * TIMEOUT);
        assertThat(root().reconfig(null, "4", null, -1).error()).isZero();
        ensemble.run(TIMEOUT);
        assertThat(client.create("/meanwhile", "", 0).error()).isZero();

        client.disconnect();
        ensemble.run(TIMEOUT);

        assertThat(hasPlace(removed)).isFalse();
        assertGetsNoWrite(removed);
    }

    /** Release 0.4.0 does not ask to leave. */
    @Test
    void theLeaderEndsThePlaceOfARemovedServerThatDoesNotGiveItUp() {
        Ensemble.Node removed = ensemble.node(4);
        ensemble.lost = message -> message instanceof PeerMessage.ChangeMembers change
                && !change.members().contains(removed.id);
        assertThat(root().reconfig(null, "4", null, -1).error()).isZero();
        ensemble.run(TIMEOUT);
        assertThat(hasPlace(removed)).isTrue();

        ensemble.run(10_000);

        assertThat(hasPlace(removed)).isFalse();
        assertGetsNoWrite(removed);
    }

    @Test
    void aClientOfTheRemovedServerGetsTheAnswerToItsReconfig() {
        Ensemble.Node removed = ensemble.node(4);
        TestClient client = TestClient.connectAs(ensemble, removed, 10 * TIMEOUT, List.of(Identity.of("super", "")));

        assertThat(client.reconfig(null, "4", null, -1).error()).isZero();

        ensemble.runUntil("it has no place", () -> !hasPlace(removed));
        assertGetsNoWrite(removed);
    }

    /** The other voters have only accepted the removal. To choose it again, they need the vote of the removed server. */
    @Test
    void aRemovedVoterVotesWhileOnlyTheLeaderKnowsOfItsRemoval() {
        Ensemble.Node removed = ensemble.node(4);
        removed.crash();
        ensemble.run(TIMEOUT);
        Ensemble.Node leader = ensemble.leader();
        List<Ensemble.Node> others = ensemble.all().stream()
                .filter(node -> node != leader && node != removed)
                .toList();
        leader.replica().changeMembership(list(1, 2, 3).membership());
        ensemble.runUntil("the choice", () -> !leader.replica().membership().contains(removed.id));
        others.forEach(node -> node.cut = true);
        removed.start();
        ensemble.run(TIMEOUT);

        leader.crash();
        others.forEach(node -> node.cut = false);
        others.forEach(node -> removed.relink(node.id));

        ensemble.runUntil(
                "a new leader",
                () -> others.stream().anyMatch(node -> node.status().role() == Status.Role.LEADER));
        awaitRemoval(removed);
    }

    @Test
    void followersRefuseOnlyALearnerThatTheLeaderDoesNotHear() {
        TestClient.connect(ensemble, ensemble.node(4), 10 * TIMEOUT);
        assertThat(root().reconfig(null, "4", null, -1).error()).isZero();
        ensemble.run(TIMEOUT);
        Ensemble.Node follower = ensemble.all().stream()
                .filter(node -> node.status().role() == Status.Role.FOLLOWER)
                .findFirst()
                .orElseThrow();
        assertThat(isLeftover(follower, 4)).isFalse();

        ensemble.node(4).crash();
        ensemble.run(TIMEOUT / 4);
        assertThat(isLeftover(follower, 4)).isTrue();
    }

    @Test
    void aNewServerKeepsItsPlaceWhenItsChangeGivesUp() {
        Ensemble.Node joiner = ensemble.join(5, list(1, 2, 3, 4, 5).membership());
        ensemble.lost = StrangersTest::hasData;
        List<MemberChanges.Outcome> outcomes = new ArrayList<>();
        ensemble.follower().replica().members().begin(ensemble.nanos(), list(1, 2, 3, 4, 5), outcomes::add);
        ensemble.runUntil("an outcome", () -> !outcomes.isEmpty());
        ensemble.lost = message -> false;
        ensemble.run(4 * TIMEOUT);

        assertThat(outcomes).containsExactly(MemberChanges.Outcome.NO_QUORUM);
        assertThat(joiner.status().appliedSlot()).isPositive();
        assertThat(ensemble.all().subList(0, 4)).noneMatch(node -> isLeftover(node, 5));
    }

    private boolean isLeftover(Ensemble.Node judge, int server) {
        return judge.replica().members().isLeftover(ensemble.nanos(), NodeId.of(server));
    }

    /** An earlier release asks although it is no member. */
    @Test
    void onlyAMemberGetsWhatItAsksFor() {
        write("/a", 300);
        assertThat(answersWithData()).isEqualTo(2);
        removeTheFourth();
        write("/b", 1);
        assertThat(answersWithData()).isZero();
    }

    private int answersWithData() {
        ensemble.run(TIMEOUT);
        List<PeerMessage> answers = new ArrayList<>();
        ensemble.lost = message -> hasData(message) && answers.add(message);
        Ensemble.Node source = ensemble.node(1);
        long slot = source.status().appliedSlot();
        source.receive(NodeId.of(4), new PeerMessage.SnapshotRequest(0, 0, 100));
        source.receive(NodeId.of(4), new PeerMessage.Paxos(new Message.LearnRequest(slot, slot)));
        ensemble.run(50);
        ensemble.lost = message -> false;
        return answers.size();
    }

    private static boolean hasData(PeerMessage message) {
        return message instanceof PeerMessage.SnapshotChunk
                || (message instanceof PeerMessage.Paxos paxos
                        && paxos.message() instanceof Message.Learned learned
                        && !learned.entries().isEmpty());
    }
}
