package synod.sim.world.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.JournalExtent;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.members.MemberChanges;
import synod.replica.members.MemberPolicy;
import synod.replica.members.list.ServerList;
import synod.replica.migration.ProtocolEnd;
import synod.replica.paxos.PaxosReplica;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.wire.quorum.ZabRecordCodec;
import synod.replica.zab.ZabMemory;
import synod.replica.zab.ZabReplicaSettings;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.session.Sessions;
import synod.sim.disk.SimDisk;
import synod.sim.host.HostLimits;
import synod.sim.host.NetworkFaults;
import synod.sim.host.SeededMachine;
import synod.sim.host.ServerOwner;
import synod.sim.host.ServerProtocols;
import synod.sim.host.ServerSetup;
import synod.sim.host.SimNetwork;
import synod.sim.host.SimServer;
import synod.sim.host.Timeline;
import synod.zab.ZabSettings;

/** Rare orders of events in an ensemble that begins with ZAB. Each test stages its order, so none depends on a seed. */
final class MigrationScriptsTest implements ServerOwner {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final String LINES = "server.1=n1:1:2\nserver.2=n2:1:2\nserver.3=n3:1:2\n";

    private String fileLines = LINES;
    private long fileVersion;
    private int lostVotesPerMille;
    private MemberPolicy policy = MemberPolicy.STRICT;
    private HostLimits limits = HostLimits.WIDE;
    private final Timeline timeline = new Timeline();
    private final SplittableRandom random = new SplittableRandom(1);
    private final SimNetwork network = new SimNetwork(
            timeline,
            this,
            random.split(),
            3,
            () -> new NetworkFaults(MILLISECOND, 0, 0, lostVotesPerMille, 0, false, 10_000, 0, 0, false));
    private final List<SimServer> servers = network.servers();
    private final Set<NodeId> stalledDisks = new TreeSet<>();

    /** These servers crash when they are about to store an epoch as their current one. */
    private final Set<NodeId> crashAtEpoch = new TreeSet<>();

    /** These servers are cut off as soon as they leave their protocol. */
    private final Set<NodeId> cutOffAtSwitch = new TreeSet<>();

    @Override
    public void onPersist(SimServer server, JournalRecord entry) {
        if (entry.kind() == ZabRecordCodec.CURRENT_EPOCH && entry.slot() > 0 && crashAtEpoch.remove(server.id)) {
            server.crashAfter(1);
            server.effect();
        }
    }

    @Override
    public void onLeft(SimServer server, ProtocolEnd end) {
        if (cutOffAtSwitch.remove(server.id)) {
            network.isolate(server.id);
        }
    }

    @Override
    public ServerSetup setup(SimServer server) {
        Membership members = ServerList.parse(fileLines).membership();
        ZabReplicaSettings zab = new ZabReplicaSettings(
                server.id,
                members,
                fileVersion,
                ZabSettings.tiny().withReconfiguration(true),
                SnapshotSettings.TINY,
                ZooKeeperSettings.tiny().withSecret(Sessions.ZOOKEEPER_SECRET),
                1 << 20,
                ZabMemory.TINY);
        ReplicaSettings replica = ReplicaSettings.tiny(server.id, members);
        return ServerSetup.of(replica.withMembers(replica.members().withPolicy(policy)), JournalSettings.tiny())
                .with(ServerProtocols.fromZab(zab));
    }

    @Override
    public HostLimits limits(SimServer server) {
        return limits;
    }

    @BeforeEach
    void form() {
        for (int number = 1; number <= 3; number++) {
            NodeId id = NodeId.of(number);
            SeededMachine machine = new SeededMachine(timeline, random.split(), 0) {
                @Override
                public long fsyncNanos() {
                    return stalledDisks.contains(id) ? 60 * SECOND : MILLISECOND;
                }
            };
            network.add(new SimServer(id, timeline, machine, network, this));
        }
        servers.forEach(SimServer::start);
        awaitAll();
    }

    /** Repeats a request until it has had its effect. */
    private void repeat(String what, Runnable request, BooleanSupplier isDone) {
        long end = timeline.now() + 200 * SECOND;
        while (!isDone.getAsBoolean()) {
            assertThat(timeline.now()).as(what).isLessThan(end);
            request.run();
            timeline.runUntil(timeline.now() + 100 * MILLISECOND);
        }
    }

    private void awaitAll() {
        repeat("all servers serve", () -> {}, () -> servers.stream().allMatch(SimServer::isServing));
    }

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

    private void switchAll(List<SimServer> members, boolean toZab) {
        repeat(
                "the switch",
                () -> members.stream()
                        .filter(server -> server.usesZab() != toZab)
                        .forEach(server -> server.toNode(node -> node.switcher().begin(Set.of()))),
                () -> members.stream().allMatch(server -> server.usesZab() == toZab && server.isServing()));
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

    private void changeMembers(SimServer asked, String lines) {
        ServerList wanted = ServerList.parse(lines);
        List<MemberChanges.Outcome> outcomes = new ArrayList<>();
        repeat(
                "the members " + lines,
                () -> asked.input(replica -> {
                    if (!replica.members().isBusy()) {
                        replica.members().begin(asked.clock(), wanted, outcomes::add);
                    }
                }),
                () -> outcomes.contains(MemberChanges.Outcome.DONE));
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

    private void awaitLastSwitch(SimServer late, SimServer member) {
        repeat(late.id + " learns the last switch", () -> {}, () -> late.lastSwitch() == member.lastSwitch());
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
        assertThat(guest.lastSwitch()).as("on the word of one server").isLessThan(single.lastSwitch());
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

    private List<Long> ensembles() {
        return servers.stream()
                .map(server -> Objects.requireNonNull(server.status()).ensembleId())
                .distinct()
                .toList();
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
}
