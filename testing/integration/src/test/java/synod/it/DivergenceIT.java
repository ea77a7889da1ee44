package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.cluster.Clients;
import synod.kernel.FeatureLevel;
import synod.server.files.Directories;
import synod.server.process.ExitCode;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Servers 1 and 2 were rolled back and have taken a new write. Server 3 has the only copy of an earlier one. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
@SuppressWarnings("try") // The library's close may be interrupted.
class DivergenceIT {
    /** After this many slots, the disk of a server says that the earlier ones are chosen. */
    private static final int SLOTS = 1_100;

    private final int adminPort = Ports.free();
    private final Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of());
    private final List<ServerProcess> restored = cluster.servers().subList(0, 2);
    private final ServerProcess intact = cluster.servers().get(2);

    @TempDir
    Path folder;

    @BeforeEach
    void diverge() throws Exception {
        intact.configure("admin.enableServer=true\nadmin.serverAddress=127.0.0.1\nadmin.serverPort=" + adminPort);
        cluster.startAndWait();
        for (ServerProcess server : restored) {
            awaitMetric(server, "feature_level", FeatureLevel.SUPPORTED.highest());
        }
        write(intact, "/common", 0);
        for (ServerProcess server : restored) {
            server.pause();
            server.saveData();
            server.resume();
        }
        write(intact, "/abandoned", SLOTS);
        cluster.servers().forEach(ServerProcess::kill);
        restored.forEach(ServerProcess::restoreData);
        restored.forEach(ServerProcess::start);
        write(restored.get(0), "/new", 0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static void awaitMetric(ServerProcess server, String name, int value) {
        Await.text(() -> server.ask("mntr").orElse(""), "zk_synod_" + name + "\t" + value);
    }

    private static void write(ServerProcess server, String path, int updates) throws Exception {
        try (ZooKeeper zk = Clients.connect(server.address())) {
            zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            for (int i = 0; i < updates; i++) {
                zk.setData(path, new byte[0], -1);
            }
        }
    }

    private static Path data(ServerProcess server) {
        return server.folder().resolve("data");
    }

    private Commands.Outcome synod(String... arguments) throws Exception {
        return new Commands(folder, intact.address()).run("", arguments);
    }

    private void seed(Path from, Path to) throws Exception {
        Commands.Outcome outcome = synod("seed", "--from", from.toString(), "--data-dir", to.toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
    }

    /** Returns a backup with the state of a data directory. */
    private Path extract(Path directory) throws Exception {
        seed(directory, folder.resolve("extract"));
        Path snapshots = folder.resolve("extract/synod/snapshots");
        return snapshots.resolve(Directories.names(snapshots).stream()
                .filter(name -> name.startsWith("snapshot-"))
                .findAny()
                .orElseThrow());
    }

    private void assertOneTree() throws Exception {
        for (ServerProcess server : cluster.servers()) {
            awaitMetric(server, "votes", 1);
            try (ZooKeeper zk = Clients.connect(server.address())) {
                assertThat(zk.getChildren("/", false)).containsExactlyInAnyOrder("zookeeper", "common", "new");
            }
        }
    }

    @Test
    void minorityQuarantinesItsDataUnlessThatIsForbidden() throws Exception {
        Path veto = Files.createFile(data(intact).resolve("synod/no-repair"));
        intact.start();
        intact.expectEnd();
        assertThat(intact.awaitEnd()).isEqualTo(ExitCode.DATA_FOLDER.code());
        assertThat(intact.logTail(1)).contains("has not quarantined", "no-repair");
        assertThat(data(intact).resolve("synod-aside")).doesNotExist();

        Files.delete(veto);
        intact.start();
        Await.until(() -> intact.countInLog("quarantined the data") == 1);
        assertOneTree();
        Await.text(() -> Http.at(adminPort).get("/metrics").body(), "\nsynod_quarantined_copies 1");
        for (ServerProcess server : restored) {
            assertThat(data(server).resolve("synod-aside")).doesNotExist();
        }

        Path extract = extract(data(intact).resolve("synod-aside/1"));
        assertThat(synod("snapshot", "dump", extract.toString()).out())
                .contains("/abandoned")
                .doesNotContain("/new");
    }

    @Test
    void withoutAQuorumBothSidesWaitUntilTheOperatorChoosesOne() throws Exception {
        ServerProcess chosen = restored.get(0);
        ServerProcess lost = restored.get(1);
        lost.kill();
        intact.start();
        awaitMetric(chosen, "diverged_peers", 1);
        awaitMetric(intact, "diverged_peers", 1);
        Await.text(() -> Http.at(adminPort).get("/health/ready").body(), "\"reason\":\"diverged\"");
        Await.text(() -> Http.at(adminPort).get("/metrics").body(), "\nsynod_diverged_peers 1");
        for (Commands.Outcome check :
                List.of(synod("status", intact.address()), synod("doctor", "--server", intact.address()))) {
            assertThat(check.code()).isNotZero();
            assertThat(check.out() + check.err()).contains("diverged");
        }

        for (ServerProcess server : List.of(chosen, intact)) {
            server.kill();
            assertThat(data(server).resolve("synod-aside")).doesNotExist();
        }
        Path backup = extract(data(chosen));
        for (ServerProcess server : cluster.servers()) {
            server.wipe();
            seed(backup, data(server));
        }
        cluster.startAndWait();
        assertOneTree();
    }
}
