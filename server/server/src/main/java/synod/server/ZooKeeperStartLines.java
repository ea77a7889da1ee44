package synod.server;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import synod.feature.audit.AuditKeys;
import synod.kernel.HostPort;
import synod.server.config.AdminSettings;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.security.ClientPortTls;

/** The log lines of ZooKeeper that test fixtures and start scripts wait for. Their wording must not change. */
record ZooKeeperStartLines(Logger log, ServerConfiguration configuration, Server server) {
    private static final String ALL_ADDRESSES = "0.0.0.0";

    /** A member reports its ports without a quorum, because a fixture may start the next member only then. */
    void onListening() {
        if (configuration.ensemble() != null) {
            logSetup();
        }
    }

    /** A standalone server reports them only now, so that the first request of a test succeeds. */
    void onServing() {
        Ensemble ensemble = configuration.ensemble();
        if (ensemble == null) {
            logSetup();
        }
        log.info(
                "accepting writes, in ZooKeeper's words: PrepRequestProcessor (sid:{}) started, reconfigEnabled={}",
                ensemble == null ? 0 : ensemble.self().value(),
                configuration.reconfig().isEnabled());
    }

    private void logSetup() {
        AdminSettings admin = configuration.admin();
        if (admin != null && server.adminPort() >= 0) {
            log.info(
                    "Started AdminServer on address {}, port {} and command URL {}",
                    host(admin.address()),
                    server.adminPort(),
                    admin.root());
        }
        ClientPortTls tls = configuration.clientTls();
        logPort(configuration.gateway().address(), server.ports().plain());
        logPort(tls == null ? null : tls.address(), server.ports().secure());
        log.info("ZooKeeper audit is {}.", configuration.find(AuditKeys.GROUP) == null ? "disabled" : "enabled");
    }

    private void logPort(@Nullable HostPort address, int port) {
        if (address == null) {
            return;
        }
        if (host(address).equals(ALL_ADDRESSES)) {
            // Fixtures have both spellings, depending on the image that they were written for.
            log.info("binding to port 0.0.0.0/0.0.0.0:{}", port);
        }
        log.info("binding to port {}", new InetSocketAddress(host(address), port));
    }

    private static String host(HostPort address) {
        return address.host().isEmpty() ? ALL_ADDRESSES : address.host();
    }
}
