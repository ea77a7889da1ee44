package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.Commands;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.testkit.ZooCfg;

/** Tests the move of an ensemble with one server, and the refusal of ZooKeeper 3.4. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class UnusualEnsemblesIT {
    private static final int EXIT_DATA = 6;

    @Test
    void ensembleOfOneServerMovesThereAndBackAndToTheEnd() throws Exception {
        Cluster cluster = Cluster.prepare(
                new Shape(Product.APACHE, 1),
                List.of(
                        MigrationSteps.LONG_SESSIONS,
                        "standaloneEnabled=false",
                        "server.1=127.0.0.1:" + Ports.free() + ":" + Ports.free()));
        MigrationSteps steps = new MigrationSteps(cluster);
        ServerProcess server = cluster.servers().get(0);
        ZooCfg.writeId(server.folder().resolve("data"), 1);
        cluster.useApacheRelease("3.8").startAndWait();
        Commands commands = new Commands(server.folder(), server.address());
        assertThat(check(commands, server).out()).contains("Plan: replace server 1.");

        try (ZooKeeper client = Clients.connect(server.address(), 60_000, event -> {})) {
            client.create("/owned", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            steps.toSynod(server);
            steps.switchTo("paxos");
            write(cluster, client);
            assertThat(check(commands, server).out()).contains("uses Multi-Paxos already");
            steps.switchTo("zab");
            write(cluster, client);
            steps.toApache(server);
            write(cluster, client);
            steps.toSynod(server);
            steps.switchTo("paxos");
            await("the end of the migration")
                    .until(() -> steps.ask(server, "migration_finish").contains("\"is_finished\":true"));
            server.kill();
            MigrationSteps.configure(server, "admin.enableServer=false");
            server.start();
            write(cluster, client);

            assertThat(client.exists("/owned", false).getVersion()).isEqualTo(4);
        }
    }

    private static Commands.Outcome check(Commands commands, ServerProcess server) throws Exception {
        return commands.run("", "migrate", "check", "--config=" + MigrationSteps.fileOf(server));
    }

    /** Waits for a new connection first, so that the write is not repeated. */
    private static void write(Cluster cluster, ZooKeeper client) throws Exception {
        cluster.awaitServing();
        await("a connection").ignoreExceptions().until(() -> client.exists("/", false) != null);
        client.setData("/owned", null, -1);
    }

    @Test
    void threeFourIsRefusedBeforeAnyChange() throws Exception {
        Cluster cluster = Cluster.prepare(new Shape(Product.APACHE, 3), List.of("preAllocSize=1024"))
                .useApacheRelease("3.4")
                .startAndWait();
        MigrationSteps steps = new MigrationSteps(cluster);
        ServerProcess server = cluster.servers().get(0);
        Commands.Outcome checked = check(new Commands(server.folder(), cluster.connectString()), server);
        assertThat(checked.code()).isNotZero();
        assertThat(checked.out()).contains("runs Apache ZooKeeper 3.4.14, and only 3.5 to 3.10", "synod mirror add");
        try (ZooKeeper client = Clients.connect(cluster.awaitLeader().address())) {
            client.create("/kept", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }

        // The new leader writes a snapshot, and so does a server that it fills.
        cluster.awaitLeader().kill();
        cluster.startAll();
        cluster.awaitServing();
        server.kill();
        server.wipe();
        server.start();
        cluster.awaitServing();
        assertRefused(steps, server, "ZooKeeper 3.4 or older has written snapshot.");
        MigrationSteps.startApache(server);
        cluster.awaitServing();
        assertThat(TreeCopy.of(server)).containsKey("/kept");

        server.kill();
        for (Path file : filesOf(server).keySet()) {
            if (file.toString().contains("/snapshot.")) {
                Files.delete(file);
            }
        }
        assertRefused(steps, server, "there is no snapshot, as in a young directory of ZooKeeper 3.4");

        server.wipe();
        server.start();
        await("the reason in the log of a server without data")
                .until(() -> server.countInLog("seems to run ZooKeeper 3.4") > 0);
    }

    private static void assertRefused(MigrationSteps steps, ServerProcess server, String reason) throws IOException {
        server.kill();
        Map<Path, String> before = filesOf(server);
        steps.toSynod(server);
        server.expectEnd();

        assertThat(server.awaitEnd()).isEqualTo(EXIT_DATA);
        assertThat(server.logTail(5)).contains(reason, "synod mirror add", "synod snapshot import");
        assertThat(filesOf(server)).isEqualTo(before);
    }

    private static Map<Path, String> filesOf(ServerProcess server) throws IOException {
        Map<Path, String> found = new TreeMap<>();
        try (Stream<Path> files = Files.walk(server.folder().resolve("data"))) {
            for (Path file : files.toList()) {
                found.put(
                        file, Files.isDirectory(file) ? "" : Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return found;
    }
}
