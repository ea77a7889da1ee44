package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.Commands;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.it.cluster.Filling;
import synod.kernel.FeatureLevel;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** The release of feature level 1 has no limit for its data. Servers that it has filled to half of their heap must keep working. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class HalfHeapUpgradeIT {
    private static final long HALF_HEAP_BYTES = 128 << 20;

    @TempDir
    Path folder;

    @Test
    void takesWritesBeforeAndAfterTheFinish() throws Exception {
        int adminPort = Ports.free();
        String old = Release.LEVEL_ONE.classpath();
        // That release keeps the log since its last snapshot in the heap.
        try (Cluster cluster =
                Cluster.prepare(new Shape(Product.SYNOD, 3), List.of("maxSessionTimeout=600000", "snapCount=60"))) {
            for (ServerProcess server : cluster.servers()) {
                server.addJavaOptions(Filling.JAVA_OPTIONS);
                server.useClasspath(old);
            }
            Backup.settings(adminPort).forEach(cluster.servers().get(0)::configure);
            cluster.startAndWait();
            ZooKeeper zk = Clients.connect(cluster.connectString());
            assertThat((long) Filling.fill(zk, HALF_HEAP_BYTES) * Filling.VALUE_BYTES)
                    .isGreaterThan(HALF_HEAP_BYTES);
            zk.close();

            for (ServerProcess server : cluster.servers()) {
                assertThat(server.stop()).isZero();
                server.install(null);
                server.start();
                cluster.awaitServing();
            }
            assertWritesAt(cluster, FeatureLevel.FIRST);

            Path auth = Files.writeString(folder.resolve("auth"), "digest:super:test");
            Commands.Outcome finish = new Commands(folder, cluster.connectString())
                    .run("", "upgrade", "finish", "--admin", "127.0.0.1:" + adminPort, "--auth-file", auth.toString());
            assertThat(finish.code()).as(finish.err()).isZero();
            assertWritesAt(cluster, FeatureLevel.SUPPORTED.highest());
        }
    }

    private static void assertWritesAt(Cluster cluster, int level) throws Exception {
        for (ServerProcess server : cluster.servers()) {
            await().until(() -> Filling.figure(server, "synod_feature_level") == level);
            ZooKeeper zk = Clients.connect(server.address());
            for (CreateMode mode : List.of(CreateMode.EPHEMERAL_SEQUENTIAL, CreateMode.PERSISTENT_SEQUENTIAL)) {
                assertThat(zk.create("/new", new byte[100_000], Ids.OPEN_ACL_UNSAFE, mode))
                        .startsWith("/new");
            }
            zk.close();
        }
    }
}
