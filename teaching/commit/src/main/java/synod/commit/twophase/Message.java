package synod.commit.twophase;

import java.util.List;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.kernel.NodeId;

/** A message of two-phase commit. */
public sealed interface Message {
    /** Returns the transaction of this message. */
    TransactionId transaction();

    /**
     * A participant asks the coordinator to begin the commit.
     *
     * @param members all participants, including the sender
     * @param hasVoted true if the request also is the sender's yes vote
     */
    record Request(TransactionId transaction, List<NodeId> members, boolean hasVoted) implements Message {}

    /**
     * The coordinator asks a participant for its vote.
     *
     * @param members all participants; a participant in doubt may ask them for the outcome
     */
    record Prepare(TransactionId transaction, List<NodeId> members) implements Message {}

    /** The coordinator asks the only participant to decide and to report the outcome. */
    record CommitOnePhase(TransactionId transaction) implements Message {}

    /** A participant answers {@link Prepare}. */
    record Voted(TransactionId transaction, Vote vote) implements Message {}

    /** Announces the outcome to a participant that waits or asks. */
    record Decided(TransactionId transaction, Outcome outcome) implements Message {}

    /**
     * The coordinator answers {@link Ask} and has no record of the transaction. Unlike {@link Decided}, this is no proof for
     * a participant that knows an outcome: the record may be missing because all participants have acknowledged.
     */
    record Presumed(TransactionId transaction, Outcome outcome) implements Message {}

    /** A participant confirms that the outcome is durable on its disk. */
    record Acknowledged(TransactionId transaction) implements Message {}

    /** A participant in doubt asks the coordinator or another participant for the outcome. */
    record Ask(TransactionId transaction) implements Message {}

    /**
     * A participant answers {@link Ask} and does not know the outcome.
     *
     * @param isPrepared true if the sender has voted yes too
     */
    record NoIdea(TransactionId transaction, boolean isPrepared) implements Message {}
}
