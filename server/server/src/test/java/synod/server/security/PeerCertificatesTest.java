package synod.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.client.tls.CertificateNames;

@Tag("full")
final class PeerCertificatesTest {
    /** It names db1.example and the address 127.0.0.1. */
    private static final SelfMade MADE = SelfMade.of("CN=db2.example", Duration.ofDays(1), "db1.example");

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        // The host of a member, the connecting address, and whether that address must be in the certificate.
        "DB1.example, 127.0.0.2, false, server",
        "127.0.0.1, 127.0.0.2, false, server",
        "db1.example, 127.0.0.2, true, refused",
        "db1.example, 127.0.0.1, true, server",
        "db2.example, 127.0.0.2, false, refused",
        "db2.example, 127.0.0.1, false, stranger"
    })
    void certificateMustNameAServerOrTheConnectingHost(String member, String from, boolean needsAddress, String result)
            throws Exception {
        ServerHosts hosts = new ServerHosts(List.of("listed.example"));
        hosts.setMembers(List.of(member));
        PeerCertificates check = new PeerCertificates(new PeerCertificates.Rule(needsAddress, false), hosts);
        Tls tls = Tls.open(MADE.settings(folder, ClientCertificate.NEED, 60_000), Runnable::run, check::after);
        SslHandler accepting = tls.accept(ByteBufAllocator.DEFAULT, new InetSocketAddress(from, 7));

        boolean isAgreed = TlsHostsTest.isAgreed(tls.dial(ByteBufAllocator.DEFAULT, "127.0.0.1", 8), accepting);

        assertThat(isAgreed).isEqualTo(!result.equals("refused"));
        assertThat(check.isStranger(accepting.engine().getSession())).isEqualTo(result.equals("stranger"));
    }

    @Test
    void aFormerMemberIsForgottenUnlessTheFileListsIt() {
        ServerHosts hosts = new ServerHosts(List.of("a"));
        hosts.setMembers(List.of("a", "b"));
        hosts.setMembers(List.of("c"));

        assertThat(hosts.all()).containsExactlyInAnyOrder("a", "c");
    }

    @ParameterizedTest
    @CsvSource({
        "db1.example, db1.example., true",
        "db1.example, db1.example.org, false",
        "*.example, db1.example, true",
        "db*.example, db1.example, true",
        "*.example, a.db1.example, false",
        "*.example, example, false",
        "*, db1, false",
        "db1.*, db1.example, false",
        "*.0.0.2, 127.0.0.2, false",
        "a, ::1, true",
        "a, ::2, false"
    })
    void namesAreComparedAsInRfc2818(String name, String host, boolean matches) {
        assertThat(new CertificateNames(List.of(name), List.of("0:0:0:0:0:0:0:1")).includes(host))
                .isEqualTo(matches);
    }

    @Test
    void theCommonNameCountsWithoutOtherNames() throws Exception {
        assertThat(CertificateNames.of(SelfMade.of("O=x,CN=Db1.example").certificate())
                        .names())
                .containsExactly("db1.example");
    }
}
