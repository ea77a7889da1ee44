package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.audit.Load;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.server.process.ExitCode;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Disks of single servers fail, are slow or become full, while clients write. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class DiskFaultsIT {
    private static final Shape THREE = new Shape(Product.FAULTY, 3);
    private static final int TICK_MILLIS = 1_000;
    private static final int BEFORE = 100;
    private static final int AFTER = 10;
    private static final int FILLER_BYTES = 200_000;
    private static final String FULL_JOURNAL = "cannot write journal, disk full";

    private static ServerProcess victim(Cluster cluster, int number) {
        return number % 2 == 0 ? cluster.awaitLeader() : cluster.awaitFollower();
    }

    private static boolean hasSyncedFollowers(Cluster cluster, int count) {
        return cluster.servers().stream()
                .anyMatch(server -> server.ask("mntr").orElse("").contains("zk_synced_followers\t" + count + "\n"));
    }

    private static void await(String what, Callable<Boolean> condition) {
        Await.await(what).pollInterval(Duration.ofMillis(50)).until(condition);
    }

    /** The journal has taken its space in advance, and small writes would need minutes to use it up. */
    private static void fillUntil(ZooKeeper client, String what, Callable<Boolean> condition) {
        Semaphore idle = new Semaphore(1);
        await(what, () -> {
            if (idle.tryAcquire()) {
                client.setData("/", new byte[FILLER_BYTES], -1, (code, path, context, stat) -> idle.release(), null);
            }
            return condition.call();
        });
    }

    /** After an error, the server must not use the file again and must not acknowledge any write. */
    @Test
    void failedWriteOrFsyncEndsTheServer() throws Exception {
        List<String> faults = List.of(
                "fail-fsync 1",
                "fail-fsync 2",
                "fail-fsync 10",
                "fail-fsync 100",
                "fail-write 1",
                "fail-snapshot-fsync 1",
                "fail-folder-fsync 1");
        try (Cluster cluster = Cluster.start(THREE, TICK_MILLIS, List.of("snapCount=400"));
                Load load = Load.start(cluster, 11)) {
            for (int i = 0; i < faults.size(); i++) {
                load.awaitAcknowledged(BEFORE);
                ServerProcess victim = victim(cluster, i);
                victim.expectEnd();
                victim.inject(faults.get(i));
                await("server " + victim.id() + " ends after " + faults.get(i), () -> !victim.isAlive());
                assertThat(victim.awaitEnd()).as(faults.get(i)).isEqualTo(ExitCode.DISK.code());
                assertThat(victim.countInLog("used again after a failure"))
                        .as(faults.get(i))
                        .isZero();
                load.awaitAcknowledged(AFTER);
                cluster.startAll();
                cluster.awaitServing();
                load.awaitAcknowledged(AFTER);
                load.assertIdleSessionsLive();
            }
            load.audit();
        }
    }

    @Test
    void aSlowDiskOfOneServerDoesNotBlockWrites() throws Exception {
        try (Cluster cluster = Cluster.start(THREE, TICK_MILLIS, List.of());
                Load load = Load.start(cluster, 12)) {
            for (int millis : new int[] {50, 500, 5_000}) {
                for (int i = 0; i < 2; i++) {
                    load.awaitAcknowledged(BEFORE);
                    ServerProcess victim = victim(cluster, i);
                    boolean wasLeader = i % 2 == 0;
                    victim.inject("slow " + millis);
                    load.awaitAcknowledged(AFTER);
                    if (wasLeader && millis == 5_000) {
                        await("another server leads", () -> !victim.mode().equals("leader"));
                    }
                    load.awaitAcknowledged(BEFORE);
                    victim.inject("slow 0");
                    load.assertIdleSessionsLive();
                }
            }
            cluster.awaitServing();
            load.audit();
        }
    }

    /** Only the server with the full disk stops writing. It continues when there is free space. */
    @Test
    @SuppressWarnings("try") // ZooKeeper.close declares InterruptedException, which the test passes on.
    void aServerWithAFullDiskWaitsForSpace() throws Exception {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        try (Cluster cluster = startWithHttp(ports);
                Load load = Load.start(cluster, 13);
                ZooKeeper filler = Clients.connect(cluster.connectString(), Cluster.SESSION_MILLIS, event -> {})) {
            for (int i = 0; i < 2; i++) {
                load.awaitAcknowledged(BEFORE);
                ServerProcess victim = victim(cluster, i);
                long logged = victim.countInLog(FULL_JOURNAL);
                victim.inject("full");
                fillUntil(
                        filler,
                        "server " + victim.id() + " logs the full disk",
                        () -> victim.countInLog(FULL_JOURNAL) > logged);
                load.awaitAcknowledged(AFTER);
                await("the leader counts on one follower", () -> hasSyncedFollowers(cluster, 1));
                assertThat(victim.ask("mntr").orElseThrow()).doesNotContain("zk_synod_votes\t1");
                victim.inject("room");
                cluster.awaitServing();
                await("the leader counts on both followers", () -> hasSyncedFollowers(cluster, 2));
                load.assertIdleSessionsLive();
            }
            load.awaitAcknowledged(BEFORE);
            List<Long> logged = cluster.servers().stream()
                    .map(server -> server.countInLog(FULL_JOURNAL))
                    .toList();
            cluster.servers().forEach(server -> server.inject("full"));
            fillUntil(filler, "two servers cannot write their journals", () -> {
                int full = 0;
                for (int i = 0; i < logged.size(); i++) {
                    full += cluster.servers().get(i).countInLog(FULL_JOURNAL) > logged.get(i) ? 1 : 0;
                }
                return full >= 2;
            });
            for (int port : ports) {
                assertThat(URI.create("http://127.0.0.1:" + port + "/health/live")
                                .toURL()
                                .openStream())
                        .hasContent("{\"status\":\"pass\"}\n");
                Await.text(() -> Http.at(port).get("/health/quorum").body(), "\"status\":\"fail\"");
            }
            cluster.servers().forEach(server -> server.inject("room"));
            cluster.awaitServing();
            load.awaitAcknowledged(AFTER);
            load.audit();
        }
    }

    /** The limits are so long that only the report of the full disk can end the leadership. */
    @Test
    void withZabALeaderWithAFullDiskMakesWayAndNamesTheReason() throws Exception {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        try (Cluster cluster = startWithHttp(ports, "synod.protocol=zab", "syncLimit=1000", "initLimit=1000");
                Load load = Load.start(cluster, 14)) {
            load.awaitAcknowledged(BEFORE);
            ServerProcess leader = cluster.awaitLeader();
            Http admin = Http.at(ports.get(leader.id() - 1));

            leader.inject("full");

            Await.text(() -> admin.get("/health/ready").body(), "\"reason\":\"disk\"");
            load.awaitAcknowledged(BEFORE);
            leader.inject("room");
            cluster.awaitServing();
            load.audit();
        }
    }

    private static Cluster startWithHttp(List<Integer> ports, String... lines) {
        Cluster cluster = Cluster.prepare(THREE, List.of("tickTime=" + TICK_MILLIS, "snapCount=400"));
        for (ServerProcess server : cluster.servers()) {
            List.of(lines).forEach(server::configure);
            Backup.settings(ports.get(server.id() - 1)).forEach(server::configure);
        }
        return cluster.startAndWait();
    }
}
