package synod.replica.identity.links;

import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerMessage;

/** Events on admitted connections. The event loop calls these methods. */
public interface LinkEvents {
    /**
     * Reports that a connection to the peer is open and that both sides have accepted each other.
     *
     * @param supported the feature levels that the peer's release supports
     */
    void onLinkUp(NodeId peer, LevelRange supported);

    /** Reports that the connection to the peer is closed. */
    void onLinkDown(NodeId peer);

    /** Reports that a part of a long message has arrived. */
    void onPeerBytes(NodeId from);

    /** Reports a message whose checksum is correct. */
    void onPeerMessage(NodeId from, PeerMessage message);
}
