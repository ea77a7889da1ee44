package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.feature.migration.SavedState;
import synod.feature.migration.SavedZnodes;
import synod.feature.migration.ServerReplacement;
import synod.it.cluster.Clients;
import synod.server.Features;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.testkit.ZooCfg;

/**
 * Compares Synod with a busy ZooKeeper on each path that data takes between them: the offline import, a join, a takeover and the rollback.
 * ZooKeeper has bugs with its own fuzzy snapshots, so the reference is the tree that it builds from its whole log.
 *
 * <p>{@code -Dsynod.it.seed=N -Dsynod.it.seeds=COUNT} chooses the seeds of {@link #everyRelease}. A seed selects the release and the requests.
 */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class MigrationOracleIT {
    private static final List<String> RELEASES = List.of("3.9", "3.5", "3.6", "3.7", "3.8", "3.10");
    private static final int ZNODES = 1_000;
    private static final int SNAPSHOTS = 12;

    private final Cluster cluster = Cluster.prepare(new Shape(Product.APACHE, 3), RandomTransactions.SETTINGS);
    private final MigrationSteps steps = new MigrationSteps(cluster);
    private final ServerProcess newcomer = cluster.servers().get(2);
    private String release = "";
    private int fuzzySnapshots;

    @TempDir
    private Path folder;

    static LongStream seeds() {
        long first = Long.getLong("synod.it.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("synod.it.seeds", RELEASES.size()));
    }

    @Test
    void threeNine() throws Exception {
        everyRelease(0);
    }

    @Test
    void threeFive() throws Exception {
        everyRelease(1);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyRelease(long seed) throws Exception {
        release = RELEASES.get(Math.floorMod(seed, RELEASES.size()));
        SplittableRandom random = new SplittableRandom(seed);
        startTwoServers();
        ServerProcess leader = cluster.awaitLeader();
        ServerProcess follower = cluster.awaitFollower();
        RandomTransactions.fill(leader.address(), ZNODES);
        // This session is older than the load, so each path must take it from a snapshot.
        try (ZooKeeper reference = Clients.connect(leader.address());
                RandomTransactions load = new RandomTransactions(leader.address(), random)) {
            load.awaitRequests(random.nextInt(200, 400));
            addAndRemoveObserver(leader);
            List<Path> crashed = new ArrayList<>();
            for (ServerProcess server : List.of(leader, follower)) {
                load.awaitRequests(random.nextInt(50, 250));
                // These are the files that a kill would leave. A restart would bring ZooKeeper's bugs into the
                // reference.
                server.pause();
                crashed.add(copy(dataOf(server), ""));
                server.resume();
            }
            load.pause();
            for (Path directory : crashed) {
                compareImports(directory);
            }
            assertThat(fuzzySnapshots).as("fuzzy snapshots").isPositive();

            load.resume();
            for (ServerProcess server : List.of(newcomer, follower)) {
                load.awaitRequests(random.nextInt(50, 200));
                join(server, load, random);
            }
            load.pause();
            compareServers(leader, reference, List.of(newcomer, follower));

            for (ServerProcess server : List.of(newcomer, follower)) {
                load.resume();
                load.awaitRequests(random.nextInt(1, 200));
                server.kill();
                // The leader is now needed for a quorum, so it logs all that the server has received.
                load.awaitRequests(10);
                load.pause();
                compareExport(server, leader);
                MigrationSteps.startApache(server);
                cluster.awaitServing();
            }
        }
    }

    /** The load runs when the server is killed and while it syncs. While its JVM starts, the load would only slow it down. */
    private void join(ServerProcess server, RandomTransactions load, SplittableRandom random) throws Exception {
        server.kill();
        load.awaitRequests(random.nextInt(1, 100));
        load.pause();
        // A join soon writes a snapshot of its own. With these options, a takeover rolls back from the fuzzy one.
        server.javaOptions("-Xmx256m");
        steps.toSynod(server);
        steps.awaitAdminPort(server);
        load.resume();
        cluster.awaitServing();
        assertThat(server.countInLog("closed a connection between servers")).isZero();
    }

    /** Both are needed for a quorum, so both have logged whatever their snapshots contain. */
    private void startTwoServers() {
        cluster.useApacheRelease(release);
        for (ServerProcess server : cluster.servers()) {
            server.editConfiguration(text -> text.replaceAll("(?m)^clientPort.*\\n", ""));
            server.list(cluster.serverLines(1, 2, 3));
            server.addJavaOptions(List.of(
                    // Slow snapshots are as fuzzy as those of a large tree, which would be costly to compare.
                    "-XX:CompileCommand=exclude,org.apache.zookeeper.server.DataTree::serializeNode*",
                    "-XX:CompileCommand=exclude,org.apache.zookeeper.server.DataNode::serialize",
                    "-XX:CompileCommand=exclude,org.apache.zookeeper.data.StatPersisted::*",
                    "-XX:CompileCommand=exclude,java.util.zip.CheckedOutputStream::*",
                    "-Dzookeeper.snapCount=100",
                    "-Dzookeeper.preAllocSize=16",
                    "-Dzookeeper.forceSync=no",
                    "-Dznode.container.checkIntervalMs=100"));
        }
        cluster.servers().subList(0, 2).forEach(ServerProcess::start);
        cluster.awaitServing();
    }

    private static void addAndRemoveObserver(ServerProcess leader) throws Exception {
        try (ZooKeeperAdmin admin = new ZooKeeperAdmin(leader.address(), Clients.TIMEOUT_MILLIS, event -> {})) {
            admin.reconfigure(ZooCfg.serverLine(4) + ":observer;127.0.0.1:" + Ports.free(), null, null, -1, null);
            admin.reconfigure(null, "4", null, -1, null);
        }
    }

    /** Imports from each of the newest snapshots, because each is fuzzy in another way. */
    private void compareImports(Path directory) throws Exception {
        StateFacts expected = ApacheReleases.load(release, copy(directory, "log."));
        compareOwnLoad(copy(directory, ""), expected);
        List<Path> snapshots = new ArrayList<>(files(directory, "snapshot."));
        snapshots.sort(Comparator.comparingLong(MigrationOracleIT::zxidOf).reversed());
        for (int i = 0; i < Math.min(SNAPSHOTS, snapshots.size()); i++) {
            Path snapshot = snapshots.get(i);
            SavedState imported = SavedState.read(directory, null);
            assertThat(StateFacts.of(imported.state()).differencesFrom(expected, notInLog()))
                    .as(imported.source())
                    .isEmpty();
            // Only the newest one can be unfinished.
            if (i > 0) {
                assertThat(imported.source()).startsWith(snapshot.getFileName() + " and ");
                LongSummaryStatistics changes = new LongSummaryStatistics();
                SavedZnodes.visit(snapshot, znode -> changes.accept(znode.pzxid()));
                fuzzySnapshots += changes.getMax() > zxidOf(snapshot) ? 1 : 0;
            }
            Files.delete(snapshot);
        }
    }

    /** ZOOKEEPER-3145: before 3.6, the end of a session does not list its ephemerals. If a snapshot lacks one, its parent is unknown. */
    private String notInLog() {
        return release.equals("3.5") ? ".*/busy.* pzxid" : "";
    }

    /** Checks that ZooKeeper loads the reference from its snapshot too, except for its known bugs. */
    private void compareOwnLoad(Path directory, StateFacts expected) throws ReflectiveOperationException {
        // DataTree.processTxn repairs the parent of an existing znode for create, but not for create2, containers and
        // TTL znodes.
        String bugs = ".*/busy.* (cversion|pzxid)";
        // ZOOKEEPER-3306 and ZOOKEEPER-4846: a znode keeps the number of an ACL that the snapshot lacks.
        bugs += "|.*/busy.* acl";
        // DataTree.deleteNode orphans the children of a path that was created again. Their replayed create then
        // counts twice for a quota (3.5), or leaves them out of their parent (3.9).
        bugs += "|.*/zookeeper_stats data|.*/busy/[0-9]/.*";
        try {
            assertThat(ApacheReleases.load(release, directory).differencesFrom(expected, bugs))
                    .as("ZooKeeper's own load")
                    .isEmpty();
        } catch (IOException e) {
            // The fix of ZOOKEEPER-4846 comes too late if an earlier transaction of the replay reads that ACL.
            assertThat(e).hasMessageContaining("Failed to fetch acls");
        }
    }

    private void compareServers(ServerProcess leader, ZooKeeper reference, List<ServerProcess> joined) {
        // The last containers and TTL znodes may still expire.
        Await.await("equal trees").untilAsserted(() -> {
            StateFacts znodes = StateFacts.servedTo(reference);
            for (ServerProcess server : joined) {
                try (ZooKeeper client = Clients.connect(server.address())) {
                    assertThat(StateFacts.servedTo(client).differencesFrom(znodes, notInLog()))
                            .as("the znodes of server " + server.id())
                            .isEmpty();
                }
            }
        });
        Await.await("equal sessions").untilAsserted(() -> {
            // A leader does not list the timeouts.
            StateFacts sessions =
                    ApacheReleases.load(release, copy(dataOf(leader), "log.")).sessions();
            for (ServerProcess server : joined) {
                assertThat(StateFacts.sessionsOf(server).differencesFrom(sessions, ""))
                        .as("the sessions of server " + server.id())
                        .isEmpty();
            }
        });
    }

    /** None of ZooKeeper's bugs is excused here, because Synod must write files that avoid them. */
    private void compareExport(ServerProcess server, ServerProcess leader) throws Exception {
        ServerReplacement.export(Features.ALL.parser(), MigrationSteps.fileOf(server));
        StateFacts exported = ApacheReleases.load(release, copy(dataOf(server), ""));
        Path history = copy(dataOf(leader), "log.");
        try (FileTxnLog log = new FileTxnLog(history.resolve("version-2").toFile())) {
            log.truncate(exported.zxid());
        }
        assertThat(exported.differencesFrom(ApacheReleases.load(release, history), notInLog()))
                .as("the export of server " + server.id())
                .isEmpty();
    }

    private static Path dataOf(ServerProcess server) {
        return server.folder().resolve("data");
    }

    private static long zxidOf(Path snapshot) {
        return Long.parseLong(String.valueOf(snapshot.getFileName()).substring("snapshot.".length()), 16);
    }

    private static List<Path> files(Path directory, String prefix) throws IOException {
        try (Stream<Path> all = Files.list(directory.resolve("version-2"))) {
            return all.filter(file -> String.valueOf(file.getFileName()).startsWith(prefix))
                    .toList();
        }
    }

    private Path copy(Path directory, String prefix) throws IOException {
        Path copy = Files.createTempDirectory(folder, "data");
        Path version = Files.createDirectory(copy.resolve("version-2"));
        for (Path file : files(directory, prefix)) {
            Files.copy(file, version.resolve(file.getFileName()));
        }
        return copy;
    }
}
