package synod.sim.commit;

import java.util.List;
import java.util.Map;
import synod.commit.CommitAction;
import synod.commit.Event;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.kernel.Core;
import synod.kernel.NodeId;

/**
 * Factory for the simulated processes of a commit protocol.
 *
 * @param <M> its messages
 * @param <R> its records
 */
public interface Protocol<M, R> {
    /** Restores a process from its journal. */
    SimulatedProcess<M, R> restore(NodeId self, long incarnation, List<R> journal, long now);

    /** Returns the transaction of a message. */
    TransactionId transaction(M message);

    /**
     * A simulated process.
     *
     * @param <M> its messages
     * @param <R> its records
     */
    interface SimulatedProcess<M, R> {
        /** Returns the core, which handles the events. */
        Core<Event<M>, M, R, CommitAction> core();

        /** Returns the transactions with a yes vote and without a known outcome. */
        List<TransactionId> inDoubt();

        /** Returns the outcomes of the remembered transactions. */
        Map<TransactionId, Outcome> concluded();

        /** Describes the state, with a line for each role and transaction. */
        List<String> view();
    }
}
