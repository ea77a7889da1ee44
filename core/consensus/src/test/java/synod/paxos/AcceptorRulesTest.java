package synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;
import synod.paxos.Durable.AcceptorState;

/** Tests the acceptor's rules, one sentence of <i>Paxos Made Simple</i> per test. */
final class AcceptorRulesTest {
    private static final NodeId PROPOSER = NodeId.of(8);
    private static final NodeId LEARNER = NodeId.of(9);
    private static final Bytes A = Bytes.wrap(new byte[] {0x0a});
    private static final Bytes B = Bytes.wrap(new byte[] {0x0b});

    private final EffectText out = new EffectText();
    private final Acceptor acceptor = new Acceptor(List.of(LEARNER), AcceptorState.BLANK);

    private static Ballot ballot(long round) {
        return new Ballot(round, 8);
    }

    /** P1. */
    @Test
    void acceptsTheFirstProposalItReceives() {
        acceptor.onAccept(PROPOSER, new Message.Accept(ballot(1), A), out);
        assertThat(out.taken()).containsExactly("persist promised 1.8, accepted 0a at 1.8", "n9 <- Accepted 0a at 1.8");
    }

    /** P1a, "only if". */
    @Test
    void refusesBallotsBelowItsPromise() {
        acceptor.onPrepare(PROPOSER, new Message.Prepare(ballot(3)), out);
        out.taken();
        acceptor.onAccept(PROPOSER, new Message.Accept(ballot(2), A), out);
        assertThat(out.taken()).containsExactly("n8 <- Refused 2.8, promised 3.8");
    }

    /** P1a, "if". */
    @Test
    void acceptsThePromisedBallot() {
        acceptor.onPrepare(PROPOSER, new Message.Prepare(ballot(3)), out);
        out.taken();
        acceptor.onAccept(PROPOSER, new Message.Accept(ballot(3), A), out);
        assertThat(out.taken()).containsExactly("persist promised 3.8, accepted 0a at 3.8", "n9 <- Accepted 0a at 3.8");
    }

    /** P1a: an accepted ballot is also a promise. Otherwise, the acceptor could later accept a lower ballot. */
    @Test
    void refusesBallotsBelowItsAcceptedProposal() {
        acceptor.onAccept(PROPOSER, new Message.Accept(ballot(3), A), out);
        out.taken();
        acceptor.onAccept(PROPOSER, new Message.Accept(ballot(2), B), out);
        acceptor.onPrepare(PROPOSER, new Message.Prepare(ballot(2)), out);
        assertThat(out.taken()).containsExactly("n8 <- Refused 2.8, promised 3.8", "n8 <- Refused 2.8, promised 3.8");
    }

    /** P2c depends on this report. */
    @Test
    void reportsTheAcceptedProposalWithTheHighestBallot() {
        acceptor.onAccept(PROPOSER, new Message.Accept(ballot(1), A), out);
        acceptor.onAccept(PROPOSER, new Message.Accept(ballot(2), B), out);
        out.taken();
        acceptor.onPrepare(PROPOSER, new Message.Prepare(ballot(3)), out);
        assertThat(out.taken())
                .containsExactly("persist promised 3.8, accepted 0b at 2.8", "n8 <- Promise 3.8, accepted 0b at 2.8");
    }

    /** DURABLE: {@code send} waits for the records that were persisted before it. */
    @Test
    void persistsItsStateBeforeItAnswers() {
        acceptor.onPrepare(PROPOSER, new Message.Prepare(ballot(1)), out);
        acceptor.onAccept(PROPOSER, new Message.Accept(ballot(1), A), out);
        assertThat(out.taken())
                .containsExactly(
                        "persist promised 1.8, accepted null",
                        "n8 <- Promise 1.8, accepted null",
                        "persist promised 1.8, accepted 0a at 1.8",
                        "n9 <- Accepted 0a at 1.8");
    }

    /** BALLOT, as far as one acceptor can check it. */
    @Test
    void throwsIfOneBallotHasTwoValues() {
        acceptor.onAccept(PROPOSER, new Message.Accept(ballot(1), A), out);
        assertThatThrownBy(() -> acceptor.onAccept(PROPOSER, new Message.Accept(ballot(1), B), out))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("BALLOT");
    }

    /** P1a, checked by the record itself. */
    @Test
    void throwsIfTheAcceptedBallotIsAboveThePromise() {
        assertThatThrownBy(() -> new AcceptorState(ballot(1), new Proposal(ballot(2), A)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("P1a");
    }

    @Test
    void repeatsItsAcceptedProposalForALearner() {
        acceptor.onAsk(LEARNER, new Message.Ask(), out);
        assertThat(out.taken()).containsExactly("note NOTHING_KNOWN Ask");
        acceptor.onAccept(PROPOSER, new Message.Accept(ballot(1), A), out);
        out.taken();
        acceptor.onAsk(LEARNER, new Message.Ask(), out);
        assertThat(out.taken()).containsExactly("n9 <- Accepted 0a at 1.8");
    }
}
