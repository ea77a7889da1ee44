package synod.commit.twophase;

import java.util.List;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.kernel.NodeId;

/** A record that a process of two-phase commit needs after a restart. */
@SuppressWarnings("JavaLangClash") // Each protocol package has this name; java.lang.Record is never used here.
public sealed interface Record {
    /** Returns the transaction of this record. */
    TransactionId transaction();

    /**
     * Coordinator with presumed commit: the participants that it is about to ask. If no record of an outcome follows, the
     * transaction is aborted.
     */
    record Members(TransactionId transaction, List<NodeId> members) implements Record {}

    /**
     * Coordinator: the outcome. A transaction is committed when this record is durable.
     *
     * @param tell the participants that must receive the outcome
     */
    record Decision(TransactionId transaction, Outcome outcome, List<NodeId> tell) implements Record {}

    /** Coordinator: all participants have acknowledged, and the other records of the transaction are obsolete. */
    record Ended(TransactionId transaction) implements Record {}

    /** Participant: it is about to vote yes. */
    record Prepared(TransactionId transaction, List<NodeId> members) implements Record {}

    /** Participant: the outcome of its part. */
    record Concluded(TransactionId transaction, Outcome outcome) implements Record {}
}
