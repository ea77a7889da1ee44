package synod.replica.identity.links;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerMessage;

/** The network and the DNS. All answers arrive on the event loop, after the call. */
public interface LinkHost {
    /** The result of a DNS lookup. */
    enum Lookup {
        FOUND,
        /** The name server has answered that the name does not exist. */
        MISSING,
        /** The lookup has failed for another reason, or has not ended. */
        UNKNOWN
    }

    /** Refreshes {@link #addressesOf}. */
    void lookUp(String host, Consumer<Lookup> then);

    /** Returns the last known addresses of a host; none if it was never resolved. */
    List<IpAddress> addressesOf(String host);

    /** Sets the last address of a name whose server has moved before its DNS record. */
    void onMoved(String host, IpAddress address);

    /** Reads the server lines that the configuration has now; null if that fails. */
    void readServerLines(Consumer<@Nullable String> then);

    /** Connects to any known address of a peer, and creates a {@link PeerChannel}. */
    void connect(NodeId peer, HostPort named, Runnable onFailure);

    /** Returns the address at which this server listens; null before it does. */
    @Nullable
    Endpoint listener();

    /** Returns the other ports of this server, for its peers; null if it announces none. */
    default PeerMessage.@Nullable Ports ports() {
        return null;
    }
}
