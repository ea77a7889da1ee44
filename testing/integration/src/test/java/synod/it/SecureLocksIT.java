package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockServiceException;
import synod.client.tls.Password;
import synod.client.tls.StoreFile;
import synod.client.tls.StoreType;
import synod.it.cluster.CertificateAuthority;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.Shape;

/** The lock port uses the TLS settings and the identities of the client port. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class SecureLocksIT {

    @TempDir
    private Path folder;

    private static StoreFile store(Path file) {
        return new StoreFile(
                file.toString(), "type", file, StoreType.PKCS12, Password.of("password", CertificateAuthority.SECRET));
    }

    @Test
    void certificateIsIdentityOfSession() throws Exception {
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority")) {
            Path trust = authority.writeTrust(folder.resolve("trust.p12"));
            List<String> settings = List.of(
                    "synod.locks.port=0",
                    "client.portUnification=true",
                    "ssl.keyStore.location="
                            + authority.issueFor("localhost", "CN=server").write(folder.resolve("server.p12")),
                    "ssl.keyStore.password=" + CertificateAuthority.SECRET,
                    "ssl.trustStore.location=" + trust,
                    "ssl.trustStore.password=" + CertificateAuthority.SECRET);
            try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 1), 1_000, settings)) {
                cluster.awaitServing();

                LockClientSettings plain =
                        LockClientSettings.of(cluster.servers().get(0).addressOf("locks"));
                Path key = authority.issue("CN=ann,O=Synod").write(folder.resolve("ann.p12"));
                try (LockClient client = LockClient.connect(
                                plain.withTls(new LockClientSettings.Tls(store(key), store(trust), true)));
                        HeldLock held = client.acquire("lock")) {
                    assertThat(held.isHeld()).isTrue();
                    assertThat(client.locks().owners().values())
                            .singleElement()
                            .satisfies(owner -> assertThat(owner.principals())
                                    .containsExactly("ip:127.0.0.1", "x509:CN=ann,O=Synod"));
                }
                LockClientSettings impatient = plain.withConnectTimeout(Duration.ofMillis(500));
                assertThatThrownBy(() -> LockClient.connect(impatient)).isInstanceOf(LockServiceException.class);
                checksTheServer(cluster.servers().get(0).addressOf("locks"), store(key), store(trust));
            }
        }
    }

    /** The certificate of the server names localhost, and not its address. */
    private void checksTheServer(String address, StoreFile key, StoreFile trust) throws Exception {
        LockClientSettings.Tls strict = new LockClientSettings.Tls(key, trust, false);
        LockClient.connect(LockClientSettings.of(address.replace("127.0.0.1", "localhost"))
                        .withTls(strict))
                .close();
        try (CertificateAuthority other = new CertificateAuthority("CN=other")) {
            StoreFile otherTrust = store(other.writeTrust(folder.resolve("other.p12")));
            for (LockClientSettings.Tls tls : List.of(strict, new LockClientSettings.Tls(key, otherTrust, true))) {
                LockClientSettings refused =
                        LockClientSettings.of(address).withTls(tls).withConnectTimeout(Duration.ofSeconds(1));
                assertThatThrownBy(() -> LockClient.connect(refused)).isInstanceOf(LockServiceException.class);
            }
        }
    }
}
