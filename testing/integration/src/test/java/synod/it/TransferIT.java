package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.feature.migration.SavedState;
import synod.feature.migration.SeedCommand;
import synod.it.cluster.Clients;
import synod.it.zab.TreeCopy;
import synod.server.files.TransferException;
import synod.testkit.Cluster;
import synod.testkit.JavaCommand;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Moves data from servers of Apache ZooKeeper to Synod and back, with the real servers of both. */
@Tag("full")
class TransferIT {
    /** Sessions live longer than a test. */
    private static final int TICK_MILLIS = 10_000;

    private static final int TIMEOUT_MILLIS = 20 * TICK_MILLIS;
    private static final Shape APACHE = new Shape(Product.APACHE, 1);
    private static final Shape SYNOD = new Shape(Product.SYNOD, 1);

    @TempDir
    Path scratch;

    /** Creates, changes and deletes znodes of all kinds. */
    private static void write(ZooKeeper zk) throws KeeperException, InterruptedException {
        zk.addAuthInfo("digest", "bob:secret".getBytes(StandardCharsets.US_ASCII));
        zk.create("/app", "text".getBytes(StandardCharsets.UTF_8), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        zk.create("/queue", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
        zk.create("/ttl", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, new Stat(), 1L << 39);
        List<ACL> owned = new ArrayList<>(Ids.READ_ACL_UNSAFE);
        owned.addAll(Ids.CREATOR_ALL_ACL);
        zk.create("/owned", new byte[10], owned, CreateMode.PERSISTENT);
        zk.create("/live", new byte[3], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        for (int i = 0; i < 150; i++) {
            String made = zk.create("/queue/n-", new byte[i], Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            zk.setData("/app", new byte[i % 7], -1);
            if (i % 3 == 0) {
                zk.delete(made, -1);
            }
            String both = "/app/both" + i;
            zk.multi(List.of(
                    Op.create(both, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT), Op.setData(both, null, 0)));
        }
        zk.setACL("/app", Ids.READ_ACL_UNSAFE, -1);
    }

    private static Path data(ServerProcess server) {
        return server.folder().resolve("data");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(file, target);
                }
            }
        }
    }

    private static SortedMap<String, String> sizesAndTimes(Path folder) throws IOException {
        SortedMap<String, String> sizes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                sizes.put(file.toString(), Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return sizes;
    }

    /** Starts one Synod server with a backup and returns its znodes. */
    private SortedMap<String, String> seeded(Path backup, Check check) throws Exception {
        try (Cluster synod = Cluster.prepare(SYNOD, List.of("tickTime=" + TICK_MILLIS, "extendedTypesEnabled=true"))) {
            ServerProcess server = synod.servers().get(0);
            SeedCommand.seed(backup, data(server), data(server));
            synod.startAll();
            synod.awaitServing();
            SortedMap<String, String> tree = TreeCopy.of(server);
            check.run(server);
            return tree;
        }
    }

    private interface Check {
        void run(ServerProcess server) throws Exception;
    }

    /** Continues a session on another server and returns the owner of an ephemeral znode. */
    private static void continueSession(ServerProcess server, long session, byte[] password) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper again = new ZooKeeper(
                server.address(),
                TIMEOUT_MILLIS,
                event -> {
                    assertThat(event.getState()).isNotEqualTo(KeeperState.Expired);
                    connected.countDown();
                },
                session,
                password);
        try {
            connected.await();
            assertThat(again.getSessionId()).isEqualTo(session);
            assertThat(again.exists("/live", false).getEphemeralOwner()).isEqualTo(session);
            String next = again.create("/queue/n-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            assertThat(next).isEqualTo("/queue/n-0000000150");
        } finally {
            again.close();
        }
    }

    /** Items 80 to 84 and 87. */
    @ParameterizedTest
    @ValueSource(strings = {"", "gz", "snappy"})
    void dataOfZooKeeperMovesToSynodAndBack(String compression) throws Exception {
        Path folder = scratch.resolve("apache");
        Path backup = scratch.resolve("backup");
        SortedMap<String, String> expected;
        long session;
        byte[] password;
        List<String> options = new ArrayList<>(List.of("-Dzookeeper.extendedTypesEnabled=true"));
        if (!compression.isEmpty()) {
            options.add("-Dzookeeper.snapshot.compression.method=" + compression);
        }
        try (Cluster apache =
                Cluster.start(APACHE, TICK_MILLIS, List.of("extendedTypesEnabled=true", "snapCount=100"), options)) {
            ServerProcess server = apache.servers().get(0);
            ZooKeeper zk = Clients.connect(server.address(), TIMEOUT_MILLIS, event -> {});
            write(zk);
            session = zk.getSessionId();
            password = zk.getSessionPasswd();
            server.kill();
            copy(data(server), folder);
            server.start();
            apache.awaitServing();
            expected = TreeCopy.of(server);
        }
        SortedMap<String, String> before = sizesAndTimes(folder);
        SavedState.read(folder, null).writeBackup(backup);
        assertThat(sizesAndTimes(folder)).isEqualTo(before);
        assertThat(seeded(backup, server -> {})).isEqualTo(expected);
        seeded(backup, server -> continueSession(server, session, password));

        Path exported = scratch.resolve("exported");
        SavedState.read(backup, null).writeZooKeeper(exported, null);
        try (Cluster apache =
                Cluster.prepare(APACHE, List.of("tickTime=" + TICK_MILLIS, "extendedTypesEnabled=true"))) {
            ServerProcess server = apache.servers().get(0);
            copy(exported, data(server));
            apache.startAll();
            apache.awaitServing();
            assertThat(TreeCopy.of(server)).isEqualTo(expected);
            continueSession(server, session, password);
        }
        if (compression.isEmpty()) {
            moveThreeServers(backup, expected);
        }
    }

    /** Item 80 for older releases. The jars of their clients contain the server. */
    @ParameterizedTest
    @ValueSource(strings = {"3.6", "3.8"})
    void dataOfAnOlderReleaseIsImported(String release) throws Exception {
        Path backup = scratch.resolve("backup");
        SortedMap<String, String> expected;
        try (Cluster apache = Cluster.prepare(
                APACHE, List.of("tickTime=" + TICK_MILLIS, "extendedTypesEnabled=true", "snapCount=100"))) {
            ServerProcess server = apache.servers().get(0);
            server.useApacheRelease(release);
            apache.startAndWait();
            assertThat(server.ask("srvr").orElseThrow()).contains("version: " + release + ".");
            ZooKeeper zk = Clients.connect(server.address(), TIMEOUT_MILLIS, event -> {});
            write(zk);
            expected = TreeCopy.of(server);
            server.kill();
            zk.close();
            SavedState.read(data(server), null).writeBackup(backup);
        }
        assertThat(seeded(backup, server -> {})).isEqualTo(expected);
    }

    /** Items 84 and 85: three servers of ZooKeeper start from an export, and Synod from their different folders. */
    private static void moveThreeServers(Path backup, SortedMap<String, String> expected) throws Exception {
        List<String> settings = List.of("tickTime=" + TICK_MILLIS, "extendedTypesEnabled=true");
        try (Cluster cluster = Cluster.prepare(new Shape(Product.APACHE, 3), settings)) {
            for (ServerProcess server : cluster.servers()) {
                SavedState.read(backup, null).writeZooKeeper(data(server), server.id());
            }
            cluster.startAndWait();
            for (ServerProcess server : cluster.servers()) {
                assertThat(TreeCopy.of(server)).isEqualTo(expected);
            }
            ServerProcess behind = cluster.awaitFollower();
            behind.kill();
            ServerProcess leader = cluster.awaitLeader();
            ZooKeeper zk = Clients.connect(leader.address());
            zk.create("/tail", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            zk.close();
            SortedMap<String, String> withTail = TreeCopy.of(leader);
            for (ServerProcess server : cluster.servers()) {
                server.kill();
                server.use(Product.ZAB);
                server.configure("synod.protocol=zab");
            }
            // The two folders without the last leader are a quorum, and one of them lacks the tail.
            cluster.servers().stream().filter(server -> server != leader).forEach(ServerProcess::start);
            cluster.awaitServing();
            assertThat(TreeCopy.of(behind)).containsKey("/tail");
            cluster.startAll();
            cluster.awaitServing();
            for (ServerProcess server : cluster.servers()) {
                assertThat(TreeCopy.of(server)).containsKey("/tail").isEqualTo(withTail);
            }
        }
    }

    /** Item 88. ZooKeeper's own code writes the snapshot, whose znodes share one array. */
    @Test
    void dumpOfAGibibyteNeedsASmallHeap() throws Exception {
        Path snapshot = writeLargeSnapshot(4_096);
        assertThat(Files.size(snapshot)).isGreaterThan(1L << 30);
        assertDumpFitsIn64Mebibytes(snapshot, 4_096);
    }

    /** Item 88. An import needs the memory of a server, so this file has only twice the size of the heap. */
    @Test
    void dumpOfABackupNeedsASmallHeap() throws Exception {
        int count = Integer.getInteger("synod.it.znodes", 512);
        Path backup = scratch.resolve("backup");
        SavedState.read(writeLargeSnapshot(count), null).writeBackup(backup);
        assertDumpFitsIn64Mebibytes(backup, count);
    }

    private Path writeLargeSnapshot(int count) throws Exception {
        byte[] data = new byte[256 << 10];
        data[0] = -1;
        DataTree tree = new DataTree();
        for (int i = 1; i <= count; i++) {
            tree.createNode("/n" + i, data, Ids.OPEN_ACL_UNSAFE, 0, i, i, 0);
        }
        Path file = scratch.resolve("snapshot." + Integer.toHexString(count));
        new FileSnap(scratch.toFile()).serialize(tree, Map.of(), file.toFile(), false);
        return file;
    }

    private static void assertDumpFitsIn64Mebibytes(Path file, int count) throws Exception {
        Process dump = new ProcessBuilder(
                        JavaCommand.of("-Xmx64m", "synod.cli.Main", "snapshot", "dump", file.toString()))
                .redirectErrorStream(true)
                .start();
        String output = new String(dump.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(dump.waitFor()).as(output).isZero();
        assertThat(output.lines()
                        .filter(line -> line.endsWith("\t(262144 bytes)"))
                        .count())
                .isEqualTo(count);
    }

    @Test
    void damagedFilesAreRefused() throws Exception {
        Path empty = Files.createDirectories(scratch.resolve("empty"));
        assertThatThrownBy(() -> SavedState.read(empty, null))
                .isInstanceOf(TransferException.class)
                .hasMessageContaining("has no directory version-2: name the dataDir of a ZooKeeper server");
    }

    @Test
    void fullDiskLeavesNothingBehind() throws Exception {
        Path snapshot = writeLargeSnapshot(1);
        Path backup = scratch.resolve("backup");
        SavedState.read(snapshot, null).writeBackup(backup);
        Path target = Files.createDirectories(scratch.resolve("target"));
        for (List<String> words : List.of(
                List.of("seed", "--from", backup + "", "--data-dir", target + ""),
                List.of("snapshot", "export", "--from", backup + "", "-o", target + "", "--myid", "1"),
                List.of("snapshot", "import", "--from", snapshot + "", "-o", target + "/new"))) {
            // Writes beyond this size fail, as they do on a full disk.
            List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -f 128 && exec \"$@\"", "sh"));
            command.addAll(JavaCommand.ofSynod());
            command.addAll(words);
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isOne();
            assertThat(output).contains(target.toString(), "free space").doesNotContain("another copy");
            assertThat(target).isEmptyDirectory();
        }
    }
}
