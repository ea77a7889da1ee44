package synod.commit.pruning;

import synod.commit.TransactionId;

/**
 * A record that a process needs after a restart to prune outcomes.
 *
 * @param <R> records of the commit protocol
 */
@SuppressWarnings("JavaLangClash") // Each protocol package has this name; java.lang.Record is never used here.
public sealed interface Record<R> {
    /** Kinds of records. The position of a kind is its code in the journal format: append new kinds. */
    enum Kind {
        INNER,
        PROMISED,
        PRUNED
    }

    /** Returns the kind, for switches that must handle every kind. */
    Kind kind();

    /**
     * Carries a record of the commit protocol.
     *
     * @param <R> records of the commit protocol
     */
    record Inner<R>(R record) implements Record<R> {
        @Override
        public Kind kind() {
            return Kind.INNER;
        }
    }

    /** No transaction with the same origin and below the mark will begin here any more. */
    record Promised<R>(TransactionId below) implements Record<R> {
        @Override
        public Kind kind() {
            return Kind.PROMISED;
        }
    }

    /** All transactions with the same origin and below the mark have ended at all processes. */
    record Pruned<R>(TransactionId below) implements Record<R> {
        @Override
        public Kind kind() {
            return Kind.PRUNED;
        }
    }
}
