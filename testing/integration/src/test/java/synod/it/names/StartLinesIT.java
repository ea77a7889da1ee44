package synod.it.names;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Checks both products for the log lines that public test fixtures wait for. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class StartLinesIT {
    private static void awaitLine(ServerProcess server, String text) {
        await(text).until(() -> server.countInLog(text) > 0);
    }

    @ParameterizedTest
    @CsvSource({"APACHE, 1", "SYNOD, 1", "APACHE, 3", "SYNOD, 3"})
    void firstServerReportsItsPortsAlone(Product product, int size) {
        int admin = Ports.free();
        List<String> settings =
                List.of("admin.enableServer=true", "admin.serverAddress=127.0.0.1", "admin.serverPort=" + admin);
        try (Cluster cluster = Cluster.prepare(new Shape(product, size), settings)) {
            ServerProcess server = cluster.servers().get(0);
            server.start();

            awaitLine(server, "binding to port /" + server.address());
            awaitLine(server, "Started AdminServer on address 127.0.0.1, port " + admin + " and command URL /commands");
            if (size == 1) {
                awaitLine(server, "ZooKeeper audit is disabled.");
                awaitLine(server, "PrepRequestProcessor (sid:0) started, reconfigEnabled=false");
            } else {
                assertThat(server.countInLog("PrepRequestProcessor (sid")).isZero();
            }
        }
    }

    @Test
    void linesFollowTheRealState() throws IOException {
        try (ServerSocket taken = Ports.listen();
                Cluster cluster = Cluster.prepare(
                        new Shape(Product.SYNOD, 1),
                        List.of(
                                "audit.enable=true",
                                "admin.enableServer=true",
                                "admin.serverAddress=127.0.0.1",
                                "admin.serverPort=" + taken.getLocalPort()))) {
            ServerProcess server = cluster.servers().get(0);
            server.start();

            awaitLine(server, "ZooKeeper audit is enabled.");

            assertThat(server.mode()).isEqualTo("standalone");
            assertThat(server.countInLog("Started AdminServer")).isZero();
        }
    }
}
