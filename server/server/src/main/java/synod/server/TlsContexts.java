package synod.server;

import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.server.config.MetricsSettings;
import synod.server.config.ServerConfiguration;
import synod.server.gateway.SecurePort;
import synod.server.http.AdminTls;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsSink;
import synod.server.net.Sockets;
import synod.server.peers.PeerSecurity;
import synod.server.process.Background;
import synod.server.security.AdminPortTls;
import synod.server.security.ClientPortTls;
import synod.server.security.PeerTls;
import synod.server.security.Tls;

/**
 * TLS contexts of one server. It reads them at the start, and again after the files have changed if the configuration
 * asks for it.
 */
final class TlsContexts implements AutoCloseable {
    private static final int WATCH_SECONDS = 1;

    private final Background handshakes;
    private final @Nullable SecurePort clients;
    private final PeerProtection protection;
    private final @Nullable PeerTls peers;
    private final @Nullable AdminTls admin;
    private final @Nullable AdminTls metrics;
    private @Nullable ScheduledFuture<?> watch;

    private TlsContexts(
            Background handshakes,
            @Nullable SecurePort clients,
            PeerProtection protection,
            @Nullable AdminTls admin,
            @Nullable AdminTls metrics) {
        this.metrics = metrics;
        this.admin = admin;
        this.handshakes = handshakes;
        this.clients = clients;
        this.protection = protection;
        this.peers = protection.security().tls();
    }

    /** @throws synod.client.tls.TlsConfigurationException if a store cannot be used */
    static TlsContexts open(ServerConfiguration configuration) {
        Background handshakes = new Background("synod-tls");
        ClientPortTls ofClients = configuration.clientTls();
        MetricsSettings ofMetrics = configuration.metrics();
        return new TlsContexts(
                handshakes,
                ofClients == null
                        ? null
                        : new SecurePort(
                                Tls.open(ofClients.settings(), handshakes),
                                ofClients.address(),
                                ofClients.isUnified(),
                                ofClients.identity(),
                                ofClients.superUser()),
                new PeerProtection(configuration, handshakes),
                open(configuration.adminTls(), handshakes),
                open(ofMetrics == null ? null : ofMetrics.tls(), handshakes));
    }

    private static @Nullable AdminTls open(@Nullable AdminPortTls port, Background handshakes) {
        return port == null ? null : new AdminTls(Tls.open(port.settings(), handshakes), port.acceptsPlain());
    }

    @Nullable
    SecurePort clients() {
        return clients;
    }

    /** Returns TLS and SASL between servers. */
    PeerSecurity peers() {
        return protection.security();
    }

    @Nullable
    AdminTls admin() {
        return admin;
    }

    @Nullable
    AdminTls metrics() {
        return metrics;
    }

    /** Returns the stores for connections to other ensembles; null if this server has none. */
    @Nullable
    Tls ofServers() {
        if (peers != null) {
            return peers.tls();
        }
        return admin == null ? null : admin.tls();
    }

    /** Writes the remaining validity of the certificates. Any thread may call it. */
    void write(MetricsSink text) {
        text.begin(MetricNames.of("synod_certificate_expiry_seconds"));
        write(text, "client", clients == null ? null : clients.tls());
        write(text, "quorum", peers == null ? null : peers.tls());
        write(text, "admin", admin == null ? null : admin.tls());
        write(text, "metrics", metrics == null ? null : metrics.tls());
    }

    private static void write(MetricsSink text, String store, @Nullable Tls tls) {
        if (tls != null) {
            text.sample("", (tls.expiryMillis() - System.currentTimeMillis()) / 1_000, "store", store);
        }
    }

    /** Starts to check the files for changes, on a background thread. */
    void watch(Sockets sockets, Background background) {
        if (isReloaded(clients == null ? null : clients.tls())
                || isReloaded(peers == null ? null : peers.tls())
                || isReloaded(admin == null ? null : admin.tls())
                || isReloaded(metrics == null ? null : metrics.tls())) {
            watch = sockets.every(WATCH_SECONDS, TimeUnit.SECONDS, () -> background.execute(this::reload));
        }
    }

    private static boolean isReloaded(@Nullable Tls tls) {
        return tls != null && tls.settings().isReloaded();
    }

    private void reload() {
        if (clients != null) {
            clients.tls().reloadIfChanged();
        }
        if (peers != null) {
            peers.tls().reloadIfChanged();
        }
        if (admin != null) {
            admin.tls().reloadIfChanged();
        }
        if (metrics != null) {
            metrics.tls().reloadIfChanged();
        }
    }

    /** Stops the check and the handshakes. Call it after the event loop has ended. */
    @Override
    public void close() {
        ScheduledFuture<?> timer = watch;
        if (timer != null) {
            timer.cancel(false);
        }
        handshakes.close();
        protection.close();
    }
}
