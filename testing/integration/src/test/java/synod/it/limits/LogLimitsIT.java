package synod.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.GetDataRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.it.cluster.RawClient;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Tests that large writes do not fill the memory of the log, and that servers come back after them. The heap is 256 MB. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
@SuppressWarnings("try") // ZooKeeper.close declares InterruptedException, which the tests pass on.
class LogLimitsIT {
    private static final int MB = 1_000_000;
    private static final int TICK_MILLIS = 2_000;
    private static final int SESSION_MILLIS = 30_000;

    private static Cluster start(int servers) {
        return Cluster.start(new Shape(Product.SYNOD, servers), TICK_MILLIS, List.of());
    }

    private static ZooKeeper connect(String address) {
        return Clients.connect(address, SESSION_MILLIS, event -> {});
    }

    private static byte[] data(int length, int content) {
        byte[] data = new byte[length];
        Arrays.fill(data, (byte) content);
        return data;
    }

    private static void rewrite(ZooKeeper client, int times) throws Exception {
        client.create("/n", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        for (int i = 1; i <= times; i++) {
            client.setData("/n", data(MB, i), -1);
        }
    }

    /** Apache's client reads long replies only with a system property, which would apply to all tests. */
    private static void requireLastWrite(ServerProcess server, int length, int writes) throws Exception {
        try (RawClient reader = new RawClient(server)) {
            reader.handshake(SESSION_MILLIS);
            Bytes body = reader.call(1, OpCode.getData, new GetDataRequest("/n", false))
                    .body();
            assertThat(new ByteReader(body).readInt()).isEqualTo(length);
            assertThat(Arrays.mismatch(body.slice(Integer.BYTES, length).toArray(), data(length, writes)))
                    .as("the first wrong byte")
                    .isEqualTo(-1);
        }
    }

    @Test
    void oneServerTakesMoreWritesThanItsHeapAndRestartsAfterAKill() throws Exception {
        try (Cluster cluster = start(1)) {
            try (ZooKeeper client = connect(cluster.connectString())) {
                rewrite(client, 300);
            }
            cluster.servers().get(0).kill();
            cluster.startAndWait();
            requireLastWrite(cluster.servers().get(0), MB, 300);
        }
    }

    @Test
    void threeServersTakeMoreWritesThanTheirHeapAndElectALeaderAfterAStop() throws Exception {
        try (Cluster cluster = start(3)) {
            try (ZooKeeper client = connect(cluster.awaitFollower().address())) {
                rewrite(client, 300);
            }
            cluster.servers().forEach(ServerProcess::stop);
            cluster.startAndWait();
            for (ServerProcess server : cluster.servers()) {
                requireLastWrite(server, MB, 300);
            }
        }
    }

    @Test
    void aFollowerWithMuchDataLearnsFromTheJournalAndAnEmptyOneLoadsASnapshot() throws Exception {
        try (Cluster cluster = start(3);
                ZooKeeper client = connect(cluster.servers().get(0).address())) {
            for (int i = 0; i < 75; i++) {
                client.create("/big" + i, data(MB, i), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            ServerProcess late = cluster.servers().get(1);
            late.kill();
            rewrite(client, 80);
            long reloads = late.countInLog("reloading all data");
            late.start();
            cluster.awaitServing();

            assertThat(late.countInLog("reloading all data")).isEqualTo(reloads);
            requireLastWrite(late, MB, 80);

            await("a snapshot on each source")
                    .until(() -> cluster.servers().stream()
                            .allMatch(server -> server == late || server.countInLog("saved a snapshot") > 0));
            late.kill();
            late.wipe();
            late.start();
            cluster.awaitServing();

            assertThat(late.countInLog("reloading all data")).isGreaterThan(reloads);
            requireLastWrite(late, MB, 80);
        }
    }

    @Test
    void aPausedFollowerKeepsItsConnections() throws Exception {
        List<KeeperState> states = new CopyOnWriteArrayList<>();
        try (Cluster cluster = start(3)) {
            ServerProcess follower = cluster.awaitFollower();
            try (ZooKeeper client =
                    Clients.connect(follower.address(), SESSION_MILLIS, event -> states.add(event.getState()))) {
                for (int i = 0; i < 3; i++) {
                    follower.pause();
                    long begin = System.nanoTime();
                    await("the end of the pause").until(() -> System.nanoTime() - begin > 1_500_000_000L);
                    follower.resume();
                }
                client.create("/n", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                assertThat(states).doesNotContain(KeeperState.Disconnected);
            }
        }
    }

    /** The heap is the default of {@code bin/synod}. */
    @Test
    void znodesOfFiftyMegabytesPassThroughPeersSnapshotsAndARestart() throws Exception {
        int length = 50 * MB - 1_000;
        try (Cluster cluster = Cluster.start(
                new Shape(Product.SYNOD, 3), TICK_MILLIS, List.of("jute.maxbuffer=" + 50 * MB), List.of("-Xmx1g"))) {
            try (ZooKeeper client = connect(cluster.awaitFollower().address())) {
                client.create("/n", data(length, 0), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                for (int i = 1; i <= 2; i++) {
                    client.setData("/n", data(length, i), -1);
                }
            }
            cluster.servers().forEach(ServerProcess::kill);
            cluster.startAndWait();
            requireLastWrite(cluster.awaitFollower(), length, 2);
        }
    }
}
