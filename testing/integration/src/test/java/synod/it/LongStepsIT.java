package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Servers write to their real peer connections in the middle of a step, to show that they are alive. */
@ExtendWith(ClusterLogs.class)
@Tag("full")
final class LongStepsIT {
    private static final int EPHEMERALS = 100_000;
    private static final int AT_ONCE = 5_000;

    @Test
    void aHugeSessionEndsOnEveryServer() throws Exception {
        try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 3))) {
            ZooKeeper owner = Clients.connect(cluster.awaitLeader().address());
            owner.create("/many", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            for (int from = 0; from < EPHEMERALS; from += AT_ONCE) {
                List<Op> creates = IntStream.range(from, from + AT_ONCE)
                        .mapToObj(i -> Op.create("/many/" + i, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL))
                        .toList();
                owner.multi(creates);
            }
            assertThat(owner.getAllChildrenNumber("/many")).isEqualTo(EPHEMERALS);

            owner.close();

            for (ServerProcess server : cluster.servers()) {
                ZooKeeper reader = Clients.connect(server.address());
                reader.sync("/many");
                assertThat(reader.getChildren("/many", false)).isEmpty();
                reader.close();
                assertThat(server.countInLog("ERROR")).isZero();
            }
        }
    }
}
