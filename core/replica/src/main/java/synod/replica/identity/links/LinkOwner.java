package synod.replica.identity.links;

import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerHello;

/** The server behind a {@link LinkTable}: the facts that handshakes need, and the receiver of their results. */
public interface LinkOwner extends LinkEvents {
    /**
     * The hello of a server that has the expected number at the address that this one has dialled.
     *
     * @param address the dialled address
     * @param hasMet true if a server with this number has ever exchanged messages with this data directory
     * @param isIntended false if the server has another name and does not list this one, so that a stale DNS record may have led to it
     * @param ownIncarnation that of this process
     */
    record Answer(PeerHello hello, HostPort address, boolean hasMet, boolean isIntended, long ownIncarnation) {
        /** Returns true if the server has a quorum, and does not stop by itself when it meets the voters in its file. */
        public boolean isOfWorkingQuorum() {
            return hello.standing().hasQuorum() && hello.standing().servedList() != PeerHello.Standing.OUTNUMBERED;
        }

        /** Returns true if this process was in the preview of the server's recovery, or if its release does not say. */
        public boolean mayNameReceiver() {
            long previewed = hello.standing().previewed();
            return previewed == ownIncarnation || previewed == 0;
        }

        /** Returns true if a forced recovery of this server's cluster has replaced a log. */
        public boolean outranks(long ensembleId) {
            return isIntended && hello.standing().cluster().outranks(ensembleId);
        }
    }

    /** Returns the id of this server's log; 0 if it has none, or while it reloads its data. */
    long ensembleId();

    /** Returns the feature level of this server's state. */
    default int featureLevel() {
        return FeatureLevel.NONE;
    }

    default PeerHello.Standing standing() {
        return PeerHello.Standing.UNKNOWN;
    }

    /** Returns the value of {@link PeerHello.Standing#previewed} for a peer. */
    default long previewed(NodeId peer) {
        return PeerHello.Standing.NOT_PREVIEWED;
    }

    /** Returns false if this server only answers handshakes, and takes no link. */
    default boolean admitsPeers() {
        return true;
    }

    /** Returns the address that the members have for this server, or null. */
    default @Nullable HostPort memberAddress() {
        return null;
    }

    /** Returns true if the timeline of this server has replaced a log. */
    default boolean isReplaced(long ensembleId) {
        return false;
    }

    /** Returns the address of a server that has replaced the log of a peer by a forced recovery, or to which this one has yielded it; otherwise null. */
    default @Nullable HostPort successorOf(PeerHello said) {
        return null;
    }

    /** Returns true if the log of a connected server contradicts that of this one, and that server has no quorum. */
    default boolean isStranded(NodeId server) {
        return false;
    }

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
    default boolean admitsNonMembers() {
        return false;
    }

    /** Reports that an attempt to connect has ended without a link. */
    default void onDialFailed(NodeId peer) {}

    default void onAnswer(Answer answer) {}

    /** Reports the hello from the address of a removed server. It leads to no link. */
    default void onRemovedAnswer(NodeId dialled, PeerHello hello) {}
}
