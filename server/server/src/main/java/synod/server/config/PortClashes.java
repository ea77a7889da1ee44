package synod.server;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import synod.kernel.HostPort;
import synod.server.config.OwnPort;
import synod.server.config.ServerConfiguration;
import synod.server.net.Sockets;

/** Finds the ports that a configuration uses twice. It binds none, because the running server has them. */
final class PortClashes {
    private PortClashes() {}

    /** Returns a sentence for each clash that stops a start. One between the admin port and that of the metrics does not. */
    static List<String> of(ServerConfiguration configuration) {
        List<String> clashes = new ArrayList<>();
        List<OwnPort> ports = OwnPort.allOf(configuration);
        for (int i = 0; i < ports.size(); i++) {
            OwnPort one = ports.get(i);
            for (OwnPort other : ports.subList(i + 1, ports.size())) {
                if ((one.isNeeded() || other.isNeeded()) && overlap(one.address(), other.address())) {
                    String keys = one.key().equals(other.key()) ? one.key() : one.key() + " and " + other.key();
                    clashes.add(
                            "port " + one.address().port() + " is used twice, in " + keys + ": change one of the two");
                }
            }
        }
        return clashes;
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
