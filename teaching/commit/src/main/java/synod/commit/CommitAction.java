package synod.commit;

import java.util.List;
import synod.kernel.NodeId;

/** An action that a commit process requests from the local resource or from the application. */
public sealed interface CommitAction {
    /** Returns the transaction of this action. */
    TransactionId transaction();

    /** The resource must write its undo and redo data to the journal, and answer with {@link Event.Voted}. */
    record PrepareResource(TransactionId transaction) implements CommitAction {}

    /**
     * The resource must keep or undo its changes, and then release its locks. After a restart this action can be repeated:
     * the second time must have no effect.
     */
    record Conclude(TransactionId transaction, Outcome outcome) implements CommitAction {}

    /** The application may rely on its work here: the registrar has added this participant. */
    record Enlisted(TransactionId transaction) implements CommitAction {}

    /**
     * The list of participants of an open transaction is final. A process that is not in the list must undo its work.
     *
     * @param participants the participants, in ascending order
     */
    record Closed(TransactionId transaction, List<NodeId> participants) implements CommitAction {
        /** @param participants copied */
        public Closed {
            participants = List.copyOf(participants);
        }
    }

    /** The application receives the result of its transaction. */
    record Report(TransactionId transaction, Result result) implements CommitAction {}

    /** Result of a transaction for the application. */
    enum Result {
        /** The commit is durable, although some participants may not know it yet. */
        COMMITTED,
        /** The transaction is aborted. */
        ABORTED,
        /** The only participant does not answer. The transaction may be committed or aborted. */
        UNKNOWN
    }
}
