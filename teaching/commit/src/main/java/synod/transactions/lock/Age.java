package synod.transactions.lock;

import java.util.Comparator;
import synod.commit.TransactionId;

/**
 * Age of a transaction, equal at all its participants. A smaller value means an older transaction.
 *
 * @param start value that the application chose at the first attempt; a later attempt keeps it, so that it becomes the
 *     oldest transaction at last
 * @param transaction its id, which orders transactions with the same start
 */
public record Age(long start, TransactionId transaction) implements Comparable<Age> {
    private static final Comparator<Age> ORDER =
            Comparator.comparingLong(Age::start).thenComparing(Age::transaction);

    @Override
    public int compareTo(Age other) {
        return ORDER.compare(this, other);
    }

    /** Returns true if this transaction is older than {@code other}. */
    boolean isOlderThan(Age other) {
        return compareTo(other) < 0;
    }
}
