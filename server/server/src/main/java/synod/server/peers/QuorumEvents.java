package synod.server.peers;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;

/** Receives what arrives from the servers of a ZooKeeper ensemble. For the event loop only. */
public interface QuorumEvents {
    /** Returns the addresses of a member; null for another server. */
    @Nullable
    ServerLine lineOf(NodeId server);

    /** Another server has connected to the quorum port. */
    void onQuorumAccepted(long connection);

    /** Bytes have arrived over a connection to a leader or from a learner. */
    void onQuorumBytes(long connection, Bytes bytes);

    /** The bytes before the oldest open {@link QuorumLinks#confirmSent} of a connection have left. */
    void onQuorumSent(long connection);

    /** A connection has ended, or could not be opened. */
    void onQuorumClosed(long connection);
}
