package synod.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.tls.Password;
import synod.client.tls.StoreFile;
import synod.client.tls.StoreType;
import synod.client.tls.TlsConfigurationException;

/** Tests of the versions, cipher suites and keys that a server chooses from its settings. */
@Tag("full")
final class TlsChoicesTest {
    private static final SelfMade FIRST = SelfMade.of("CN=first");
    private static final SelfMade SECOND = SelfMade.of("CN=second");
    private static final SelfMade EXPIRED = SelfMade.of("CN=expired", Duration.ofMinutes(-1));
    private static final SelfMade MIXED = new SelfMade(FIRST.key(), SECOND.certificate());

    @TempDir
    Path folder;

    private Tls open(Path keys, Password password, String protocols, String ciphers) throws Exception {
        Path trust = Files.writeString(folder.resolve("trust.pem"), pem(FIRST) + pem(SECOND));
        StoreType type = keys.toString().endsWith(".pem") ? StoreType.PEM : StoreType.PKCS12;
        return Tls.open(
                new TlsSettings(
                        "ssl.",
                        new StoreFile("ssl.keyStore.location", "ssl.keyStore.type", keys, type, password),
                        new StoreFile("trust", "type", trust, StoreType.PEM, Password.of("password", "")),
                        ClientCertificate.NONE,
                        List.of(protocols.split(" ", -1)),
                        ciphers.isEmpty() ? List.of() : List.of(ciphers.split(" ", -1)),
                        true,
                        false,
                        false,
                        false,
                        60_000,
                        true),
                Runnable::run);
    }

    private Tls open(Path keys) throws Exception {
        return open(keys, Password.of("password", SelfMade.SECRET), "TLS", "");
    }

    private Path write(SelfMade made) throws Exception {
        return made.writeKeys(folder.resolve("keys.pem"), StoreType.PEM);
    }

    private static String pem(SelfMade made) throws Exception {
        return SelfMade.section("CERTIFICATE", made.certificate().getEncoded());
    }

    private static SslHandler accept(Tls tls) {
        return tls.accept(ByteBufAllocator.DEFAULT, new InetSocketAddress(InetAddress.getLoopbackAddress(), 7));
    }

    /** Returns the subject that a client sees in a successful handshake. */
    private static String shown(Tls tls) {
        SslHandler client = tls.dial(ByteBufAllocator.DEFAULT, "127.0.0.1", 8);
        assertThat(TlsHostsTest.isAgreed(client, accept(tls))).isTrue();
        return Objects.requireNonNull(Tls.certificate(client.engine().getSession()))
                .getSubjectX500Principal()
                .getName();
    }

    @ParameterizedTest
    @CsvSource({
        "TLS, TLSv1.3 TLSv1.2, 0",
        "ssl, TLSv1.3 TLSv1.2, 0",
        "tlsv1.2, TLSv1.2, 0",
        "TLSv1.1 TLSv1, TLSv1.3 TLSv1.2, 1",
        "TLSv1.3 TLSv9, TLSv1.3, 1"
    })
    void versionsFollowTheSettingsAsFarAsJavaCan(String asked, String used, int warnings) throws Exception {
        Tls tls = open(write(FIRST), Password.of("password", ""), asked, "");
        assertThat(accept(tls).engine().getEnabledProtocols()).containsExactlyInAnyOrder(used.split(" ", -1));
        assertThat(tls.warnings()).hasSize(warnings);
        assertThat(shown(tls)).isEqualTo("CN=first");
    }

    @Test
    void unknownSuitesAreLeftOutAndThoseOfOpenSslAreTranslated() throws Exception {
        Tls tls = open(
                write(FIRST),
                Password.of("password", ""),
                "TLS",
                "SSL_RSA_WITH_ROT13 NO-SUCH ECDHE-ECDSA-AES128-GCM-SHA256");
        assertThat(accept(tls).engine().getEnabledCipherSuites())
                .containsExactly("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
        assertThat(tls.warnings()).singleElement().asString().contains("does not support SSL_RSA_WITH_ROT13");
        assertThat(shown(tls)).isEqualTo("CN=first");
    }

    @Test
    void defaultSuitesHaveForwardSecrecy() throws Exception {
        SSLEngine engine = accept(open(write(FIRST))).engine();
        assertThat(engine.getEnabledCipherSuites())
                .contains("TLS_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256")
                .noneMatch(name -> name.matches("TLS_(RSA|ECDH|DHE)_.*"));
    }

    @Test
    void keyOfAnotherCertificateStopsTheStart() throws Exception {
        Path file = write(MIXED);
        assertThatThrownBy(() -> open(file))
                .isInstanceOf(TlsConfigurationException.class)
                .hasMessageContainingAll(
                        "ssl.keyStore.location", file.toString(), "does not match its certificate CN=second");
    }

    @Test
    void expiredCertificateIsNamedAtTheStart() throws Exception {
        assertThat(open(write(EXPIRED)).warnings()).singleElement().asString().contains("CN=expired, which expired at");
    }

    @Test
    void reloadKeepsTheOldPairUntilTheNewOneWorks() throws Exception {
        Tls tls = open(write(FIRST));
        for (SelfMade useless : List.of(MIXED, EXPIRED)) {
            write(useless);
            tls.reloadIfChanged();
            assertThat(shown(tls)).isEqualTo("CN=first");
        }
        // The length shows the change even if the clock of the file system is coarse.
        Path file = write(SECOND);
        Files.writeString(file, Files.readString(file) + "\n".repeat(100));
        tls.reloadIfChanged();
        assertThat(shown(tls)).isEqualTo("CN=second");
    }

    @Test
    void reloadWaitsForTheNewPassword() throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), SelfMade.SECRET);
        Tls tls = open(store(SelfMade.SECRET, FIRST), Password.inFile("passwordPath", secret), "TLS", "");
        store("another", SECOND, EXPIRED);
        tls.reloadIfChanged();
        assertThat(shown(tls)).isEqualTo("CN=first");
        Files.writeString(secret, "another");
        tls.reloadIfChanged();
        assertThat(shown(tls)).isEqualTo("CN=second");
    }

    @Test
    void oneGoodKeyOfAStoreIsEnough() throws Exception {
        Tls tls = open(store(SelfMade.SECRET, EXPIRED, MIXED, FIRST));
        assertThat(shown(tls)).isEqualTo("CN=first");
        assertThat(tls.warnings()).hasSize(2);
        assertThat(tls.expiryMillis())
                .isEqualTo(FIRST.certificate().getNotAfter().toInstant().toEpochMilli());
    }

    @ParameterizedTest
    @ValueSource(strings = {"word", "word "})
    void passwordFileMayHaveAMarkAndBlanks(String password) throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "\ufeffword \r\n");
        assertThat(shown(open(store(password, FIRST), Password.inFile("passwordPath", secret), "TLS", "")))
                .isEqualTo("CN=first");
    }

    @Test
    void pemMayHaveAMarkAnOldLabelAndUnrelatedIssuers() throws Exception {
        String text =
                "\ufeff" + SelfMade.section("EC PRIVATE KEY", FIRST.key().getEncoded()) + pem(FIRST) + pem(SECOND);
        Path file = Files.writeString(folder.resolve("keys.pem"), text);
        assertThat(shown(open(file))).isEqualTo("CN=first");
        Files.writeString(file, text, StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> open(file)).hasMessageContaining("is not UTF-8 in line 1");
    }

    private Path store(String password, SelfMade... entries) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (int i = 0; i < entries.length; i++) {
            store.setKeyEntry(
                    "key" + i, entries[i].key(), password.toCharArray(), new Certificate[] {entries[i].certificate()});
        }
        Path file = folder.resolve("keys.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
        }
        return file;
    }
}
