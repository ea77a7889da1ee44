package synod.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;

/** Servers with ZAB and a heap of 256 MiB, and followers that are far behind. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class ZabLimitsIT {
    private static final List<String> SETTINGS =
            List.of("tickTime=2000", "minSessionTimeout=60000", "maxSessionTimeout=60000");
    private static final int ZNODES = 1_400;
    private static final int WRITES = 2_500;
    private static final byte[] MEGABYTE = new byte[1_000_000];

    private static void create(ZooKeeper client, String path, byte[] data) throws Exception {
        client.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /** Writes a megabyte to {@code /big} many times, with a maximum number of open requests. */
    private static List<Code> overwrite(ZooKeeper client, int times, int window) throws InterruptedException {
        List<Code> results = new CopyOnWriteArrayList<>();
        Semaphore room = new Semaphore(window);
        for (int i = 0; i < times; i++) {
            assertThat(room.tryAcquire(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            client.setData(
                    "/big",
                    MEGABYTE,
                    -1,
                    (code, path, context, stat) -> {
                        results.add(Code.get(code));
                        room.release();
                    },
                    null);
        }
        assertThat(room.tryAcquire(window, Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return results;
    }

    private static void assertSameState(ZooKeeper expected, ServerProcess server, String path) throws Exception {
        ZooKeeper client = Clients.connect(server.address());
        client.sync("/");
        assertThat(client.getAllChildrenNumber("/")).isEqualTo(expected.getAllChildrenNumber("/"));
        Stat stat = new Stat();
        assertThat(client.getData(path, false, stat)).isEqualTo(expected.getData(path, false, null));
        assertThat(stat).isEqualTo(expected.exists(path, false));
        client.close();
    }

    /** A follower of Apache ZooKeeper and an observer get the whole state of 70 MB. */
    @Test
    void severalLearnersReturnAtOnceWhileAClientWrites() throws Exception {
        List<Product> products = List.of(Product.APACHE, Product.ZAB, Product.ZAB, Product.ZAB);
        try (Cluster cluster = Cluster.prepareMixed(products, List.of(4), SETTINGS, false)) {
            List<ServerProcess> servers = cluster.servers();
            servers.get(0).javaOptions("-Xmx1g");
            cluster.startAndWait();
            servers.get(0).kill();
            servers.get(3).kill();
            cluster.awaitServing();
            ServerProcess leader = cluster.awaitLeader();
            ZooKeeper client = Clients.connect(leader.address());
            byte[] value = new byte[50_000];
            for (int i = 0; i < WRITES; i++) {
                value[0] = (byte) i;
                if (i < ZNODES) {
                    create(client, "/n" + i, value);
                } else {
                    client.setData("/n" + i % ZNODES, value, -1);
                }
            }

            long elections = leader.countInLog("elected as leader");
            cluster.startAll();
            await("all servers serve").until(() -> {
                client.setData("/n0", value, -1);
                return servers.stream().noneMatch(server -> server.mode().isEmpty());
            });

            for (ServerProcess server : servers) {
                assertSameState(client, server, "/n0");
            }

            // Apache ZooKeeper forwards without a limit in bytes. Without the other voter, the leader must read all of
            // it.
            servers.get(leader.id() == 2 ? 2 : 1).kill();
            ZooKeeper flooding = Clients.connect(servers.get(0).address());
            create(flooding, "/big", MEGABYTE);
            List<Code> results = overwrite(flooding, 100, 100);
            assertThat(results).contains(Code.OK).isSubsetOf(Code.OK, Code.SYSTEMERROR);
            assertThat(client.exists("/big", false).getVersion()).isEqualTo(Collections.frequency(results, Code.OK));
            assertThat(leader.countInLog("elected as leader")).isEqualTo(elections);
            flooding.close();
            client.close();
        }
    }

    @Test
    void largeWritesContinueWhileAFollowerDoesNotRead() throws Exception {
        List<Product> products = List.of(Product.ZAB, Product.ZAB, Product.ZAB);
        try (Cluster cluster = Cluster.startMixed(products, List.of(), SETTINGS)) {
            ServerProcess leader = cluster.awaitLeader();
            ServerProcess paused = cluster.awaitFollower();
            ServerProcess other = cluster.servers().stream()
                    .filter(server -> server != leader && server != paused)
                    .findFirst()
                    .orElseThrow();
            ZooKeeper client = Clients.connect(other.address());
            create(client, "/big", MEGABYTE);
            paused.pause();

            assertThat(overwrite(client, 300, 10)).containsOnly(Code.OK);
            assertThat(leader.countInLog("its backlog has reached the limit")).isPositive();

            paused.resume();
            other.kill();
            other.start();
            cluster.awaitServing();
            for (ServerProcess server : cluster.servers()) {
                ZooKeeper reader = Clients.connect(server.address());
                reader.sync("/");
                assertThat(reader.exists("/big", false).getVersion()).isEqualTo(300);
                reader.close();
            }
            client.close();
        }
    }
}
