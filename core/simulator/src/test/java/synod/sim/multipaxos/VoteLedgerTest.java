package synod.sim.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.Value;
import synod.paxos.Ballot;
import synod.replica.wire.peer.ValueCodec;

/** Tests that the checkers find each violation. */
final class VoteLedgerTest {
    private static final Bytes A = ValueCodec.encode(new Value.Command(Bytes.wrap(new byte[] {1})));
    private static final Bytes B = ValueCodec.encode(new Value.Command(Bytes.wrap(new byte[] {2})));

    private final VoteLedger ledger = new VoteLedger(3, Membership.ofVoters(1, 2, 3));

    private static Ballot ballot(long round) {
        return new Ballot(round, (int) round);
    }

    private void chooseA() {
        ledger.accepted(1, 1, ballot(1), A, true);
        ledger.accepted(2, 1, ballot(1), A, true);
    }

    @Test
    void aMajorityUnderOneBallotChooses() {
        ledger.accepted(1, 1, ballot(1), A, true);
        ledger.accepted(2, 1, ballot(2), A, true);
        assertThat(ledger.chosenUpTo()).isZero();
        ledger.accepted(3, 1, ballot(2), A, true);
        assertThat(ledger.chosenUpTo()).isEqualTo(1);
    }

    @Test
    void findsTwoValuesUnderOneBallot() {
        ledger.accepted(1, 1, ballot(1), A, true);
        assertThatThrownBy(() -> ledger.accepted(2, 1, ballot(1), B, true)).hasMessageStartingWith("BALLOT");
    }

    @Test
    void findsAnotherValueAboveAChosenOne() {
        chooseA();
        assertThatThrownBy(() -> ledger.accepted(3, 1, ballot(2), B, true)).hasMessageStartingWith("P2a");
    }

    /** The higher vote comes first, and then the lower ballot is chosen. */
    @Test
    void findsAnotherValueAboveOneThatIsChosenLater() {
        ledger.accepted(3, 1, ballot(2), B, true);
        ledger.accepted(1, 1, ballot(1), A, true);
        assertThatThrownBy(() -> ledger.accepted(2, 1, ballot(1), A, true)).hasMessageStartingWith("P2a");
    }

    @Test
    void findsARevokedPromise() {
        ledger.promised(1, ballot(2));
        assertThatThrownBy(() -> ledger.promised(1, ballot(1))).hasMessageStartingWith("P1a");
    }

    @Test
    void findsAPromiseThatIsSentBeforeItIsDurable() {
        ledger.promised(1, ballot(1));
        assertThatThrownBy(() -> ledger.onPromiseSent(1, ballot(2))).hasMessageStartingWith("DURABLE");
    }

    @Test
    void findsAVoteThatIsSentBeforeItIsDurable() {
        ledger.accepted(1, 1, ballot(1), A, true);
        assertThatThrownBy(() -> ledger.onAcceptedSent(1, ballot(1), 1, 2)).hasMessageStartingWith("DURABLE");
        assertThatThrownBy(() -> ledger.onAcceptedSent(1, ballot(2), 1, 1)).hasMessageStartingWith("DURABLE");
    }

    @Test
    void findsAnAppliedSlotThatIsNotChosen() {
        chooseA();
        ledger.applied(3, 1);
        assertThatThrownBy(() -> ledger.applied(3, 2)).hasMessageStartingWith("S3");
    }

    @Test
    void findsABallotUsedTwice() {
        ledger.elected(1, ballot(1));
        assertThatThrownBy(() -> ledger.elected(1, ballot(1))).hasMessageStartingWith("BALLOT");
        assertThatThrownBy(() -> ledger.elected(3, ballot(2))).hasMessageStartingWith("BALLOT");
    }

    @Test
    void findsAVoteThatIsMissingAfterARestart() {
        chooseA();
        assertThatThrownBy(() -> ledger.restored(1, new VoteLedger.Restored(0), false))
                .hasMessageStartingWith("DURABLE");
    }

    @Test
    void findsAPromiseThatIsMissingAfterARestart() {
        ledger.promised(1, ballot(3));
        assertThatThrownBy(() -> ledger.restored(1, new VoteLedger.Restored(0), false))
                .hasMessageStartingWith("DURABLE");
    }

    @Test
    void aSnapshotReplacesTheVotesBelowIt() {
        chooseA();
        ledger.snapshot(1, 1);
        ledger.restored(1, new VoteLedger.Restored(1), false);
        assertThatThrownBy(() -> ledger.snapshot(1, 2)).hasMessageContaining("snapshot");
    }

    /** A vote still counts after its voter lost its disk, together with votes that do not know the new generation. */
    @Test
    void aVoteCountsAfterItsDiskIsLost() {
        ledger.accepted(1, 1, ballot(1), A, true);
        ledger.restored(1, new VoteLedger.Restored(0), true);
        ledger.accepted(2, 1, ballot(1), A, true);
        assertThat(ledger.chosenUpTo()).isEqualTo(1);
    }

    @Test
    void aVoteOfAnOldGenerationDoesNotCountWithOneThatKnowsTheNewGeneration() {
        NodeNumbers newGeneration = NodeNumbers.NONE.with(NodeId.of(1), 1);
        ledger.accepted(1, 1, ballot(1), A, true);
        ledger.restored(1, new VoteLedger.Restored(0), true);
        ledger.identified(2, newGeneration);
        ledger.accepted(2, 1, ballot(1), A, true);
        assertThat(ledger.chosenUpTo()).isZero();
        ledger.identified(1, newGeneration);
        ledger.accepted(1, 1, ballot(1), A, true);
        assertThat(ledger.chosenUpTo()).isEqualTo(1);
    }

    @Test
    void twoVotesOfOneVoterAreNoMajority() {
        ledger.accepted(1, 1, ballot(1), A, true);
        ledger.identified(1, NodeNumbers.NONE.with(NodeId.of(1), 1));
        ledger.accepted(1, 1, ballot(1), A, true);
        assertThat(ledger.chosenUpTo()).isZero();
    }

    @Test
    void aLearntValueImpliesAPromiseAfterARestart() {
        ledger.accepted(1, 1, ballot(3), A, true);
        ledger.onPromiseSent(1, ballot(3));
        assertThatThrownBy(() -> ledger.onPromiseSent(1, ballot(4))).hasMessageStartingWith("DURABLE");
    }

    @Test
    void findsDifferentStatesAfterTheSameSlot() {
        DigestChecker digests = new DigestChecker();
        digests.applied(1, 5, 5, 77);
        digests.applied(2, 5, 5, 77);
        assertThatThrownBy(() -> digests.applied(3, 5, 5, 78)).isInstanceOf(LogViolationException.class);
        assertThatThrownBy(() -> digests.applied(3, 5, 6, 77)).isInstanceOf(LogViolationException.class);
    }
}
