package synod.commit;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.Core;
import synod.kernel.NodeId;

/**
 * A process of a commit protocol.
 *
 * @param <M> the protocol's messages
 * @param <R> its records
 */
public interface CommitProcess<M, R> extends Core<Event<M>, M, R, CommitAction> {
    /** Returns the transactions with a yes vote and without a known outcome. Their locks must be kept. */
    List<TransactionId> inDoubt();

    /**
     * Returns the outcomes of the remembered transactions. After a restart, the resource must apply the durable outcomes
     * again, because the crash may have prevented this before.
     */
    Map<TransactionId, Outcome> concluded();

    /**
     * Returns the oldest transaction of {@code origin} that has not ended here, or null. The local part is working or in
     * doubt, or this process is the origin and still needs the transaction.
     */
    @Nullable
    TransactionId oldestOpen(NodeId origin);

    /**
     * Forgets all transactions below {@code mark} with the same origin. They have ended everywhere, and the caller must not
     * pass messages about them any more.
     *
     * @throws synod.kernel.InvariantViolationException if one has not ended here (F1)
     */
    void forgetBelow(TransactionId mark);

    /** Returns records that restore the current state, for a checkpoint. */
    List<R> retained();

    /** Describes the state for people, with a line for each role and transaction. */
    List<String> view();
}
