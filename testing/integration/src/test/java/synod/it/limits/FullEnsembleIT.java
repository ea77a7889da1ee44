package synod.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.testkit.Await.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockOptions;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.it.cluster.Filling;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Three servers with a heap of 256 MiB whose data is at its limit. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class FullEnsembleIT {
    private static final long HEAP_BYTES = 256 << 20;

    private static final String SNAPSHOT_LINE = "saved a snapshot";

    private final int adminPort = Ports.free();
    private final List<String> lockAddresses = new ArrayList<>();

    @TempDir
    Path folder;

    private Cluster prepare() {
        Cluster cluster = Cluster.prepare(
                new Shape(Product.SYNOD, 3), List.of("maxSessionTimeout=600000", "synod.exactErrorCodes=true"));
        for (ServerProcess server : cluster.servers()) {
            int lockPort = Ports.free();
            lockAddresses.add("127.0.0.1:" + lockPort);
            server.configure("synod.locks.port=" + lockPort);
            server.addJavaOptions(Filling.JAVA_OPTIONS);
        }
        Backup.settings(adminPort).forEach(cluster.servers().get(0)::configure);
        return cluster;
    }

    @Test
    void restartsTakesABackupFillsAnEmptyVoterAndLocks() throws Exception {
        try (Cluster cluster = prepare()) {
            checkFullData(cluster.startAndWait());
            assertLocks(cluster);
        }
    }

    private void checkFullData(Cluster cluster) throws Exception {
        ZooKeeper zk = Clients.connect(cluster.connectString());
        int count = Filling.fill(zk, HEAP_BYTES);
        zk.close();
        long valueBytes = (long) count * Filling.VALUE_BYTES;
        assertThat(valueBytes).isGreaterThan(HEAP_BYTES / 100 * 60);

        cluster.servers().forEach(ServerProcess::kill);
        cluster.startAndWait();
        assertThat(Files.size(Backup.take(adminPort, folder.resolve("backup")))).isGreaterThan(valueBytes);

        ServerProcess emptied = cluster.awaitFollower();
        emptied.kill();
        emptied.wipe();
        emptied.start();
        cluster.awaitServing();
        assertHasFullData(emptied, count);

        // The two others are a majority only if the new copy votes.
        cluster.awaitLeader().kill();
        cluster.awaitServing();
        assertHasFullData(emptied, count);
    }

    /** The heap has no room for the old and the new state together. */
    @Test
    void aFullFollowerReplacesItsStateByTheSnapshotOfAPeer() throws Exception {
        List<String> settings = List.of(
                "maxSessionTimeout=600000", "synod.exactErrorCodes=true", "synod.history.keepHours=0", "snapCount=200");
        try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 3), 2_000, settings, Filling.JAVA_OPTIONS)) {
            ServerProcess leader = cluster.awaitLeader();
            ZooKeeper zk = Clients.connect(leader.address());
            int count = Filling.fill(zk, HEAP_BYTES);
            ServerProcess late = cluster.awaitFollower();
            assertHasFullData(late, count);
            late.kill();
            long snapshots = leader.countInLog(SNAPSHOT_LINE);
            await("the journal no longer reaches back")
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> {
                        for (int i = 0; i < 100; i++) {
                            zk.multi(Collections.nCopies(50, Op.setData("/n0", new byte[Filling.VALUE_BYTES], -1)));
                        }
                        return leader.countInLog(SNAPSHOT_LINE) > snapshots + 4;
                    });
            zk.close();
            late.start();
            cluster.awaitServing();
            assertThat(late.countInLog("reloading all data")).isPositive();
            assertHasFullData(late, count);
        }
    }

    private static void assertHasFullData(ServerProcess server, int count) throws Exception {
        ZooKeeper zk = Clients.connect(server.address());
        assertThat(zk.getData("/n" + (count - 1), false, null)).hasSize(Filling.VALUE_BYTES);
        assertThatThrownBy(() -> zk.create("/more", new byte[1], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                .isInstanceOf(KeeperException.QuotaExceededException.class);
        assertThat(server.ask("srvr").orElseThrow()).contains("Data: full");
        zk.close();
    }

    private void assertLocks(Cluster cluster) throws Exception {
        long wait = Cluster.MAX_WAIT.toSeconds();
        try (CuratorFramework curator =
                        CuratorFrameworkFactory.newClient(cluster.connectString(), new RetryOneTime(100));
                LeaderLatch latch = new LeaderLatch(curator, "/new/election", "one");
                LockClient locks = LockClient.connect(LockClientSettings.of(String.join(",", lockAddresses)))) {
            curator.start();
            assertThat(new InterProcessMutex(curator, "/new/lock").acquire(wait, TimeUnit.SECONDS))
                    .isTrue();
            latch.start();
            assertThat(latch.await(wait, TimeUnit.SECONDS)).isTrue();
            assertThat(locks.acquire("jobs/report", LockOptions.EXCLUSIVE.withFence(), null))
                    .isPresent();
        }
    }
}
