package synod.sim.world.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.JournalExtent;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.replica.members.MemberPolicy;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.replica.zab.ZabData;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.CanonicalTree;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.TransactionReplay;
import synod.service.zookeeper.tree.Tree;
import synod.sim.disk.SimDisk;
import synod.sim.host.HostLimits;
import synod.sim.host.SimServer;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Txn;
import synod.zab.ZabSettings;
import synod.zab.Zxid;

/** Rare orders of events in an ensemble that begins with ZAB. Each test stages its order, so none depends on a seed. */
@Tag("full")
class MigrationScriptsTest extends MigrationTestCase {
    @Test
    void learnerSurvivesBytesFromALeaderThatItHasGivenUp() {
        SimServer learner = servers.get(0);
        List<SimServer> others = servers.subList(1, 3);
        servers.forEach(SimServer::crashHere);
        others.forEach(SimServer::start);
        repeat("a new epoch", () -> {}, () -> others.stream().allMatch(SimServer::isServing));
        // The next orders to connect wait behind the record of that epoch.
        stalledDisks.add(learner.id);
        learner.start();
        timeline.runUntil(timeline.now() + 30 * SECOND);
        stalledDisks.clear();
        // So the learner has no leader when these connections open.
        lostVotesPerMille = 1_000;
        timeline.runUntil(timeline.now() + 40 * SECOND);
        assertThat(learner.isServing()).isFalse();
        lostVotesPerMille = 0;

        awaitAll();
    }

    /** A stored priority, like a dropped learner, leaves a slot of its log in the members. */
    @Test
    void newLogInheritsNoOpenChangeFromAnEarlierOne() {
        switchAll(servers, false);
        changeMembers(servers.getFirst(), LINES);
        List<Member> voters =
                servers.stream().map(server -> new Member(server.id, 1)).toList();
        repeat(
                "stored priorities",
                () -> servers.forEach(server -> server.input(replica -> replica.changeMembership(new Membership(
                        voters,
                        List.of(),
                        replica.membership().quorums(),
                        replica.members()
                                .servers()
                                .unchangedAddresses(replica.members().version()))))),
                () -> servers.stream()
                        .allMatch(server -> Objects.requireNonNull(server.replica())
                                .membership()
                                .voters()
                                .equals(voters)));

        switchAll(servers, true);
        switchAll(servers, false);
        timeline.runUntil(timeline.now() + 5 * SECOND);

        for (SimServer server : servers) {
            PaxosReplica replica = Objects.requireNonNull(server.replica());
            assertThat(replica.members().openChange(server.clock())).isNull();
            assertThat(replica.membership()).isEqualTo(ServerList.parse(LINES).membership());
        }
    }

    @Test
    void newEnsembleFormsAfterOnlyItsFirstLeaderHasStoredAnEpoch() {
        for (SimServer server : servers) {
            server.crashHere();
            server.exchange(server.newDisk());
        }
        SimServer leader = servers.get(2);
        servers.subList(0, 2).forEach(follower -> crashAtEpoch.add(follower.id));
        servers.forEach(SimServer::start);
        repeat("both followers crash", () -> {}, crashAtEpoch::isEmpty);
        leader.crashHere();

        servers.forEach(SimServer::start);

        awaitAll();
    }

    @Test
    void journalOnASmallDiskDoesNotWaitForTheSnapshotOfTheLeader() {
        SimServer learner = servers.get(0);
        learner.crashHere();
        learner.exchange(learner.newDisk());
        limits = new HostLimits(limits.requests(), limits.throttle(), 0);

        learner.start();

        awaitAll();
    }

    @Test
    void folderFromBeforeTwoSwitchesLearnsTheLastOne() {
        SimServer returning = servers.get(0);
        returning.crashHere();
        SimDisk old = returning.exchange(returning.newDisk());
        returning.start();
        awaitAll();
        switchAll(servers, false);
        switchAll(servers, true);

        returning.crashHere();
        returning.exchange(old);
        returning.start();
        awaitAll();

        assertThat(returning.lastSwitch())
                .as("the last switch of the old folder")
                .isEqualTo(servers.get(1).lastSwitch());
    }

    @Test
    void followersStartZabWithoutTheLeaderThatHasSwitched() {
        switchAll(servers, false);
        SimServer leader =
                servers.stream().filter(SimServer::isLeading).findFirst().orElseThrow();
        List<SimServer> followers =
                servers.stream().filter(server -> server != leader).toList();
        // Together they would elect a leader, and learn the switch from their own logs.
        network.cut(followers.get(0).id, followers.get(1).id, false);
        network.cut(followers.get(1).id, followers.get(0).id, false);
        followers.forEach(follower -> cutOffAtSwitch.add(follower.id));
        repeat(
                "both followers leave",
                () -> leader.input(replica -> replica.switcher().begin(Set.of())),
                cutOffAtSwitch::isEmpty);

        leader.crashHere();
        network.heal();
        repeat(
                "a quorum serves with ZAB",
                () -> {},
                () -> followers.stream().allMatch(server -> server.usesZab() && server.isServing()));
    }

    /** The members shrink to one voter, which switches alone. The others return with empty disks. */
    private SimServer switchAloneAndGrow() {
        SimServer single = servers.get(0);
        switchAll(servers, false);
        changeMembers(single, "server.1=n1:1:2\n");
        servers.subList(1, 3).forEach(SimServer::crashHere);
        switchAll(List.of(single), true);
        switchAll(List.of(single), false);
        for (SimServer other : servers.subList(1, 3)) {
            other.exchange(other.newDisk());
            other.start();
        }
        changeMembers(single, LINES);
        awaitAll();
        return single;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removedServerWithABlankFolderLearnsTheLastSwitchBeforeItJoins(boolean isFinished) {
        SimServer asked = servers.get(0);
        SimServer removed = servers.get(2);
        List<SimServer> others = servers.subList(0, 2);
        switchAll(servers, false);
        changeMembers(asked, "server.1=n1:1:2\nserver.2=n2:1:2\n");
        removed.crashHere();
        removed.exchange(removed.newDisk());
        cutOffAtSwitch.add(removed.id);
        removed.start();
        repeat("a blank folder with the first switch", () -> {}, () -> removed.lastSwitch() == asked.lastSwitch());
        removed.crashHere();
        switchAll(others, true);
        switchAll(others, false);
        if (isFinished) {
            repeat(
                    "the end of the migration",
                    () -> asked.input(
                            replica -> replica.switcher().finish(Bytes.wrap(new byte[Sessions.PASSWORD_SIZE]))),
                    () -> !Objects.requireNonNull(asked.node()).switcher().isMigrating());
        }

        network.heal();
        removed.start();
        changeMembers(asked, LINES);
        awaitAll();

        assertThat(removed.lastSwitch()).isEqualTo(asked.lastSwitch());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void removedServerThatNeverGotTheStateLearnsTheLastSwitch(int missedSwitches) {
        SimServer removed = servers.get(0);
        List<SimServer> others = servers.subList(1, 3);
        // The leader has not noticed the cut yet, so its switch names the disk of this server.
        network.partition(1L << removed.id.value(), false, true);
        switchAll(others, false);
        cutOffAtSwitch.add(removed.id);
        network.heal();
        repeat("it learns the switch", () -> {}, cutOffAtSwitch::isEmpty);
        changeMembers(others.get(0), "server.2=n2:1:2\nserver.3=n3:1:2\n");
        for (int i = 0; i < missedSwitches; i++) {
            switchAll(others, i % 2 == 0);
        }

        network.heal();

        awaitLastSwitch(removed, others.get(0));
        changeMembers(others.get(0), LINES);
        awaitAll();
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 1", "true, 2", "true, 3"})
    void removedServerThatFollowsASingleVoterLearnsItsSwitch(boolean restarts, int missedSwitches) {
        SimServer single = servers.get(0);
        SimServer removed = servers.get(2);
        switchAll(servers, false);
        changeMembers(single, "server.1=n1:1:2\n");
        servers.subList(1, 3).forEach(SimServer::crashHere);
        switchAll(List.of(single), true);
        removed.exchange(removed.newDisk());
        removed.start();
        repeat("it follows with data", () -> {}, removed::isServing);
        network.isolate(removed.id);
        if (restarts) {
            removed.crashHere();
        }
        for (int i = 0; i < missedSwitches; i++) {
            switchAll(List.of(single), i % 2 == 1);
        }

        network.heal();
        removed.start();

        awaitLastSwitch(removed, single);
    }

    /** The guest counts as a member, so the next switch would wait for it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void guestOfASingleVoterLearnsTheLastSwitchOnAnOldFolder(boolean isFolderOfPaxos) {
        policy = MemberPolicy.ZOOKEEPER;
        SimServer single = servers.get(0);
        SimServer guest = servers.get(2);
        if (isFolderOfPaxos) {
            switchAll(servers, false);
        }
        guest.crashHere();
        SimDisk old = guest.exchange(guest.newDisk());
        guest.start();
        awaitAll();
        switchAll(servers, false);
        changeMembers(single, "server.1=n1:1:2\n");
        switchAll(servers, true);
        if (isFolderOfPaxos) {
            switchAll(servers, false);
        }

        guest.crashHere();
        guest.exchange(old);
        network.isolate(servers.get(1).id);
        guest.start();
        timeline.runUntil(timeline.now() + 10 * SECOND);
        assertThat(guest.lastSwitch() == single.lastSwitch())
                .as("on the word of one server")
                .isEqualTo(isFolderOfPaxos);
        network.heal();

        awaitLastSwitch(guest, single);
        repeat(
                "both guests have their places again",
                () -> {},
                () -> single.usesZab()
                        || Objects.requireNonNull(single.replica())
                                        .membership()
                                        .all()
                                        .size()
                                == 3);
        switchAll(servers, isFolderOfPaxos);
    }

    @Test
    void emptyServersLearnTheSwitchOfASingleVoter() {
        SimServer single = switchAloneAndGrow();

        assertThat(servers).extracting(SimServer::lastSwitch).containsOnly(single.lastSwitch());
    }

    @ParameterizedTest
    @EnumSource(MemberPolicy.class)
    void emptiedFormerSingleVoterServesOnlyWithTheDataOfTheOthers(MemberPolicy ofAll) {
        policy = ofAll;
        SimServer former = switchAloneAndGrow();
        former.crashHere();
        former.exchange(former.newDisk());
        cutOffAtSwitch.add(former.id);

        former.start();
        awaitLastSwitch(former, servers.get(1));
        timeline.runUntil(timeline.now() + 60 * SECOND);

        assertThat(former.isServing()).as("serves an empty tree").isFalse();
        network.heal();
        awaitAll();
        assertThat(ensembles()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void emptiedFormerSingleVoterThatHearsAnOutdatedSwitchStillLearnsTheLastOne(int missedSwitches) {
        SimServer former = switchAloneAndGrow();
        SimServer successor = servers.get(1);
        SimServer outdated = servers.get(2);
        outdated.crashHere();
        changeMembers(successor, "server.1=n1:1:2:observer\nserver.2=n2:1:2\n");
        for (int i = 0; i < missedSwitches; i++) {
            switchAll(List.of(former, successor), i % 2 == 0);
        }
        former.crashHere();
        former.exchange(former.newDisk());
        network.isolate(successor.id);
        outdated.start();
        former.start();
        awaitLastSwitch(former, outdated);

        outdated.crashHere();
        network.heal();

        awaitLastSwitch(former, successor);
        repeat("it serves", () -> {}, former::isServing);
    }

    @Test
    void emptyServerLearnsTheSwitchOfASingleVoterThatIsDown() {
        SimServer former = switchAloneAndGrow();
        SimServer emptied = servers.get(2);
        former.crashHere();
        emptied.crashHere();
        emptied.exchange(emptied.newDisk());

        emptied.start();

        awaitLastSwitch(emptied, servers.get(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptiedFormerSingleVoterFollowsItsSuccessorWithZab(boolean hadObserver) {
        SimServer former = servers.get(0);
        SimServer successor = servers.get(1);
        List<SimServer> both = List.of(former, successor);
        List<SimServer> members = hadObserver ? both : List.of(former);
        switchAll(servers, false);
        changeMembers(former, "server.1=n1:1:2\n" + (hadObserver ? "server.2=n2:1:2:observer\n" : ""));
        servers.subList(members.size(), 3).forEach(SimServer::crashHere);
        switchAll(members, true);
        if (!hadObserver) {
            successor.exchange(successor.newDisk());
            successor.start();
            repeat("it follows with data", () -> {}, successor::isServing);
        }
        timeline.runUntil(timeline.now() + 5 * SECOND);
        // Files of a newer version stand for a reconfig.
        both.forEach(SimServer::crashHere);
        fileLines = "server.1=n1:1:2:observer\nserver.2=n2:1:2\n";
        fileVersion = 1L << 40;
        both.forEach(SimServer::start);
        repeat("the new members", () -> {}, () -> both.stream().allMatch(SimServer::isServing));
        former.crashHere();
        former.exchange(former.newDisk());
        fileVersion = 0;

        for (int starts = 0; starts < 2; starts++) {
            former.start();
            repeat("it serves", () -> {}, former::isServing);
            assertThat(Objects.requireNonNull(former.status()).leader()).isEqualTo(successor.id);
            former.crashHere();
        }
    }

    @Test
    void formerSingleVoterFetchesASnapshotFromTheOthers() {
        SimServer single = switchAloneAndGrow();
        String firstSegment = JournalExtent.segmentAt(1);
        repeat(
                "a trim of the journal",
                () -> {
                    changeMembers(single, LINES.replace("n3:1:2", "n3:1:2:observer"));
                    changeMembers(single, LINES);
                    single.input(PaxosReplica::onSnapshotWanted);
                },
                () -> !single.disk().exists(firstSegment));
        single.crashHere();
        single.disk().list().stream()
                .filter(name -> name.startsWith("snapshot-"))
                .forEach(single.disk()::remove);

        single.start();

        awaitAll();
    }

    @Test
    void emptyServersThatKnowASwitchFoundNoEnsembleOfTheirOwn() {
        policy = MemberPolicy.ZOOKEEPER;
        SimServer single = servers.get(0);
        List<SimServer> removed = servers.subList(1, 3);
        switchAll(servers, false);
        changeMembers(single, "server.1=n1:1:2\n");
        removed.forEach(SimServer::crashHere);
        switchAll(List.of(single), true);
        switchAll(List.of(single), false);
        for (SimServer server : removed) {
            server.exchange(server.newDisk());
            cutOffAtSwitch.add(server.id);
            server.start();
        }
        repeat("both learn the switch", () -> {}, cutOffAtSwitch::isEmpty);
        single.crashHere();
        removed.forEach(SimServer::crashHere);
        network.heal();

        removed.forEach(SimServer::start);
        timeline.runUntil(timeline.now() + 60 * SECOND);

        assertThat(removed).noneMatch(SimServer::usesZab).noneMatch(SimServer::isServing);
        single.start();
        awaitAll();
        assertThat(ensembles()).hasSize(1);
    }

    @Test
    void emptyServersFoundNoEnsembleEvenIfTheyWereAllVotersAtTheSwitch() {
        SimServer survivor = servers.get(0);
        List<SimServer> first = servers.subList(1, 3);
        switchAll(servers, false);
        changeMembers(servers.get(1), "server.2=n2:1:2\nserver.3=n3:1:2\n");
        survivor.crashHere();
        switchAll(first, true);
        switchAll(first, false);
        survivor.exchange(survivor.newDisk());
        survivor.start();
        changeMembers(servers.get(1), LINES);
        awaitAll();
        for (SimServer server : first) {
            server.crashHere();
            server.exchange(server.newDisk());
        }
        for (SimServer server : first) {
            cutOffAtSwitch.add(server.id);
            server.start();
            repeat("it learns the switch", () -> {}, cutOffAtSwitch::isEmpty);
        }
        servers.forEach(SimServer::crashHere);
        network.heal();

        first.forEach(SimServer::start);
        timeline.runUntil(timeline.now() + 60 * SECOND);

        assertThat(first).noneMatch(SimServer::usesZab);
        assertThat(first).as("servers with an empty tree").noneMatch(SimServer::isServing);
    }

    @Test
    void observerThatWasTheOnlyVoterFetchesASnapshotFromItsSuccessor() {
        SimServer former = servers.get(0);
        SimServer successor = servers.get(1);
        String observers = "server.1=n1:1:2:observer\nserver.2=n2:1:2\n";
        switchAloneAndGrow();
        String firstSegment = JournalExtent.segmentAt(1);
        repeat(
                "a trim of the journal",
                () -> {
                    changeMembers(successor, observers);
                    changeMembers(successor, observers + "server.3=n3:1:2:observer\n");
                    former.input(PaxosReplica::onSnapshotWanted);
                },
                () -> !former.disk().exists(firstSegment));
        former.crashHere();
        former.disk().list().stream()
                .filter(name -> name.startsWith("snapshot-"))
                .forEach(former.disk()::remove);

        former.start();

        awaitAll();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneOfTwoVotersRecoversFromAnEmptyDiskWhileAWriteIsOpen(boolean isLeaderEmptied) {
        List<SimServer> both = servers.subList(0, 2);
        switchAll(servers, false);
        changeMembers(both.get(0), "server.1=n1:1:2\nserver.2=n2:1:2\n");
        timeline.runUntil(timeline.now() + 5 * SECOND);
        SimServer leader = both.get(both.get(0).isLeading() ? 0 : 1);
        SimServer follower = both.get(both.get(0).isLeading() ? 1 : 0);
        network.cut(follower.id, leader.id, true);
        leader.input(replica -> replica.switcher().finish(Bytes.wrap(new byte[Sessions.PASSWORD_SIZE])));
        timeline.runUntil(timeline.now() + 20 * MILLISECOND);

        restartEmpty(isLeaderEmptied ? leader : follower);
        network.heal();

        repeat(
                "both have the write",
                () -> {},
                () -> both.stream()
                        .allMatch(server -> server.isServing()
                                && !Objects.requireNonNull(server.node())
                                        .switcher()
                                        .isMigrating()));
    }

    @Test
    void switchAlignsTheUsageOfMoreQuotasThanFitTheWindow() {
        int quotas = 2 * ZabSettings.tiny().windowTransactions() + 1;
        servers.forEach(SimServer::crashHere);
        for (SimServer server : servers) {
            Tree tree = new Tree();
            TransactionReplay replay = new TransactionReplay(tree);
            long zxid = Zxid.of(1, 0);
            for (int i = 0; i < quotas; i++) {
                Bytes usage = Paths.of("/zookeeper/quota/q" + i + "/zookeeper_stats");
                for (Bytes path : List.of(Paths.parent(usage), usage)) {
                    replay.apply(new Txn.Create(++zxid, 0, path, null, Acl.OPEN, 0, -1, false), new Changes());
                }
                replay.apply(
                        new Txn.SetData(++zxid, 0, usage, Paths.of("count=" + server.id.value() + ",bytes=0"), 1),
                        new Changes());
            }
            SimDisk disk = server.newDisk();
            new ZabData(new ZooKeeperState(tree, new Sessions(Sessions.ZOOKEEPER_SECRET), zxid, 0), List.of(), 1, 1)
                    .write(disk, disk, JournalSettings.tiny().withIdentity(server.id.value()));
            server.exchange(disk);
        }
        servers.forEach(SimServer::start);
        awaitAll();
        assertThat(contentDigests()).hasSize(3);

        switchAll(servers, false);

        assertThat(contentDigests()).hasSize(1);
    }

    private List<Long> contentDigests() {
        List<Long> digests = new ArrayList<>();
        servers.forEach(server -> server.toNode(
                node -> digests.add(CanonicalTree.of(node.tree(), 0).digest())));
        repeat("all digests", () -> {}, () -> digests.size() == servers.size());
        return digests.stream().distinct().toList();
    }
}
