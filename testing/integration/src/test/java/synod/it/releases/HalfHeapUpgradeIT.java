package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.it.cluster.Filling;
import synod.kernel.FeatureLevel;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.ServerProcess;

/** The release of feature level 1 has no limit for its data. Servers that it has filled to half of their heap must keep working. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class HalfHeapUpgradeIT {
    private static final long HALF_HEAP_BYTES = 128 << 20;

    @Test
    void takesWritesAfterTheUpgrade() throws Exception {
        // That release keeps the log since its last snapshot in the heap.
        try (Installation site = new Installation(Release.LEVEL_ONE, 3, "snapCount=60")) {
            Cluster cluster = site.cluster;
            cluster.servers().forEach(server -> server.addJavaOptions(Filling.JAVA_OPTIONS));
            cluster.startAndWait();
            ZooKeeper zk = Clients.connect(cluster.connectString());
            assertThat((long) Filling.fill(zk, HALF_HEAP_BYTES) * Filling.VALUE_BYTES)
                    .isGreaterThan(HALF_HEAP_BYTES);
            zk.close();

            cluster.servers().forEach(ServerProcess::stop);
            site.startPresent(cluster.servers());
            site.awaitLevel(FeatureLevel.SIXTH);
            assertWrites(cluster);
        }
    }

    private static void assertWrites(Cluster cluster) throws Exception {
        for (ServerProcess server : cluster.servers()) {
            ZooKeeper zk = Clients.connect(server.address());
            for (CreateMode mode : List.of(CreateMode.EPHEMERAL_SEQUENTIAL, CreateMode.PERSISTENT_SEQUENTIAL)) {
                assertThat(zk.create("/new", new byte[100_000], Ids.OPEN_ACL_UNSAFE, mode))
                        .startsWith("/new");
            }
            zk.close();
        }
    }
}
