package synod.server.peers;

import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerMessage;

/**
 * Events on the connections to other servers. The event loop calls these methods. Each call opens a turn if none is
 * open.
 */
public interface PeerEvents {
    /**
     * Reports that a connection to the peer is open and that both sides have accepted each other.
     *
     * @param supported the feature levels that the peer's release supports
     */
    void onLinkUp(NodeId peer, LevelRange supported);

    /** Returns true if a change of the members is open, and this server learns the log without having a server line. */
    default boolean isJoining(NodeId server) {
        return false;
    }

    /** Reports that the connection to the peer is closed. */
    void onLinkDown(NodeId peer);

    /** Reports that a part of a long message has arrived. */
    void onPeerBytes(NodeId from);

    /** Reports a message whose checksum is correct. */
    void onPeerMessage(NodeId from, PeerMessage message);
}
