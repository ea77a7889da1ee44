package synod.server;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.HostPort;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.security.ClientPortTls;

/**
 * Host names on which a server listens. A new Kubernetes pod often starts before its name is in the DNS. The server
 * then waits for the name instead of ending.
 */
final class OwnNames {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final int PAUSES_PER_REMINDER = 60;

    private OwnNames() {}

    /** Returns the addresses that the server needs to start: those for clients and for the other servers. */
    static List<HostPort> of(ServerConfiguration configuration) {
        List<HostPort> own = new ArrayList<>();
        Ensemble ensemble = configuration.ensemble();
        if (ensemble != null) {
            own.add(ensemble.listenForPeers());
        }
        HostPort plain = configuration.gateway().address();
        if (plain != null) {
            own.add(plain);
        }
        ClientPortTls tls = configuration.clientTls();
        HostPort secure = tls == null ? null : tls.address();
        if (secure != null) {
            own.add(secure);
        }
        return own;
    }

    /**
     * Waits until every name exists, and logs the missing ones.
     *
     * @param exists looks up a name
     * @param pause waits for about a second
     */
    static void await(List<HostPort> own, Predicate<HostPort> exists, Runnable pause) {
        for (HostPort address : own) {
            if (exists.test(address)) {
                continue;
            }
            for (int pauses = 0; !exists.test(address); pauses++) {
                if (pauses % PAUSES_PER_REMINDER == 0) {
                    log.warn(
                            "waiting for the name {}: this server listens there, and the name does not exist yet. Create its"
                                    + " DNS record, or correct the configuration",
                            address.host());
                }
                pause.run();
            }
            log.info("the name {} exists now: starting", address.host());
        }
    }
}
