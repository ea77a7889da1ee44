package synod.transactions;

import synod.commit.CommitAction.Result;
import synod.commit.TransactionId;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.transactions.record.StoreJournal;
import synod.transactions.store.StoreListener;

/**
 * Connects a participant with the network, the application and the operator. Implementations must not call the participant.
 *
 * @param <M> the protocol's messages
 */
public interface ParticipantPort<M> extends StoreListener, StoreJournal.Listener {
    /** Sends a message now. */
    void send(NodeId to, M message);

    /** Reports the result to the application that asked this process to commit. */
    void report(TransactionId transaction, Result result);

    /** Reports a fact to operators. */
    void note(Note note);
}
