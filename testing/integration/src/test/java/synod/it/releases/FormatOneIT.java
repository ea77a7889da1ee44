package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.it.Commands;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Writes data with the release of format 1, stops all its servers, and starts the present release. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class FormatOneIT {
    private static final String[] ROOTS = {"/early", "/late", "/zookeeper/quota"};
    private static final String LOAD = "/load";

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final int adminPort = Ports.free();

    private Cluster startOld(int size) throws IOException, InterruptedException {
        String classpath = Release.FORMAT_ONE.classpath();
        Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, size), Znodes.SETTINGS);
        for (ServerProcess server : cluster.servers()) {
            Path file = server.folder().resolve("zoo.cfg");
            // That release does not have this key.
            Files.writeString(file, Files.readString(file).replaceAll("synod.stop.*\n", ""));
            server.addJavaOptions(List.of(Znodes.TIMES_TO_LIVE));
            server.useClasspath(classpath);
        }
        Backup.settings(adminPort).forEach(cluster.servers().get(0)::configure);
        return cluster.startAndWait();
    }

    private static void startNew(Cluster cluster, List<ServerProcess> servers) {
        for (ServerProcess server : servers) {
            server.install(null);
            server.start();
        }
        cluster.awaitServing();
    }

    /** Keeps writes in flight until the connection ends, and returns after this many more are acknowledged. */
    private void load(ZooKeeper zk, int more) {
        int goal = acknowledged.size() + more;
        for (int i = 0; i < 4; i++) {
            writeNext(zk);
        }
        await().until(() -> acknowledged.size() >= goal);
    }

    private void writeNext(ZooKeeper zk) {
        zk.create(
                LOAD + "/n",
                new byte[10],
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT_SEQUENTIAL,
                (code, path, context, name) -> {
                    if (code == KeeperException.Code.OK.intValue()) {
                        acknowledged.add(name.substring(LOAD.length() + 1));
                        writeNext(zk);
                    }
                },
                null);
    }

    private static void assertEqualStates(Cluster cluster) {
        await().untilAsserted(() -> assertThat(cluster.servers().stream()
                        .map(server ->
                                server.ask("mntr").orElse("").replaceAll("(?s).*zk_synod_state_digest\t(\\S+).*", "$1"))
                        .distinct())
                .hasSize(1));
    }

    @ParameterizedTest(name = "{0} servers, killed: {1}")
    @CsvSource({"1,false", "1,true", "3,false", "3,true"})
    void opensTheFoldersWhole(int size, boolean isKilled) throws Exception {
        try (Cluster cluster = startOld(size)) {
            ServerProcess leader = cluster.awaitLeader();
            List<ServerProcess> others = new ArrayList<>(cluster.servers());
            others.remove(leader);
            // One follower falls behind. The other one must then bring the acknowledged writes without the old leader.
            ZooKeeper zk = Znodes.connect(leader.address());
            Znodes.write(zk, "/early");
            zk.create(LOAD, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            Backup.take(adminPort, leader.folder().resolve("backup"));
            if (size > 1) {
                others.get(0).kill();
            }
            ZooKeeper writer = Znodes.connect(leader.address());
            load(writer, 200);
            Znodes.write(zk, "/late");
            Map<String, String> before = Znodes.describe(zk, ROOTS);
            for (ServerProcess server : cluster.servers()) {
                if (isKilled || !server.isAlive()) {
                    server.kill();
                } else {
                    server.stop();
                }
            }
            writer.close();

            if (size > 1) {
                startNew(cluster, others);
                assertHas(others.get(0), before);
            }
            startNew(cluster, List.of(leader));
            assertHas(leader, before);
            Clients.reconnected(zk).create("/new", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            assertEqualStates(cluster);
            for (ServerProcess server : cluster.servers()) {
                assertThat(server.countInLog("converted the data directory")).isOne();
            }

            leader.kill();
            startNew(cluster, List.of(leader));
            assertHas(leader, before);
            Clients.reconnected(zk).close();
        }
    }

    private void assertHas(ServerProcess server, Map<String, String> before)
            throws KeeperException, InterruptedException {
        ZooKeeper zk = Znodes.connect(server.address());
        try {
            assertThat(Znodes.describe(zk, ROOTS)).isEqualTo(before);
            Set<String> lost = new HashSet<>(acknowledged);
            zk.getChildren(LOAD, false).forEach(lost::remove);
            assertThat(lost).as("lost writes").isEmpty();
        } finally {
            zk.close();
        }
    }

    @Test
    void seedReadsABackup(@TempDir Path folder) throws Exception {
        try (Cluster cluster = startOld(1)) {
            ServerProcess server = cluster.awaitLeader();
            ZooKeeper zk = Znodes.connect(server.address());
            Znodes.write(zk, "/early");
            Map<String, String> before = Znodes.describe(zk, "/early");
            Path backup = Backup.take(adminPort, folder.resolve("backup"));
            zk.close();
            server.kill();
            server.wipe();

            Commands.Outcome seeded = new Commands(folder, "")
                    .run(
                            "",
                            "seed",
                            "--from",
                            backup.toString(),
                            "--data-dir",
                            server.folder().resolve("data").toString());
            assertThat(seeded.code()).as(seeded.err()).isZero();
            startNew(cluster, List.of(server));
            zk = Znodes.connect(server.address());
            assertThat(Znodes.describe(zk, "/early")).isEqualTo(before);
            zk.close();
        }
    }
}
