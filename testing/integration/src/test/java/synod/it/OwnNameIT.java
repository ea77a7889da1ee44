package synod.it;

import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Starts a server before the DNS knows its own host name, as happens with pods in Kubernetes. */
@ExtendWith(ClusterLogs.class)
@Tag("full")
final class OwnNameIT {
    @Test
    void theServerWaitsForItsNameAndLogsIt() throws IOException {
        Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), List.of("clientPortAddress=early.example"));
        ServerProcess server = cluster.servers().get(0);
        // With this option Java looks up names only in this file.
        Path names = Files.writeString(server.folder().resolve("names"), "127.0.0.1 localhost\n");
        server.javaOptions("-Xmx256m", "-Djdk.net.hosts.file=" + names);
        server.start();
        await("the line in the log").until(() -> server.logTail(100).contains("waiting for the name early.example"));
        Files.writeString(names, "127.0.0.1 early.example\n", StandardOpenOption.APPEND);
        cluster.awaitServing();
    }
}
