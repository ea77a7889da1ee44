package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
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

/** A server of this project follows a leader of Apache ZooKeeper and votes. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class FollowerIT {
    private static final long LAST_COUNTER = 0xffff_fffeL;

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
                List.of("minSessionTimeout=60000", "maxSessionTimeout=60000", "synod.stop.patienceMillis=600000"));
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
        assertThat(own.stop())
                .as("a stop does not wait for answers of Apache ZooKeeper")
                .isZero();
        own.start();
        cluster.awaitServing();
        assertSameTrees(cluster);
        client.close();
    }

    /** The leader of Apache ZooKeeper begins near the last zxid of its epoch, and must resign there. */
    @Test
    void takesOverAtTheEndOfAnEpoch() throws Exception {
        Cluster cluster = Cluster.prepareMixed(
                List.of(Product.APACHE, Product.APACHE, Product.ZAB),
                List.of(),
                List.of("minSessionTimeout=60000", "maxSessionTimeout=60000"),
                false);
        List<ServerProcess> apache = cluster.servers().subList(0, 2);
        ServerProcess own = cluster.servers().get(2);
        for (ServerProcess server : apache) {
            server.addJavaOptions(List.of("-Dzookeeper.testingonly.initialZxid=" + (LAST_COUNTER - 20)));
            server.start();
        }
        cluster.awaitServing();
        ServerProcess leader = cluster.awaitLeader();
        // The jump of the counter violates I14. So Synod joins after it, with a snapshot.
        ZooKeeper client = Clients.connect(leader.address());
        own.start();
        cluster.awaitServing();
        // Synod has the higher number, and now every committed write. So it wins the next election.
        apache.get(leader.id() == 1 ? 1 : 0).kill();
        long last = 0;
        while ((last & 0xffff_ffffL) != LAST_COUNTER) {
            last = client.setData("/", bytes("old"), -1).getMzxid();
        }

        assertThatThrownBy(() -> client.setData("/", bytes("lost"), -1))
                .isInstanceOf(KeeperException.ConnectionLossException.class);
        assertThat(Clients.reconnected(client).exists("/", false).getMzxid()).isEqualTo(last);
        long next = client.setData("/", bytes("new"), -1).getMzxid();
        assertThat(next >>> 32).isGreaterThan(last >>> 32);
        assertThat(own.mode()).isEqualTo("leader");
        assertThat(TreeCopy.of(own)).isEqualTo(TreeCopy.of(leader));
        client.close();
    }
}
