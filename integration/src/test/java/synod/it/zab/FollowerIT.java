package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.it.cluster.Cluster;
import synod.it.cluster.ClusterLogs;
import synod.it.cluster.Product;
import synod.it.cluster.ServerProcess;

/** A server of this project follows a leader of Apache ZooKeeper and votes. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class FollowerIT {
    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void write(ZooKeeper client, String root) throws Exception {
        Clients.reconnected(client).create(root, bytes("x"), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        for (int i = 0; i < 20; i++) {
            client.create(root + "/s-", bytes("" + i), ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
        }
        client.multi(List.of(
                Op.setData(root, bytes("y"), 0),
                Op.delete(root + "/s-0000000003", -1),
                Op.create(root + "/c", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER)));
    }

    private static void assertSameTrees(Cluster cluster) throws Exception {
        ServerProcess first = cluster.servers().get(1);
        assertThat(TreeCopy.of(cluster.servers().get(0))).isEqualTo(TreeCopy.of(first));
    }

    @Test
    void followerKeepsItsHistoryAndItsVoteCounts() throws Exception {
        Cluster cluster = Cluster.startMixed(
                List.of(Product.ZAB, Product.APACHE, Product.APACHE),
                List.of(),
                List.of("minSessionTimeout=60000", "maxSessionTimeout=60000"));
        ServerProcess own = cluster.servers().get(0);
        ServerProcess leader = cluster.moveLeadership(Product.APACHE);
        ServerProcess other = cluster.servers().get(leader.id() == 2 ? 2 : 1);
        assertThat(own.mode()).isEqualTo("follower");
        ZooKeeper client = Clients.connect(own.address());
        write(client, "/a");
        assertSameTrees(cluster);

        // Without the other follower, each write needs the vote of this server.
        other.kill();
        write(client, "/b");
        own.kill();
        own.start();
        cluster.awaitServing();
        write(client, "/c");
        cluster.startAll();
        cluster.awaitServing();
        assertSameTrees(cluster);

        // It has no data any more, and copies the state of the leader.
        own.kill();
        own.wipe();
        ZooKeeper writer = Clients.connect(other.address());
        write(writer, "/d");
        writer.close();
        own.start();
        cluster.awaitServing();
        write(client, "/e");
        assertSameTrees(cluster);
        own.kill();
        own.start();
        cluster.awaitServing();
        assertSameTrees(cluster);
        client.close();
    }
}
