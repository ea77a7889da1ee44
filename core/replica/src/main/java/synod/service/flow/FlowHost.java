package synod.service.flow;

import synod.kernel.NodeId;
import synod.replica.log.ClientPort;
import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.PeerPort;

/**
 * The parts of a server that flow control measures and uses.
 *
 * @param outgoing the writes of this server that the log has not applied yet
 * @param port takes the notes for the operator
 * @param peers the way to the leader, which divides the rates of the limits
 */
public record FlowHost(
        NodeId self, OrderedLog log, LogApplier applier, OutgoingBatches outgoing, ClientPort port, PeerPort peers) {}
