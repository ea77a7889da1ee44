package synod.commit.pruning;

import synod.commit.TransactionId;

/**
 * A record that a process needs after a restart to prune outcomes.
 *
 * @param <R> records of the commit protocol
 */
@SuppressWarnings("JavaLangClash") // Each protocol package has this name; java.lang.Record is never used here.
public sealed interface Record<R> {
    /**
     * Carries a record of the commit protocol.
     *
     * @param <R> records of the commit protocol
     */
    record Inner<R>(R record) implements Record<R> {}

    /** No transaction with the same origin and below the mark will begin here any more. */
    record Promised<R>(TransactionId below) implements Record<R> {}

    /** All transactions with the same origin and below the mark have ended at all processes. */
    record Pruned<R>(TransactionId below) implements Record<R> {}
}
