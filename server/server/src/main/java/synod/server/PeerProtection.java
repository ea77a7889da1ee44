package synod.server;

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.peers.PeerSecurity;
import synod.server.process.Background;
import synod.server.security.PeerCertificates;
import synod.server.security.PeerLogins;
import synod.server.security.PeerPortTls;
import synod.server.security.PeerSaslSettings;
import synod.server.security.PeerTls;
import synod.server.security.ServerHosts;
import synod.server.security.Tls;

/** Loads the stores and the logins for the connections between servers, and owns the threads of the logins. */
final class PeerProtection implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("synod");

    private final Background accepting = new Background("synod-peer-sasl-in");
    private final Background dialling = new Background("synod-peer-sasl-out");
    private final PeerSecurity security;

    /**
     * @throws synod.client.tls.TlsConfigurationException if a store cannot be used
     * @throws synod.server.security.SaslConfigurationException if the SASL configuration cannot be used
     */
    PeerProtection(ServerConfiguration configuration, Executor handshakes) {
        Ensemble ensemble = configuration.ensemble();
        ServerHosts hosts = new ServerHosts(
                ensemble == null
                        ? List.of()
                        : ensemble.list().servers().stream()
                                .map(line -> line.peerAddress().host())
                                .toList());
        PeerSaslSettings sasl = configuration.quorumSasl();
        PeerLogins logins = sasl == null ? null : new PeerLogins(sasl, hosts, InstantSource.system());
        if (logins != null) {
            log.info("SASL login enabled for servers, mechanism {}", logins.mechanism());
        }
        this.security =
                new PeerSecurity(tls(configuration.quorumTls(), hosts, handshakes), logins, hosts, accepting, dialling);
    }

    private static @Nullable PeerTls tls(@Nullable PeerPortTls port, ServerHosts hosts, Executor handshakes) {
        if (port == null) {
            return null;
        }
        PeerCertificates.Rule rule = port.hostCheck();
        PeerCertificates check = rule == null ? null : new PeerCertificates(rule, hosts);
        Tls tls = check == null
                ? Tls.open(port.settings(), handshakes)
                : Tls.open(port.settings(), handshakes, check::after);
        return new PeerTls(tls, port.isDialled(), port.acceptsPlain(), check);
    }

    PeerSecurity security() {
        return security;
    }

    @Override
    public void close() {
        accepting.close();
        dialling.close();
    }
}
