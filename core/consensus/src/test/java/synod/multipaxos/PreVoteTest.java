package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.multipaxos.TestReplica.ballot;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.paxos.Ballot;

final class PreVoteTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheHighestOfCrossingPreVotesLeadsToAnElection(boolean isOutbid) {
        TestReplica replica = TestReplica.voter();
        replica.receive(2, new Message.Refused(replica.beginPreVote(), ballot(5, 2)));
        Ballot own = replica.beginPreVote();

        assertThat(TestReplica.messages(
                        Message.PreVoteReply.class, replica.receive(2, new Message.PreVote(ballot(5, 2), 0))))
                .hasSize(1);
        if (isOutbid) {
            replica.receive(3, new Message.PreVote(ballot(9, 3), 0));
        }
        replica.receive(2, new Message.PreVoteReply(own, 0));

        assertThat(replica.notes().contains(new ConsensusNote.Campaigning(own))).isEqualTo(!isOutbid);
    }

    @Test
    void rivalIsAskedUntilItAgrees() {
        TestReplica replica = TestReplica.voter();
        Ballot own = getQuorumWithoutRival(replica);

        replica.at(replica.now + replica.settings.retransmitNanos());
        assertThat(TestReplica.messages(Message.PreVote.class, replica.tick())).hasSize(1);
        replica.receive(2, new Message.PreVoteReply(own, 0));

        assertThat(replica.notes()).contains(new ConsensusNote.Campaigning(own));
    }

    @Test
    void rivalThatIsAlreadyACandidateGetsThePromise() {
        TestReplica replica = TestReplica.voter();
        Ballot own = getQuorumWithoutRival(replica);

        assertThat(TestReplica.messages(
                        Message.Promise.class, replica.receive(2, new Message.Prepare(ballot(5, 2), 1, Ballot.ZERO))))
                .hasSize(1);
        replica.at(replica.now + replica.settings.electionTimeoutNanos()).tick();

        assertThat(replica.notes()).doesNotContain(new ConsensusNote.Campaigning(own));
    }

    @Test
    void rivalThatOnlyAsksDelaysTheElectionByOneTimeout() {
        TestReplica replica = TestReplica.voter();
        Ballot own = getQuorumWithoutRival(replica);
        long end = replica.now + replica.settings.electionTimeoutNanos();

        replica.at(end - 1).receive(2, new Message.PreVote(ballot(5, 2), 0));
        assertThat(replica.core.deadline()).isLessThanOrEqualTo(end);
        replica.at(end).tick();

        assertThat(replica.notes()).contains(new ConsensusNote.Campaigning(own));
    }

    @Test
    void candidateAgreesToNoPreVoteWhileItsPromiseWaitsForTheDisk() {
        TestReplica replica = TestReplica.voter();
        replica.campaign();

        assertThat(TestReplica.messages(
                        Message.PreVoteReply.class, replica.receive(3, new Message.PreVote(ballot(9, 3), 0))))
                .isEmpty();
    }

    /** Voter 2 asks for a lower ballot, and voter 3 agrees to the returned one. */
    private static Ballot getQuorumWithoutRival(TestReplica replica) {
        replica.receive(2, new Message.Refused(replica.beginPreVote(), ballot(5, 2)));
        Ballot own = replica.beginPreVote();
        replica.receive(2, new Message.PreVote(ballot(5, 2), 0));
        replica.receive(3, new Message.PreVoteReply(own, 0));
        assertThat(replica.notes()).doesNotContain(new ConsensusNote.Campaigning(own));
        return own;
    }
}
