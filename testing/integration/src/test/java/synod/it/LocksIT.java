package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockFence;
import synod.client.lock.LockOptions;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.Shape;

/** The lock service of an ensemble: loss of the master, and late writes of a former holder through ZooKeeper's client. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class LocksIT {
    private static final String LOCK = "jobs/report";
    private static final String DATA = "/report";

    private static final int LOST = 4;
    private static final int REFUSED = 5;

    @TempDir
    private Path folder;

    private Cluster cluster;
    private ZooKeeper zookeeper;
    private String addresses;

    @BeforeEach
    void start() throws KeeperException, InterruptedException {
        cluster = Cluster.start(new Shape(Product.SYNOD, 3), 1_000, List.of("synod.locks.port=0"));
        cluster.awaitServing();
        addresses = String.join(
                ",",
                cluster.servers().stream()
                        .map(server -> server.addressOf("locks"))
                        .toList());
        zookeeper = Clients.connect(cluster.connectString());
        zookeeper.create(DATA, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @AfterEach
    void stop() throws InterruptedException {
        zookeeper.close();
        cluster.close();
    }

    private void write(LockFence fence, String text) throws KeeperException, InterruptedException {
        zookeeper.multi(List.of(
                Op.check(fence.path(), fence.version()), Op.setData(DATA, text.getBytes(StandardCharsets.UTF_8), -1)));
    }

    @Test
    void lockSurvivesLossOfMaster() throws Exception {
        // The lease is long, so that the sessions also survive on a slow machine.
        LockClientSettings settings = LockClientSettings.of(addresses).withLease(Duration.ofMinutes(1));
        try (LockClient one = LockClient.connect(settings);
                LockClient two = LockClient.connect(settings)) {
            HeldLock held =
                    one.acquire(LOCK, LockOptions.EXCLUSIVE.withFence(), null).orElseThrow();
            LockFence fence = held.fence().orElseThrow();
            write(fence, "before");
            cluster.awaitLeader().kill();
            assertThat(two.tryAcquire(LOCK, Duration.ZERO)).isEmpty();
            assertThat(one.state()).isEqualTo(LockClient.State.SAFE);
            assertThat(held.isHeld()).isTrue();
            Clients.reconnected(zookeeper);
            write(fence, "after");
            held.close();
            assertThat(two.tryAcquire(LOCK, Duration.ofMinutes(1))).isPresent();
            assertThatThrownBy(() -> write(fence, "late")).isInstanceOf(KeeperException.BadVersionException.class);
        }
    }

    /** The master usually fails before its log has the release. */
    @Test
    void confirmedReleaseSurvivesLossOfMaster() throws Exception {
        LockClientSettings settings = LockClientSettings.of(addresses).withLease(Duration.ofMinutes(1));
        try (LockClient one = LockClient.connect(settings);
                LockClient two = LockClient.connect(settings)) {
            var master = cluster.awaitLeader();
            HeldLock held = one.acquire(LOCK);
            String sequencer = held.sequencer();
            held.close();
            master.kill();
            assertThat(two.isHeld(sequencer)).isFalse();
            assertThat(two.tryAcquire(LOCK, Duration.ZERO)).isPresent();
        }
    }

    @Test
    void commandReportsRefusalWithItsOwnExitCode() throws Exception {
        Process refused =
                new Commands(folder, cluster.connectString()).start("lock", "--locks", addresses, "acl", "--", "true");
        assertThat(refused.waitFor()).isEqualTo(REFUSED);
    }

    /** The holder is stopped until its session has ended, like a virtual machine that is paused. */
    @Test
    void lateWriteOfPausedHolderFails() throws Exception {
        Process holder = new Commands(folder, cluster.connectString())
                .start(
                        "lock",
                        "--locks",
                        addresses,
                        "--lease",
                        "2",
                        LOCK,
                        "--",
                        "sh",
                        "-c",
                        "tail -f /dev/null & echo $SYNOD_FENCE_PATH $SYNOD_FENCE_VERSION; wait");
        try (BufferedReader lines =
                        new BufferedReader(new InputStreamReader(holder.getInputStream(), StandardCharsets.UTF_8));
                LockClient other = LockClient.connect(LockClientSettings.of(addresses))) {
            String[] words = String.valueOf(lines.readLine()).split(" ", 2);
            LockFence fence = new LockFence(words[0], Integer.parseInt(words[1]));
            List<ProcessHandle> command = holder.descendants().toList();
            signal(holder, "STOP");
            HeldLock next =
                    other.acquire(LOCK, LockOptions.EXCLUSIVE.withFence(), null).orElseThrow();
            write(next.fence().orElseThrow(), "next holder");
            assertThatThrownBy(() -> write(fence, "late")).isInstanceOf(KeeperException.BadVersionException.class);
            signal(holder, "CONT");
            assertThat(holder.waitFor()).isEqualTo(LOST);
            assertThat(command)
                    .hasSize(2)
                    .allMatch(process -> process.info().command().isEmpty(), "has ended");
        } finally {
            holder.destroyForcibly();
        }
    }

    private static void signal(Process process, String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }
}
