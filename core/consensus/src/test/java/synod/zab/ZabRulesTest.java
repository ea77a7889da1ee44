package synod.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.zab.ServerScript.logged;
import static synod.zab.ServerScript.transaction;

import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;

/** Tests of the rules that a single server can keep, named after the rules. The simulation checks the others. */
class ZabRulesTest {
    private static final long START = Zxid.of(1, 0);
    private static final ServerScript OUT = new ServerScript(1);

    private static void assertBroken(ZabRule rule, ThrowingCallable action) {
        assertThatThrownBy(action).hasMessageContaining(rule.id() + " " + rule.name());
    }

    /** Lets a follower reach the end of a synchronization in epoch 1. */
    private static ServerScript receivingFollower(Message sync, Record... records) {
        ServerScript follower = ServerScript.follower(records);
        follower.receive(3, new Message.LeaderInfo(1, 1));
        follower.receive(3, sync);
        return follower;
    }

    private static ServerScript servingFollower() {
        ServerScript follower = receivingFollower(new Message.Diff(1, 0));
        follower.receive(3, new Message.NewLeader(1, 1));
        follower.receive(3, new Message.UpToDate(1));
        return follower;
    }

    @Test
    void epochsGrow() {
        ServerScript follower = ServerScript.follower(new Record.AcceptedEpoch(4), new Record.CurrentEpoch(3));
        assertThat(follower.receive(3, new Message.LeaderInfo(1, 5)))
                .containsExactly("persist " + new Record.AcceptedEpoch(5), "send n3 " + new Message.EpochAck(1, 3, 0));

        ServerScript again = ServerScript.follower(new Record.AcceptedEpoch(4), new Record.CurrentEpoch(3));
        assertThat(again.receive(3, new Message.LeaderInfo(1, 4)))
                .as("a second promise does not count")
                .containsExactly("send n3 " + new Message.EpochAck(1, Message.EpochAck.ALREADY_PROMISED, 0));

        ServerScript refusing = ServerScript.follower(new Record.AcceptedEpoch(4), new Record.CurrentEpoch(3));
        assertThat(refusing.receive(3, new Message.LeaderInfo(1, 3)))
                .contains("send ahead n3 " + new Message.Closed(1));

        Epochs epochs = new Epochs(List.of(new Record.AcceptedEpoch(4), new Record.CurrentEpoch(3)));
        assertBroken(ZabRule.EPOCHS_GROW, () -> epochs.accept(4, OUT));
        assertBroken(ZabRule.EPOCHS_GROW, () -> epochs.enter(2, OUT));
        assertBroken(ZabRule.EPOCHS_GROW, () -> epochs.enter(5, OUT));
    }

    @Test
    void observersGetOnlyTheVotesOfAServerThatMayHaveLed() {
        Membership voters = Membership.ofVoters(1, 2, 3);
        ServerScript voter =
                new ServerScript(3, new Membership(voters.voters(), List.of(NodeId.of(4)), voters.quorums()));
        assertThat(voter.pass(ServerScript.SETTINGS.resendMinNanos()))
                .anyMatch(line -> line.startsWith("send ahead n4"));

        voter.receive(2, new Message.Notification(ServerState.LOOKING, new ElectionVote(3, 0, 1, 0)));
        voter.pass(ServerScript.SETTINGS.finalizeNanos());
        assertThat(voter.core().state()).isEqualTo(ServerState.LEADING);
        assertThat(voter.pass(2 * ServerScript.SETTINGS.initNanos()))
                .anyMatch(line -> line.startsWith("send ahead n4"));

        ElectionVote other = new ElectionVote(2, 0, 7, 0);
        voter.receive(1, new Message.Notification(ServerState.FOLLOWING, other));
        voter.receive(2, new Message.Notification(ServerState.LEADING, other));
        assertThat(voter.core().state()).isEqualTo(ServerState.FOLLOWING);
        assertThat(voter.pass(2 * ServerScript.SETTINGS.initNanos()))
                .anyMatch(line -> line.startsWith("send ahead n1"))
                .noneMatch(line -> line.startsWith("send ahead n4"));
    }

    @Test
    void observerThatAnswersEachAnswerGetsNoEndlessExchange() {
        ServerScript leader = ServerScript.establishedLeader();
        Message vote = new Message.Notification(ServerState.LOOKING, ElectionVote.ofObserver(1));
        assertThat(leader.receive(4, vote)).hasSize(1);
        assertThat(leader.receive(4, vote)).isEmpty();
        assertThat(leader.receive(4, new Message.Notification(ServerState.LOOKING, ElectionVote.ofObserver(2))))
                .hasSize(1);
        assertThat(leader.receive(4, vote)).hasSize(1);
        leader.pass(ServerScript.SETTINGS.resendMinNanos());
        assertThat(leader.receive(4, vote)).hasSize(1);
    }

    @Test
    void followerLeavesALeaderThatVotesAgain() {
        ServerScript follower = servingFollower();
        follower.receive(3, new Message.Notification(ServerState.LOOKING, new ElectionVote(3, 0, 7, 0)));
        assertThat(follower.core().isServing()).as("after a delayed vote").isTrue();
        follower.receive(2, new Message.Notification(ServerState.LOOKING, new ElectionVote(2, 0, 1, 1)));
        follower.receive(3, new Message.Notification(ServerState.LEADING, new ElectionVote(3, 0, 7, 1)));
        assertThat(follower.core().isServing()).isTrue();

        follower.receive(3, new Message.Notification(ServerState.LOOKING, new ElectionVote(3, 0, 1, 1)));
        assertThat(follower.core().isServing()).isFalse();
        assertThat(follower.core().state()).isEqualTo(ServerState.LOOKING);
    }

    @Test
    void connectingFollowerLeavesALeaderThatIsInALaterRound() {
        ServerScript follower = ServerScript.follower();
        follower.receive(3, new Message.Notification(ServerState.LOOKING, new ElectionVote(3, 0, 7, 0)));
        assertThat(follower.core().state())
                .as("while the leader ends the round")
                .isEqualTo(ServerState.FOLLOWING);

        follower.receive(3, new Message.Notification(ServerState.LOOKING, new ElectionVote(3, 0, 8, 1)));
        assertThat(follower.core().state()).isEqualTo(ServerState.LOOKING);
    }

    private static Message voteAfterARestart(int voter, long epoch) {
        return new Message.Notification(ServerState.LOOKING, new ElectionVote(voter, 0, 1, epoch));
    }

    /** Lets server 1 follow the leader of epoch 1, over the connection 8. */
    private static void addFollower(ServerScript leader) {
        leader.receive(1, new Message.LearnerInfo(8, 0, false));
        leader.receive(1, new Message.EpochAck(8, 0, 0));
        leader.receive(1, new Message.Ack(8, START));
    }

    @Test
    void leaderStepsDownWhenItsLastFollowerVotesAgain() {
        ServerScript leader = ServerScript.establishedLeader();
        leader.receive(2, voteAfterARestart(2, 0));
        assertThat(leader.core().isServing()).as("after a delayed vote").isTrue();
        leader.receive(1, voteAfterARestart(1, 1));
        assertThat(leader.core().isServing())
                .as("after a vote of another server")
                .isTrue();

        leader.receive(2, voteAfterARestart(2, 1));
        assertThat(leader.core().state()).isEqualTo(ServerState.LOOKING);
    }

    @Test
    void leaderStepsDownWhenItsLastFollowerDisconnects() {
        ServerScript leader = ServerScript.establishedLeader();
        addFollower(leader);
        leader.receive(1, new Message.Closed(8));
        assertThat(leader.core().isServing()).isTrue();

        leader.receive(2, new Message.Closed(9));
        assertThat(leader.core().state()).isEqualTo(ServerState.LOOKING);
    }

    @Test
    void leaderStepsDownWhenItRejectsItsLastFollower() {
        ServerScript leader = ServerScript.establishedLeader();
        leader.receive(2, new Message.Ack(9, Zxid.of(1, 5)));
        assertThat(leader.core().state()).isEqualTo(ServerState.LOOKING);
    }

    @Test
    void leaderDoesNotServeIfItsFollowerHasLeftBeforeItsOwnDiskIsReady() {
        for (Message farewell : List.of(voteAfterARestart(2, 1), new Message.Closed(9))) {
            ServerScript leader = ServerScript.leader();
            leader.receive(2, new Message.LearnerInfo(9, 0, false));
            leader.receive(2, new Message.EpochAck(9, 0, 0));
            leader.receive(2, new Message.Ack(9, START));
            leader.receive(2, farewell);
            leader.receive(3, new Message.Ack(Message.NO_CONNECTION, START));
            assertThat(leader.core().state()).as("after %s", farewell).isEqualTo(ServerState.LOOKING);
        }
    }

    @Test
    void followerThatHasVotedIsNotPartOfTheQuorum() {
        ServerScript leader = ServerScript.establishedLeader();
        addFollower(leader);
        leader.receive(1, voteAfterARestart(1, 1));
        assertThat(leader.core().isServing()).isTrue();

        leader.receive(2, new Message.Closed(9));
        assertThat(leader.core().state()).isEqualTo(ServerState.LOOKING);
    }

    @Test
    void followerCountsAgainIfItAnswersAfterItsVote() {
        ServerScript leader = ServerScript.establishedLeader();
        addFollower(leader);
        leader.receive(1, voteAfterARestart(1, 1));
        leader.receive(1, new Message.Ping(8, 0));

        leader.receive(2, new Message.Closed(9));
        assertThat(leader.core().isServing()).isTrue();
    }

    @Test
    void leaderIgnoresTheRepeatedVoteOfAFollowerThatHasRejoined() {
        ServerScript leader = ServerScript.establishedLeader();
        leader.receive(1, voteAfterARestart(1, 1));
        addFollower(leader);
        leader.receive(2, new Message.Closed(9));

        leader.receive(1, voteAfterARestart(1, 1));
        assertThat(leader.core().isServing()).isTrue();
    }

    /** Apache's leader opens its port only some time after its election. */
    @Test
    void learnerWaitsTwiceAsLongAfterEachRefusal() {
        ServerScript follower = ServerScript.follower();
        long delay = ServerScript.SETTINGS.connectDelayNanos();
        for (int connection = 1; connection < ServerScript.SETTINGS.connectAttempts(); connection++) {
            follower.receive(3, new Message.Closed(connection));
            assertThat(follower.pass(delay - 1)).isEmpty();
            assertThat(follower.pass(1)).singleElement().asString().contains("LearnerInfo");
            delay *= 2;
        }
    }

    @Test
    void ackDurable() {
        ServerScript follower = servingFollower();
        assertThat(follower.receive(3, new Message.Proposal(1, transaction(1, 1))))
                .containsExactly("persist " + logged(1, 1), "send n3 " + new Message.Ack(1, Zxid.of(1, 1)));
    }

    @Test
    void newLeaderDurable() {
        ServerScript follower = receivingFollower(new Message.Diff(1, 0));
        assertThat(follower.receive(3, new Message.Proposal(1, transaction(1, 1))))
                .isEmpty();
        assertThat(follower.receive(3, new Message.Commit(1, Zxid.of(1, 1)))).isEmpty();
        assertThat(follower.receive(3, new Message.Proposal(1, transaction(1, 2))))
                .isEmpty();
        assertThat(follower.receive(3, new Message.Ping(1, 0))).isEmpty();
        assertThat(follower.receive(3, new Message.NewLeader(1, 1)))
                .containsExactly(
                        "persist " + logged(1, 1),
                        "persist " + new Record.CurrentEpoch(1),
                        "send n3 " + new Message.Ack(1, START));
        assertThat(follower.receive(3, new Message.UpToDate(1)))
                .containsExactly(
                        "deliver (1,1)",
                        "send n3 " + new Message.Ack(1, START),
                        "persist " + logged(1, 2),
                        "send n3 " + new Message.Ack(1, Zxid.of(1, 2)),
                        "note " + new ZabNote.InSync(1));
    }

    /** The snapshot and the transactions after it are one record, so a crash cannot leave a part of them. */
    @Test
    void snapshotReplacesTheHistoryInOneStep() {
        ServerScript follower = receivingFollower(new Message.Snap(1, Zxid.of(0, 2)), logged(0, 1));
        follower.receive(3, new Message.Proposal(1, transaction(0, 3)));
        follower.receive(3, new Message.Commit(1, Zxid.of(0, 3)));
        assertThat(follower.receive(3, new Message.NewLeader(1, 1)))
                .startsWith("persist " + new Record.Replaced(Zxid.of(0, 2), List.of(transaction(0, 3))));
    }

    @Test
    void committedSurvives() {
        ServerScript leader = ServerScript.leader();
        leader.receive(2, new Message.LearnerInfo(9, 0, false));
        assertThat(leader.receive(2, new Message.EpochAck(9, 0, Zxid.of(0, 1))))
                .contains("note " + new ZabNote.LookingAgain("n2 has a newer history"));
    }

    @Test
    void waitingLeaderYieldsToALongerHistoryOfItsEpoch() {
        ServerScript leader = ServerScript.leader();
        leader.receive(2, new Message.LearnerInfo(9, 0, false));
        leader.receive(2, new Message.EpochAck(9, 0, 0));
        ElectionVote longer = new ElectionVote(2, Zxid.of(0, 1), 2, 1);
        ElectionVote ofEmptyEpoch = new ElectionVote(2, START, 2, 1);
        for (ElectionVote harmless : List.of(new ElectionVote(2, 0, 2, 1), longer.withPeerEpoch(0), ofEmptyEpoch)) {
            leader.receive(2, new Message.Notification(ServerState.LOOKING, harmless));
            assertThat(leader.core().state()).isEqualTo(ServerState.LEADING);
        }
        leader.receive(1, new Message.Notification(ServerState.LOOKING, new ElectionVote(1, Zxid.of(1, 5), 2, 1)));
        assertThat(leader.core().state())
                .as("a late server has this epoch from before a rollback")
                .isEqualTo(ServerState.LEADING);

        assertThat(leader.receive(2, new Message.Notification(ServerState.LOOKING, longer)))
                .contains("note " + new ZabNote.LookingAgain("n2 has a newer history"));
        leader.pass(ServerScript.SETTINGS.finalizeNanos());
        assertThat(leader.core().leader()).isEqualTo(NodeId.of(2));

        ServerScript established = ServerScript.establishedLeader();
        addFollower(established);
        established.receive(2, new Message.Notification(ServerState.LOOKING, longer));
        assertThat(established.core().isEstablished()).isTrue();
    }

    @Test
    void contiguous() {
        ZabHistory history = new ZabHistory(0, List.of(logged(2, 1)));
        assertBroken(ZabRule.CONTIGUOUS, () -> history.append(transaction(2, 3), OUT));
        assertBroken(ZabRule.CONTIGUOUS, () -> history.append(transaction(2, 1), OUT));
        assertBroken(ZabRule.CONTIGUOUS, () -> history.append(transaction(3, 2), OUT));
        history.append(transaction(3, 1), OUT);
        assertThat(history.last()).isEqualTo(Zxid.of(3, 1));
    }

    @Test
    void committedNotTruncated() {
        ZabHistory history = new ZabHistory(0, List.of(logged(2, 1), logged(2, 2), logged(2, 3)));
        history.deliver(Zxid.of(2, 2), OUT);
        assertBroken(ZabRule.COMMITTED_NOT_TRUNCATED, () -> history.truncate(Zxid.of(2, 1), OUT));
        history.truncate(Zxid.of(2, 2), OUT);
        assertThat(history.last()).isEqualTo(Zxid.of(2, 2));
    }

    @Test
    void votesImprove() {
        ServerScript server = new ServerScript(2);
        server.receive(3, new Message.Notification(ServerState.LOOKING, new ElectionVote(3, 0, 1, 0)));
        assertThat(server.receive(1, new Message.Notification(ServerState.LOOKING, new ElectionVote(1, 0, 1, 0))))
                .isEmpty();
    }

    @Test
    void commitNeedsQuorum() {
        ServerScript leader = ServerScript.establishedLeader();
        Transaction first = new Transaction(Zxid.of(1, 1), Bytes.EMPTY);
        assertThat(leader.step(new Event.Propose(Bytes.EMPTY)))
                .containsExactly(
                        "persist " + new Record.Appended(first),
                        "send ahead n2 " + new Message.Proposal(9, first),
                        "send n3 " + new Message.Ack(0, first.zxid()));
        assertThat(leader.receive(3, new Message.Ack(0, first.zxid()))).isEmpty();
        assertThat(leader.receive(2, new Message.Ack(9, first.zxid())))
                .containsExactly("send ahead n2 " + new Message.Commit(9, first.zxid()), "deliver (1,1)");
    }

    /** The follower logs open proposals again, so its earlier answers are void. */
    @Test
    void answersOfAReturningFollowerDoNotCount() {
        ServerScript leader = ServerScript.establishedLeader();
        leader.step(new Event.Propose(Bytes.EMPTY));
        leader.receive(2, new Message.Ack(9, Zxid.of(1, 1)));
        leader.receive(2, new Message.LearnerInfo(10, 1, false));
        leader.receive(2, new Message.EpochAck(10, Message.EpochAck.ALREADY_PROMISED, Zxid.of(1, 1)));
        assertThat(leader.receive(3, new Message.Ack(0, Zxid.of(1, 1)))).isEmpty();
        leader.receive(2, new Message.Ack(10, START));
        assertThat(leader.receive(2, new Message.Ack(10, Zxid.of(1, 1)))).contains("deliver (1,1)");
    }

    @Test
    void answersToTheInitialHistoryAreIgnoredAndEstablishNoLeader() {
        ServerScript leader = ServerScript.leader(logged(0, 1), logged(0, 2));
        leader.receive(2, new Message.LearnerInfo(9, 0, false));
        leader.receive(2, new Message.EpochAck(9, 0, 0));
        leader.receive(3, new Message.Ack(0, START));

        assertThat(leader.receive(2, new Message.Ack(9, Zxid.of(0, 1)))).isEmpty();
        assertThat(leader.receive(2, new Message.Ack(9, START))).contains("note " + new ZabNote.Established(1));
        assertThat(leader.receive(2, new Message.Ack(9, Zxid.of(0, 2)))).isEmpty();
        assertThat(leader.receive(2, new Message.Ack(9, Zxid.of(1, 1))))
                .anyMatch(effect -> effect.contains("out of order"));
    }

    @Test
    void primaryIntegrity() {
        ServerScript leader = ServerScript.leader(logged(0, 1));
        leader.receive(2, new Message.LearnerInfo(9, 0, false));
        leader.receive(2, new Message.EpochAck(9, 0, 0));
        leader.receive(3, new Message.Ack(0, START));
        assertThat(leader.step(new Event.Propose(Bytes.EMPTY)))
                .containsExactly("note " + new ZabNote.ProposalDropped(Bytes.EMPTY));
        assertThat(leader.receive(2, new Message.Ack(9, START)))
                .startsWith("deliver (0,1)", "note " + new ZabNote.Established(1));
        assertThat(leader.step(new Event.Propose(Bytes.EMPTY))).hasSize(3);
    }

    @Test
    void inSequence() {
        ServerScript follower = servingFollower();
        follower.receive(3, new Message.Proposal(1, transaction(1, 1)));
        assertThat(follower.receive(3, new Message.Commit(1, Zxid.of(1, 2))))
                .anyMatch(effect -> effect.contains("I20"));
        assertThat(follower.core().state()).isEqualTo(ServerState.LOOKING);

        ServerScript gap = servingFollower();
        assertThat(gap.receive(3, new Message.Proposal(1, transaction(1, 2))))
                .anyMatch(effect -> effect.contains("I20"));
    }

    @Test
    void memberWithAHigherPromiseGetsANewEpoch() {
        ServerScript leader = ServerScript.establishedLeader();
        leader.receive(9, new Message.LearnerInfo(11, 5, false));
        assertThat(leader.core().isEstablished())
                .as("after a server that is no member")
                .isTrue();

        assertThat(leader.receive(1, new Message.LearnerInfo(10, 5, false)))
                .contains(
                        "persist " + new Record.AcceptedEpoch(5),
                        "note " + new ZabNote.LookingAgain("n1 has promised a higher epoch"));
    }
}
