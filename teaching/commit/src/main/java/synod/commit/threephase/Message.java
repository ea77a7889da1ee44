package synod.commit.threephase;

import java.util.List;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/** A message of three-phase commit. */
public sealed interface Message {
    /** Returns the transaction of this message. */
    TransactionId transaction();

    /** The coordinator asks a participant for its vote. */
    record Prepare(TransactionId transaction, List<NodeId> members) implements Message {}

    /** A participant answers {@link Prepare}. */
    record Voted(TransactionId transaction, Vote vote) implements Message {}

    /**
     * The coordinator announces that all participants voted yes, or a participant that leads the termination starts an
     * attempt to commit.
     */
    record PreCommit(TransactionId transaction, Ballot election) implements Message {}

    /** A participant that leads the termination starts an attempt to abort. */
    record PreAbort(TransactionId transaction, Ballot election) implements Message {}

    /** A participant answers {@link PreCommit} or {@link PreAbort} with its phase. */
    record Acknowledged(TransactionId transaction, Ballot election, Phase phase) implements Message {}

    /** Announces the outcome to a process that waits or asks. */
    record Decided(TransactionId transaction, Outcome outcome) implements Message {}

    /** A participant that leads the termination asks the others for their phases. */
    record Inquire(TransactionId transaction, List<NodeId> members, Ballot election) implements Message {}

    /**
     * A participant answers {@link Inquire}.
     *
     * @param lastAttempt the election of the attempt that led to this phase; {@link Ballot#ZERO} for none
     * @param isRecovering true if the sender has restarted since its vote and does not know the outcome
     */
    record Standing(TransactionId transaction, Ballot election, Phase phase, Ballot lastAttempt, boolean isRecovering)
            implements Message {}

    /** A participant refuses an election because it has taken part in a later one. */
    record Refused(TransactionId transaction, Ballot election, Ballot lastElected) implements Message {}

    /** A process asks for the outcome. */
    record Ask(TransactionId transaction) implements Message {}
}
