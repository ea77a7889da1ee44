package synod.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Values of the length that suits a collector least meet the limit of the data before they fill the heap. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class LargeValuesIT {
    private static final List<String> SETTINGS = List.of("maxSessionTimeout=600000", "synod.exactErrorCodes=true");

    @ParameterizedTest
    @CsvSource({"Shenandoah, 256, 135000, 70", "Shenandoah, 256, 265000, 70", "Z, 128, 530000, 15"})
    void withOtherCollectors(String collector, int heapMiB, int valueBytes, int leastMiB) throws Exception {
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), SETTINGS)) {
            ServerProcess server = cluster.servers().get(0);
            server.addJavaOptions(List.of(
                    "-Xmx" + heapMiB + "m",
                    "-XX:-UseSerialGC",
                    "-XX:+Use" + collector + "GC",
                    "-XX:+ExitOnOutOfMemoryError"));
            assertThat(fill(cluster.startAndWait(), valueBytes)).isGreaterThan((long) leastMiB << 20);
        }
    }

    /** Creates znodes until one is refused, and returns the length of their values. */
    private static long fill(Cluster cluster, int valueBytes) throws Exception {
        ZooKeeper zk = Clients.connect(cluster.connectString());
        int[] count = {0};
        assertThatThrownBy(() -> {
                    for (; count[0] < 10_000; count[0]++) {
                        zk.create("/n" + count[0], new byte[valueBytes], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                    }
                })
                .isInstanceOf(KeeperException.QuotaExceededException.class);
        zk.close();
        for (ServerProcess server : cluster.servers()) {
            ZooKeeper reader = Clients.connect(server.address());
            reader.sync("/");
            assertThat(reader.getData("/n" + (count[0] - 1), false, null)).hasSize(valueBytes);
            reader.close();
        }
        return (long) count[0] * valueBytes;
    }
}
