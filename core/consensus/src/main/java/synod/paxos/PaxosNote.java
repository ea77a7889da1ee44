package synod.paxos;

import synod.kernel.Bytes;
import synod.kernel.Note;

/** Report of a {@link PaxosProcess} about a decision that sends no message. */
public sealed interface PaxosNote extends Note {
    /** A message had no effect. */
    record Ignored(Message message, Reason reason) implements PaxosNote {}

    /** The process does not propose this value of a client. */
    record Declined(Bytes value, Reason reason) implements PaxosNote {}

    /** A proposer started a round with this ballot. */
    record RoundStarted(Ballot ballot) implements PaxosNote {}

    /** An acceptor refused the proposer's ballot because it has promised a higher one. */
    record Preempted(Ballot ballot, Ballot by) implements PaxosNote {}

    /** A proposer proposes the reported value instead of its own, because that value may already be chosen. */
    record Adopted(Ballot ballot, Proposal reported) implements PaxosNote {}

    /** Reason to ignore a message or to decline a value. */
    enum Reason {
        /** The receiver has moved on to a higher ballot. */
        OLD_BALLOT,
        /** The same message was handled before. */
        DUPLICATE,
        /** A majority has already answered. */
        MAJORITY_REACHED,
        /** The chosen value is already known. */
        ALREADY_LEARNT,
        /** The receiver does not have the role that this message is for. */
        RECEIVER_LACKS_ROLE,
        /** The sender does not have the role that sends this message. */
        SENDER_LACKS_ROLE,
        /** The proposer already proposes another value, and single-decree Paxos chooses only one. */
        ALREADY_PROPOSING,
        /** The receiver has no proposal to answer with. */
        NOTHING_KNOWN
    }
}
