package synod.paxos;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * Message between processes. It may be lost, repeated or late. Safety never depends on its arrival. The phases are those
 * of <i>Paxos Made Simple</i>, section 2.2.
 */
public sealed interface Message {
    /**
     * Phase 1a, proposer to acceptors. Asks for a promise to accept nothing below {@code ballot}, and for the accepted
     * proposal.
     */
    record Prepare(Ballot ballot) implements Message {}

    /**
     * Phase 1b, acceptor to proposer. The acceptor will accept nothing below {@code ballot}.
     *
     * @param accepted the accepted proposal with the highest ballot, or null
     */
    record Promise(Ballot ballot, @Nullable Proposal accepted) implements Message {}

    /** Phase 2a, proposer to acceptors. Asks them to accept the value, after a majority has promised the ballot. */
    record Accept(Ballot ballot, Bytes value) implements Message {}

    /** Phase 2b, acceptor to learners. The acceptor has accepted the value under the ballot. */
    record Accepted(Ballot ballot, Bytes value) implements Message {}

    /**
     * Acceptor to proposer. The acceptor has promised a higher ballot than that of the request. This message is not needed
     * for safety. It lets a proposer skip the rounds that would be refused too.
     *
     * @param ballot the refused ballot
     * @param promised the higher ballot
     */
    record Refused(Ballot ballot, Ballot promised) implements Message {}

    /** Learner to learner. A majority has accepted the value under the ballot. */
    record Chosen(Ballot ballot, Bytes value) implements Message {}

    /** Learner to learners and acceptors. Asks for the chosen value, or for accepted proposals. */
    record Ask() implements Message {}
}
