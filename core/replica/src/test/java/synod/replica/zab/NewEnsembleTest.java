package synod.replica.zab;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.zab.ElectionVote;
import synod.zab.Message;
import synod.zab.ServerState;

/** Tests that a voter without data takes part in elections only if no other voter has data. */
class NewEnsembleTest {
    private static final long PATIENCE = 100;

    private final NewEnsemble ensemble = new NewEnsemble(Membership.ofVoters(1, 2, 3), NodeId.of(1), PATIENCE);

    private void vote(int from, ServerState state, long zxid, long epoch) {
        ensemble.onVote(NodeId.of(from), new Message.Notification(state, new ElectionVote(from, zxid, 1, epoch)));
    }

    @Test
    void allVotersMustBeEmpty() {
        assertThat(ensemble.isConfirmed()).isFalse();
        vote(2, ServerState.LOOKING, 0, 0);
        assertThat(ensemble.isConfirmed()).isFalse();
        vote(3, ServerState.LOOKING, -1, 0);
        assertThat(ensemble.isConfirmed()).isTrue();
    }

    @Test
    void voterWithDataOrALeaderIsNotEmpty() {
        vote(2, ServerState.LOOKING, 0, 0);
        vote(3, ServerState.LOOKING, 0x1_0000_0001L, 1);
        assertThat(ensemble.isConfirmed()).isFalse();
        vote(3, ServerState.FOLLOWING, 0, 0);
        assertThat(ensemble.isConfirmed()).isFalse();
        vote(3, ServerState.LOOKING, 0, 0);
        assertThat(ensemble.isConfirmed()).isTrue();
        vote(2, ServerState.LEADING, 0, 0);
        assertThat(ensemble.isConfirmed()).isFalse();
    }

    @Test
    void epochWithoutATransactionIsEmptyUnlessTheHistoryIsLost() {
        vote(2, ServerState.LOOKING, 0, 1);
        vote(3, ServerState.LOOKING, -1, 1);
        assertThat(ensemble.isConfirmed()).isFalse();
        vote(3, ServerState.LOOKING, -1, 0);
        assertThat(ensemble.isConfirmed()).isTrue();
    }

    @Test
    void firstElectionWaitsUntilAllVotersHaveAHistory() {
        vote(2, ServerState.LOOKING, 0, 0);
        assertThat(ensemble.mayElect(0)).isFalse();
        ElectionVote unstored = NewEnsemble.announce(new ElectionVote(3, -1, 1, 0));
        vote(3, ServerState.LOOKING, unstored.zxid(), unstored.peerEpoch());
        assertThat(ensemble.isConfirmed()).isTrue();
        assertThat(ensemble.mayElect(0)).isFalse();
        vote(3, ServerState.LOOKING, 0, 0);
        assertThat(ensemble.mayElect(0)).isTrue();
    }

    @Test
    void waitForASilentVoterEnds() {
        vote(2, ServerState.LOOKING, 0, 0);
        assertThat(ensemble.mayElect(7)).isFalse();
        assertThat(ensemble.mayElect(6 + PATIENCE)).isFalse();
        assertThat(ensemble.mayElect(7 + PATIENCE)).isTrue();
    }

    @Test
    void firstElectionDoesNotWaitForAVoterThatNeedsALeader() {
        vote(2, ServerState.LOOKING, 0, 0);
        vote(3, ServerState.LOOKING, -1, 0);
        assertThat(ensemble.mayElect(0)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"LOOKING, 0, 1", "LOOKING, -1, 1", "LOOKING, 4294967297, 1", "FOLLOWING, 0, 0", "LEADING, 0, 0"})
    void oneVoterCanShowThatTheFirstElectionHasBegun(ServerState state, long zxid, long epoch) {
        vote(2, state, zxid, epoch);
        assertThat(ensemble.mayElect(0)).isTrue();
    }

    @Test
    void singleVoterIsNew() {
        assertThat(new NewEnsemble(Membership.ofVoters(1), NodeId.of(1), PATIENCE).isConfirmed())
                .isTrue();
    }
}
