package synod.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.Commands;
import synod.it.cluster.CertificateAuthority;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Swarm and Compose give hosts names with an underscore, which Java's URI, HTTP client and TLS refuse. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class ContainerNamesIT {
    @TempDir
    private Path folder;

    private Commands.Outcome run(String line) throws Exception {
        return new Commands(folder, "", List.of("-Djdk.net.hosts.file=" + folder.resolve("hosts")))
                .run("", line.split(" ", -1));
    }

    private String done(String line) throws Exception {
        Commands.Outcome outcome = run(line);
        assertThat(outcome.code()).as("%s: %s", line, outcome).isZero();
        assertThat(outcome.err()).as(line).isEmpty();
        return outcome.out();
    }

    private void start(
            ServerProcess server, CertificateAuthority authority, int securePort, int lockPort, int adminPort)
            throws Exception {
        server.editConfiguration(text -> text.replaceAll("server\\.(\\d)=127.0.0.1", "server.$1=shop_zk$1"));
        authority
                .issueFor("shop_zk" + server.id(), "CN=server")
                .write(server.folder().resolve("own.p12"));
        for (String prefix : List.of("ssl.", "ssl.quorum.")) {
            server.configure(prefix + "handshakeDetectionTimeoutMillis=60000");
            server.configure(prefix + "keyStore.location=own.p12");
            server.configure(prefix + "keyStore.password=" + CertificateAuthority.SECRET);
            server.configure(prefix + "trustStore.location=" + folder.resolve("trust.p12"));
            server.configure(prefix + "trustStore.password=" + CertificateAuthority.SECRET);
        }
        server.configure("secureClientPort=" + securePort);
        server.configure("synod.locks.port=" + lockPort);
        server.openAdminPort(adminPort, "admin.forceHttps=true");
        server.addJavaOptions(List.of("-Djdk.net.hosts.file=" + folder.resolve("hosts")));
        server.start();
    }

    @Test
    void everyPortWorksWithTlsAndVerifiesTheName() throws Exception {
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost shop_zk1 shop_zk2 shop_other\n");
        Path password = Files.writeString(folder.resolve("password"), CertificateAuthority.SECRET);
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority");
                Cluster cluster = Cluster.prepare(
                        new Shape(Product.SYNOD, 2), List.of("sslQuorum=true", "ssl.clientAuth=none"))) {
            String tls = " --tls-trust " + authority.writeTrust(folder.resolve("trust.p12")) + " --tls-password-file "
                    + password;
            int secure = Ports.free();
            int locks = Ports.free();
            int admin = Ports.free();
            start(cluster.servers().get(0), authority, secure, locks, admin);
            start(cluster.servers().get(1), authority, Ports.free(), Ports.free(), Ports.free());
            cluster.awaitServing();

            String server = " --reply-timeout 1m --server shop_zk1:" + secure + tls;
            assertThat(done("status --ensemble" + server)).contains("leader", "follower");
            assertThat(done("locks keys --connect-timeout 1m" + server)).isNotBlank();

            Commands.Outcome refused = run("member list --reply-timeout 1m --admin shop_other:" + admin + tls);
            assertThat(refused.err()).contains("not for the host shop_other");
            assertThat(refused.code()).isEqualTo(3);
        }
    }
}
