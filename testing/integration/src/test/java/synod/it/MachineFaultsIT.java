package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.it.audit.Load;
import synod.it.cluster.Clients;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Clocks, memory, logs and data folders of servers fail, and operators restart servers, while clients write. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class MachineFaultsIT {
    private static final Shape THREE = new Shape(Product.FAULTY, 3);
    private static final int TICK_MILLIS = 1_000;
    private static final int BEFORE = 100;
    private static final int AFTER = 10;
    private static final long HOUR = 3_600_000;

    /** Session timeouts do not depend on the wall clock. */
    @Test
    void wrongWallClocksEndNoSession() throws Exception {
        try (Cluster cluster = Cluster.start(THREE, TICK_MILLIS, List.of());
                Load load = Load.start(cluster, 31)) {
            for (long hours : new long[] {1, -1, 24, -24}) {
                load.awaitAcknowledged(BEFORE);
                String fault = "wall " + hours * HOUR;
                if (Math.abs(hours) == 1) {
                    cluster.awaitLeader().inject(fault);
                } else {
                    cluster.servers().forEach(server -> server.inject(fault));
                }
                load.awaitAcknowledged(BEFORE);
                load.assertIdleSessionsLive();
            }
            load.audit();
        }
    }

    /** A voter that lost its disk does not vote until the other voters have confirmed its new generation. */
    @Test
    void aServerThatLostItsDiskRecovers() throws Exception {
        try (Cluster cluster = Cluster.start(THREE, TICK_MILLIS, List.of("snapCount=400"));
                Load load = Load.start(cluster, 32)) {
            for (int i = 0; i < 2; i++) {
                load.awaitAcknowledged(3 * BEFORE);
                ServerProcess victim = i % 2 == 0 ? cluster.awaitLeader() : cluster.awaitFollower();
                victim.kill();
                victim.wipe();
                long before = victim.countInLog("votes again");
                load.awaitAcknowledged(AFTER);
                cluster.startAll();
                await("server " + victim.id() + " votes again").until(() -> victim.countInLog("votes again") > before);
                cluster.awaitServing();
                load.awaitAcknowledged(AFTER);
                load.assertIdleSessionsLive();
            }
            load.audit();
        }
    }

    /** The others know a later start of the server. It recovers its vote in the same process, and keeps its data. */
    @Test
    void aServerWithAnOldBackupRepairsItself() throws Exception {
        try (Cluster cluster = Cluster.start(THREE, TICK_MILLIS, List.of("snapCount=400"));
                Load load = Load.start(cluster, 36)) {
            load.awaitAcknowledged(BEFORE);
            ServerProcess victim = cluster.awaitFollower();
            victim.kill();
            victim.saveData();
            victim.start();
            cluster.awaitServing();
            load.awaitAcknowledged(10 * BEFORE);
            victim.kill();
            victim.restoreData();
            load.awaitAcknowledged(AFTER);
            victim.start();
            Await.text(() -> victim.logTail(200), "this server votes again");
            assertThat(victim.logTail(200)).contains("is an old copy: server ").doesNotContain("quarantined");
            cluster.awaitServing();
            // The leader is down. If the restored server voted for entries that it does not have, writes could be lost.
            cluster.awaitLeader().kill();
            load.awaitAcknowledged(BEFORE);
            cluster.startAll();
            cluster.awaitServing();
            load.awaitAcknowledged(AFTER);
            load.audit();
        }
    }

    @Test
    void aRollingRestartLosesNoSession() throws Exception {
        try (Cluster cluster = Cluster.start(THREE, TICK_MILLIS, List.of());
                Load load = Load.start(cluster, 33)) {
            for (ServerProcess server : cluster.servers()) {
                load.awaitAcknowledged(BEFORE);
                assertThat(server.stop())
                        .as("exit code of server " + server.id())
                        .isZero();
                load.awaitAcknowledged(AFTER);
                server.start();
                cluster.awaitServing();
                load.assertIdleSessionsLive();
            }
            load.audit();
        }
    }

    /** Writes far more lines than the pipe and the queue of the log can contain. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnreadLogPipeDoesNotBlockTheServer(boolean hasOwnConfiguration) throws Exception {
        try (Cluster cluster = Cluster.start(THREE, TICK_MILLIS, List.of())) {
            for (ServerProcess server : cluster.servers()) {
                server.kill();
                server.useUnreadLogPipe();
                if (hasOwnConfiguration) {
                    Path file = Files.writeString(server.folder().resolve("logback.xml"), """
                            <configuration>
                              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                                <encoder><pattern>%d %-5p [%t:%C{1}@%L] - %m%n</pattern></encoder>
                              </appender>
                              <root level="INFO"><appender-ref ref="out"/></root>
                            </configuration>
                            """);
                    server.addJavaOptions(List.of("-Dlogback.configurationFile=" + file));
                }
            }
            cluster.startAll();
            cluster.awaitServing();
            try (Load load = Load.start(cluster, 34)) {
                load.awaitAcknowledged(BEFORE);
                cluster.servers().forEach(server -> server.inject("log 50000"));
                load.awaitAcknowledged(3 * BEFORE);
                cluster.awaitServing();
                load.audit();
            }
        }
    }

    /** A server that is out of memory must end, and not remain a voter that never responds. */
    @Test
    void aServerOutOfMemoryEndsAndRecoversAfterARestart() throws Exception {
        try (Cluster cluster = Cluster.start(THREE, TICK_MILLIS, List.of())) {
            ServerProcess victim = cluster.awaitFollower();
            victim.kill();
            // The limits keep clients from filling the heap, so this server gets a collector that frees nothing.
            victim.javaOptions(
                    "-Xmx256m",
                    "-XX:-UseSerialGC",
                    "-XX:+UnlockExperimentalVMOptions",
                    "-XX:+UseEpsilonGC",
                    "-XX:+ExitOnOutOfMemoryError");
            victim.start();
            cluster.awaitServing();
            victim.expectEnd();
            ZooKeeper zk = Clients.connect(cluster.connectString());
            byte[] data = new byte[500_000];
            int lost = 0;
            zk.create("/large", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            for (int i = 0; i < 2_000 && victim.isAlive(); i++) {
                try {
                    zk.setData("/large", data, -1);
                } catch (KeeperException.ConnectionLossException elsewhere) {
                    // This client was connected to the killed server, and connects to another one next.
                    lost++;
                }
            }
            assertThat(victim.awaitEnd()).isNotZero();
            assertThat(lost)
                    .as("connections lost, to the one server without memory")
                    .isLessThanOrEqualTo(1);
            victim.javaOptions("-Xmx256m");
            cluster.startAll();
            cluster.awaitServing();
            zk.create("/after", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            zk.close();
        }
    }
}
