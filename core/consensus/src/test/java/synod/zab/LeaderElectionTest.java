package synod.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.HierarchicalQuorums;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;

/** Tests of fast leader election. */
class LeaderElectionTest {
    private static final ServerState LOOKING = ServerState.LOOKING;

    private static Message.Notification vote(ServerState state, long leader, long zxid, long round, long peerEpoch) {
        return new Message.Notification(state, new ElectionVote(leader, zxid, round, peerEpoch));
    }

    @Test
    void betterVoteHasHigherEpochThenZxidThenNumber() {
        ElectionVote vote = new ElectionVote(2, 50, 1, 3);
        assertThat(new ElectionVote(1, 10, 1, 4).beats(vote)).isTrue();
        assertThat(new ElectionVote(1, 51, 1, 3).beats(vote)).isTrue();
        assertThat(new ElectionVote(3, 50, 1, 3).beats(vote)).isTrue();
        assertThat(new ElectionVote(2, 50, 9, 3).beats(vote)).isFalse();
        assertThat(new ElectionVote(3, 99, 1, 2).beats(vote)).isFalse();
    }

    @Test
    void serverAdoptsAndRepeatsABetterVote() {
        ServerScript server = new ServerScript(1);
        List<String> effects = server.receive(2, vote(LOOKING, 2, 0, 1, 0));
        String repeated = vote(LOOKING, 2, 0, 1, 0).toString();
        assertThat(effects).containsExactly("send ahead n2 " + repeated, "send ahead n3 " + repeated);
        server.pass(ServerScript.SETTINGS.finalizeNanos());
        assertThat(server.core().state()).isEqualTo(ServerState.FOLLOWING);
        assertThat(server.core().leader()).isEqualTo(NodeId.of(2));
    }

    @Test
    void candidateIsBackedOnlyByVotesForItInThePresentRound() {
        ServerScript server = new ServerScript(3, Membership.ofVoters(1, 2, 3, 4, 5));
        server.receive(1, vote(LOOKING, 1, 0, 1, 0));
        assertThat(server.core().isBackedBy(NodeId.of(1))).isFalse();
        server.receive(1, vote(LOOKING, 3, 0, 1, 0));
        assertThat(server.core().isBackedBy(NodeId.of(1))).isTrue();

        server.receive(2, vote(LOOKING, 2, 0, 2, 0));
        assertThat(server.core().isBackedBy(NodeId.of(1))).isFalse();
        server.receive(1, vote(LOOKING, 5, 0, 2, 0));
        assertThat(server.core().isBackedBy(NodeId.of(1))).isFalse();
    }

    @Test
    void betterVoteArrivesBeforeTheElectionEnds() {
        ServerScript server = new ServerScript(1);
        server.receive(2, vote(LOOKING, 2, 0, 1, 0));
        server.pass(ServerScript.SETTINGS.finalizeNanos() - 1);
        server.receive(3, vote(LOOKING, 3, 0, 1, 0));
        server.pass(1);
        assertThat(server.core().state()).isEqualTo(LOOKING);
        server.pass(ServerScript.SETTINGS.finalizeNanos());
        assertThat(server.core().leader()).isEqualTo(NodeId.of(3));
    }

    @Test
    void voteOfAnEarlierRoundGetsAnAnswerAndDoesNotCount() {
        ServerScript server = new ServerScript(1);
        server.receive(2, vote(LOOKING, 2, 0, 5, 0));
        assertThat(server.receive(3, vote(LOOKING, 3, 0, 4, 0)))
                .containsExactly("send ahead n3 " + vote(LOOKING, 2, 0, 5, 0));
    }

    @Test
    void serverJoinsALeaderOnlyIfTheLeaderConfirmsThatItLeads() {
        ServerScript server = new ServerScript(1);
        server.receive(2, vote(ServerState.FOLLOWING, 3, 0, 7, 4));
        server.receive(2, vote(ServerState.FOLLOWING, 3, 0, 7, 4));
        assertThat(server.core().state()).isEqualTo(LOOKING);
        // The zxids and the rounds of settled votes may differ.
        server.receive(3, vote(ServerState.LEADING, 3, 12, 6, 4));
        assertThat(server.core().leader()).isEqualTo(NodeId.of(3));
    }

    @Test
    void settledServerAnswersLookingServersOnly() {
        ServerScript server = ServerScript.follower();
        assertThat(server.receive(2, vote(LOOKING, 2, 0, 1, 0)))
                .containsExactly("send ahead n2 " + vote(ServerState.FOLLOWING, 3, 0, 7, 0));
        assertThat(server.receive(2, vote(ServerState.FOLLOWING, 3, 0, 7, 0))).isEmpty();
    }

    @Test
    void unansweredVoteIsRepeatedWithLongerPauses() {
        ServerScript server = new ServerScript(1);
        long pause = ServerScript.SETTINGS.resendMinNanos();
        assertThat(server.pass(pause)).hasSize(2);
        assertThat(server.pass(pause)).isEmpty();
        assertThat(server.pass(pause)).hasSize(2);
    }

    @Test
    void serverWithoutDataDoesNotVote() {
        LeaderElection election = new LeaderElection(
                NodeId.of(1), fixed(Membership.ofVoters(1, 2, 3)), ServerScript.SETTINGS, Zxid.UNKNOWN, 0);
        ServerScript effects = new ServerScript(1);
        election.start(0, Zxid.UNKNOWN, 0, effects);
        election.onNotification(0, NodeId.of(2), vote(LOOKING, 2, 0, 1, 0), effects);
        election.onNotification(0, NodeId.of(3), vote(LOOKING, 2, 0, 1, 0), effects);
        election.onTick(ServerScript.SETTINGS.finalizeNanos(), effects);
        assertThat(election.state()).isEqualTo(LOOKING);
    }

    @Test
    void observerKeepsAskingOftenDuringALongElection() {
        Membership members = new Membership(
                List.of(new Member(NodeId.of(1), 0), new Member(NodeId.of(2), 0)),
                List.of(NodeId.of(3)),
                new MajorityQuorums(2));
        LeaderElection election = new LeaderElection(NodeId.of(3), fixed(members), ZabSettings.defaults(), 0, 0);
        ServerScript effects = new ServerScript(1);
        election.start(0, 0, 0, effects);
        long askedAt = 0;
        for (int i = 0; i < 20; i++) {
            askedAt = election.deadline();
            election.onTick(askedAt, effects);
        }
        assertThat(election.deadline() - askedAt).isEqualTo(6_400_000_000L);
    }

    @Test
    void observerLearnsTheLeaderAndNeverCounts() {
        Membership members = new Membership(
                List.of(new Member(NodeId.of(1), 0), new Member(NodeId.of(2), 0)),
                List.of(NodeId.of(3)),
                new MajorityQuorums(2));
        LeaderElection election = new LeaderElection(NodeId.of(3), fixed(members), ServerScript.SETTINGS, 0, 0);
        ServerScript effects = new ServerScript(1);
        election.start(0, 0, 0, effects);
        election.onNotification(0, NodeId.of(1), vote(ServerState.FOLLOWING, 2, 0, 1, 1), effects);
        assertThat(election.state()).isEqualTo(LOOKING);
        election.onNotification(0, NodeId.of(2), vote(ServerState.LEADING, 2, 0, 1, 1), effects);
        assertThat(election.state()).isEqualTo(ServerState.OBSERVING);
        assertThat(election.leader()).isEqualTo(NodeId.of(2));
    }

    @Test
    void voterWithoutWeightIsNotElected() {
        Membership members = new Membership(
                Membership.ofVoters(1, 2, 3).voters(),
                List.of(),
                new HierarchicalQuorums(List.of(1, 1, 1), List.of(1, 1, 0)));
        LeaderElection election = new LeaderElection(NodeId.of(1), fixed(members), ServerScript.SETTINGS, 0, 0);
        ServerScript effects = new ServerScript(1);
        election.start(0, 0, 0, effects);

        election.onNotification(0, NodeId.of(3), vote(LOOKING, 3, 99, 1, 0), effects);
        election.onNotification(0, NodeId.of(2), vote(LOOKING, 2, 0, 1, 0), effects);
        election.onTick(ServerScript.SETTINGS.finalizeNanos(), effects);

        assertThat(election.leader()).isEqualTo(NodeId.of(2));
    }

    private static MemberVersions fixed(Membership members) {
        return new MemberVersions(
                new RestoredHistory(new ZabMembers(0, members), 0, List.of(), 0), new ZabHistory(0, List.of()), false);
    }
}
