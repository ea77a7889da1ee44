package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.Commands;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.it.cluster.LongReply;
import synod.it.cluster.RawClient;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** The commands that compare the use of running servers with the limits. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class LimitChecksIT {
    @TempDir
    Path folder;

    @Test
    void upgradeCheckNamesTheHeapForAReleaseWithoutLimits() throws Exception {
        int adminPort = Ports.free();
        String old = Release.LEVEL_ONE.classpath();
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), Backup.settings(adminPort))) {
            ServerProcess server = cluster.servers().get(0);
            server.useClasspath(old);
            server.addJavaOptions(List.of("-Xmx128m"));
            cluster.startAndWait();
            Commands commands = new Commands(folder, cluster.connectString());
            String[] check = {"upgrade", "check", "--admin", "127.0.0.1:" + adminPort};
            Commands.Outcome before = commands.run("", check);
            assertThat(before.code()).as(before.out() + before.err()).isZero();

            LongReply.read(server, 10);
            await().untilAsserted(() -> {
                Commands.Outcome after = commands.run("", check);
                assertThat(after.out()).contains("refuses replies of this ensemble: restart it with -Xmx238m");
                assertThat(after.code()).isEqualTo(1);
            });
        }
    }

    @Test
    void upgradeCheckNamesAHeapInWhichShenandoahHoldsTheLargeValues() throws Exception {
        int adminPort = Ports.free();
        String old = Release.LEVEL_THREE.classpath();
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), Backup.settings(adminPort))) {
            ServerProcess server = cluster.servers().get(0);
            server.useClasspath(old);
            server.addJavaOptions(List.of("-Xmx256m", "-XX:-UseSerialGC", "-XX:+UseShenandoahGC"));
            create(cluster.startAndWait(), 700);
            Commands commands = new Commands(folder, cluster.connectString());
            String[] advice = new String[1];
            await().untilAsserted(() -> {
                Commands.Outcome check = commands.run("", "upgrade", "check", "--admin", "127.0.0.1:" + adminPort);
                assertThat(check.out()).contains("refuses data of this ensemble");
                assertThat(check.code()).isEqualTo(1);
                advice[0] = check.out().replaceFirst("(?s).*restart it with (-Xmx[0-9]+m).*", "$1");
            });

            server.kill();
            server.install(null);
            server.addJavaOptions(List.of(advice[0]));
            create(cluster.startAndWait(), 100);
        }
    }

    private static void create(Cluster cluster, int znodes) throws Exception {
        ZooKeeper zk = Clients.connect(cluster.connectString());
        try {
            for (int i = 0; i < znodes; i++) {
                zk.create("/n", new byte[135_000], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            }
        } finally {
            zk.close();
        }
    }

    @Test
    void doctorWarnsBeforeTheLossOfAServerExceedsALimit() throws Exception {
        List<RawClient> clients = new ArrayList<>();
        List<String> ports = new ArrayList<>();
        try (Cluster cluster = Cluster.prepare(
                new Shape(Product.SYNOD, 3), List.of("maxCnxns=20", "maxSessionTimeout=" + Cluster.SESSION_MILLIS))) {
            for (ServerProcess server : cluster.servers()) {
                int port = Ports.free();
                Backup.settings(port).forEach(server::configure);
                ports.add("127.0.0.1:" + port);
            }
            cluster.startAndWait();
            for (ServerProcess server : cluster.servers()) {
                connect(server, 15, clients);
            }
            assertThat(new Commands(folder, cluster.connectString())
                            .run("", "doctor", "--ensemble", String.join(",", ports))
                            .out())
                    .containsPattern("fails, this server can get 2[3-5] connections, and its limit is 20")
                    .doesNotContain("KiB of watches", "from one address");
        } finally {
            for (RawClient client : clients) {
                client.disconnect();
            }
        }
    }

    private static void connect(ServerProcess server, int count, List<RawClient> clients) throws IOException {
        for (int i = 0; i < count; i++) {
            RawClient client = new RawClient(server);
            clients.add(client);
            client.handshake(Cluster.SESSION_MILLIS);
        }
    }
}
