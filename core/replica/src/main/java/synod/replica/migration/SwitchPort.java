package synod.replica.migration;

import synod.kernel.NodeId;
import synod.replica.wire.quorum.ElectionMessage;

/** The part of a host that both protocols need for a switch. */
public interface SwitchPort {
    /** Sends a message to the election port of another server. It may get lost, also because a newer one replaces it. */
    void sendToElection(NodeId to, ElectionMessage message);

    /**
     * Replaces this node by one with the next protocol, after the present batch of inputs. This node then receives only the
     * inputs of its clients, until the next one serves.
     */
    void leave(ProtocolEnd end);
}
