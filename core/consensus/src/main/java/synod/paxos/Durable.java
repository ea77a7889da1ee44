package synod.paxos;

import org.jspecify.annotations.Nullable;

/**
 * State that a process needs after a crash (<i>Paxos Made Simple</i>, section 2.5). Each role has one immutable record,
 * and the newest record of each kind is valid. A learner has no durable state: it can ask again.
 */
public sealed interface Durable {
    /**
     * Durable state of an acceptor.
     *
     * @param promised the acceptor accepts no proposal below this ballot
     * @param accepted the accepted proposal with the highest ballot, or null
     */
    record AcceptorState(Ballot promised, @Nullable Proposal accepted) implements Durable {
        /** State of a new acceptor. */
        public static final AcceptorState BLANK = new AcceptorState(Ballot.ZERO, null);

        /** @throws synod.kernel.InvariantViolationException if the accepted ballot is above {@code promised} */
        public AcceptorState {
            if (accepted != null && accepted.ballot().compareTo(promised) > 0) {
                throw PaxosRule.P1A.broken("accepted " + accepted + " but promised only " + promised);
            }
        }
    }

    /**
     * Durable state of a proposer.
     *
     * @param round the highest round that the proposer may have used
     */
    record ProposerState(long round) implements Durable {
        /** State of a new proposer. */
        public static final ProposerState BLANK = new ProposerState(0);
    }
}
