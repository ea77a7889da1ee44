package synod.commit;

import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Note;

/**
 * Effects of one step, with a count of the delivered actions.
 *
 * @param <M> the protocol's messages
 * @param <R> its records
 */
public final class CountedEffects<M, R> {
    private final Effects<M, R, CommitAction> effects;
    private long delivered;

    /** @param delivered number of earlier actions in this incarnation */
    public CountedEffects(Effects<M, R, CommitAction> effects, long delivered) {
        this.effects = effects;
        this.delivered = delivered;
    }

    /** See {@link Effects#persist}. */
    public void persist(R record) {
        effects.persist(record);
    }

    /** See {@link Effects#send}. */
    public void send(NodeId to, M message) {
        effects.send(to, message);
    }

    /** See {@link Effects#sendAhead}. */
    public void sendAhead(NodeId to, M message) {
        effects.sendAhead(to, message);
    }

    /** Delivers the next action. */
    public void deliver(CommitAction action) {
        delivered++;
        effects.deliver(delivered, action);
    }

    /** See {@link Effects#note}. */
    public void note(Note note) {
        effects.note(note);
    }

    /** Returns the number of actions in this incarnation. */
    public long delivered() {
        return delivered;
    }
}
