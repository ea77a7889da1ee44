package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.multipaxos.TestReplica.ballot;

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
}
