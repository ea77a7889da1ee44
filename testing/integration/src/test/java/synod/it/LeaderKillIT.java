package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.ConnectionLossException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.Shape;

/** The quick test with real processes: SIGKILL hits the leader of three servers. {@link KillLoopIT} adds load and restarts. */
@ExtendWith(ClusterLogs.class)
final class LeaderKillIT {
    @Test
    void writesAndSessionSurviveTheFailover() throws Exception {
        try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 3), 1_000, List.of())) {
            ZooKeeper client = Clients.connect(cluster.connectString());
            try {
                client.create("/data", new byte[] {1}, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                client.create("/lock", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

                cluster.awaitLeader().kill();

                // The client may have been connected to the leader.
                await().ignoreException(ConnectionLossException.class).untilAsserted(() -> {
                    assertThat(client.setData("/lock", new byte[] {2}, -1).getEphemeralOwner())
                            .isEqualTo(client.getSessionId());
                    assertThat(client.getData("/data", false, null)).containsExactly(1);
                });
            } finally {
                client.close();
            }
        }
    }
}
