package synod.commit;

import java.util.List;
import synod.kernel.NodeId;

/**
 * An input of a commit process. The time of the event is the argument {@code now} of the step.
 *
 * @param <M> the protocol's messages
 */
public sealed interface Event<M> {
    /** A message arrived. */
    record Received<M>(NodeId from, M message) implements Event<M> {}

    /**
     * The deadline of the process has passed.
     *
     * @param coin 64 random bits from the driver; a process has no random source of its own
     */
    record Tick<M>(long coin) implements Event<M> {}

    /**
     * The application has finished its work and asks to commit the transaction.
     *
     * @param participants the participants, each once; empty for a transaction that began with {@link Opened}
     */
    record Begin<M>(TransactionId transaction, List<NodeId> participants) implements Event<M> {}

    /**
     * The application starts a transaction whose participants are not known yet. They join one by one, until {@link Begin}
     * with an empty list or {@link Abandon}. The event goes to the origin of the transaction. Only Paxos Commit supports it.
     */
    record Opened<M>(TransactionId transaction) implements Event<M> {}

    /**
     * The local resource starts to work for a transaction that began with {@link Opened}. The application must not rely on
     * this work before {@link CommitAction.Enlisted}.
     */
    record Joining<M>(TransactionId transaction) implements Event<M> {}

    /** The local resource starts to work for a transaction, and locks data for it. */
    record Joined<M>(TransactionId transaction) implements Event<M> {}

    /**
     * The local resource answers {@link CommitAction.PrepareResource}. Before {@link Vote#YES} it has written its undo and
     * redo data to the journal.
     */
    record Voted<M>(TransactionId transaction, Vote vote) implements Event<M> {}

    /** The resource or the application gives up the transaction. This has no effect after the vote. */
    record Abandon<M>(TransactionId transaction) implements Event<M> {}

    /** The failure detector reports that a process has crashed. Only three-phase commit uses it. */
    record Suspected<M>(NodeId process) implements Event<M> {}

    /** The failure detector reports that a suspected process is running. */
    record Trusted<M>(NodeId process) implements Event<M> {}
}
