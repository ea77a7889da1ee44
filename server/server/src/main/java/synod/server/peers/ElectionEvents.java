package synod.server.peers;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;
import synod.replica.wire.quorum.ElectionMessage;

/** Receives what arrives at the election port, and knows the members. For the event loop only. */
public interface ElectionEvents {
    /** Returns the addresses of a member; null for another server. */
    @Nullable
    ServerLine lineOf(NodeId server);

    /** Returns the hosts of all members; none while the data is loaded. */
    List<String> memberHosts();

    /** Returns true if this server serves clients. */
    boolean isServing();

    /** A message has arrived. */
    void onElectionMessage(NodeId from, ElectionMessage message);
}
