package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.multipaxos.NodeNumbers.NONE;
import static synod.multipaxos.TestReplica.ballot;
import static synod.multipaxos.TestReplica.command;
import static synod.multipaxos.TestReplica.messages;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/** A follower counts the vote of its leader, and confirms that leader for its reads. */
final class CountingTest {
    private static final Ballot OF_TWO = ballot(1, 2);
    private static final NodeId TWO = NodeId.of(2);
    private static final Message.Accepted VOTE = new Message.Accepted(OF_TWO, 1, 1, NONE);

    private TestReplica replica = TestReplica.voter();
    private long startId;
    private long roundTripNanos = TestReplica.MILLISECOND;

    private void follow() {
        replica.core.inform(Notice.Allowed.ASKER_VOTES);
        startId = answerTo(new Message.LeaderVote(VOTE, 0, 0)).startId();
        replica.receive(2, new Message.Accept(OF_TWO, 1, List.of(command("a")), 0));
    }

    private Message.Withdrawn answerTo(Message message) {
        return messages(Message.Withdrawn.class, replica.receive(2, message)).getFirst();
    }

    @Test
    void followerNeedsBothDurableVotes() {
        follow();
        replica.receive(2, new Message.LeaderVote(VOTE, 0, startId));
        assertThat(replica.core.chosenUpTo()).isZero();
        replica.receive(1, VOTE);
        assertThat(replica.core.chosenUpTo()).isOne();
        assertThat(answerTo(new Message.Withdraw(OF_TWO, 1)).learntUpTo()).isOne();
    }

    @Test
    void voteForAnotherStartDoesNotCount() {
        follow();
        replica.receive(1, VOTE);
        replica.receive(2, new Message.LeaderVote(VOTE, 0, startId + 2));
        assertThat(replica.core.chosenUpTo()).isZero();
    }

    @Test
    void withdrawnVoteDoesNotCountEvenIfItArrivesAgain() {
        follow();
        replica.receive(2, new Message.LeaderVote(VOTE, 0, startId));
        assertThat(answerTo(new Message.Withdraw(OF_TWO, 1)).learntUpTo()).isZero();
        replica.receive(1, VOTE);
        replica.receive(2, new Message.LeaderVote(VOTE, 0, startId));
        assertThat(replica.core.chosenUpTo()).isZero();

        replica.receive(2, new Message.LeaderVote(VOTE, 1, startId));
        assertThat(replica.core.chosenUpTo()).isOne();
    }

    @Test
    void voteOfALostDiskDoesNotCount() {
        follow();
        replica.receive(1, VOTE);
        replica.receive(2, new Message.NewGeneration(1));
        replica.receive(2, new Message.LeaderVote(VOTE, 0, startId));
        assertThat(replica.core.chosenUpTo()).isZero();
    }

    @Test
    void restartedFollowerMayHaveLearntItsWholeJournal() {
        replica = TestReplica.voter(TestReplica.accepted(OF_TWO, 1, command("a")));
        assertThat(answerTo(new Message.Withdraw(OF_TWO, 1)).learntUpTo()).isOne();
        assertThat(answerTo(new Message.Withdraw(ballot(2, 2), 1)).learntUpTo()).isZero();
    }

    @Test
    void restartedFollowerHasLearntNoValueOfAnEarlierBallot() {
        replica = TestReplica.voter(
                TestReplica.accepted(ballot(1, 1), 2, command("old")), TestReplica.accepted(OF_TWO, 1, command("a")));
        assertThat(answerTo(new Message.Withdraw(OF_TWO, 1)).learntUpTo()).isOne();
    }

    /** After the loss of its disk, it gets the slots of its earlier start in this way. */
    @Test
    void followerAlsoReportsSlotsFromAPeer() {
        replica.receive(3, new Message.Learned(1, List.of(TestReplica.entry(1, OF_TWO, command("a"))), 1, 1));
        assertThat(answerTo(new Message.Withdraw(OF_TWO, 1)).learntUpTo()).isOne();
    }

    @Test
    void followerConfirmsNoLeaderAfterAHigherPromise() {
        follow();
        assertThat(replica.core.askerVote()).isEqualTo(new AskerVote(OF_TWO, NONE, null));
        replica.receive(3, new Message.Prepare(ballot(2, 3), 1, Ballot.ZERO));
        assertThat(replica.core.askerVote()).isNull();
    }

    /** Returns the ballot of a leader that both followers have answered. */
    private Ballot lead() {
        Ballot ballot = replica.establish();
        replica.core.inform(Notice.Allowed.SHORT_LEASES);
        replica.now += roundTripNanos;
        replica.receive(2, new Message.HeartbeatAck(ballot, 1, 1, NONE));
        replica.receive(3, new Message.HeartbeatAck(ballot, 1, 1, NONE));
        return ballot;
    }

    private List<Message.LeaderVote> votesFor(Ballot ballot, long slot, boolean isOrdinary) {
        replica.step(new Event.Propose(command("a").bytes(), false, isOrdinary));
        return messages(Message.LeaderVote.class, replica.acceptedBy(1, ballot, slot, slot));
    }

    private List<ConsensusNote.ReadReady> answers() {
        return TestReplica.only(ConsensusNote.ReadReady.class, List.copyOf(replica.notes()));
    }

    private List<ConsensusNote.ReadReady> ask(NodeId asker, AskerVote vote) {
        replica.step(new Event.ReadIndex(7, false, false, asker, vote));
        return answers();
    }

    @Test
    void leaderVotesOnlyForOrdinaryCommands() {
        Ballot ballot = lead();
        assertThat(votesFor(ballot, 2, false)).isEmpty();
        assertThat(votesFor(ballot, 3, true))
                .extracting(Message.LeaderVote::vote)
                .containsOnly(new Message.Accepted(ballot, 3, 3, NONE));
    }

    @Test
    void leaderSendsNoVoteWhileAVoterIsAbsent() {
        Ballot ballot = lead();
        replica.step(new Event.LinkDown(NodeId.of(3)));
        assertThat(votesFor(ballot, 2, true)).isEmpty();
    }

    @Test
    void leaderSendsNoVoteOverVeryShortLinks() {
        roundTripNanos /= 10;
        assertThat(votesFor(lead(), 2, true)).isEmpty();
    }

    @Test
    void positionFallsOnlyWhenAllFollowersHaveAnswered() {
        Ballot ballot = lead();
        votesFor(ballot, 2, true);
        assertThat(ask(TWO, new AskerVote(ballot, NONE, null))).containsExactly(new ConsensusNote.ReadReady(7, 2, TWO));

        replica.now += replica.settings.retransmitNanos();
        assertThat(messages(Message.Withdraw.class, replica.tick())).hasSize(2);
        replica.receive(2, new Message.Withdrawn(ballot, 1, 0, 5, NONE));
        replica.receive(3, new Message.Withdrawn(ballot, 0, 0, 9, NONE));
        assertThat(answers()).isEmpty();
        replica.receive(3, new Message.Withdrawn(ballot, 1, 0, 9, NONE));
        assertThat(answers()).containsExactly(new ConsensusNote.ReadReady(7, 1, TWO));
    }

    @Test
    void leaderFetchesASlotWhoseVoteIsLost() {
        Ballot ballot = lead();
        votesFor(ballot, 2, true);
        replica.receive(2, new Message.HeartbeatAck(ballot, 2, 2, NONE));
        assertThat(messages(Message.LearnRequest.class, replica.tick()))
                .containsExactly(new Message.LearnRequest(2, 2));
    }

    @Test
    void onlyTheCurrentVoteOfAVoterConfirmsTheLeader() {
        Ballot ballot = lead();
        assertThat(ask(TWO, new AskerVote(Ballot.ZERO, NONE, null))).isEmpty();
        assertThat(ask(TWO, new AskerVote(ballot, NONE, OF_TWO))).isEmpty();
        assertThat(ask(NodeId.of(4), new AskerVote(ballot, NONE, null))).isEmpty();
        assertThat(ask(TWO, new AskerVote(ballot, NONE.with(NodeId.of(1), 1), null)))
                .isEmpty();
        replica.receive(2, new Message.NewGeneration(1));
        assertThat(ask(TWO, new AskerVote(ballot, NONE, null))).isEmpty();
        assertThat(ask(TWO, new AskerVote(ballot, NONE.with(TWO, 1), null))).hasSize(1);
    }
}
