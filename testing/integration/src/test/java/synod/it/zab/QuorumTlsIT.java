package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.cluster.CertificateAuthority;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Servers of both products use TLS between them. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class QuorumTlsIT {
    @TempDir
    private Path folder;

    private List<String> settings(CertificateAuthority authority) throws Exception {
        Path own = authority.issue("CN=server").write(folder.resolve("server.p12"));
        return List.of(
                "sslQuorum=true",
                // Apache ZooKeeper checks the hosts of servers only outside its FIPS mode.
                "fips-mode=false",
                "ssl.quorum.keyStore.location=" + own,
                "ssl.quorum.keyStore.password=" + CertificateAuthority.SECRET,
                "ssl.quorum.trustStore.location=" + authority.writeTrust(folder.resolve("trust.p12")),
                "ssl.quorum.trustStore.password=" + CertificateAuthority.SECRET);
    }

    @Test
    void serversSwitchInBothDirectionsWithTls() throws Exception {
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority");
                Cluster cluster = Cluster.prepare(new Shape(Product.ZAB, 3), settings(authority))) {
            MigrationSteps steps = new MigrationSteps(cluster);
            for (ServerProcess server : cluster.servers()) {
                steps.toSynod(server);
            }
            steps.switchTo("paxos");
            // After their restart, the others ask this server in vain at both ports: its handshakes do not end.
            ServerProcess starved = cluster.servers().get(2);
            starved.pause();
            cluster.servers().subList(0, 2).forEach(ServerProcess::kill);
            cluster.startAll();
            await("the line about the handshake")
                    .until(() -> cluster.servers().get(0).countInLog("failed: it has not finished within") > 0);
            starved.resume();
            steps.switchTo("zab");
            TreeCopy.assertEqual(cluster.servers());
        }
    }

    @Test
    void serversOfBothProductsUseTls() throws Exception {
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority")) {
            Cluster cluster = Cluster.startMixed(
                    List.of(Product.ZAB, Product.APACHE, Product.ZAB), List.of(), settings(authority));
            for (Product product : List.of(Product.APACHE, Product.ZAB)) {
                cluster.moveLeadership(product);
                ZooKeeper client = Clients.connect(cluster.servers().get(0).address());
                String path = "/" + product;
                client.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                client.close();
            }
            assertThat(TreeCopy.of(cluster.servers().get(0)))
                    .containsKeys("/APACHE", "/ZAB")
                    .isEqualTo(TreeCopy.of(cluster.servers().get(1)));
        }
    }
}
