package synod.paxos;

import synod.kernel.Bytes;
import synod.kernel.NodeId;

/** Input of a {@link PaxosProcess}. */
public sealed interface Event {
    /** A message has arrived. */
    record Received(NodeId from, Message message) implements Event {}

    /**
     * The deadline of the process has passed.
     *
     * @param coin 64 random bits. The process has no random generator of its own
     */
    record Tick(long coin) implements Event {}

    /** A client of this process asks it to get {@code value} chosen. */
    record Propose(Bytes value) implements Event {}
}
