package synod.commit.pruning;

import synod.commit.TransactionId;

/**
 * A message between processes that prune outcomes. A mark {@code below} stands for all earlier transactions with the same
 * origin.
 *
 * @param <M> messages of the commit protocol
 */
public sealed interface Message<M> {
    /**
     * Carries a message of the commit protocol.
     *
     * @param <M> messages of the commit protocol
     */
    record Inner<M>(M message) implements Message<M> {}

    /** The origin asks how far its transactions have ended at the receiver. */
    record PruneRequest<M>(TransactionId below) implements Message<M> {}

    /** The sender has durably ended all transactions below the mark, and will begin none of them any more. */
    record PrunePromise<M>(TransactionId below) implements Message<M> {}

    /** All transactions below the mark have ended at all processes. */
    record Prune<M>(TransactionId below) implements Message<M> {}
}
