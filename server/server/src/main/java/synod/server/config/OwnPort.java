package synod.server.config;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.HostPort;
import synod.replica.Capability;

/**
 * Address on which a server listens.
 *
 * @param key the key that sets the port
 * @param isNeeded true if the server does not start without it
 */
public record OwnPort(String key, HostPort address, boolean isNeeded) {
    /** Returns all addresses of a server. */
    public static List<OwnPort> allOf(ServerConfiguration configuration) {
        List<OwnPort> ports = new ArrayList<>();
        Ensemble ensemble = configuration.ensemble();
        HostPort plain = configuration.gateway().address();
        String clientKey = "clientPort";
        String secureKey = "secureClientPort";
        if (ensemble != null) {
            String key = "server." + ensemble.self().value();
            HostPort peers = ensemble.listenForPeers();
            ports.add(new OwnPort(key, peers, true));
            if (Capability.of(configuration.protocol()).contains(Capability.ZOOKEEPER_PEERS)) {
                ports.add(new OwnPort(
                        key,
                        new HostPort(
                                peers.host(), ensemble.own().electionAddress().port()),
                        true));
            }
            clientKey = ensemble.own().clientAddress() == null ? clientKey : key;
            secureKey = ensemble.own().secureAddress() == null ? secureKey : key;
        }
        if (plain != null) {
            ports.add(new OwnPort(clientKey, plain, true));
        }
        HostPort secure = configuration.clientTls() == null
                ? null
                : configuration.clientTls().address();
        if (secure != null) {
            ports.add(new OwnPort(secureKey, secure, true));
        }
        configuration.featurePorts().forEach((key, address) -> ports.add(new OwnPort(key, address, true)));
        if (configuration.admin() != null) {
            ports.add(new OwnPort("admin.serverPort", configuration.admin().address(), false));
        }
        if (configuration.metrics() != null) {
            ports.add(new OwnPort(
                    configuration.metrics().portKey(), configuration.metrics().address(), false));
        }
        return ports;
    }
}
