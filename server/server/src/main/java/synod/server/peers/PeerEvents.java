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

    /** Returns true if a number still learns the log without a server line, although no change and no policy needs that. */
    default boolean isLeftover(NodeId server) {
        return false;
    }

    /** Returns true if this server greets with an invented ensemble, to find the servers that have none. The others are meant to be refused. */
    default boolean hasInventedEnsemble() {
        return false;
    }

    /** Returns true if this server has a vote. Right after it has got its ensemble, only a founder has one. */
    default boolean votes() {
        return false;
    }

    /** Returns true if servers without a line, or at another address than that of their line, may serve without a vote. */
    default boolean admitsGuests() {
        return false;
    }

    /**
     * Reports that a server has answered with the expected number at the address that this server has dialled.
     *
     * @param ensembleId its ensemble; 0 if it has none yet
     * @param isKnown true if a server with this number has ever exchanged messages with this one
     */
    default void onAnswer(NodeId peer, long ensembleId, boolean isKnown) {}

    /** Reports that an attempt to connect has ended without a link. */
    default void onDialFailed(NodeId peer) {}

    /** Reports that the connection to the peer is closed. */
    void onLinkDown(NodeId peer);

    /** Reports that a part of a long message has arrived. */
    void onPeerBytes(NodeId from);

    /** Reports a message whose checksum is correct. */
    void onPeerMessage(NodeId from, PeerMessage message);
}
