package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.feature.migration.SeedCommand;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.FileTrees;
import synod.testkit.JavaCommand;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Starts new ensembles from a snapshot that was downloaded over HTTP. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
class SeedIT {
    private static final String READY = "/app";
    private static final String EPHEMERAL = "/e";

    @TempDir
    private Path scratch;

    /**
     * Returns the path, data and Stat of all znodes, except those that the servers reserve. Skips {@link #EPHEMERAL}, which may
     * expire at any time.
     */
    private static SortedMap<String, String> walk(ZooKeeper zk) throws Exception {
        SortedMap<String, String> found = new TreeMap<>();
        walk(zk, "/", found);
        return found;
    }

    private static void walk(ZooKeeper zk, String path, SortedMap<String, String> found) throws Exception {
        Stat stat = new Stat();
        byte[] data = zk.getData(path, false, stat);
        found.put(path, stat + Arrays.toString(data) + zk.getACL(path, new Stat()));
        for (String child : zk.getChildren(path, false)) {
            String name = (path.equals("/") ? "" : path) + "/" + child;
            if (!name.equals("/zookeeper") && !name.equals(EPHEMERAL)) {
                walk(zk, name, found);
            }
        }
    }

    /** Downloads the snapshot of a server to a file. */
    private Path snapshot(int port, String name) throws Exception {
        return Backup.take(port, scratch.resolve(name));
    }

    private static void seed(Path file, ServerProcess server) throws SeedCommand.SeedException {
        Path data = server.folder().resolve("data");
        SeedCommand.seed(file, data, data);
    }

    /** Starts a server, writes data to it, and downloads its snapshot. */
    private Path snapshotOf(String data) throws Exception {
        int port = Ports.free();
        try (Cluster one = Cluster.start(new Shape(Product.SYNOD, 1), 500, Backup.settings(port));
                ZooKeeper zk = Clients.connect(one.connectString())) {
            zk.create(READY, data.getBytes(StandardCharsets.UTF_8), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            return snapshot(port, data);
        }
    }

    @Test
    void threeNewServersStartFromASnapshotTakenUnderLoad() throws Exception {
        int port = Ports.free();
        Path file;
        SortedMap<String, String> before;
        long ephemeralOwner;
        try (Cluster old = Cluster.start(new Shape(Product.SYNOD, 1), 500, Backup.settings(port));
                ZooKeeper zk = Clients.connect(old.connectString())) {
            for (int i = 0; i < 200; i++) {
                String path = "/n" + i;
                zk.create(path, new byte[i], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                zk.create(path + "/s-", null, Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            }
            zk.create(EPHEMERAL, null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            ephemeralOwner = zk.getSessionId();
            AtomicBoolean isOver = new AtomicBoolean();
            AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
            Thread load = new Thread(() -> {
                try (ZooKeeper writer = Clients.connect(old.connectString())) {
                    writer.create("/load", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                    for (int i = 0; !isOver.get(); i++) {
                        writer.setData("/load", new byte[i % 1000], -1);
                        writer.create("/load/x", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
                    }
                } catch (Exception e) {
                    failure.set(e);
                }
            });
            load.start();
            await().until(() -> zk.exists("/load/x0000000020", false) != null);
            snapshot(port, "in-between");
            snapshot(port, "again");
            isOver.set(true);
            load.join();
            assertThat(failure.get()).isNull();
            before = walk(zk);
            file = snapshot(port, "last");
        }
        for (String earlier : List.of("in-between", "again")) {
            Path data = scratch.resolve("data-" + earlier);
            assertThat(SeedCommand.seed(scratch.resolve(earlier), data, data).znodes())
                    .isGreaterThan(400);
        }
        try (Cluster fresh = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of())) {
            for (ServerProcess server : fresh.servers()) {
                seed(file, server);
            }
            fresh.startAll();
            fresh.awaitServing();
            for (ServerProcess server : fresh.servers()) {
                try (ZooKeeper zk = Clients.connect(server.address())) {
                    zk.sync("/", null, null);
                    // The Stat of the root depends on the ephemeral znode. Everything else must be equal.
                    SortedMap<String, String> after = walk(zk);
                    before.remove("/");
                    after.remove("/");
                    assertThat(after).isEqualTo(before);
                    String made = zk.create("/n0/s-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
                    assertThat(made).isEqualTo(String.format("/n0/s-%010d", server.id()));
                    Stat stat = new Stat();
                    zk.getData(made, false, stat);
                    zk.delete(made, -1);
                    assertThat(stat.getCzxid()).isGreaterThan(Math.max(lastZxid(before), 1L << 47));
                    before = walk(zk);
                }
            }
            try (ZooKeeper zk = Clients.connect(fresh.connectString())) {
                assertThat(zk.getSessionId()).isNotEqualTo(ephemeralOwner);
                await("the session of the snapshot expires").until(() -> zk.exists(EPHEMERAL, false) == null);
            }
            // The new ensemble works like any other: a server that loses its disk recovers from the others.
            ServerProcess lost = fresh.servers().get(2);
            lost.kill();
            FileTrees.delete(lost.folder().resolve("data").resolve("synod"));
            lost.start();
            fresh.awaitServing();
            try (ZooKeeper zk = Clients.connect(lost.address())) {
                assertThat(walk(zk)).containsKeys("/n0", "/n199", "/load");
                assertThat(zk.exists(EPHEMERAL, false)).isNull();
            }
        }
    }

    private static long lastZxid(SortedMap<String, String> tree) {
        return tree.values().stream()
                .mapToLong(text -> Long.parseLong(text.split(",", 2)[0].strip()))
                .max()
                .orElseThrow();
    }

    @Test
    void serversWithDifferentSeedsFormNoEnsemble() throws Exception {
        Path one = snapshotOf("one");
        Path two = snapshotOf("two");
        try (Cluster mixed = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of())) {
            ServerProcess odd = mixed.servers().get(2);
            seed(one, mixed.servers().get(0));
            seed(one, mixed.servers().get(1));
            seed(two, odd);
            mixed.startAll();
            await("the server with the other seed reports it")
                    .until(() -> odd.logTail(100).contains("cannot form the ensemble"));
            for (ServerProcess server : mixed.servers()) {
                assertThat(server.mode()).isEmpty();
                assertThat(server.logTail(1000)).doesNotContain("belongs to ensemble");
            }
            // The operator replaces the wrong server.
            odd.kill();
            FileTrees.delete(odd.folder().resolve("data").resolve("synod"));
            seed(one, odd);
            odd.start();
            mixed.awaitServing();
            try (ZooKeeper zk = Clients.connect(odd.address())) {
                assertThat(zk.getData(READY, false, null)).asString().isEqualTo("one");
            }
        }
    }

    @Test
    void aServerWithoutASeedFormsNoEnsembleWithSeededOnes() throws Exception {
        Path file = snapshotOf("seeded");
        try (Cluster mixed = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of())) {
            ServerProcess founder = mixed.servers().get(0);
            seed(file, mixed.servers().get(1));
            seed(file, mixed.servers().get(2));
            mixed.startAll();
            for (ServerProcess seeded : mixed.servers().subList(1, 3)) {
                await("the servers with a seed report the difference")
                        .until(() -> seeded.logTail(100).contains("cannot form the ensemble"));
            }
            founder.kill();
            FileTrees.delete(founder.folder().resolve("data").resolve("synod"));
            seed(file, founder);
            founder.start();
            mixed.awaitServing();
        }
    }

    /** The seed does not match the existing ensemble. The server discards it and recovers like one with an empty disk. */
    @Test
    void aServerDiscardsItsSeedIfTheEnsembleExists() throws Exception {
        Path file = snapshotOf("late");
        try (Cluster three = Cluster.start(new Shape(Product.SYNOD, 3));
                ZooKeeper zk = Clients.connect(three.servers().get(0).address())) {
            zk.create(READY, "theirs".getBytes(StandardCharsets.UTF_8), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            for (int id = 3; id >= 2; id--) {
                ServerProcess lost = three.servers().get(id - 1);
                lost.kill();
                FileTrees.delete(lost.folder().resolve("data").resolve("synod"));
                seed(file, lost);
                lost.start();
                three.awaitServing();
                assertThat(lost.logTail(1000)).contains("ignored the seed");
                try (ZooKeeper there = Clients.connect(lost.address())) {
                    assertThat(there.getData(READY, false, null)).asString().isEqualTo("theirs");
                }
            }
            zk.setData(READY, null, 0);
        }
    }

    /** Runs {@code bin/synod}, and returns the exit code and the output. */
    private static String say(String... words) throws Exception {
        List<String> command = JavaCommand.of("synod.cli.Main");
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        StringWriter text = new StringWriter();
        process.inputReader(StandardCharsets.UTF_8).transferTo(text);
        return process.waitFor() + " " + text;
    }

    @Test
    void seedRefusesDamagedFilesAndFoldersWithData() throws Exception {
        Path file = snapshotOf("whole");
        Path data = scratch.resolve("data");
        byte[] whole = Files.readAllBytes(file);
        Path harmed = scratch.resolve("harmed");
        for (int at : new int[] {0, 5, 17, 40, whole.length / 2, whole.length - 1}) {
            byte[] changed = whole.clone();
            changed[at] ^= 4;
            Files.write(harmed, changed);
            org.assertj.core.api.Assertions.assertThatThrownBy(() -> SeedCommand.seed(harmed, data, data))
                    .isInstanceOf(SeedCommand.SeedException.class);
        }
        for (int length : new int[] {0, 10, 1000, whole.length - 1}) {
            Files.write(harmed, Arrays.copyOf(whole, length));
            org.assertj.core.api.Assertions.assertThatThrownBy(() -> SeedCommand.seed(harmed, data, data))
                    .isInstanceOf(SeedCommand.SeedException.class);
        }
        assertThat(data).doesNotExist();
        assertThat(say("seed", "--from", harmed.toString(), "--data-dir", data.toString()))
                .startsWith("1 ")
                .contains("is damaged at byte");
        assertThat(say("seed", "--from", scratch.resolve("none").toString(), "--data-dir", data.toString()))
                .startsWith("1 ")
                .contains("there is no file");
        assertThat(say("seed", "--from", file.toString())).startsWith("2 ").contains("--data-dir");
        assertThat(data).doesNotExist();
        assertThat(say("seed", "--from", file.toString(), "--data-dir", data.toString()))
                .startsWith("0 ")
                .contains("now contains ");
        assertThat(say("seed", "--from", file.toString(), "--data-dir", data.toString()))
                .startsWith("1 ")
                .contains("exists already");
        assertThat(say("seed", "--from", file.toString(), "--data-dir", "x", "--data-log-dir", data.toString()))
                .startsWith("1 ")
                .contains("exists already");
        assertThat(Path.of("x")).doesNotExist();
    }

    @Test
    void aSingleServerStartsFromASnapshot() throws Exception {
        Path file = snapshotOf("alone");
        try (Cluster one = Cluster.prepare(new Shape(Product.SYNOD, 1), List.of())) {
            ServerProcess server = one.servers().get(0);
            seed(file, server);
            for (int start = 0; start < 3; start++) {
                server.start();
                one.awaitServing();
                try (ZooKeeper zk = Clients.connect(server.address())) {
                    Stat stat = new Stat();
                    zk.getData(READY, false, stat);
                    assertThat(stat.getVersion()).isEqualTo(start);
                    zk.setData(READY, null, start);
                } catch (KeeperException e) {
                    throw new AssertionError(one.logTails(40), e);
                }
                server.kill();
            }
        }
    }
}
