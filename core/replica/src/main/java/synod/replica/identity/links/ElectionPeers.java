package synod.replica.identity.links;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;
import synod.replica.wire.quorum.ElectionHello;

/** Admits servers to the election port by ZooKeeper's rules, and knows their addresses. Its hello names no cluster, so the node judges each vote. */
public final class ElectionPeers {
    static final int MAX_NON_MEMBERS = 64;

    private final NodeId self;
    private final Function<NodeId, @Nullable ServerLine> members;
    private final Consumer<NodeId> onForgotten;

    /** The addresses of the last servers that have connected and are no members, oldest first. They may want to join. */
    private final Map<NodeId, HostPort> nonMembers = new LinkedHashMap<>();

    /** @param onForgotten closes the connection of a server that has lost its place to a newer one */
    public ElectionPeers(NodeId self, Function<NodeId, @Nullable ServerLine> members, Consumer<NodeId> onForgotten) {
        this.self = self;
        this.members = members;
        this.onForgotten = onForgotten;
    }

    /** Returns null for a server that cannot be dialled. */
    public @Nullable HostPort addressOf(NodeId server) {
        ServerLine member = members.apply(server);
        return member == null ? nonMembers.get(server) : member.electionAddress();
    }

    /** Returns true if this server opens the connection that stays. The other one only connects to ask for that. */
    public boolean dials(NodeId peer) {
        return self.compareTo(peer) > 0;
    }

    /** Returns the sender of a hello; null if it is refused. */
    public @Nullable NodeId admit(ElectionHello hello) {
        if (hello.server() < 0 || hello.server() > NodeId.MAX_VALUE || hello.server() == self.value()) {
            return null;
        }
        NodeId peer = NodeId.of((int) hello.server());
        return members.apply(peer) != null || remember(peer, hello.address()) ? peer : null;
    }

    /** Returns false if the address cannot be read. */
    private boolean remember(NodeId peer, String address) {
        List<String> parts = ServerLine.splitOutsideBrackets(address);
        try {
            nonMembers.put(peer, new HostPort(parts.get(0), Integer.parseInt(parts.get(parts.size() - 1))));
        } catch (IllegalArgumentException e) {
            return false;
        }
        if (nonMembers.size() > MAX_NON_MEMBERS) {
            NodeId oldest = nonMembers.keySet().iterator().next();
            nonMembers.remove(oldest);
            onForgotten.accept(oldest);
        }
        return true;
    }
}
