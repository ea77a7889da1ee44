package synod.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Servers with a heap of 256 MiB on small volumes. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
@SuppressWarnings("try") // Most tests only need their volumes to be mounted.
class DiskLimitsIT {
    private static final List<String> SETTINGS =
            List.of("tickTime=2000", "minSessionTimeout=60000", "maxSessionTimeout=60000");
    private static final byte[] MEGABYTE = new byte[1_000_000];

    private static void create(ZooKeeper client, String path) throws Exception {
        client.create(path, MEGABYTE, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private static void overwrite(ZooKeeper client, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            client.setData("/big", MEGABYTE, -1);
        }
    }

    private static void awaitGrowth(ZooKeeper client) {
        await("writes are accepted again")
                .ignoreException(KeeperException.SystemErrorException.class)
                .until(() -> client.setData("/big", MEGABYTE, -1) != null);
    }

    private static void assertJournalNeverWaited(Cluster cluster) {
        cluster.servers()
                .forEach(server -> assertThat(server.countInLog("disk full")).isZero());
    }

    @ParameterizedTest
    @ValueSource(ints = {128, 512})
    void oneZnodeIsWrittenMoreOftenThanTheVolumeHolds(int mebibytes) throws Exception {
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), SETTINGS);
                SmallVolume volume = new SmallVolume(cluster.servers().get(0), mebibytes)) {
            ZooKeeper client = Clients.connect(cluster.startAndWait().connectString());
            create(client, "/big");
            overwrite(client, mebibytes + 100);
            assertJournalNeverWaited(cluster);
            client.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SYNOD", "ZAB"})
    void dataThatDoesNotFitIsRefusedUntilItIsDeleted(Product product) throws Exception {
        try (Cluster cluster = Cluster.prepareMixed(List.of(product, product, product), List.of(), SETTINGS, false);
                SmallVolume one = new SmallVolume(cluster.servers().get(0), 64);
                SmallVolume two = new SmallVolume(cluster.servers().get(1), 64);
                SmallVolume three = new SmallVolume(cluster.servers().get(2), 64)) {
            ServerProcess server = cluster.startAndWait().awaitLeader();
            ZooKeeper client = Clients.connect(server.address());
            create(client, "/big");
            int created = 0;
            try {
                for (; created < 64; created++) {
                    create(client, "/n" + created);
                    overwrite(client, 8);
                }
            } catch (KeeperException.SystemErrorException refused) {
                assertThat(server.logTail(1_000)).containsSubsequence("the disk is filling", "the disk is almost full");
            }
            assertThat(created).isBetween(8, 16);

            ZooKeeper later = Clients.connect(server.address());
            assertThat(later.getData("/big", false, null)).hasSameSizeAs(MEGABYTE);
            for (int i = 0; i < created; i++) {
                later.delete("/n" + i, -1);
            }
            awaitGrowth(later);
            assertJournalNeverWaited(cluster);
            later.close();
            client.close();
        }
    }

    /** The journal has the long segments of a large volume, as an earlier release wrote them on every volume. */
    @Test
    void serverFreesAVolumeThatItsJournalHasFilled() throws Exception {
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), SETTINGS);
                SmallVolume volume = new SmallVolume(cluster.servers().get(0), 4_096)) {
            ServerProcess server = cluster.startAndWait().awaitLeader();
            ZooKeeper first = Clients.connect(server.address());
            create(first, "/big");
            overwrite(first, 100);
            first.close();
            server.kill();
            volume.leaveFree(0);

            ZooKeeper client = Clients.connect(cluster.startAndWait().connectString());
            assertThat(client.exists("/big", false).getVersion()).isEqualTo(100);
            awaitGrowth(client);
            overwrite(client, 250);
            client.close();
        }
    }
}
