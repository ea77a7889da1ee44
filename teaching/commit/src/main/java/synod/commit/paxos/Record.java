package synod.commit.paxos;

import java.util.List;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.kernel.NodeId;
import synod.paxos.Durable.AcceptorState;

/** A record that a process of Paxos Commit needs after a restart. */
@SuppressWarnings("JavaLangClash") // Each protocol package has this name; java.lang.Record is never used here.
public sealed interface Record {
    /** Returns the transaction of this record. */
    TransactionId transaction();

    /** Participant: it is about to vote yes. */
    record Prepared(TransactionId transaction, List<NodeId> members) implements Record {}

    /** Participant: the outcome of its part. */
    record Concluded(TransactionId transaction, Outcome outcome) implements Record {}

    /**
     * Acceptor: its promises and accepted values for all instances of a transaction.
     *
     * @param states the state of each instance, in the order of {@code members}
     */
    record Instances(TransactionId transaction, List<NodeId> members, List<AcceptorState> states) implements Record {}

    /** Acceptor: all participants have ended the transaction, and the acceptor has deleted its data. */
    record Forgotten(TransactionId transaction) implements Record {}
}
