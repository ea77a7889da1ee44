package synod.server;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.server.config.AdminSettings;
import synod.server.config.Ensemble;
import synod.server.config.MetricsSettings;
import synod.server.config.ServerConfiguration;
import synod.server.net.Sockets;
import synod.server.security.ClientPortTls;

/** Finds the ports that a configuration uses twice. It binds none, because the running server has them. */
final class PortClashes {
    private PortClashes() {}

    /** Returns a sentence for each clash that stops a start. One between the admin port and that of the metrics does not. */
    static List<String> of(ServerConfiguration configuration) {
        List<String> clashes = new ArrayList<>();
        Map<String, HostPort> earlier = optionalPorts(configuration);
        requiredPorts(configuration).forEach((name, address) -> {
            earlier.forEach((otherName, other) -> {
                if (overlap(address, other)) {
                    clashes.add(name + " and " + otherName + " both use port " + address.port()
                            + ": give one of them another port");
                }
            });
            earlier.put(name, address);
        });
        return clashes;
    }

    private static Map<String, HostPort> requiredPorts(ServerConfiguration configuration) {
        Map<String, HostPort> ports = new LinkedHashMap<>();
        ClientPortTls tls = configuration.clientTls();
        Ensemble ensemble = configuration.ensemble();
        add(ports, "the client port", configuration.gateway().address());
        add(ports, "the secure client port", tls == null ? null : tls.address());
        add(ports, "the peer port", ensemble == null ? null : ensemble.listenForPeers());
        ports.putAll(configuration.featurePorts());
        return ports;
    }

    private static Map<String, HostPort> optionalPorts(ServerConfiguration configuration) {
        Map<String, HostPort> ports = new LinkedHashMap<>();
        AdminSettings admin = configuration.admin();
        add(ports, "admin.serverPort", admin == null ? null : admin.address());
        MetricsSettings metrics = configuration.metrics();
        if (metrics != null) {
            ports.put(metrics.portKey(), metrics.address());
        }
        return ports;
    }

    private static void add(Map<String, HostPort> ports, String name, @Nullable HostPort address) {
        if (address != null) {
            ports.put(name, address);
        }
    }

    private static boolean overlap(HostPort one, HostPort other) {
        if (one.port() == 0 || one.port() != other.port()) {
            return false;
        }
        InetAddress first = Sockets.resolve(one).getAddress();
        InetAddress second = Sockets.resolve(other).getAddress();
        if (first == null || second == null) {
            return one.host().equals(other.host());
        }
        return first.equals(second) || first.isAnyLocalAddress() || second.isAnyLocalAddress();
    }
}
