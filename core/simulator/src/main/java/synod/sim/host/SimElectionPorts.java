package synod.sim.host;

import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.identity.links.ElectionPeers;
import synod.replica.members.list.ServerLine;
import synod.replica.wire.quorum.ElectionHello;

/** The connections between election ports. A message passes only after the hellos that real servers exchange. */
final class SimElectionPorts {
    private record Port(ElectionPeers peers, Set<NodeId> connected) {}

    private final SortedMap<NodeId, Port> ports = new TreeMap<>();

    /** Returns true if two servers are connected, or the first one can connect now. */
    boolean connect(SimServer from, SimServer to) {
        Port sender = portOf(from);
        if (!sender.connected.contains(to.id)) {
            if (!greets(from, to) || !(sender.peers.dials(to.id) || greets(to, from))) {
                return false;
            }
            sender.connected.add(to.id);
            portOf(to).connected.add(from.id);
        }
        return true;
    }

    /** A process has ended, with its connections and the addresses that it has learnt. */
    void onEnded(NodeId server) {
        ports.remove(server);
        ports.values().forEach(port -> port.connected.remove(server));
    }

    private boolean greets(SimServer from, SimServer to) {
        return portOf(from).peers.addressOf(to.id) != null
                && from.id.equals(portOf(to).peers.admit(new ElectionHello(from.id.value(), from.id + ":3888")));
    }

    private Port portOf(SimServer server) {
        return ports.computeIfAbsent(server.id, id -> {
            Set<NodeId> connected = new TreeSet<>();
            return new Port(new ElectionPeers(id, peer -> lineOf(server, peer), connected::remove), connected);
        });
    }

    private static @Nullable ServerLine lineOf(SimServer server, NodeId peer) {
        Node node = server.node();
        return node == null ? null : node.lineOf(peer);
    }
}
