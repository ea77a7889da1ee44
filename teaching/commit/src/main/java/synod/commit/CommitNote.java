package synod.commit;

import java.util.List;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** A fact that a commit process reports to operators and tests. */
public sealed interface CommitNote extends Note {
    /** Returns the transaction of this note. */
    TransactionId transaction();

    /** The process ignored a message or a request. */
    record Ignored(TransactionId transaction, Object what, Reason reason) implements CommitNote {}

    /** The local participant changed its state. */
    record StateChanged(TransactionId transaction, String state) implements CommitNote {}

    /** The local coordinator or leader decided the outcome. */
    record DecisionMade(TransactionId transaction, Outcome outcome, String why) implements CommitNote {}

    /**
     * The local participant voted yes and does not know the outcome. It keeps its locks and asks other processes.
     *
     * @param sinceNanos the time of the vote, on the participant's clock
     * @param asking the processes that it asks now
     */
    record InDoubt(TransactionId transaction, long sinceNanos, List<NodeId> asking) implements CommitNote {}

    /** All participants have acknowledged the outcome, and the coordinator forgets the transaction. */
    record Ended(TransactionId transaction) implements CommitNote {}

    /**
     * A participant must commit a transaction that it does not know. It does not acknowledge this commit. The participant
     * has lost its journal, or the sender has an error: an operator must check both.
     */
    record UnexplainedCommit(TransactionId transaction, NodeId from) implements CommitNote {}

    /** Reason to ignore a message or a request. */
    enum Reason {
        /** It belongs to an earlier incarnation of the coordinator. */
        OLD_INCARNATION,
        /** It has arrived before. */
        DUPLICATE,
        /** The transaction is already decided. */
        TOO_LATE,
        /** The sender does not participate in the transaction. */
        NOT_A_MEMBER,
        /** The transaction has already begun. */
        KNOWN,
        /** The transaction is unknown or forgotten. */
        UNKNOWN,
        /** The coordinator has not decided yet. It will send the outcome later. */
        UNDECIDED
    }
}
