package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.kernel.FeatureLevel;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientMemory;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.OpCode;

/** Watches and sessions borrow from the data, and full data leaves a reserve for locks. */
@Tag("full")
final class MemoryPoolTest {
    private static final int TIMEOUT = 30_000;
    private static final int FULL = ErrorCode.QUOTA_EXCEEDED.code();
    private static final int EPHEMERAL = CreateMode.EPHEMERAL_SEQUENTIAL.flag();
    private static final int POOL = 3_000_000;
    private static final String VALUE = "v".repeat(20_000);
    private static final ClientLimits LIMITS =
            ClientLimits.NONE.with(POOL, 100_000).with(new ClientLimits.Loans(2_000_000, 50_000, 300_000));

    private static Ensemble ensemble(int level, int... voters) {
        return Levels.serveAt(
                level, new Ensemble(Membership.ofVoters(voters), settings -> settings.withLimits(LIMITS)));
    }

    private static TestClient connect(Ensemble ensemble, int server) {
        return TestClient.connect(ensemble, ensemble.node(server), TIMEOUT);
    }

    private static ClientMemory memory(Ensemble ensemble, int server) {
        return ensemble.node(server).replica().figures().memory();
    }

    /** Creates sequential znodes until one is refused, and returns their number. */
    private static int fill(TestClient client, String value, int flags) {
        for (int count = 0; count < 1_000; count++) {
            int error = client.create("/n", value, flags).error();
            if (error != 0) {
                assertThat(error).isEqualTo(FULL);
                return count;
            }
        }
        throw new AssertionError("no write was refused");
    }

    private static int createContainer(TestClient client, String path) {
        return client.call(OpCode.CREATE_CONTAINER, TestClient.createBody(path, "", CreateMode.CONTAINER.flag()))
                .error();
    }

    private static int fillData(TestClient client) {
        return fill(client, VALUE, CreateMode.PERSISTENT_SEQUENTIAL.flag());
    }

    /** Watches missing znodes until a watch is refused, and returns their paths. */
    private static List<String> fillWatches(Ensemble ensemble, TestClient client, String prefix) {
        List<String> paths = new ArrayList<>();
        String path = prefix + "w".repeat(4_000);
        while (client.addWatch(path + paths.size(), false).error() == 0) {
            paths.add(path + paths.size());
            assertThat(paths).hasSizeLessThan(1_000);
        }
        ensemble.run(500);
        return paths;
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void watchesOfAFailedServerFitNextToFullData(int level) {
        Ensemble ensemble = ensemble(level, 1, 2, 3);
        List<TestClient> clients = List.of(connect(ensemble, 1), connect(ensemble, 2), connect(ensemble, 3));
        List<String> moved = fillWatches(ensemble, clients.get(0), "/a");
        fillData(clients.get(1));
        ensemble.run(500);
        List<String> resident = fillWatches(ensemble, clients.get(1), "/b");
        assertThat(List.of(moved.size(), resident.size())).allMatch(count -> count > 200);
        long limit = memory(ensemble, 3).data().limitBytes();
        assertThat(limit).isEqualTo(memory(ensemble, 1).data().limitBytes()).isLessThan(POOL / 2);

        ensemble.node(1).crash();
        ensemble.run(3_000);
        TestClient old = clients.get(0);
        TestClient again = TestClient.resume(ensemble, ensemble.node(2), TIMEOUT, old.session, old.password);
        for (String path : moved) {
            again.setWatches(0, List.of(), List.of(path));
        }
        ensemble.run(500);
        assertThat(again.isConnected()).isTrue();
        assertThat(memory(ensemble, 2).watches().bytes()).isGreaterThan(4_000L * (moved.size() + resident.size()));
        assertThat(memory(ensemble, 2).data().limitBytes()).isEqualTo(limit);
        assertThat(connect(ensemble, 2).get("/", true).error())
                .as("the watch of a new client")
                .isZero();
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void aClientRenewsItsWatchWhenNewOnesAreRefused(int level) {
        Ensemble ensemble = ensemble(level, 1, 2, 3);
        TestClient resident = connect(ensemble, 1);
        List<String> paths = fillWatches(ensemble, resident, "/a");
        resident.create("/once", "", 0);
        TestClient moved = connect(ensemble, 1);
        moved.get("/once", true);
        moved.setWatches(
                0,
                List.of(),
                paths.subList(0, 100).stream().map(path -> path + "x").toList());
        resident.set("/once", "", -1);
        ensemble.run(200);
        assertThat(moved.get("/once", true).error()).isZero();
        assertThat(moved.get("/zookeeper", true).error()).isEqualTo(FULL);
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void theDataGetsTheLoanBackWhenTheWatchesEnd(int level) {
        Ensemble ensemble = ensemble(level, 1, 2, 3);
        TestClient watcher = connect(ensemble, 1);
        TestClient writer = connect(ensemble, 2);
        fillWatches(ensemble, watcher, "/a");
        assertThat(fillData(writer)).isBetween(45, 50);
        watcher.disconnect();
        ensemble.run(500);
        assertThat(fillData(writer)).isBetween(93, 98);
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void watchesLeaveTheDataRoomToGrow(int level) {
        Ensemble ensemble = ensemble(level, 1);
        TestClient client = connect(ensemble, 1);
        for (int i = 0; i < 80; i++) {
            client.create("/a" + i, VALUE, 0);
        }
        ensemble.run(200);
        assertThat(fillWatches(ensemble, client, "/a")).hasSizeGreaterThan(200);
        assertThat(fillData(client)).isGreaterThanOrEqualTo(20);
    }

    /** Only voters announce their memory, so the log knows nothing of the loans of an observer. */
    @Test
    void watchesGiveWayToDataThatTheLogDoesNotLimit() {
        Membership voters = Membership.ofVoters(1, 2, 3);
        Ensemble ensemble = Levels.serveAt(
                FeatureLevel.SUPPORTED.highest(),
                new Ensemble(
                        new Membership(voters.voters(), List.of(NodeId.of(4)), voters.quorums()),
                        settings -> settings.withLimits(LIMITS)));
        TestClient watcher = connect(ensemble, 4);
        TestClient modest = connect(ensemble, 4);
        modest.get("/", true);
        fillWatches(ensemble, watcher, "/a");
        fillData(connect(ensemble, 2));
        ensemble.run(500);
        assertThat(watcher.reason).isEqualTo(CloseReason.TOO_MANY_WATCHES);
        assertThat(modest.isConnected()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#withReserve")
    void fullDataLeavesABoundedReserveForLocks(int level) {
        Ensemble ensemble = ensemble(level, 1, 2, 3);
        TestClient greedy = connect(ensemble, 1);
        fillData(greedy);
        assertThat(greedy.create("/persistent", "", 0).error()).isEqualTo(FULL);
        assertThat(greedy.create("/large", VALUE, EPHEMERAL).error()).isEqualTo(FULL);
        assertThat(createContainer(greedy, "/locks")).isZero();
        assertThat(fill(greedy, "", EPHEMERAL)).isGreaterThan(32);
        assertThat(createContainer(greedy, "/more")).isEqualTo(FULL);

        TestClient other = connect(ensemble, 2);
        assertThat(other.create("/locks/lock-", "host", EPHEMERAL).error()).isZero();
        assertThat(fill(other, "x".repeat(1_000), EPHEMERAL)).isBetween(5, 15);
        assertThat(connect(ensemble, 3).create("/locks/lock-", "", EPHEMERAL).error())
                .isEqualTo(FULL);
    }

    /** Curator's PersistentNode and service discovery change their ephemeral znodes. */
    @ParameterizedTest
    @MethodSource("synod.replica.Levels#withReserve")
    void anEphemeralZnodeMayGrowWithinTheReserve(int level) {
        TestClient client = connect(ensemble(level, 1, 2, 3), 1);
        assertThat(client.create("/persistent", "", 0).error()).isZero();
        fillData(client);
        assertThat(client.create("/member", "", CreateMode.EPHEMERAL.flag()).error())
                .isZero();
        assertThat(client.set("/member", "host:80", -1).error()).isZero();
        assertThat(client.set("/member", VALUE, -1).error()).isEqualTo(FULL);
        assertThat(client.set("/persistent", "host:80", -1).error()).isEqualTo(FULL);

        fill(client, "x".repeat(1_000), EPHEMERAL);
        assertThat(client.set("/member", "host:8080", -1).error()).isEqualTo(FULL);
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#withReserve")
    void dataFarAboveItsLimitStillLeavesTheReserve(int level) {
        Ensemble ensemble = ensemble(level, 1);
        fillData(connect(ensemble, 1));
        Ensemble.Node node = ensemble.node(1);
        node.crash();
        node.settings = node.settings.withZooKeeper(node.settings.zookeeper().withLimits(LIMITS.with(POOL / 2, 1)));
        node.start();
        ensemble.runUntilServing();
        ensemble.run(200);
        assertThat(fill(connect(ensemble, 1), "x".repeat(1_000), EPHEMERAL)).isBetween(10, 15);
    }

    @Test
    void theSecondLevelGivesTheDataTheSameRoomWithoutAReserve() {
        Ensemble ensemble = ensemble(2, 1, 2, 3);
        TestClient client = connect(ensemble, 1);
        assertThat(fillData(client)).isBetween(142, 144);
        assertThat(client.create("/lock-", "", EPHEMERAL).error()).isEqualTo(FULL);
    }

    @ParameterizedTest
    @MethodSource("synod.replica.Levels#all")
    void sessionsBorrowFromTheDataAndKeepRoomNextToFullData(int level) {
        Ensemble ensemble = ensemble(level, 1);
        long whole = memory(ensemble, 1).data().limitBytes();
        for (int i = 0; i < 400; i++) {
            assertThat(connect(ensemble, 1).isConnected()).isTrue();
        }
        assertThat(memory(ensemble, 1).data().limitBytes() < whole)
                .as("the sessions borrow, except at the level that gives them a fixed part")
                .isEqualTo(level != FeatureLevel.SECOND);
        fillData(connect(ensemble, 1));
        assertThat(connect(ensemble, 1).isConnected()).isTrue();
    }
}
