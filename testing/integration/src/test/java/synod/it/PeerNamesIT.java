package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;

/** Items 105 and 106: names of servers appear late, have dead addresses, and change. Each server has its own hosts file. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
final class PeerNamesIT {
    /** Nothing listens there. It comes first for each name. */
    private static final String DEAD = "127.0.0.99";

    @ParameterizedTest
    @EnumSource(names = {"SYNOD", "ZAB"})
    void serversFindEachOther(Product product) throws IOException {
        try (Cluster cluster = withNames(product)) {
            List<ServerProcess> servers = cluster.servers();
            for (ServerProcess server : servers) {
                publish(server, "127.0.0.1", false);
                server.start();
            }
            for (ServerProcess server : servers) {
                await().until(() -> server.ask("ruok").isPresent());
                assertThat(server.mode()).isNotIn("leader", "follower");
            }
            // With Paxos, either side can connect. So hide the others from server 1: they must find it.
            for (ServerProcess server : servers) {
                publish(server, "127.0.0.1", product == Product.ZAB || server.id() != 1);
            }
            cluster.awaitServing();

            ServerProcess moved = servers.get(0);
            moved.kill();
            for (ServerProcess server : servers) {
                publish(server, "127.0.0.2", product == Product.ZAB || server.id() != 1);
            }
            moved.start();
            cluster.awaitServing();
        }
    }

    /** Kubernetes names only ready pods by default. The file of a pod always has its own name. */
    @Test
    void serverReturnsAtANewAddressBeforeItsNameDoes() throws IOException {
        try (Cluster cluster = withNames(Product.SYNOD)) {
            List<ServerProcess> servers = cluster.servers();
            for (ServerProcess server : servers) {
                write(server, "127.0.0.2 db1\n127.0.0.1 db2 db3\n");
                server.start();
            }
            cluster.awaitServing();

            ServerProcess moved = servers.get(0);
            moved.kill();
            for (ServerProcess server : servers) {
                write(server, "127.0.0.1 db2 db3" + (server.id() == 1 ? " db1\n" : "\n"));
            }
            moved.start();
            cluster.awaitServing();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SYNOD", "ZAB"})
    void serverJoinsWhenItsOwnNameIsCorrected(Product product) throws IOException {
        try (Cluster cluster = withNames(product)) {
            String right = "127.0.0.2 db3\n127.0.0.1 db1 db2\n";
            for (ServerProcess server : cluster.servers()) {
                write(server, server.id() == 3 ? "127.0.0.1 db1 db2 db3\n" : right);
                server.start();
            }
            ServerProcess misled = cluster.servers().get(2);
            await().until(() -> misled.ask("ruok").isPresent());

            write(misled, right);
            await().until(() -> misled.countInLog("has the address 127.0.0.2 now") > 0);
            cluster.awaitServing();
        }
    }

    private static Cluster withNames(Product product) throws IOException {
        Cluster cluster = Cluster.prepareMixed(List.of(product, product, product), List.of(), List.of(), false);
        for (ServerProcess server : cluster.servers()) {
            server.editConfiguration(text -> text.replaceAll("server\\.(\\d)=127.0.0.1", "server.$1=db$1"));
            server.javaOptions(
                    "-Xmx256m", "-Djdk.net.hosts.file=" + server.folder().resolve("hosts"));
        }
        return cluster;
    }

    /** @param first the address of server 1 */
    private static void publish(ServerProcess server, String first, boolean hasOthers) throws IOException {
        StringBuilder hosts = new StringBuilder();
        for (int id = 1; id <= 3; id++) {
            String live = (id == 1 ? first : "127.0.0.1") + " db" + id + "\n";
            if (id == server.id()) {
                hosts.append(live);
            } else if (hasOthers) {
                hosts.append(DEAD + " db" + id + "\n").append(live);
            }
        }
        write(server, hosts.toString());
    }

    private static void write(ServerProcess server, String hosts) throws IOException {
        Path next = Files.writeString(server.folder().resolve("hosts.new"), "127.0.0.1 localhost\n" + hosts);
        Files.move(next, server.folder().resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }
}
