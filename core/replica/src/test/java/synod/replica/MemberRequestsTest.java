package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.Bytes;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.Message;
import synod.replica.log.UnusableStateException;
import synod.replica.members.MemberChanges;
import synod.replica.members.MemberChanges.Outcome;
import synod.replica.members.MemberPolicy;
import synod.replica.members.MemberSettings;
import synod.replica.members.MembersNote;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.Detachment;
import synod.replica.wire.peer.PeerMessage;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.wire.zookeeper.OpCode;

/** Changes that clients, operators and configuration files ask for. */
@Tag("full")
final class MemberRequestsTest {
    private static final int TIMEOUT = 2_000;
    private static final String CONFIG = "/zookeeper/config";
    private static final List<Identity> SUPER = List.of(Identity.of("super", ""));

    private final Ensemble ensemble = new Ensemble(list(1, 2, 3).membership(), settings -> settings);

    private static String line(int id) {
        return "server." + id + "=host" + id + ":2888:3888:participant;2181";
    }

    private static ServerList list(int... ids) {
        StringBuilder text = new StringBuilder();
        for (int id : ids) {
            text.append(line(id)).append('\n');
        }
        return ServerList.parse(text.toString());
    }

    /** Waits for a leader: each change begins with an election. */
    private Ensemble.Node leader() {
        ensemble.runUntil(
                "a leader",
                () -> ensemble.all().stream()
                                .filter(node -> node.isUp() && node.status().role() == Status.Role.LEADER)
                                .count()
                        == 1);
        return ensemble.leader();
    }

    private TestClient root(Ensemble.Node node) {
        return TestClient.connectAs(ensemble, node, TIMEOUT, SUPER);
    }

    private static List<Integer> voters(Ensemble.Node node) {
        return node.replica().membership().voters().stream()
                .map(Member::id)
                .map(NodeId::value)
                .toList();
    }

    private void awaitVoters(Integer... expected) {
        ensemble.runUntil(
                "the voters " + List.of(expected),
                () -> ensemble.all().stream()
                        .filter(Ensemble.Node::isUp)
                        .allMatch(node -> voters(node).equals(List.of(expected))));
    }

    /** Restarts a server with another list in its configuration file. */
    private static void edit(Ensemble.Node node, ServerList listed) {
        node.crash();
        Bytes text = Bytes.wrap(listed.text().getBytes(StandardCharsets.UTF_8));
        node.settings = node.settings.withMembers(MemberSettings.TINY.withListed(text, true));
        node.start();
    }

    private static void admitGuests(Ensemble.Node node) {
        node.crash();
        node.settings = node.settings.withMembers(MemberSettings.TINY.withPolicy(MemberPolicy.ZOOKEEPER));
        node.start();
    }

    @Test
    void theSeventeenthGuestWaitsUntilAnotherOneHasLeft() {
        ensemble.all().forEach(MemberRequestsTest::admitGuests);
        ensemble.runUntilServing();
        for (int id = 4; id <= 20; id++) {
            admitGuests(ensemble.join(id, list(1, 2, 3, id).membership()));
        }
        MembersNote refusal = new MembersNote.NonMembersRefused(List.of(NodeId.of(20)));
        ensemble.runUntil("a refusal", () -> ensemble.all().stream().anyMatch(node -> node.notes.contains(refusal)));
        ensemble.runUntil(
                "three voters and sixteen guests serve",
                () -> ensemble.all().stream()
                                .filter(node -> node.status().serving())
                                .count()
                        == 19);
        ensemble.run(TIMEOUT);
        assertThat(ensemble.node(20).status().serving()).isFalse();

        ensemble.node(4).crash();
        ensemble.runUntil(
                "the last guest serves", () -> ensemble.node(20).status().serving());
        assertThat(ensemble.node(1).replica().membership().observers()).hasSize(16);
    }

    @Test
    void oneRequestMakesANewServerAVoter() {
        ensemble.runUntilServing();
        Ensemble.Node joiner = ensemble.join(4, list(1, 2, 3, 4).membership());
        TestClient watcher = TestClient.connect(ensemble, ensemble.follower(), TIMEOUT);
        watcher.addWatch(CONFIG, false);
        TestClient.Answer answer = root(ensemble.follower()).reconfig(line(4), null, null, -1);
        assertThat(answer.error()).isZero();
        assertThat(TestClient.data(answer)).startsWith(list(1, 2, 3, 4).text()).contains("version=");
        awaitVoters(1, 2, 3, 4);
        ensemble.runUntilServing();
        assertThat(joiner.status().voting()).isTrue();
        assertThat(watcher.events)
                .as("the step that adds the learner is not visible")
                .hasSize(1);
        TestClient atJoiner = TestClient.connect(ensemble, joiner, TIMEOUT);
        assertThat(TestClient.data(atJoiner.get(CONFIG, false))).isEqualTo(TestClient.data(answer));
        assertThat(atJoiner.create("/a", "", 0).error()).isZero();
    }

    /** The leader would accept the question, and refuse its copy because a change is in progress. */
    @Test
    void repeatedQuestionDoesNotTurnAChangeIntoARefusal() {
        ensemble.runUntilServing();
        Ensemble.Node asked = ensemble.follower();
        Ensemble.Node leader = leader();
        TestClient root = root(asked);
        ensemble.lost = message -> {
            if (message instanceof PeerMessage.ChangeMembers) {
                leader.receive(asked.id, message);
            }
            return false;
        };
        TestClient.Answer answer = root.reconfig(line(3).replace("2181", "2182"), null, null, -1);
        assertThat(ErrorCode.of(answer.error())).isEqualTo(ErrorCode.OK);
        assertThat(TestClient.data(answer)).contains("2182");
    }

    @Test
    void securePortOfALineIsStoredAndSurvivesOtherChanges() {
        ensemble.runUntilServing();
        assertThat(root(leader()).reconfig(line(3) + ";2281", null, null, -1).error())
                .isZero();
        ensemble.runUntilServing();
        TestClient.Answer answer = root(leader()).reconfig(line(2).replace("2181", "2182"), null, null, -1);
        assertThat(TestClient.data(answer)).contains(":2182\n", ":2181;0.0.0.0:2281\n");
    }

    @Test
    void refusesInZooKeepersOrder() {
        ensemble.runUntilServing();
        TestClient nobody = TestClient.connect(ensemble, ensemble.follower(), TIMEOUT);
        for (TestClient client : List.of(nobody, root(ensemble.follower()))) {
            assertRefused(client.reconfig("x", "y", "z", 77), ErrorCode.BAD_VERSION);
            assertRefused(client.reconfig(null, null, "nonsense", -1), ErrorCode.BAD_ARGUMENTS);
            assertRefused(client.reconfig("nonsense", null, null, -1), ErrorCode.BAD_ARGUMENTS);
            assertRefused(client.reconfig(null, "nonsense", null, -1), ErrorCode.MARSHALLING_ERROR);
            assertRefused(client.reconfig(null, "1,2", null, -1), ErrorCode.BAD_ARGUMENTS);
            assertRefused(client.reconfig(line(4).replace("host4", "host1"), null, null, -1), ErrorCode.BAD_ARGUMENTS);
            assertRefused(client.reconfig(null, null, list(7, 8, 9).text(), -1), ErrorCode.NEW_CONFIG_NO_QUORUM);
        }
        assertRefused(nobody.reconfig(null, "3", null, -1), ErrorCode.NO_AUTH);
        assertThat(voters(leader())).containsExactly(1, 2, 3);
    }

    private static void assertRefused(TestClient.Answer answer, ErrorCode code) {
        assertThat(ErrorCode.of(answer.error())).isEqualTo(code);
    }

    @Test
    void absentServersBecomeVotersAndVoteWhenTheyRun() {
        ensemble.runUntilServing();
        TestClient root = root(ensemble.follower());
        root.create("/kept", "x", 0);
        TestClient.Answer answer = root.reconfig(line(4) + "," + line(5), null, null, -1);
        assertThat(answer.error()).isZero();
        assertThat(TestClient.data(answer)).startsWith(list(1, 2, 3, 4, 5).text());
        assertThat(root.create("/still-works", "", 0).error()).isZero();

        for (int id = 4; id <= 5; id++) {
            Ensemble.Node joiner = ensemble.join(id, list(1, 2, 3, id).membership());
            ensemble.runUntil("it votes", () -> joiner.status().voting());
        }
        ensemble.node(1).crash();
        ensemble.node(2).crash();
        ensemble.runUntilServing();
        TestClient reader = TestClient.connect(ensemble, ensemble.node(5), TIMEOUT);
        assertThat(TestClient.data(reader.get("/kept", false))).isEqualTo("x");
        assertThat(reader.create("/next", "", 0).error()).isZero();
    }

    @Test
    void absentServersAreRefusedIfAQuorumNeedsThem() {
        ensemble.runUntilServing();
        TestClient root = root(leader());
        String before = TestClient.data(root.get(CONFIG, false));
        assertRefused(
                root.reconfig(list(4, 5, 6).text().strip().replace('\n', ','), null, null, -1),
                ErrorCode.NEW_CONFIG_NO_QUORUM);
        assertThat(TestClient.data(root.get(CONFIG, false))).isEqualTo(before);
        assertThat(root.create("/still-works", "", 0).error()).isZero();
    }

    @Test
    void slowServerBecomesAVoterIfAQuorumDoesNotNeedIt() {
        ensemble.runUntilServing();
        Ensemble.Node joiner = ensemble.join(4, list(1, 2, 3, 4).membership());
        ensemble.lost =
                message -> message instanceof PeerMessage.Paxos paxos && paxos.message() instanceof Message.Learned;
        ensemble.run(100);
        assertThat(root(leader()).reconfig(line(4), null, null, -1).error()).isZero();
        assertThat(joiner.status().serving()).isFalse();

        ensemble.lost = message -> false;
        ensemble.runUntil(
                "it votes", () -> joiner.status().voting() && joiner.status().serving());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stoppedFormerVoterReturnsWithItsDisk(boolean knowsItsRemoval) {
        ensemble.runUntilServing();
        Ensemble.Node former = ensemble.node(3);
        if (!knowsItsRemoval) {
            former.crash();
        }
        change(list(1, 2));
        ensemble.run(500);
        if (knowsItsRemoval) {
            former.crash();
        }
        assertThat(root(leader()).reconfig(line(3), null, null, -1).error()).isZero();

        former.start();
        ensemble.runUntil(
                "it votes", () -> former.status().voting() && former.status().serving());
        ensemble.node(1).crash();
        assertThat(root(leader()).create("/with-its-vote", "", 0).error()).isZero();
    }

    @Test
    void observerBecomesAVoterInOneCall() {
        ensemble.runUntilServing();
        Ensemble.Node joiner = ensemble.join(4, list(1, 2, 3, 4).membership());
        String observer = line(4).replace("participant", "observer");
        assertThat(root(leader()).reconfig(observer, null, null, -1).error()).isZero();
        ensemble.runUntil("the observer serves", () -> joiner.status().serving());
        assertThat(joiner.status().voting()).isFalse();
        assertThat(root(leader()).reconfig(line(4), null, null, -1).error()).isZero();
        ensemble.runUntil("it votes", () -> joiner.status().voting());
        assertThat(root(leader()).reconfig(observer, null, null, -1).error()).isZero();
        ensemble.runUntil("it does not vote", () -> !joiner.status().voting());
    }

    @Test
    void onlyOneOfTwoClientsWins() {
        assertThat(changeAtTwoServers(0)).containsExactlyInAnyOrder(ErrorCode.OK, ErrorCode.BAD_VERSION);
    }

    @Test
    void secondChangeIsRefusedWhileTheFirstIsOpen() {
        assertThat(changeAtTwoServers(-1)).containsExactlyInAnyOrder(ErrorCode.OK, ErrorCode.RECONFIG_IN_PROGRESS);
        assertThat(root(leader()).reconfig(null, "3", null, -1).error()).isZero();
    }

    /** Asks two servers at the same time for different changes. */
    private List<ErrorCode> changeAtTwoServers(long version) {
        ensemble.runUntilServing();
        TestClient one = root(ensemble.node(1));
        TestClient two = root(ensemble.node(2));
        one.send(OpCode.RECONFIG, TestClient.reconfigBody(line(1).replace("2181", "2191"), null, null, version));
        two.send(OpCode.RECONFIG, TestClient.reconfigBody(line(2).replace("2181", "2192"), null, null, version));
        return List.of(
                ErrorCode.of(one.await().error()), ErrorCode.of(two.await().error()));
    }

    @Test
    void allServersShowTheSameMembers() {
        ensemble.runUntilServing();
        TestClient watcher = TestClient.connect(ensemble, ensemble.node(1), TIMEOUT);
        watcher.addWatch(CONFIG, false);
        TestClient root = root(ensemble.node(1));
        String text = TestClient.data(root.reconfig(line(3).replace("2181", "2199"), null, null, -1));
        assertThat(text).contains("2199");
        ensemble.run(500);
        for (Ensemble.Node node : ensemble.all()) {
            assertThat(TestClient.data(
                            TestClient.connect(ensemble, node, TIMEOUT).get(CONFIG, false)))
                    .isEqualTo(text);
        }
        assertThat(watcher.events).hasSize(1);
    }

    @Test
    void allVotersAreExchangedAtOnce() {
        ensemble.runUntilServing();
        TestClient root = root(leader());
        root.create("/kept", "x", 0);
        for (int id = 4; id <= 6; id++) {
            ensemble.join(id, list(1, 2, 3, id).membership());
        }
        assertThat(root.reconfig(null, null, list(4, 5, 6).text(), -1).error()).isZero();
        for (int id = 1; id <= 3; id++) {
            ensemble.node(id).crash();
        }
        // The new voters have only their disks.
        for (int id = 4; id <= 6; id++) {
            ensemble.node(id).crash();
            ensemble.node(id).start();
        }
        ensemble.runUntilServing();
        TestClient reader = TestClient.connect(ensemble, ensemble.node(5), TIMEOUT);
        assertThat(TestClient.data(reader.get("/kept", false))).isEqualTo("x");
        assertThat(reader.create("/next", "", 0).error()).isZero();
    }

    @Test
    void leaderOfTwoLeaves() {
        ensemble.runUntilServing();
        change(list(1, 2));
        Ensemble.Node former = leader();
        Ensemble.Node other = ensemble.node(former.id.value() == 1 ? 2 : 1);
        change(list(other.id.value()));
        former.crash();
        ensemble.node(3).crash();
        ensemble.runUntilServing();
        assertThat(TestClient.connect(ensemble, other, TIMEOUT)
                        .create("/alone", "", 0)
                        .error())
                .isZero();
    }

    /** The links refuse a restarted server whose number still learns, until a change names it. It looks as if it were down. */
    @Test
    void removedServerThatHasRestartedGetsTimeToConnectIfAQuorumNeedsIt() {
        ensemble.runUntilServing();
        Ensemble.Node first = ensemble.node(1);
        Ensemble.Node second = ensemble.node(2);
        // It learns only while it has a client.
        TestClient.connect(ensemble, second, TIMEOUT);
        change(list(1));
        awaitVoters(1);
        second.crash();
        first.unplaced.add(second.id);
        ensemble.run(100);
        assertThat(first.replica().membership().observers()).contains(second.id);

        List<Outcome> outcomes = new ArrayList<>();
        first.replica().members().beginWithQuorum(ensemble.now(), list(1, 2), outcomes::add);
        ensemble.run(500);
        second.start();
        first.unplaced.clear();
        ensemble.runUntil("an outcome", () -> !outcomes.isEmpty());
        assertThat(outcomes).containsExactly(Outcome.DONE);
    }

    @Test
    void removedServerReturnsTenTimes() {
        ensemble.runUntilServing();
        for (int i = 0; i < 10; i++) {
            change(list(1, 2));
            change(list(1, 2, 3));
        }
        ensemble.runUntil("it votes", () -> ensemble.node(3).status().voting());
    }

    /** Changes the members as an operator does, and waits until servers that have left are not needed any more. */
    private void change(ServerList wanted) {
        List<Outcome> outcomes = new ArrayList<>();
        leader().replica().members().begin(ensemble.nanos(), wanted, outcomes::add);
        ensemble.runUntil("complete", () -> !outcomes.isEmpty());
        assertThat(outcomes).containsExactly(Outcome.DONE);
    }

    @Test
    void removedServerSendsItsClientsAwayAndCanReturn() {
        ensemble.runUntilServing();
        Ensemble.Node removed = ensemble.follower();
        TestClient stranded = TestClient.connect(ensemble, removed, 20_000);
        TestClient root = root(leader());
        assertThat(root.reconfig(null, String.valueOf(removed.id.value()), null, -1)
                        .error())
                .isZero();
        ensemble.runUntil("removed", () -> !removed.status().serving());
        for (int pings = 0; pings < 30 && !stranded.closed; pings++) {
            stranded.ping();
            ensemble.run(500);
        }
        assertThat(stranded.closed).isTrue();
        assertThat(stranded.pong).as("the client was served until then").isNotNull();
        assertThat(removed.replica().freshness(ensemble.now()))
                .as("it misses later revocations")
                .isEqualTo(Freshness.STALE);
        TestClient moved = TestClient.resume(ensemble, leader(), 20_000, stranded.session, stranded.password);
        assertThat(moved.session).isEqualTo(stranded.session);
        assertThat(root(leader())
                        .reconfig(line(removed.id.value()), null, null, -1)
                        .error())
                .isZero();
        ensemble.runUntil(
                "returned", () -> removed.status().serving() && removed.status().voting());
    }

    @Test
    void leaderRemovesItself() {
        ensemble.runUntilServing();
        Ensemble.Node leader = leader();
        TestClient root = root(ensemble.follower());
        assertThat(root.reconfig(null, String.valueOf(leader.id.value()), null, -1)
                        .error())
                .isZero();
        assertThat(root.create("/a", "", 0).error()).isZero();
        assertThat(leader.status().voting()).isFalse();
    }

    @Test
    void operatorLearnsWhenTheChangeIsComplete() {
        ensemble.runUntilServing();
        List<Outcome> outcomes = new ArrayList<>();
        Ensemble.Node asked = ensemble.follower();
        asked.replica().members().begin(ensemble.nanos(), list(1, 2), outcomes::add);
        ensemble.runUntil("complete", () -> !outcomes.isEmpty());
        assertThat(outcomes).containsExactly(Outcome.DONE);
        ensemble.node(3).crash();
        assertThat(root(asked).create("/a", "", 0).error()).isZero();
    }

    @Test
    void editedFilesChangeTheMembersOnlyWhenAllVotersHaveThem() {
        ensemble.runUntilServing();
        Ensemble.Node joiner = ensemble.join(4, list(1, 2, 4).membership());
        edit(ensemble.node(1), list(1, 2, 4));
        ensemble.run(5_000);
        assertThat(ensemble.node(1).status().serving()).isTrue();
        assertThat(voters(ensemble.node(2))).containsExactly(1, 2, 3);
        assertThat(ensemble.node(1).notes)
                .contains(new MembersNote.FileWaits(List.of(NodeId.of(2), NodeId.of(3)), false));
        ensemble.node(3).crash();
        edit(ensemble.node(2), list(1, 2, 4));
        awaitVoters(1, 2, 4);
        ensemble.runUntil("the new server votes", () -> joiner.status().voting());
    }

    @Test
    void serverAloneGrowsAndKeepsItsData() {
        Ensemble one = Ensemble.of(1);
        one.runUntilServing();
        TestClient writer = TestClient.connect(one, one.node(1), 20_000);
        writer.create("/kept", "x", 0);
        Ensemble.Node founder = one.node(1);
        Membership three = list(1, 2, 3).membership();
        one.join(2, three);
        one.join(3, three);
        one.run(1_000);
        assertThat(one.node(2).status().serving())
                .as("two new servers do not form an ensemble without the old one")
                .isFalse();
        edit(founder, list(1, 2, 3));
        one.runUntil(
                "three voters",
                () -> one.all().stream()
                        .allMatch(node -> voters(node).equals(List.of(1, 2, 3))
                                && node.status().serving()));
        founder.crash();
        one.runUntilServing();
        TestClient reader = TestClient.connect(one, one.node(2), TIMEOUT);
        assertThat(TestClient.data(reader.get("/kept", false))).isEqualTo("x");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300})
    void removedServerThatWasOffLearnsIt(int writes) {
        ensemble.runUntilServing();
        Ensemble.Node removed = ensemble.follower();
        removed.crash();
        TestClient root = root(leader());
        assertThat(root.reconfig(null, String.valueOf(removed.id.value()), null, -1)
                        .error())
                .isZero();
        for (int i = 0; i < writes; i++) {
            root.create("/n" + i, "", 0);
        }
        removed.start();
        ensemble.runUntil("the server knows", () -> removed.replica().members().isRemoved());
        assertThat(removed.status().serving()).isFalse();
        assertThat(root(leader()).create("/still-works", "", 0).error()).isZero();
    }

    @Test
    void editedFilesDoNotUndoALaterCommand() {
        ensemble.runUntilServing();
        ensemble.join(4, list(1, 2, 3, 4).membership());
        ensemble.all().forEach(node -> edit(node, list(1, 2, 3, 4)));
        awaitVoters(1, 2, 3, 4);
        ensemble.run(1_000);
        change(list(1, 2, 3));

        ensemble.node(1).relink(NodeId.of(2));
        ensemble.node(1).relink(NodeId.of(3));
        ensemble.run(10_000);

        assertThat(voters(leader())).containsExactly(1, 2, 3);
        assertThat(leader().notes).contains(new MembersNote.FileIgnored(MembersNote.IgnoreReason.OUTDATED));
    }

    @Test
    void wildcardOfEditedFilesDoesNotGetIntoTheList() {
        ensemble.runUntilServing();
        ensemble.join(4, list(1, 2, 3, 4).membership());

        for (Ensemble.Node node : ensemble.all()) {
            edit(node, ServerList.parse(list(1, 2, 3, 4).text().replace("host" + node.id.value(), "0.0.0.0")));
        }

        awaitVoters(1, 2, 3, 4);
        assertThat(ServerList.of(leader().replica().membership())).isEqualTo(list(1, 2, 3, 4));
    }

    @Test
    void learnerThatDoesNotKeepUpIsShownAndNotPromoted() {
        ensemble.runUntilServing();
        String before = TestClient.data(root(leader()).get(CONFIG, false));
        ensemble.join(4, list(1, 2, 3, 4).membership());
        ensemble.lost =
                message -> message instanceof PeerMessage.Paxos paxos && paxos.message() instanceof Message.Learned;
        ensemble.run(100);
        List<Outcome> outcomes = new ArrayList<>();

        ensemble.node(1)
                .replica()
                .members()
                .beginSteadily(ensemble.nanos(), list(1, 2, 3, 4), 5_000_000_000L, outcomes::add);
        ensemble.run(3_000);

        assertThat(ensemble.node(2).replica().members().openChange(ensemble.nanos()))
                .satisfies(open -> {
                    assertThat(open.awaited()).isEqualTo(MemberChanges.Awaited.CATCH_UP);
                    assertThat(open.ageNanos()).isBetween(2_000_000_000L, 3_000_000_000L);
                });
        ensemble.runUntil("refused", () -> !outcomes.isEmpty());
        assertThat(outcomes).containsExactly(Outcome.NO_QUORUM);
        assertThat(TestClient.data(root(leader()).get(CONFIG, false)))
                .as("also the version")
                .isEqualTo(before);
    }

    @Test
    void requestEndsAlthoughTheLeaderIsFarAway() {
        ensemble.runUntilServing();
        ensemble.delayMillis = 80;
        List<Outcome> outcomes = new ArrayList<>();

        ensemble.follower().replica().members().check(ensemble.nanos(), list(1, 2), outcomes::add);

        ensemble.runUntil("answered", () -> !outcomes.isEmpty());
        assertThat(outcomes).containsExactly(Outcome.POSSIBLE);
    }

    /** One round trip chooses the members, one elects a leader, and one establishes it. The time is virtual. */
    @Test
    void leaderTakesWritesAgainAfterThreeRoundTrips() {
        ensemble.runUntilServing();
        ensemble.delayMillis = 40;
        ensemble.run(500);
        Ensemble.Node leader = leader();
        ServerList wanted = list(leader.id.value(), ensemble.follower().id.value());
        leader.notes.clear();

        leader.replica().members().begin(ensemble.nanos(), wanted, outcome -> {});
        // Each of the four fsyncs on the way takes a millisecond.
        ensemble.run(3 * 2 * ensemble.delayMillis + 4);

        assertThat(voters(leader)).hasSize(2);
        assertThat(leader.notes).hasAtLeastOneElementOfType(ConsensusNote.Elected.class);
    }

    @Test
    void groupsAndWeightsChangeWithACompleteList() {
        ensemble.runUntilServing();
        String weighted = list(1, 2, 3).text() + "group.1=1:2:3\nweight.1=3\nweight.2=1\nweight.3=1";

        assertThat(root(leader()).reconfig(null, null, weighted, -1).error()).isZero();

        assertRefused(root(leader()).reconfig(null, "3", null, -1), ErrorCode.BAD_ARGUMENTS);
        ensemble.node(2).crash();
        ensemble.node(3).crash();
        assertThat(root(leader()).create("/by-the-heavy-voter", "", 0).error()).isZero();
    }

    /** Ends the leader, or all old voters, after each number of milliseconds that a change takes. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeHappensEverywhereOrNowhereAfterACrash(boolean endsAllVoters) {
        Set<List<Integer>> results = new HashSet<>();
        for (int millis = 0; millis < 20; millis++) {
            String observers = list(4, 5).text().replace("participant", "observer");
            Ensemble servers = new Ensemble(
                    ServerList.parse(list(1, 2, 3).text() + observers).membership(), settings -> settings);
            servers.runUntilServing();
            Ensemble.Node leader = servers.leader();
            List<Ensemble.Node> ended = endsAllVoters ? servers.all().subList(0, 3) : List.of(leader);
            TestClient.connect(servers, leader, TIMEOUT).create("/kept", "x", 0);

            servers.run(200);
            servers.follower().replica().members().begin(servers.nanos(), list(3, 4, 5), outcome -> {});
            servers.run(millis);
            ended.forEach(Ensemble.Node::crash);
            servers.run(1_000);
            ended.forEach(Ensemble.Node::start);
            servers.run(3_000);

            List<Integer> voters = voters(servers.leader());
            results.add(voters);
            for (int voter : voters) {
                assertThat(voters(servers.node(voter))).isEqualTo(voters);
                TestClient reader = TestClient.connect(servers, servers.node(voter), TIMEOUT);
                assertThat(TestClient.data(reader.get("/kept", false))).isEqualTo("x");
            }
        }
        assertThat(results).contains(List.of(3, 4, 5)).isSubsetOf(List.of(List.of(1, 2, 3), List.of(3, 4, 5)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oldDiskOfAReplacedVoterIsRefused(boolean isAddedAgain) {
        ensemble.runUntilServing();
        Ensemble.Node voter = ensemble.node(3);
        MemoryDisk old = voter.disk;
        voter.crash();
        voter.disk = new MemoryDisk();
        if (isAddedAgain) {
            change(list(1, 2));
        }
        voter.start();
        ensemble.run(1_000);
        change(list(1, 2, 3));
        ensemble.runUntil("the new disk votes", () -> voter.status().voting());

        voter.crash();
        voter.disk = old;
        voter.start();

        assertThatThrownBy(() -> ensemble.run(5_000))
                .isInstanceOf(UnusableStateException.class)
                .hasMessageContaining("server 3 has used another data directory");
        voter.crash();
        assertThat(root(leader()).create("/still-works", "", 0).error()).isZero();
    }

    @Test
    void voterThatMissedTheExchangeOfAllOthersCatchesUp() {
        ensemble.runUntilServing();
        ensemble.node(3).crash();
        ensemble.join(4, list(1, 2, 3, 4).membership());
        ensemble.join(5, list(1, 2, 3, 5).membership());
        ensemble.run(100);
        change(list(3, 4, 5));
        ensemble.node(1).crash();
        ensemble.node(2).crash();

        ensemble.node(3).start();

        awaitVoters(3, 4, 5);
    }

    @Test
    void serverThatIsBehindDoesNotConfirmItsOutdatedList() {
        ensemble.runUntilServing();
        Ensemble.Node behind = ensemble.follower();
        behind.cut = true;
        ensemble.join(4, list(1, 2, 3, 4).membership());
        change(ServerList.parse(list(1, 2, 3).text() + line(4).replace("participant", "observer")));
        List<Outcome> outcomes = new ArrayList<>();

        behind.replica().members().begin(ensemble.nanos(), list(1, 2, 3), outcomes::add);
        behind.cut = false;

        ensemble.runUntil("answered", () -> !outcomes.isEmpty());
        assertThat(outcomes).containsExactly(Outcome.CONFLICT);
    }

    @Test
    void fileThatRemovesAQuorumIsExplained() {
        ensemble.runUntilServing();

        edit(ensemble.node(1), list(1));
        ensemble.run(3_000);

        assertThat(ensemble.node(1).notes)
                .contains(new MembersNote.FileIgnored(MembersNote.IgnoreReason.TOO_MANY_LEAVE));
    }

    @Test
    void guestWarnsIfItsFileLeavesTheVotersOut() {
        for (Ensemble.Node node : ensemble.all()) {
            node.crash();
            node.settings = node.settings.withMembers(node.settings.members().withPolicy(MemberPolicy.ZOOKEEPER));
            node.start();
        }
        ensemble.runUntilServing();
        change(list(1, 2));
        ensemble.run(3_000);
        Ensemble.Node outside = ensemble.node(3);
        assertThat(outside.notes).noneMatch(MembersNote.FileOfNonMember.class::isInstance);

        outside.crash();
        Bytes text = Bytes.wrap(list(3, 4, 5).text().getBytes(StandardCharsets.UTF_8));
        outside.settings = outside.settings.withMembers(
                MemberSettings.TINY.withListed(text, true).withPolicy(MemberPolicy.ZOOKEEPER));
        outside.start();
        ensemble.run(3_000);

        assertThat(outside.notes)
                .contains(new MembersNote.FileOfNonMember(List.of(ensemble.node(1).id, ensemble.node(2).id)));
    }

    @Test
    void detachRefusesAFolderWithChangedMembers() {
        ensemble.runUntilServing();
        change(list(1, 2));
        Ensemble.Node node = ensemble.node(1);
        node.crash();

        assertThatThrownBy(() -> Detachment.open(node.disk, JournalSettings.tiny(), node.id))
                .hasMessageContaining("synod recover");
    }

    /** Restarts a server whose members follow commands only, with an edited file. */
    private static void editWithReconfig(Ensemble.Node node, String lines) {
        MemberSettings tiny = MemberSettings.TINY;
        node.crash();
        node.settings = node.settings.withMembers(new MemberSettings(
                false,
                ServerList.parse(lines).addresses(),
                true,
                Bytes.EMPTY,
                tiny.patienceNanos(),
                tiny.steadyNanos(),
                tiny.drainNanos(),
                tiny.policy()));
        node.start();
    }

    @Test
    void addressesFollowTheFilesOfAQuorumAlsoWithReconfig() {
        ensemble.runUntilServing();
        String moved = list(1, 2, 3).text().replace("host", "moved");
        ensemble.all().forEach(node -> editWithReconfig(node, list(1, 2, 3).text()));
        editWithReconfig(ensemble.node(1), moved + line(4));
        ensemble.run(5_000);
        assertThat(leader().replica().members().servers()).isEqualTo(list(1, 2, 3));
        assertThat(ensemble.node(1).replica().members().hasEditedAddresses()).isTrue();

        editWithReconfig(ensemble.node(2), moved + line(4));
        ensemble.runUntil(
                "the new addresses, and no new member",
                () -> ensemble.all().stream()
                        .allMatch(node -> node.replica().members().servers().equals(ServerList.parse(moved))));
        assertThat(ensemble.node(1).replica().members().hasEditedAddresses()).isFalse();
    }

    /** Moves all servers, and makes a change before any server knows that the files of the others are edited. */
    private void changeBeforeTheMove(String moved, String joining) {
        ensemble.runUntilServing();
        ensemble.lost = message -> message instanceof PeerMessage.Progress;
        ensemble.all().forEach(node -> editWithReconfig(node, moved));
        ensemble.runUntilServing();
        assertThat(root(leader()).reconfig(joining, null, null, -1).error()).isZero();
        ensemble.lost = message -> false;
        ensemble.run(5_000);
    }

    @Test
    void moveFollowsAChangeThatWasFaster() {
        String moved = list(1, 2, 3).text().replace("host", "moved");
        String observer = line(4).replace("participant", "observer");

        changeBeforeTheMove(moved, observer);

        assertThat(leader().replica().members().servers()).isEqualTo(ServerList.parse(moved + observer));
        assertThat(leader().replica().members().hasEditedAddresses()).isFalse();
    }

    @Test
    void moveDoesNotUndoAnAddressThatAChangeHasSet() {
        changeBeforeTheMove(list(1, 2, 3).text().replace("host", "moved"), line(3).replace("host", "third"));

        assertThat(leader().replica().members().servers().text()).contains("third3");
    }

    @Test
    void changeBringsNoFormerAddressBackWhileTheFilesDiffer() {
        ensemble.runUntilServing();
        String moved = list(1, 2, 3).text().replace("host", "moved");
        edit(ensemble.node(1), ServerList.parse(moved));
        edit(ensemble.node(2), ServerList.parse(moved));
        edit(ensemble.node(3), ServerList.parse(moved.replace("moved1", "host1")));
        ensemble.run(5_000);
        String observer = line(4).replace("participant", "observer");

        assertThat(root(leader()).reconfig(observer, null, null, -1).error()).isZero();
        assertThat(leader().replica().members().servers()).isEqualTo(ServerList.parse(moved + observer));
    }
}
