package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Steps of an operator that need real processes: a running ZooKeeper, and servers that rewrite their configuration. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
final class OwnDataIT {
    private static final int REFUSED_DATA = 6;

    private static ZooKeeper connect(Cluster cluster) throws Exception {
        ZooKeeper zk = new ZooKeeper(cluster.connectString(), Cluster.SESSION_MILLIS, event -> {});
        Await.until(() -> zk.getState().isConnected());
        return zk;
    }

    private static void create(Cluster cluster, String path) throws Exception {
        ZooKeeper zk = connect(cluster);
        zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        zk.close();
    }

    private static void assertRefuses(ServerProcess server, String reason) {
        server.start();
        server.expectEnd();
        assertThat(server.awaitEnd()).isEqualTo(REFUSED_DATA);
        assertThat(server.logTail(3)).contains(reason);
    }

    private static void edit(Path file, UnaryOperator<String> change) throws IOException {
        Files.writeString(file, change.apply(Files.readString(file)));
    }

    @Test
    void importsNothingFromARunningZooKeeperAndNoticesItsReturn() throws Exception {
        try (Cluster apache = Cluster.start(new Shape(Product.APACHE, 1));
                Cluster synod = Cluster.prepare(new Shape(Product.SYNOD, 1), List.of("synod.import=auto"))) {
            ServerProcess old = apache.servers().get(0);
            ServerProcess server = synod.servers().get(0);
            Path data = old.folder().resolve("data");
            edit(
                    server.folder().resolve("zoo.cfg"),
                    text -> text.replace(server.folder().resolve("data").toString(), data.toString()));
            create(apache, "/first");
            assertRefuses(server, "as process " + old.pid());
            assertThat(data.resolve("synod")).doesNotExist();

            create(apache, "/second");
            old.kill();
            create(synod.startAndWait(), "/second/child");
            server.kill();
            create(apache.startAndWait(), "/third");
            old.kill();
            assertRefuses(server, "Apache ZooKeeper has writes");
        }
    }

    /** The second move edits the dynamic files, which the first one has caused. */
    @Test
    void editedAddressesStayWithReconfig() throws Exception {
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of("reconfigEnabled=true"))
                .startAndWait()) {
            List<Integer> ports =
                    cluster.servers().stream().map(cluster::peerPort).toList();
            for (int move = 0; move < 2; move++) {
                create(cluster, "/before" + move);
                cluster.servers().forEach(ServerProcess::kill);
                List<Integer> next = List.of(Ports.free(), Ports.free(), Ports.free());
                for (ServerProcess server : cluster.servers()) {
                    for (int i = 0; i < ports.size(); i++) {
                        String former = ":" + ports.get(i) + ":";
                        String present = ":" + next.get(i) + ":";
                        edit(fileWithLines(server), text -> text.replace(former, present));
                    }
                }
                ports = next;
                List<Path> edited =
                        cluster.servers().stream().map(OwnDataIT::fileWithLines).toList();
                cluster.startAndWait();
                Await.until(() ->
                        cluster.servers().stream().map(OwnDataIT::fileWithLines).noneMatch(edited::contains));
                for (ServerProcess server : cluster.servers()) {
                    next.forEach(
                            port -> assertThat(fileWithLines(server)).content().contains(":" + port + ":"));
                }
            }
            cluster.servers().forEach(ServerProcess::kill);
            create(cluster.startAndWait(), "/before1/after");
        }
    }

    private static Path fileWithLines(ServerProcess server) {
        Path file = server.folder().resolve("zoo.cfg");
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> line.startsWith("dynamicConfigFile="))
                    .map(line -> Path.of(line.split("=", 2)[1]))
                    .findAny()
                    .orElse(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
