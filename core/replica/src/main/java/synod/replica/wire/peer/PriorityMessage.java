package synod.replica.wire.peer;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;

/** Messages about leader priorities. Servers send them from the seventh feature level on, and only while a priority is above 0. */
public sealed interface PriorityMessage {
    /**
     * Reports the priority in the sender's configuration, every second.
     *
     * @param isReady false if the sender serves no clients, or is about to stop
     * @param isKeptLeader true if the sender leads because an operator has chosen it
     */
    record Offer(int priority, boolean isReady, boolean isKeptLeader) implements PriorityMessage {}

    /** Measures a round trip. The time is that of the leader's clock. */
    record Ping(long sentNanos) implements PriorityMessage {}

    /** Answers a {@link Ping}. */
    record Pong(long sentNanos) implements PriorityMessage {}

    /** Announces that the leader hands over to a voter because of its priority. Later leaders must know it, too. */
    record Preferred(NodeId successor) implements PriorityMessage {}

    /** Announces a transfer that an operator has asked for. The receiver keeps the leadership if it gets it. */
    record Chosen() implements PriorityMessage {}

    /** Appends this message. */
    default void encode(ByteWriter out) {
        switch (this) {
            case Offer(int priority, boolean isReady, boolean isKeptLeader) -> {
                out.writeByte(0);
                out.writeInt(priority);
                out.writeBoolean(isReady);
                out.writeBoolean(isKeptLeader);
            }
            case Ping(long sentNanos) -> {
                out.writeByte(1);
                out.writeLong(sentNanos);
            }
            case Pong(long sentNanos) -> {
                out.writeByte(2);
                out.writeLong(sentNanos);
            }
            case Preferred(NodeId successor) -> {
                out.writeByte(3);
                Fields.writeNode(successor, out);
            }
            case Chosen() -> out.writeByte(4);
        }
    }

    /** Reads a message. */
    static PriorityMessage decode(ByteReader in) throws MalformedBytesException {
        int kind = in.readByte();
        return switch (kind) {
            case 0 -> new Offer(in.readInt(), Fields.readFlag(in), Fields.readFlag(in));
            case 1 -> new Ping(in.readLong());
            case 2 -> new Pong(in.readLong());
            case 3 -> new Preferred(Fields.readNode(in));
            case 4 -> new Chosen();
            default -> throw new MalformedBytesException("unknown message about priorities: " + kind);
        };
    }
}
