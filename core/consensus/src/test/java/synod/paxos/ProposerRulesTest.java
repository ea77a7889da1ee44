package synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;
import synod.paxos.Durable.ProposerState;

/** Tests the proposer's rules, one sentence of <i>Paxos Made Simple</i> per test. */
final class ProposerRulesTest {
    private static final NodeId SELF = NodeId.of(8);
    private static final NodeId N1 = NodeId.of(1);
    private static final NodeId N2 = NodeId.of(2);
    private static final NodeId N3 = NodeId.of(3);
    private static final Bytes A = Bytes.wrap(new byte[] {0x0a});
    private static final Bytes B = Bytes.wrap(new byte[] {0x0b});
    private static final Bytes C = Bytes.wrap(new byte[] {0x0c});
    private static final long RETRY = 100;

    private final EffectText out = new EffectText();
    private Proposer proposer = restored(0);

    private static Proposer restored(long round) {
        return new Proposer(SELF, List.of(N1, N2, N3), RETRY, new ProposerState(round));
    }

    private static Ballot ballot(long round) {
        return new Ballot(round, SELF.value());
    }

    private static Message.Promise promise(long round) {
        return new Message.Promise(ballot(round), null);
    }

    private static Message.Promise promise(long round, Ballot accepted, Bytes value) {
        return new Message.Promise(ballot(round), new Proposal(accepted, value));
    }

    /** BALLOT: the round is durable before the proposer sends it. */
    @Test
    void persistsItsRoundBeforeItSendsPrepareRequests() {
        proposer.onPropose(0, A, out);
        assertThat(out.taken())
                .containsExactly(
                        "persist round 1",
                        "note RoundStarted[ballot=1.8]",
                        "n1 <- Prepare 1.8",
                        "n2 <- Prepare 1.8",
                        "n3 <- Prepare 1.8");
    }

    @Test
    void usesAHigherRoundAfterARestart() {
        proposer = restored(7);
        proposer.onPropose(0, A, out);
        assertThat(out.taken()).contains("persist round 8", "n1 <- Prepare 8.8").doesNotContain("n1 <- Prepare 7.8");
    }

    @Test
    void proposesAfterAMajorityHasPromised() {
        proposer.onPropose(0, A, out);
        out.taken();
        proposer.onPromise(N1, promise(1), out);
        assertThat(out.taken()).isEmpty();
        proposer.onPromise(N2, promise(1), out);
        assertThat(out.taken())
                .containsExactly("n1 <- Accept 0a at 1.8", "n2 <- Accept 0a at 1.8", "n3 <- Accept 0a at 1.8");
    }

    /** A repeated message is not a second promise. */
    @Test
    void countsEachAcceptorOnce() {
        proposer.onPropose(0, A, out);
        out.taken();
        proposer.onPromise(N1, promise(1), out);
        proposer.onPromise(N1, promise(1), out);
        assertThat(out.taken()).containsExactly("note DUPLICATE Promise");
    }

    /** P2c. */
    @Test
    void proposesTheReportedValueWithTheHighestBallot() {
        proposer = restored(4);
        proposer.onPropose(0, A, out);
        out.taken();
        proposer.onPromise(N1, promise(5, new Ballot(2, 9), B), out);
        proposer.onPromise(N3, promise(5, new Ballot(3, 7), C), out);
        assertThat(out.taken())
                .containsExactly(
                        "note Adopted[ballot=5.8, reported=0c at 3.7]",
                        "n1 <- Accept 0c at 5.8",
                        "n2 <- Accept 0c at 5.8",
                        "n3 <- Accept 0c at 5.8");
    }

    /** P2c: one report is enough. */
    @Test
    void proposesAValueThatOneAcceptorReported() {
        proposer = restored(4);
        proposer.onPropose(0, A, out);
        out.taken();
        proposer.onPromise(N1, promise(5), out);
        proposer.onPromise(N3, promise(5, new Ballot(3, 7), C), out);
        assertThat(out.taken()).contains("n2 <- Accept 0c at 5.8");
    }

    /** BALLOT: a promise that arrives during phase 2 has no effect. */
    @Test
    void doesNotProposeTwiceUnderOneBallot() {
        proposer.onPropose(0, A, out);
        proposer.onPromise(N1, promise(1), out);
        proposer.onPromise(N2, promise(1), out);
        out.taken();
        proposer.onPromise(N3, promise(1), out);
        assertThat(out.taken()).containsExactly("note MAJORITY_REACHED Promise");
    }

    @Test
    void ignoresPromisesOfAnEarlierRound() {
        proposer.onPropose(0, A, out);
        proposer.onTick(RETRY, 0, out);
        out.taken();
        proposer.onPromise(N1, promise(1), out);
        assertThat(out.taken()).containsExactly("note OLD_BALLOT Promise");
    }

    /** A refusal only raises the next round. */
    @Test
    void usesARoundAboveTheRefusingPromise() {
        proposer.onPropose(0, A, out);
        out.taken();
        proposer.onRefused(new Message.Refused(ballot(1), new Ballot(41, 9)), out);
        assertThat(out.taken()).containsExactly("note Preempted[ballot=1.8, by=41.9]");
        proposer.onTick(RETRY, 0, out);
        assertThat(out.taken()).contains("persist round 42", "n1 <- Prepare 42.8");
    }

    /** Liveness: the pause is one to two times the retry time. */
    @Test
    void waitsARandomTimeBetweenRounds() {
        proposer.onPropose(0, A, out);
        assertThat(proposer.deadline()).isEqualTo(RETRY);
        proposer.onTick(RETRY - 1, 5, out);
        assertThat(proposer.deadline()).isEqualTo(RETRY);
        proposer.onTick(RETRY, 70, out);
        assertThat(proposer.deadline()).isEqualTo(RETRY + RETRY + 70);
        proposer.onTick(RETRY + RETRY + 70, -1, out);
        assertThat(proposer.deadline()).isBetween(3 * RETRY + 70, 4 * RETRY + 70);
    }

    @Test
    void hasNoDeadlineWhenAValueIsChosen() {
        proposer.onPropose(0, A, out);
        proposer.onChosen();
        assertThat(proposer.deadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void declinesASecondValue() {
        proposer.onPropose(0, A, out);
        out.taken();
        proposer.onPropose(0, B, out);
        assertThat(out.taken()).containsExactly("note Declined[value=0b, reason=ALREADY_PROPOSING]");
    }

    /** BALLOT: no acceptor can have accepted a proposal that was not sent yet. */
    @Test
    void throwsIfItsBallotWasUsedBefore() {
        proposer.onPropose(0, A, out);
        assertThatThrownBy(() -> proposer.onPromise(N1, promise(1, ballot(1), B), out))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("BALLOT");
    }
}
