package synod.sim;

import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Note;

/**
 * Effect of a core as a record, for tests, traces and simulations that stop a node between two effects. See {@link
 * synod.kernel.Effects}.
 *
 * @param <M> messages
 * @param <R> durable records
 * @param <V> delivered values
 */
public sealed interface Effect<M, R, V> {
    /** Calls the method of {@code target} for this effect. */
    void replay(Effects<M, R, V> target);

    /** Appends a record to the journal. */
    record Persist<M, R, V>(R record) implements Effect<M, R, V> {
        @Override
        public void replay(Effects<M, R, V> target) {
            target.persist(record);
        }
    }

    /** Sends a message: at once if {@code isAhead}, otherwise after all earlier records are durable. */
    record Send<M, R, V>(NodeId to, M message, boolean isAhead) implements Effect<M, R, V> {
        @Override
        public void replay(Effects<M, R, V> target) {
            if (isAhead) {
                target.sendAhead(to, message);
            } else {
                target.send(to, message);
            }
        }
    }

    /** Delivers a chosen value. */
    record Deliver<M, R, V>(long position, V value) implements Effect<M, R, V> {
        @Override
        public void replay(Effects<M, R, V> target) {
            target.deliver(position, value);
        }
    }

    /** Reports an event to the operator or the host. */
    record Tell<M, R, V>(Note note) implements Effect<M, R, V> {
        @Override
        public void replay(Effects<M, R, V> target) {
            target.note(note);
        }
    }
}
