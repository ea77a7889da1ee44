package synod.commit.paxos;

import java.util.List;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/** A message of Paxos Commit. The field {@code members} always lists all participants of the transaction. */
public sealed interface Message {
    /** Returns the transaction of this message. */
    TransactionId transaction();

    /** The first participant has voted yes, and asks the leader to ask the others. */
    record Request(TransactionId transaction, List<NodeId> members) implements Message {}

    /** The leader asks a participant to vote. */
    record Prepare(TransactionId transaction, List<NodeId> members) implements Message {}

    /** A participant reports to the leader that it votes no and has proposed nothing. */
    record Declined(TransactionId transaction) implements Message {}

    /** Phase 1a for all instances, from a leader to an acceptor. */
    record Lead(TransactionId transaction, List<NodeId> members, Ballot ballot) implements Message {}

    /** Phase 1b for all instances. The acceptor accepts nothing below {@code ballot} from now on. */
    record Promise(TransactionId transaction, Ballot ballot, List<Held> accepted) implements Message {}

    /** An acceptor refuses {@code ballot} because it has promised a higher one. */
    record Refused(TransactionId transaction, Ballot ballot, Ballot promised) implements Message {}

    /** Phase 2a: a participant proposes for its own instance in ballot 0, a leader for all instances. */
    record Accept(TransactionId transaction, List<NodeId> members, List<Held> proposals) implements Message {}

    /** Phase 2b for all instances. */
    record Accepted(TransactionId transaction, List<NodeId> members, List<Held> accepted) implements Message {}

    /** Announces the outcome to a participant. */
    record Decided(TransactionId transaction, Outcome outcome) implements Message {}

    /** A participant confirms that the outcome is durable on its disk. */
    record Acknowledged(TransactionId transaction, Outcome outcome) implements Message {}

    /** A participant in doubt asks the leader or an acceptor to find the outcome and to report it. */
    record Ask(TransactionId transaction, List<NodeId> members) implements Message {}

    /**
     * All participants have acknowledged. A leader sends this to the acceptors, and an acceptor to a later leader.
     */
    record Forget(TransactionId transaction) implements Message {}

    /** A participant asks the registrar to add it to an open transaction. */
    record Join(TransactionId transaction) implements Message {}

    /**
     * The registrar answers {@link Join}.
     *
     * @param isIn false if the list of participants is already final without the receiver
     */
    record Counted(TransactionId transaction, boolean isIn) implements Message {}

    /**
     * A proposed or accepted value of one instance.
     *
     * @param member the participant of the instance
     * @param ballot the ballot of the proposal
     * @param isPrepared the value: true for <i>prepared</i>, false for <i>aborted</i>
     */
    record Held(NodeId member, Ballot ballot, boolean isPrepared) {}
}
