package synod.server.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;

/** Finds the ports that a configuration uses twice. It binds none, because the running server has them. */
public final class PortClashes {
    private PortClashes() {}

    /** Returns a sentence for each clash that stops a start. One between the admin port and that of the metrics does not. */
    public static List<String> of(ServerConfiguration configuration) {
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
        InetAddress first = resolve(one);
        InetAddress second = resolve(other);
        if (first == null || second == null) {
            return one.host().equals(other.host());
        }
        return first.equals(second) || first.isAnyLocalAddress() || second.isAnyLocalAddress();
    }

    private static @Nullable InetAddress resolve(HostPort address) {
        return (address.host().isEmpty() ? new InetSocketAddress(0) : new InetSocketAddress(address.host(), 0))
                .getAddress();
    }
}
