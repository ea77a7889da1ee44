package synod.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.Commands;
import synod.it.cluster.Backup;
import synod.it.cluster.RawClient;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** {@code doctor} compares the use of running servers with the limits. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class LimitChecksIT {
    @TempDir
    Path folder;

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
