package synod.commit.threephase;

import java.util.List;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/** A message of three-phase commit. */
public sealed interface Message {
    /** Kinds of messages. The position of a kind is its code in the message format: append new kinds. */
    enum Kind {
        PREPARE,
        VOTED,
        PRE_COMMIT,
        PRE_ABORT,
        ACKNOWLEDGED,
        DECIDED,
        INQUIRE,
        STANDING,
        REFUSED,
        ASK
    }

    /** Returns the kind, for switches that must handle every kind. */
    Kind kind();

    /** Returns the transaction of this message. */
    TransactionId transaction();

    /** The coordinator asks a participant for its vote. */
    record Prepare(TransactionId transaction, List<NodeId> members) implements Message {
        @Override
        public Kind kind() {
            return Kind.PREPARE;
        }
    }

    /** A participant answers {@link Prepare}. */
    record Voted(TransactionId transaction, Vote vote) implements Message {
        @Override
        public Kind kind() {
            return Kind.VOTED;
        }
    }

    /**
     * The coordinator announces that all participants voted yes, or a participant that leads the termination starts an
     * attempt to commit.
     */
    record PreCommit(TransactionId transaction, Ballot election) implements Message {
        @Override
        public Kind kind() {
            return Kind.PRE_COMMIT;
        }
    }

    /** A participant that leads the termination starts an attempt to abort. */
    record PreAbort(TransactionId transaction, Ballot election) implements Message {
        @Override
        public Kind kind() {
            return Kind.PRE_ABORT;
        }
    }

    /** A participant answers {@link PreCommit} or {@link PreAbort} with its phase. */
    record Acknowledged(TransactionId transaction, Ballot election, Phase phase) implements Message {
        @Override
        public Kind kind() {
            return Kind.ACKNOWLEDGED;
        }
    }

    /** Announces the outcome to a process that waits or asks. */
    record Decided(TransactionId transaction, Outcome outcome) implements Message {
        @Override
        public Kind kind() {
            return Kind.DECIDED;
        }
    }

    /** A participant that leads the termination asks the others for their phases. */
    record Inquire(TransactionId transaction, List<NodeId> members, Ballot election) implements Message {
        @Override
        public Kind kind() {
            return Kind.INQUIRE;
        }
    }

    /**
     * A participant answers {@link Inquire}.
     *
     * @param lastAttempt the election of the attempt that led to this phase; {@link Ballot#ZERO} for none
     * @param isRecovering true if the sender has restarted since its vote and does not know the outcome
     */
    record Standing(TransactionId transaction, Ballot election, Phase phase, Ballot lastAttempt, boolean isRecovering)
            implements Message {
        @Override
        public Kind kind() {
            return Kind.STANDING;
        }
    }

    /** A participant refuses an election because it has taken part in a later one. */
    record Refused(TransactionId transaction, Ballot election, Ballot lastElected) implements Message {
        @Override
        public Kind kind() {
            return Kind.REFUSED;
        }
    }

    /** A process asks for the outcome. */
    record Ask(TransactionId transaction) implements Message {
        @Override
        public Kind kind() {
            return Kind.ASK;
        }
    }
}
