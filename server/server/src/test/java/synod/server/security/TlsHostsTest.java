package synod.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of the checks that compare a certificate with a host name or an address. */
@Tag("full")
final class TlsHostsTest {
    /** The certificate of both sides, which contains only the address 127.0.0.1. */
    private static final SelfMade MADE = SelfMade.of("CN=both");

    @TempDir
    Path folder;

    private Tls tls(boolean checksHosts, boolean checksAddresses) throws Exception {
        TlsSettings usual = MADE.settings(folder, ClientCertificate.NEED, 5_000);
        return Tls.open(
                new TlsSettings(
                        usual.prefix(),
                        usual.keyStore(),
                        usual.trustStore(),
                        usual.clientCertificate(),
                        List.of("TLSv1.2"),
                        List.of(),
                        checksHosts,
                        checksAddresses,
                        false,
                        false,
                        5_000,
                        false),
                Runnable::run);
    }

    /** Runs a handshake and returns true if it succeeds. */
    static boolean isAgreed(SslHandler dialling, SslHandler accepting) {
        EmbeddedChannel here = new EmbeddedChannel(dialling);
        EmbeddedChannel there = new EmbeddedChannel(accepting);
        try {
            boolean isTalking = true;
            while (isTalking) {
                isTalking = transfer(here, there);
                isTalking |= transfer(there, here);
            }
        } catch (DecoderException e) {
            return false;
        } finally {
            here.finishAndReleaseAll();
            there.finishAndReleaseAll();
        }
        return dialling.handshakeFuture().isSuccess()
                && accepting.handshakeFuture().isSuccess();
    }

    private static boolean transfer(EmbeddedChannel from, EmbeddedChannel to) {
        boolean hasSaid = false;
        for (Object said = from.readOutbound(); said != null; said = from.readOutbound()) {
            to.writeInbound(said);
            hasSaid = true;
        }
        return hasSaid;
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, true, true", "localhost, true, false", "localhost, false, true"})
    void checksHostNameOfDialledServer(String dialled, boolean isChecked, boolean isAgreed) throws Exception {
        Tls tls = tls(isChecked, false);
        InetSocketAddress remote = new InetSocketAddress(InetAddress.getLoopbackAddress(), 7);
        assertThat(isAgreed(
                        tls.dial(ByteBufAllocator.DEFAULT, dialled, 8), tls.accept(ByteBufAllocator.DEFAULT, remote)))
                .isEqualTo(isAgreed);
    }

    @ParameterizedTest
    @CsvSource({
        "shop_zk1, shop_zk1, true",
        "SHOP_ZK1.shop_default., shop_zk1.shop_default, true",
        "shop_zk1.example, *.example, true",
        "shop_zk1, shop_zk2, false",
        "shop_zk1, shop-zk1, false",
        "shop_zk1, *, false",
        "a.shop_zk1.example, *.example, false"
    })
    void nameWithAnUnderscoreIsVerified(String dialled, String certified, boolean isAgreed) throws Exception {
        Tls tls = open(SelfMade.of("CN=" + dialled, Duration.ofDays(1), certified), "own");

        assertThat(isAgreed(tls.dial(ByteBufAllocator.DEFAULT, dialled, 8), accept(tls)))
                .isEqualTo(isAgreed);
    }

    @Test
    void nameWithAnUnderscoreNeedsATrustedIssuer() throws Exception {
        Tls own = open(SelfMade.of("CN=own", Duration.ofDays(1), "shop_zk1"), "own");
        Tls other = open(SelfMade.of("CN=other", Duration.ofDays(1), "shop_zk1"), "other");

        assertThat(isAgreed(own.dial(ByteBufAllocator.DEFAULT, "shop_zk1", 8), accept(other)))
                .isFalse();
    }

    private Tls open(SelfMade made, String name) throws Exception {
        Path place = Files.createDirectory(folder.resolve(name));
        return Tls.open(made.settings(place, ClientCertificate.NONE, 5_000), Runnable::run);
    }

    private static SslHandler accept(Tls tls) {
        return tls.accept(ByteBufAllocator.DEFAULT, new InetSocketAddress(InetAddress.getLoopbackAddress(), 7));
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, true, true", "127.0.0.2, true, false", "127.0.0.2, false, true"})
    void checksAddressOfConnectingSide(String from, boolean isChecked, boolean isAgreed) throws Exception {
        Tls tls = tls(true, isChecked);
        InetSocketAddress remote = new InetSocketAddress(InetAddress.getByName(from), 7);
        assertThat(isAgreed(
                        tls.dial(ByteBufAllocator.DEFAULT, "127.0.0.1", 8),
                        tls.accept(ByteBufAllocator.DEFAULT, remote)))
                .isEqualTo(isAgreed);
    }
}
