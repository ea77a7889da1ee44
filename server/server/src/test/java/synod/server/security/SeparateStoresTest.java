package synod.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufAllocator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.tls.StoreType;
import synod.server.Features;
import synod.server.config.ServerConfiguration;

/** Tests of the TLS stores for one direction, from the settings to the handshake. */
@Tag("full")
final class SeparateStoresTest {
    private static final SelfMade A = SelfMade.of("CN=a", Duration.ofDays(9));
    private static final SelfMade B = SelfMade.of("CN=b");

    @TempDir
    Path folder;

    private int writes;

    /** Writes a store, and returns its setting. */
    private String store(String name, SelfMade made) throws Exception {
        Path file = folder.resolve(name + ".pem");
        if (name.endsWith("keyStore")) {
            made.writeKeys(file, StoreType.PEM);
        } else {
            made.writeTrust(file, StoreType.PEM);
        }
        Files.setLastModifiedTime(file, FileTime.fromMillis(1_000L * ++writes));
        return name + ".location=" + file + "\n";
    }

    private static ServerConfiguration parse(String lines) {
        return Features.ALL
                .parser()
                .parse(
                        "dataDir=/d\nclientPort=2181\nserver.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2\n" + lines,
                        "zoo.cfg",
                        new TreeMap<>(),
                        data -> "1");
    }

    private String usual() throws Exception {
        return "sslQuorum=true\nsslQuorumReloadCertFiles=true\n" + store("ssl.quorum.keyStore", A)
                + store("ssl.quorum.trustStore", A);
    }

    private String separate() throws Exception {
        return usual() + store("ssl.quorum.client.keyStore", B) + store("ssl.quorum.server.trustStore", B);
    }

    private static Tls peer(String lines) {
        return Tls.open(Objects.requireNonNull(parse(lines).quorumTls()).settings(), Runnable::run);
    }

    private static boolean connects(Tls from, Tls to) {
        return TlsHostsTest.isAgreed(
                from.dial(ByteBufAllocator.DEFAULT, "127.0.0.1", 7),
                to.accept(ByteBufAllocator.DEFAULT, new InetSocketAddress(InetAddress.getLoopbackAddress(), 7)));
    }

    @Test
    void separateStoresReplaceTheUsualOnesAndAreReloaded() throws Exception {
        Tls usual = peer(usual());
        Tls separate = peer(separate());
        assertThat(connects(separate, separate)).isTrue();
        assertThat(connects(usual, separate)).isFalse();
        assertThat(connects(separate, usual)).isFalse();
        assertThat(separate.expiryMillis()).isLessThan(usual.expiryMillis());

        store("ssl.quorum.client.keyStore", A);
        separate.reloadIfChanged();
        assertThat(connects(separate, usual)).isTrue();

        store("ssl.quorum.server.trustStore", A);
        separate.reloadIfChanged();
        assertThat(connects(usual, separate)).isTrue();
    }

    @Test
    void expiredCertificateDoesNotReplaceAValidOne() throws Exception {
        Tls separate = peer(separate());

        store("ssl.quorum.client.keyStore", SelfMade.of("CN=b", Duration.ofMinutes(-1)));
        separate.reloadIfChanged();

        assertThat(connects(separate, separate)).isTrue();
    }

    @Test
    void adminPortKeepsTheUsualTrustStore() throws Exception {
        String lines = separate() + "admin.forceHttps=true\nadmin.needClientAuth=true\n";
        Tls admin = Tls.open(Objects.requireNonNull(parse(lines).adminTls()).settings(), Runnable::run);

        assertThat(connects(peer(usual()), admin)).isTrue();
        assertThat(connects(peer(separate()), admin)).isFalse();
        assertThatThrownBy(() -> parse(lines + "ssl.quorum.trustStore.location="))
                .hasMessageContaining("admin.needClientAuth needs it");
    }

    @ParameterizedTest
    @EnumSource(names = {"NEED", "WANT"})
    void clientPortNeedsNoOtherTrustStore(ClientCertificate asked) throws Exception {
        ServerConfiguration read = parse("secureClientPort=2182\n" + store("ssl.keyStore", A)
                + store("ssl.server.trustStore", B) + "ssl.clientAuth=" + asked);
        TlsSettings settings = Objects.requireNonNull(read.clientTls()).settings();

        assertThat(settings.clientCertificate()).isEqualTo(asked);
        assertThat(connects(peer(separate()), Tls.open(settings, Runnable::run)))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssl.quorum.client.keyStore.location", "ssl.quorum.server.trustStore.location"})
    void unusableStoreIsNeverReplacedByTheUsualOne(String setting) {
        for (String file : List.of("missing.pem", "type.unknown")) {
            assertThatThrownBy(() -> peer(usual() + setting + "=" + folder.resolve(file)))
                    .hasMessageContaining(setting);
        }
    }
}
