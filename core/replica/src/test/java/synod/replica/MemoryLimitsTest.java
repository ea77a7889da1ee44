package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.journal.JournalSettings;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.Membership;
import synod.replica.log.CloseReason;
import synod.replica.log.UpgradeSettings;
import synod.replica.paxos.PaxosReplica;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ClientNote.DataLevel.Level;
import synod.service.zookeeper.HeapLayout;
import synod.service.zookeeper.HeldReplies;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.OpCode;

/** Fills the memory for data, sessions, watches and identities. The simulator has the clients that do not read. */
@Tag("full")
final class MemoryLimitsTest {
    private static final int TIMEOUT = 8_000;
    private static final int FULL = ErrorCode.QUOTA_EXCEEDED.code();
    private static final String VALUE = "v".repeat(1_000);
    private static final ClientLimits SMALL = new ClientLimits(20_000, 16_000, 4_000, 1 << 20, 4_000, 4_000);

    /** Returns serving voters at a feature level, which can hold these amounts of state. */
    private static Ensemble ensemble(int level, long... stateBytes) {
        Iterator<Long> next = LongStream.of(stateBytes).iterator();
        Membership voters = stateBytes.length == 1 ? Membership.ofVoters(1) : Membership.ofVoters(1, 2, 3);
        Ensemble ensemble =
                new Ensemble(voters, settings -> settings.withLimits(SMALL.with(next.next(), SMALL.watchBytes())));
        return Levels.serveAt(level, ensemble);
    }

    private static TestClient connect(Ensemble ensemble, int server) {
        return TestClient.connect(ensemble, ensemble.node(server), TIMEOUT);
    }

    /** Creates znodes until one is refused, and returns their number. */
    private static int fill(TestClient client, String prefix) {
        for (int count = 0; count < 200; count++) {
            int error = client.create(prefix + count, VALUE, 0).error();
            if (error != 0) {
                assertThat(error).isEqualTo(FULL);
                return count;
            }
        }
        throw new AssertionError("no write was refused");
    }

    /** Returns the number of further values that fit if the limit of 20,000 bytes doubles. The second level has a coarser count. */
    private static int valuesInADoubledLimit(int level) {
        return level == FeatureLevel.SECOND ? 16 : 17;
    }

    private static int delete(TestClient client, String path) {
        ByteWriter body = new ByteWriter(64);
        body.writeSized(Bytes.wrap(path.getBytes(StandardCharsets.UTF_8)));
        body.writeInt(-1);
        return client.call(OpCode.DELETE, body).error();
    }

    private static <N> List<N> notes(Ensemble.Node node, Class<N> type) {
        return node.notes.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private static List<ClientLimit> reached(Ensemble.Node node) {
        return notes(node, ClientNote.LimitReached.class).stream()
                .map(ClientNote.LimitReached::limit)
                .distinct()
                .toList();
    }

    private static void restart(Ensemble ensemble, int server, long stateBytes) {
        Ensemble.Node node = ensemble.node(server);
        node.crash();
        node.settings =
                node.settings.withZooKeeper(node.settings.zookeeper().withLimits(SMALL.with(stateBytes, 1 << 20)));
        node.start();
        ensemble.runUntilServing();
        ensemble.run(200);
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void allServersRefuseGrowthAtTheLimitOfTheSmallestVoter(int level) {
        Ensemble ensemble = ensemble(level, 100_000, 20_000, 100_000);
        assertThat(fill(connect(ensemble, 1), "/a")).isEqualTo(15);
        ensemble.run(200);
        for (Ensemble.Node node : ensemble.all()) {
            assertThat(connect(ensemble, node.id.value()).create("/more", "", 0).error())
                    .isEqualTo(FULL);
            assertThat(reached(node)).containsExactly(ClientLimit.DATA);
        }
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void fullDataStillTakesWritesThatAddNothing(int level) {
        Ensemble ensemble = ensemble(level, 20_000);
        TestClient client = connect(ensemble, 1);
        fill(client, "/a");
        assertThat(client.set("/a0", VALUE + "x", -1).error()).isEqualTo(FULL);
        assertThat(client.set("/a0", VALUE, -1).error()).isZero();
        assertThat(client.create("/a0", "", 0).error()).isEqualTo(ErrorCode.NODE_EXISTS.code());
        TestClient operator = connect(ensemble, 1);
        assertThat(operator.get("/a1", false).error()).isZero();
        assertThat(List.of(delete(operator, "/a0"), delete(operator, "/a1"))).containsOnly(0);
        assertThat(client.create("/again", "", 0).error()).isZero();
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void warnsBeforeTheDataIsFullAndReportsTheEnd(int level) {
        Ensemble ensemble = ensemble(level, 20_000);
        TestClient client = connect(ensemble, 1);
        for (int i = 0; i < 16; i++) {
            client.create("/a" + i, VALUE, 0);
            ensemble.run(100);
        }
        for (int i = 0; i < 16; i++) {
            delete(client, "/a" + i);
            ensemble.run(100);
        }
        assertThat(notes(ensemble.node(1), ClientNote.DataLevel.class))
                .extracting(ClientNote.DataLevel::level)
                .containsExactly(Level.HIGH, Level.FULL, Level.HIGH, Level.NORMAL);
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void aRestartedServerDoesNotReportTheDataOfThePast(int level) {
        Ensemble ensemble = ensemble(level, 20_000, 20_000, 20_000);
        Ensemble.Node away = ensemble.follower();
        TestClient client = TestClient.connect(ensemble, ensemble.leader(), TIMEOUT);
        int count = fill(client, "/a");
        ensemble.run(500);
        away.crash();
        for (int i = 0; i < count; i++) {
            delete(client, "/a" + i);
        }
        away.notes.clear();
        away.start();
        ensemble.runUntilServing();
        ensemble.run(500);
        assertThat(notes(away, ClientNote.DataLevel.class)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void theLimitStaysWhileItsVoterIsDownAndRisesWithItsHeap(int level) {
        Ensemble ensemble = ensemble(level, 40_000, 20_000, 40_000);
        fill(connect(ensemble, 1), "/a");
        ensemble.node(2).crash();
        restart(ensemble, 1, 40_000);
        restart(ensemble, 3, 40_000);
        assertThat(fill(connect(ensemble, 1), "/b")).isZero();
        restart(ensemble, 2, 60_000);
        assertThat(fill(connect(ensemble, 1), "/c")).isEqualTo(valuesInADoubledLimit(level));
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void theLimitOfARemovedVoterEnds(int level) {
        Ensemble ensemble = ensemble(level, 40_000, 40_000, 20_000);
        ensemble.node(3).crash();
        ensemble.run(3_000);
        fill(connect(ensemble, 1), "/a");
        PaxosReplica leader = ensemble.leader().replica();
        Membership two = Membership.ofVoters(1, 2);
        leader.changeMembership(new Membership(leader.membership().voters().subList(0, 2), List.of(), two.quorums()));
        ensemble.run(3_000);
        assertThat(fill(connect(ensemble, 1), "/b")).isEqualTo(valuesInADoubledLimit(level));
    }

    /** Returns three voters with pools of 12 MiB. The last one has this layout, and the others need no more than the present count. */
    private static Ensemble atLevel(int level, HeapLayout last) {
        ClientLimits limits = ClientLimits.NONE.with(12 << 20, 1 << 20);
        Ensemble ensemble = new Ensemble(Membership.ofVoters(1, 2, 3), settings -> settings.withLimits(limits));
        ensemble.journalSettings = new JournalSettings(1 << 20, 1 << 10, 1 << 20, 1);
        for (Ensemble.Node node : ensemble.all()) {
            HeapLayout layout = node.id.value() == 3 ? last : new HeapLayout(1, 0, last.spareBytes());
            node.crash();
            node.settings = node.settings
                    .withZooKeeper(node.settings.zookeeper().withLimits(limits.with(layout)))
                    .withUpgrade(new UpgradeSettings(new LevelRange(1, level), UpgradeSettings.NEVER));
            node.start();
        }
        ensemble.runUntilServing();
        ensemble.run(200);
        assertThat(ensemble.node(1).replica().featureLevel()).isEqualTo(level);
        return ensemble;
    }

    private static int fillSlowly(Ensemble ensemble, TestClient client, int valueBytes) {
        int count = 0;
        while (count < 200
                && client.create("/a" + count, "v".repeat(valueBytes), 0).error() == 0) {
            count++;
            ensemble.run(100);
        }
        return count;
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void valuesOfWhichTwoFitIntoARegionStayInThePoolAtEveryLevel(int level) {
        Ensemble ensemble = atLevel(level, new HeapLayout(1, 0, 0));
        assertThat(fillSlowly(ensemble, connect(ensemble, 1), 350_000)).isBetween(22, 24);
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void aVoterWithSmallRegionsLowersTheLimitWhileLargeValuesExist(int level) {
        Ensemble ensemble = atLevel(level, new HeapLayout(256 << 10, 256 << 10, 0));
        // The log of the first level has no limit.
        TestClient client = connect(ensemble, level == 1 ? 3 : 1);
        long before = ensemble.node(3).replica().figures().memory().data().limitBytes();
        int count = fillSlowly(ensemble, client, 135_000);
        assertThat(count).isBetween(44, 48);
        for (int i = 0; i < count; i++) {
            assertThat(
                            i % 2 == 0
                                    ? delete(client, "/a" + i)
                                    : client.set("/a" + i, "", -1).error())
                    .isZero();
        }
        ensemble.run(500);
        assertThat(ensemble.node(3).replica().figures().memory().data().limitBytes())
                .isEqualTo(before);
    }

    @Test
    void aLimitFarBelowTheHeapStaysAsItIs() {
        Ensemble ensemble = atLevel(2, new HeapLayout(1, 0, 12 << 20));
        assertThat(fillSlowly(ensemble, connect(ensemble, 1), 350_000)).isEqualTo(35);
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void refusesSessionsUntilOneEnds(int level) {
        Ensemble ensemble = ensemble(level, 20_000);
        List<TestClient> clients = new ArrayList<>();
        for (int i = 0; i < 11; i++) {
            clients.add(connect(ensemble, 1));
        }
        assertThat(clients.subList(0, 10)).allMatch(TestClient::isConnected);
        assertThat(clients.get(10).reason).isEqualTo(CloseReason.TOO_MANY_SESSIONS);
        TestClient first = clients.get(0);
        TestClient moved = TestClient.resume(ensemble, ensemble.node(1), TIMEOUT, first.session, first.password);
        assertThat(moved.call(OpCode.CLOSE_SESSION, new ByteWriter(1)).error()).isZero();
        assertThat(connect(ensemble, 1).isConnected()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void aConnectionWithManyWatchesLeavesRoomForOthers(int level) {
        Ensemble ensemble = ensemble(level, 20_000);
        String path = "/" + "w".repeat(4_000);
        for (int i = 0; i < 3; i++) {
            TestClient greedy = connect(ensemble, 1);
            int error = 0;
            for (int watch = 0; error == 0 && watch < 300; watch++) {
                error = greedy.addWatch(path + i + "-" + watch, false).error();
            }
            assertThat(error).isEqualTo(FULL);
            assertThat(greedy.addWatch(path + i + "-0", false).error())
                    .as("a watch that it has")
                    .isZero();
        }
        TestClient polite = connect(ensemble, 1);
        assertThat(polite.get("/", true).error()).isZero();
        assertThat(reached(ensemble.node(1))).containsExactly(ClientLimit.WATCHES);
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void closesAConnectionInsteadOfLosingItsWatches(int level) {
        Ensemble ensemble = ensemble(level, 20_000);
        TestClient client = connect(ensemble, 1);
        assertThatThrownBy(() -> client.setWatches(0, Collections.nCopies(16_000, "/w"), List.of()))
                .hasMessageContaining(CloseReason.TOO_MANY_WATCHES.name());
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void refusesAListOfChildrenThatIsTooLong(int level) {
        Ensemble ensemble = ensemble(level, 100_000);
        TestClient client = connect(ensemble, 1);
        client.create("/p", "", 0);
        for (int i = 0; i < 5; i++) {
            client.create("/p/" + "n".repeat(900) + i, "", 0);
            assertThat(client.call(OpCode.GET_CHILDREN, TestClient.readBody("/p", false))
                            .error())
                    .isEqualTo(i < 4 ? 0 : ErrorCode.MARSHALLING_ERROR.code());
        }
        assertThat(reached(ensemble.node(1))).containsExactly(ClientLimit.REPLY_LENGTH);
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void refusesLongIdentitiesUntilTheirConnectionsEnd(int level) {
        Ensemble ensemble = ensemble(level, 20_000);
        String credentials = "u".repeat(1_500) + ":secret";
        TestClient first = connect(ensemble, 1);
        assertThat(first.auth("digest", credentials).error()).isZero();
        assertThat(connect(ensemble, 1).auth("digest", credentials).error()).isEqualTo(ErrorCode.AUTH_FAILED.code());
        assertThat(connect(ensemble, 1).auth("digest", "ann:secret").error()).isZero();
        first.disconnect();
        assertThat(connect(ensemble, 1).auth("digest", credentials).error()).isZero();
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void refusesAnAclThatStandsForTooManyIdentities(int level) {
        Ensemble ensemble = ensemble(level, 100_000);
        TestClient client = connect(ensemble, 1);
        client.auth("digest", "u".repeat(1_500) + ":secret");
        assertThat(client.createOwn("/one").error()).isZero();
        ByteWriter body = new ByteWriter(64);
        body.writeText("/many");
        body.writeText("");
        body.writeInt(3);
        for (int perms = 1; perms <= 3; perms++) {
            body.writeInt(perms);
            body.writeText("auth");
            body.writeText("");
        }
        body.writeInt(0);
        assertThat(client.call(OpCode.CREATE, body).error()).isEqualTo(ErrorCode.INVALID_ACL.code());
        assertThat(reached(ensemble.node(1))).containsExactly(ClientLimit.ACL_LENGTH);
    }

    @Test
    void limitsTheWorkOfCheckingPermissions() {
        Ensemble ensemble = Ensemble.of(1);
        ensemble.runUntilServing();
        TestClient client = connect(ensemble, 1);
        for (int i = 0; i < 249; i++) {
            client.auth("digest", "user" + i + ":secret");
        }
        ByteWriter create = new ByteWriter(64);
        create.writeText("/many");
        create.writeText("");
        create.writeInt(5);
        for (int perms = 1; perms <= 5; perms++) {
            create.writeInt(perms);
            create.writeText("auth");
            create.writeText("");
        }
        create.writeInt(0);
        assertThat(client.call(OpCode.CREATE, create).error()).isEqualTo(ErrorCode.INVALID_ACL.code());
        assertThat(client.call(OpCode.MULTI_READ, readsOfTheRoot(1_000)).error())
                .isZero();
        assertThat(client.call(OpCode.MULTI_READ, readsOfTheRoot(1_001)).error())
                .isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
        assertThat(reached(ensemble.node(1))).containsExactly(ClientLimit.ACL_ENTRIES, ClientLimit.PARTS);
    }

    private static ByteWriter readsOfTheRoot(int count) {
        ByteWriter body = new ByteWriter(64);
        for (int i = 0; i <= count; i++) {
            body.writeInt(i < count ? OpCode.GET_DATA : -1);
            body.writeBoolean(i == count);
            body.writeInt(-1);
            if (i < count) {
                body.writeText("/");
                body.writeBoolean(false);
            }
        }
        return body;
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void readsWaitInsteadOfFillingTheRepliesThatAMirrorHolds(int level) {
        Ensemble ensemble = ensemble(level, 20_000);
        TestClient client = connect(ensemble, 1);
        client.create("/a", "v".repeat(300), 0);
        HeldReplies held = ensemble.node(1).replica().front().clients().heldReplies();
        held.release(0);
        client.send(OpCode.CREATE, TestClient.createBody("/b", "", 0));
        ensemble.run(50);
        for (int i = 0; i < 8; i++) {
            client.send(OpCode.GET_DATA, TestClient.readBody("/a", false));
            ensemble.run(5);
        }
        assertThat(held.isFull()).isFalse();
        assertThat(client.answers).isEmpty();
        held.release(Long.MAX_VALUE);
        ensemble.runUntil("all are answered", () -> client.answers.size() == 9);
    }
}
