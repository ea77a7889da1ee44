package synod.commit.threephase;

import java.util.List;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/** A record that a process of three-phase commit needs after a restart. */
@SuppressWarnings("JavaLangClash") // Each protocol package has this name; java.lang.Record is never used here.
public sealed interface Record {
    /** Returns the transaction of this record. */
    TransactionId transaction();

    /** Coordinator: it is about to ask for votes. Skeen's state w. */
    record Asked(TransactionId transaction, List<NodeId> members) implements Record {}

    /** Coordinator: all participants voted yes, and it is about to announce this. Skeen's state p. */
    record AllYes(TransactionId transaction, List<NodeId> members) implements Record {}

    /** Coordinator: the outcome. */
    record Decision(TransactionId transaction, Outcome outcome) implements Record {}

    /**
     * Participant: its complete state between its vote and the outcome.
     *
     * @param phase {@link Phase#UNCERTAIN}, {@link Phase#PRE_COMMITTED} or {@link Phase#PRE_ABORTED}
     * @param lastElected the latest election in which it took part
     * @param lastAttempt the election of the attempt that led to {@code phase}
     */
    record Part(TransactionId transaction, List<NodeId> members, Phase phase, Ballot lastElected, Ballot lastAttempt)
            implements Record {}

    /** Participant: the outcome of its part. */
    record Concluded(TransactionId transaction, Outcome outcome) implements Record {}
}
