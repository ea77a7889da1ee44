package synod.it.names;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import synod.it.cluster.CertificateAuthority;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Compares the TLS stores for one direction with those of ZooKeeper 3.10. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class SeparateStoresIT {
    @TempDir
    private Path folder;

    private final List<String> settings = new ArrayList<>();

    private Path store(String name) {
        Path file = folder.resolve(name + ".p12");
        settings.add(name + ".location=" + file);
        settings.add(name + ".password=" + CertificateAuthority.SECRET);
        return file;
    }

    private static boolean isAdmitted(SSLContext client, int port) throws IOException {
        try (Socket socket = client.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout((int) Cluster.MAX_WAIT.toMillis());
            socket.getOutputStream().write("ruok".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(4), StandardCharsets.US_ASCII).equals("imok");
        } catch (SSLException | SocketException refused) {
            return false;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"APACHE", "SYNOD"})
    void onlyTheServerTrustStoreAdmitsClients(Product product) throws Exception {
        int port = Ports.free();
        settings.addAll(List.of(
                "secureClientPort=" + port,
                "secureClientPortAddress=127.0.0.1",
                "client.certReload=true",
                "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory"));
        try (CertificateAuthority a = new CertificateAuthority("CN=a");
                CertificateAuthority b = new CertificateAuthority("CN=b")) {
            a.issue("CN=server").write(store("ssl.keyStore"));
            a.writeTrust(store("ssl.trustStore"));
            b.issue("CN=unused").write(store("ssl.client.keyStore"));
            Path accepted = b.writeTrust(store("ssl.server.trustStore"));
            SSLContext ofB = a.client(b.issue("CN=client"));
            try (Cluster cluster = Cluster.prepare(new Shape(product, 1), settings)) {
                cluster.useApacheRelease("3.10").startAndWait();
                await("a client of B").until(() -> isAdmitted(ofB, port));
                assertThat(isAdmitted(a.client(a.issue("CN=client")), port)).isFalse();

                Files.move(a.writeTrust(folder.resolve("next.p12")), accepted, StandardCopyOption.ATOMIC_MOVE);

                await("the reload").until(() -> isAdmitted(a.client(a.issue("CN=client")), port));
                assertThat(isAdmitted(a.client(b.issue("CN=client")), port)).isFalse();
            }
        }
    }

    /** Two servers have a quorum only together, and the follower connects to the leader. */
    @ParameterizedTest
    @CsvSource({"APACHE, ZAB", "ZAB, APACHE"})
    void productsConnectWithAnIssuerForEachDirection(Product first, Product second) throws Exception {
        settings.add("sslQuorum=true");
        try (CertificateAuthority a = new CertificateAuthority("CN=a");
                CertificateAuthority b = new CertificateAuthority("CN=b")) {
            a.issue("CN=accepting").write(store("ssl.quorum.keyStore"));
            a.writeTrust(store("ssl.quorum.trustStore"));
            b.issue("CN=dialling").write(store("ssl.quorum.client.keyStore"));
            b.writeTrust(store("ssl.quorum.server.trustStore"));
            try (Cluster cluster = Cluster.prepareMixed(List.of(first, second), List.of(), settings, false)) {
                cluster.useApacheRelease("3.10").startAndWait();

                assertThat(cluster.awaitLeader().product()).isEqualTo(second);
            }
        }
    }
}
