package synod.locking;

import java.util.function.Supplier;
import synod.locking.Pending.Done;

/** Time, chance and callers of the client's process. */
public interface ProcessPort {
    /** Returns monotonic nanoseconds. */
    long now();

    /** Returns a random number from 0, inclusive, to 1, exclusive. */
    double random();

    /** Waits. The only refusal is {@link Refusal.Kind#INTERRUPTED}. */
    Pending<Done> pause(long nanos);

    /** Returns true if the handle of the present caller is closed or poisoned. */
    boolean isCancelled();

    /** Runs a procedure for which no caller waits. */
    void inBackground(Supplier<Pending<Done>> procedure);

    /** Counts the first attempt of a call for the retry budget. */
    void earnRetry();

    /** Pays for a retry. Returns false if the budget is empty. */
    boolean takeRetry();
}
