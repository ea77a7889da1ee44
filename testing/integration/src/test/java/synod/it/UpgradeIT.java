package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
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
import org.junit.jupiter.api.io.TempDir;
import synod.it.audit.Load;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.JavaCommand;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Upgrades real servers one after the other, under load, to a release that changes the result of a request. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class UpgradeIT {
    private static final int WRITES = 100;
    private static final int OTHER_RELEASE = 6;

    private static void restart(Cluster cluster, ServerProcess server) {
        assertThat(server.stop()).isZero();
        server.start();
        cluster.awaitServing();
    }

    private static void write(ServerProcess server) throws KeeperException, InterruptedException {
        ZooKeeper zk = Clients.connect(server.address());
        try {
            zk.setData(NextRelease.PROTECTED, new byte[1], -1);
        } finally {
            zk.close();
        }
    }

    /** Opens the HTTP port of a server that has not started yet. */
    private static int openAdminPort(ServerProcess server) throws IOException {
        int port = Ports.free();
        server.openAdminPort(port, Backup.SUPER_DIGEST);
        return port;
    }

    private static int finish(int adminPort, Path authFile) throws IOException, InterruptedException {
        return new ProcessBuilder(JavaCommand.of(
                        "synod.cli.Main",
                        "upgrade",
                        "finish",
                        "--admin",
                        "127.0.0.1:" + adminPort,
                        "--auth-file",
                        authFile.toString()))
                .inheritIO()
                .start()
                .waitFor();
    }

    @Test
    void keepsAllWritesAndRaisesTheLevelAtTheEnd(@TempDir Path folder) throws Exception {
        Path nextRelease = NextRelease.compile(folder);
        Path authFile = Files.writeString(folder.resolve("auth"), "digest:super:test");
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of("maxSessionTimeout=60000"))) {
            int adminPort = openAdminPort(cluster.servers().get(0));
            cluster.startAll();
            cluster.awaitServing();
            ZooKeeper zk = Clients.connect(cluster.connectString());
            zk.create(NextRelease.PROTECTED, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            zk.close();
            try (Load load = Load.start(cluster, 1)) {
                for (ServerProcess server : cluster.servers()) {
                    load.awaitAcknowledged(WRITES);
                    server.install(nextRelease);
                    restart(cluster, server);
                    write(server);
                }
                ServerProcess last = cluster.servers().get(2);
                last.install(null);
                restart(cluster, last);
                assertThat(finish(adminPort, authFile))
                        .as("a server has the old release")
                        .isOne();
                write(last);
                last.install(nextRelease);
                restart(cluster, last);

                assertThat(finish(adminPort, authFile)).isZero();
                for (ServerProcess server : cluster.servers()) {
                    assertThatThrownBy(() -> write(server)).isInstanceOf(KeeperException.BadArgumentsException.class);
                }
                load.awaitAcknowledged(WRITES);

                assertThat(last.stop()).isZero();
                last.install(null);
                last.start();
                last.expectEnd();
                assertThat(last.awaitEnd()).isEqualTo(OTHER_RELEASE);
                assertThat(last.countInLog("feature level " + NextRelease.LEVEL))
                        .isPositive();
                last.install(nextRelease);
                last.start();
                cluster.awaitServing();
                load.audit();
            }
        }
    }
}
