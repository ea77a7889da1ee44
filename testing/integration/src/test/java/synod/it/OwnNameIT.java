package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Starts a server before the DNS has the right address for its own host name, as happens with pods in Kubernetes. */
@ExtendWith(ClusterLogs.class)
@Tag("full")
final class OwnNameIT {
    @Test
    void theServerWaitsForItsNameAndLogsIt() throws IOException {
        int adminPort = Ports.free();
        Cluster cluster = Cluster.prepare(
                new Shape(Product.SYNOD, 1),
                List.of(
                        "clientPortAddress=early.example",
                        "admin.enableServer=true",
                        "admin.serverAddress=127.0.0.1",
                        "admin.serverPort=" + adminPort));
        ServerProcess server = cluster.servers().get(0);
        // With this option Java looks up names only in this file.
        Path names = Files.writeString(server.folder().resolve("names"), "127.0.0.1 localhost\n");
        server.javaOptions("-Xmx256m", "-Djdk.net.hosts.file=" + names);
        server.start();
        await("the line in the log").until(() -> server.logTail(100).contains("waiting for the name early.example"));
        // The server only tries to bind this address, which is reserved for documentation.
        Files.writeString(names, "127.0.0.1 localhost\n192.0.2.7 early.example\n");
        await("the former address").until(() -> server.countInLog("has the address 192.0.2.7") > 0);
        Http admin = Http.at("127.0.0.1:" + adminPort);
        assertThat(admin.get("/health/live").statusCode()).isEqualTo(200);
        assertThat(admin.get("/health/ready").body()).contains("waiting", "the name early.example");

        Files.writeString(names, "127.0.0.1 localhost early.example\n");
        cluster.awaitServing();
    }
}
