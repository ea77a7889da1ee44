package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.multipaxos.TestReplica.ballot;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.NodeId;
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
    void voterPrefersTheHigherOfTwoPreVotesOnceForOneTimeout() {
        TestReplica replica = TestReplica.voter();
        long end = replica.now + replica.settings.electionTimeoutNanos();
        assertThat(agrees(replica, 3)).isTrue();
        assertThat(agrees(replica.at(end - 1), 3)).isTrue();
        assertThat(agrees(replica, 2)).isFalse();
        assertThat(agrees(replica.at(end), 3)).isTrue();
        assertThat(agrees(replica, 2)).isTrue();
    }

    @Test
    void voterDoesNotWaitForALowerPreVoteOrForABrokenLink() {
        TestReplica replica = TestReplica.voter();
        assertThat(agrees(replica, 2)).isTrue();
        assertThat(agrees(replica, 3)).isTrue();
        replica.step(new Event.LinkDown(NodeId.of(3)));
        assertThat(agrees(replica, 2)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void voterAgreesOnlyIfItsDiskCanStoreThePromise(boolean isStalled) {
        TestReplica replica = TestReplica.voter();
        replica.step(new Event.DiskChanged(DiskPressure.BLOCKED, isStalled, isStalled));
        assertThat(agrees(replica, 2)).isEqualTo(!isStalled);
    }

    private static boolean agrees(TestReplica replica, int asker) {
        return !TestReplica.messages(
                        Message.PreVoteReply.class, replica.receive(asker, new Message.PreVote(ballot(5, asker), 0)))
                .isEmpty();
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void askerWaitsAsToldUnlessItsRivalHasAgreed(boolean hasRival) {
        TestReplica replica = TestReplica.voter();
        replica.receive(2, new Message.Refused(replica.beginPreVote(), ballot(5, 2)));
        Ballot own = replica.beginPreVote();
        long end = replica.now + replica.settings.electionTimeoutNanos();
        replica.receive(3, new Message.PreVoteReply(own, end - replica.now));
        if (hasRival) {
            replica.receive(2, new Message.PreVote(ballot(5, 2), 0));
            replica.receive(2, new Message.PreVoteReply(own, 0));
        } else {
            assertThat(replica.core.deadline()).isEqualTo(end);
            assertThat(replica.core.liveness(replica.now).isElecting()).isFalse();
            replica.at(end).tick();
        }
        assertThat(replica.notes()).contains(new ConsensusNote.Campaigning(own));
    }

    @Test
    void candidateWaitsForItsOwnDiskUntilTheSilenceTimeout() {
        TestReplica replica = TestReplica.voter();
        replica.campaign();
        long end = replica.now + replica.settings.silenceNanos();
        while (replica.core.liveness(replica.now).isElecting() && replica.now < 2 * end) {
            replica.at(replica.core.deadline()).tick();
        }
        assertThat(replica.now).isEqualTo(end);
    }

    @ParameterizedTest
    @CsvSource({"0, 2, true", "5, 2, true", "5, 3, false", "9, 2, false"})
    void lateAnswerStartsTheNextRoundUnlessARivalMayWin(int rivalRound, int answering, boolean asksAgain) {
        TestReplica replica = TestReplica.voter();
        replica.receive(2, new Message.Refused(replica.beginPreVote(), ballot(5, 2)));
        Ballot own = replica.beginPreVote();
        replica.at(replica.now + 2 * replica.settings.electionTimeoutNanos()).tick();
        if (rivalRound > 0) {
            replica.receive(2, new Message.PreVote(ballot(rivalRound, 2), 0));
        }

        replica.receive(answering, new Message.PreVoteReply(own, 0));
        assertThat(TestReplica.messages(Message.PreVote.class, replica.tick())).hasSize(asksAgain ? 2 : 0);
        replica.receive(answering, new Message.PreVoteReply(own, 0));

        assertThat(replica.notes().contains(new ConsensusNote.Campaigning(own))).isEqualTo(asksAgain);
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
