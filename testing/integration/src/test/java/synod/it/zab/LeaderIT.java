package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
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

/** A server of this project leads followers of Apache ZooKeeper. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class LeaderIT {
    /** Sessions must outlast restarts on a slow machine. */
    private static final List<String> LONG_SESSIONS = List.of("minSessionTimeout=60000", "maxSessionTimeout=60000");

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
        client.create(root + "/e", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        client.delete(root + "/e", -1);
    }

    @Test
    void apacheServersFollow() throws Exception {
        Cluster cluster =
                Cluster.startMixed(List.of(Product.APACHE, Product.APACHE, Product.ZAB), List.of(), LONG_SESSIONS);
        assertThat(cluster.moveLeadership(Product.ZAB))
                .isEqualTo(cluster.servers().get(2));
        ZooKeeper here = Clients.connect(cluster.servers().get(2).address());
        ZooKeeper there = Clients.connect(cluster.servers().get(0).address());
        write(here, "/a");
        write(there, "/b");
        assertThat(refusal(there, "/b")).isEqualTo(KeeperException.Code.NODEEXISTS);
        assertThat(refusal(here, "/x/y")).isEqualTo(KeeperException.Code.NONODE);
        TreeCopy.assertEqual(cluster.servers());

        // A follower without data needs the whole state.
        cluster.servers().get(0).kill();
        cluster.servers().get(0).wipe();
        write(here, "/c");
        cluster.startAll();
        cluster.awaitServing();
        write(there, "/d");
        TreeCopy.assertEqual(cluster.servers());
        here.close();
        there.close();
    }

    @Test
    void apacheFollowerGetsSyncsAndCommitsInOrder() throws Exception {
        Cluster cluster =
                Cluster.startMixed(List.of(Product.APACHE, Product.ZAB, Product.ZAB), List.of(), LONG_SESSIONS);
        cluster.moveLeadership(Product.ZAB);
        ZooKeeper reader = Clients.connect(cluster.servers().get(0).address());
        ZooKeeper writer = Clients.connect(cluster.servers().get(0).address());
        BlockingQueue<Integer> codes = new LinkedBlockingQueue<>();
        for (int i = 0; i < 2_000; i++) {
            reader.sync("/", (code, path, context) -> codes.add(code), null);
            writer.setData("/", bytes("x"), -1, (code, path, context, stat) -> codes.add(code), null);
            assertThat(List.of(codes.take(), codes.take())).containsOnly(0);
        }
        reader.close();
        writer.close();
    }

    private static KeeperException.Code refusal(ZooKeeper client, String path) throws InterruptedException {
        try {
            client.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            return KeeperException.Code.OK;
        } catch (KeeperException e) {
            return e.code();
        }
    }

    @Test
    void leadershipMovesBetweenTheProducts() throws Exception {
        Cluster cluster =
                Cluster.startMixed(List.of(Product.ZAB, Product.APACHE, Product.ZAB), List.of(), LONG_SESSIONS);
        ZooKeeper client = Clients.connect(cluster.connectString());
        for (int round = 0; round < 4; round++) {
            ServerProcess leader = cluster.awaitLeader();
            leader.kill();
            cluster.awaitServing();
            ZooKeeper writer = Clients.connect(cluster.awaitLeader().address());
            write(writer, "/r" + round);
            writer.close();
            cluster.startAll();
            cluster.awaitServing();
            TreeCopy.assertEqual(cluster.servers());
        }
        assertThat(Clients.reconnected(client).exists("/r3", false)).isNotNull();
        client.close();
    }
}
