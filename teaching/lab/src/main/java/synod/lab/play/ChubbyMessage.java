package synod.lab.play;

import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerMessage;
import synod.service.locks.state.Sequencer;

/** An input of a process in a run of the lock service. */
sealed interface ChubbyMessage {
    /** A message with its sender. */
    record Input(NodeId from, ChubbyMessage message) {}

    /** A message between servers. */
    record Peer(PeerMessage message) implements ChubbyMessage {}

    /** A request of a client, or the reply of a server. Name and detail are for the picture. */
    record Frame(String name, String detail, Bytes bytes) implements ChubbyMessage {}

    /** A write to the protected resource. */
    record Write(Sequencer sequencer) implements ChubbyMessage {}

    /** The sender has started or crashed. */
    record Link(boolean isUp) implements ChubbyMessage {}

    /** The timer has expired. */
    record Tick(long coin) implements ChubbyMessage {}

    /** An action of the scenario for a client. */
    record Action(String verb, String argument) implements ChubbyMessage {}
}
