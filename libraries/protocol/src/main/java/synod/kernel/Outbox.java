package synod.kernel;

import java.util.ArrayDeque;

/**
 * The disk rule of {@link Effects#send}: delays effects that depend on records that are not durable yet. Positions only grow, so
 * the queue is in the order of positions.
 *
 * <p>The protocol limits the number of its unfinished records, and with them the length of this queue.
 */
public final class Outbox {
    private record Held(long position, Runnable effect) {}

    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private long durable;

    /** @param durable the position of the last durable record */
    public Outbox(long durable) {
        this.durable = durable;
    }

    /** Performs an effect as soon as everything up to {@code position} is durable, which may be now. */
    public void performAfter(long position, Runnable effect) {
        if (position <= durable) {
            effect.run();
        } else {
            hold(position, effect);
        }
    }

    /** Keeps an effect for a call of {@link #onDurable}, even if everything up to {@code position} is durable already. */
    public void hold(long position, Runnable effect) {
        if (position < lastPosition()) {
            throw new InvariantViolationException("ML2 DURABLE_FIRST does not hold: an effect depends on record "
                    + position + " and one before it on record " + lastPosition());
        }
        held.addLast(new Held(position, effect));
    }

    /** Performs the effects that waited for this position, in order. */
    public void onDurable(long position) {
        durable = Math.max(durable, position);
        while (!held.isEmpty() && held.getFirst().position <= durable) {
            held.removeFirst().effect.run();
        }
    }

    /** Returns the position that the last effect waits for, or 0 if none waits. */
    public long lastPosition() {
        return held.isEmpty() ? 0 : held.getLast().position;
    }

    /** Returns the number of waiting effects. */
    public int size() {
        return held.size();
    }
}
