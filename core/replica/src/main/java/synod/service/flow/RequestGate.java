package synod.service.flow;

import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.log.CallLimits;
import synod.replica.log.ClientSide;
import synod.replica.wire.peer.PeerMessage;

/**
 * The way of requests to the ZooKeeper service. A server has an {@link Admission}. The lab has an {@link OpenGate}, so its script for
 * browsers needs no code of flow control.
 */
public interface RequestGate {
    /** Returns the first receiver of connections and requests. */
    ClientSide front();

    /** A client has sent a request that waited too long before it came here: an operation is refused in its turn. */
    void onLateRequest(long connection, Bytes request);

    /** Applies the limits for single clients to the clients of another service. */
    default void cover(CallLimits.Limited service) {}

    /** Passes on waiting requests while the turn has room. Called once in each turn, before writes go to the log. */
    default void release() {}

    /** All answers of the last batch are written to the sockets. */
    default void endOfTurn(long now) {}

    /** A server has sent its requests for limits, or the leader has divided the rates. */
    default void onLimits(NodeId from, PeerMessage.Limits message) {}

    /** Returns true if snapshots should wait, because the server is overloaded. */
    default boolean delaysSnapshots() {
        return false;
    }
}
