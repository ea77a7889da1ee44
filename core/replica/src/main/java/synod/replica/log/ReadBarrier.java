package synod.replica.log;

import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * A question to the leader: up to which slot must the state be applied so that it contains everything that was chosen before
 * now? All reads of one batch of inputs share one barrier. Later reads do not join it.
 */
public final class ReadBarrier {
    /** Receives the waiters of a barrier that was passed. */
    public interface Receiver {
        /**
         * The state is new enough for a waiter.
         *
         * @param service the id of the service that the waiter belongs to
         */
        void onReadable(int service, long waiter);
    }

    private static final long UNKNOWN = -1;

    private final LongSupplier appliedSlot;
    private long[] waiting = new long[4];

    /** The service of each waiter. */
    private byte[] services = new byte[waiting.length];

    private int count;
    private List<Runnable> actions = List.of();
    private long slot = UNKNOWN;

    /** True if this server waits for the barrier before it serves clients. */
    public boolean opensService;

    /** True if the answer must not rely on clocks. */
    public boolean needsQuorum;

    /** The session whose timer the leader must restart before it answers, or 0. */
    long renewedSession;

    long renewedAttachment;

    /** The question is given up when this becomes false. */
    BooleanSupplier isWanted = () -> true;

    /** All questions for this barrier have one token, because the answer to any of them is new enough. */
    long token;

    /** The time of the last question. */
    long askedAtNanos;

    /** @param appliedSlot returns the slot up to which this server has applied the log */
    public ReadBarrier(LongSupplier appliedSlot) {
        this.appliedSlot = appliedSlot;
    }

    /** Returns true if the state contains everything that was chosen before the barrier. */
    public boolean isPassed() {
        return isConfirmed() && appliedSlot.getAsLong() >= slot;
    }

    /** Returns true if the leader has answered. */
    boolean isConfirmed() {
        return slot != UNKNOWN;
    }

    /** Adds a waiter of a service. */
    public void await(int service, long waiter) {
        if (count == waiting.length) {
            waiting = Arrays.copyOf(waiting, 2 * count);
            services = Arrays.copyOf(services, 2 * count);
        }
        waiting[count] = waiter;
        services[count++] = (byte) service;
    }

    /** Adds the action of a waiter that belongs to no service. */
    public void await(Runnable action) {
        actions = Stream.concat(actions.stream(), Stream.of(action)).toList();
    }

    /** Visits all waiters, and runs the actions. */
    public void forEachWaiting(Receiver receiver) {
        for (int i = 0; i < count; i++) {
            receiver.onReadable(services[i] & 0xff, waiting[i]);
        }
        actions.forEach(Runnable::run);
    }

    /** Sets the slot up to which the state must be applied. */
    public void confirm(long confirmedSlot) {
        slot = confirmedSlot;
    }

    /** Takes the answer to a later question, if that is lower. */
    void lowerTo(long later) {
        slot = Math.min(slot, later);
    }
}
