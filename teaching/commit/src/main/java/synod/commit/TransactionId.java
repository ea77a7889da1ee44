package synod.commit;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;

/**
 * Id of a transaction. A second attempt at the same work needs a new id.
 *
 * <p>Presumed abort needs the incarnation. Without it, a restarted coordinator could answer "aborted" for an unknown transaction, and
 * then commit it when an old copy of the request arrives with a yes vote. It costs one fsync for each start.
 *
 * @param origin the process that coordinates the transaction, or leads it if there are no failures
 * @param incarnation incarnation of the origin, 1 or more; it increases with each start. A transaction of an earlier
 *     incarnation that has not begun to commit never will
 * @param number 1 or more, unique in this incarnation
 */
public record TransactionId(NodeId origin, long incarnation, long number) implements Comparable<TransactionId> {
    private static final Comparator<TransactionId> ORDER = Comparator.comparing(TransactionId::origin)
            .thenComparingLong(TransactionId::incarnation)
            .thenComparingLong(TransactionId::number);

    /** @throws IllegalArgumentException if {@code incarnation} or {@code number} is below 1 */
    public TransactionId {
        if (incarnation < 1 || number < 1) {
            throw new IllegalArgumentException(
                    "incarnation and number must be 1 or more, not " + incarnation + " and " + number);
        }
    }

    /** Returns the lowest id of {@code origin}. */
    public static TransactionId first(NodeId origin) {
        return new TransactionId(origin, 1, 1);
    }

    /** Returns the lower of two ids. Null means none, and is above all ids. */
    public static @Nullable TransactionId older(@Nullable TransactionId one, @Nullable TransactionId other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return one.compareTo(other) < 0 ? one : other;
    }

    @Override
    public int compareTo(TransactionId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return origin + "." + incarnation + "#" + number;
    }
}
