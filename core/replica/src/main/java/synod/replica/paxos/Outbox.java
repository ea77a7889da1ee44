package synod.replica.paxos;

import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;

/**
 * Delays messages that depend on records that are not durable yet. Positions only grow, so the queue is in the order of
 * positions.
 *
 * <p>The protocol limits the number of its unfinished records, and with them the length of this queue.
 *
 * @param <M> the type of the messages
 */
final class Outbox<M> {
    private record Held<M>(long position, NodeId to, M message) {}

    private final ArrayDeque<Held<M>> held = new ArrayDeque<>();
    private long durable;

    Outbox(long durable) {
        this.durable = durable;
    }

    /** Returns the highest position that is known to be durable. */
    long durable() {
        return durable;
    }

    /** Sends a message as soon as everything up to {@code position} is durable. */
    void sendAfter(long position, NodeId to, M message, BiConsumer<NodeId, M> sender) {
        if (position <= durable) {
            sender.accept(to, message);
        } else {
            if (!held.isEmpty() && position < held.getLast().position) {
                throw new InvariantViolationException("ML2 DURABLE_FIRST does not hold: a message rests on record "
                        + position + " and one before it on record " + held.getLast().position);
            }
            held.addLast(new Held<>(position, to, message));
        }
    }

    /** Sends the messages that waited for this position, in order. */
    void onDurable(long position, BiConsumer<NodeId, M> sender) {
        durable = Math.max(durable, position);
        while (!held.isEmpty() && held.getFirst().position <= durable) {
            Held<M> next = held.removeFirst();
            sender.accept(next.to, next.message);
        }
    }

    int size() {
        return held.size();
    }
}
