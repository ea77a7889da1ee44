package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.multipaxos.TestReplica.ballot;
import static synod.multipaxos.TestReplica.command;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import synod.kernel.InvariantViolationException;
import synod.kernel.MajorityQuorums;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.ChangeRefusal;
import synod.multipaxos.ConsensusNote.MembershipChangeRefused;
import synod.multipaxos.ConsensusNote.MembershipChanged;
import synod.multipaxos.ConsensusNote.MembershipComplete;
import synod.multipaxos.RecordedEffects.Sent;
import synod.multipaxos.RecordedEffects.SentAhead;
import synod.paxos.Ballot;

/** Tests the rules in {@link MembershipRule}. Node 4 is an observer that becomes a voter. */
class MembershipChangeTest {
    private static final NodeId FOUR = NodeId.of(4);
    private static final NodeNumbers NONE = NodeNumbers.NONE;
    private static final Membership THREE = Membership.ofVoters(1, 2, 3);
    private static final Membership WITH_OBSERVER =
            new Membership(THREE.voters(), List.of(FOUR), new MajorityQuorums(3));
    private static final Membership FOURTH_FOR_THIRD = Membership.ofVoters(1, 2, 4);

    private static TestReplica replica(int self, ReplicaIdentity identity) {
        TestReplica replica = new TestReplica(
                self,
                PaxosSettings.defaults(),
                new Restored(WITH_OBSERVER, 0, null, List.of(new Record.Identified(identity)), Damage.NONE, false, 5));
        replica.begin();
        return replica;
    }

    /** Returns an established leader, which has chosen slot 1. */
    private static TestReplica leader() {
        TestReplica replica = replica(1, TestReplica.VOTER);
        replica.establish();
        replica.notes();
        return replica;
    }

    private static void answerAsObserver(TestReplica leader, long diskId, long chosenUpTo) {
        leader.receive(4, new Message.HeartbeatAck(leader.core.status().ballot(), 0, chosenUpTo, NONE, diskId, 0));
    }

    private static Value.Configure configure(long replacedSlot, Membership membership, long diskIdOfFour) {
        NodeNumbers diskIds = TestReplica.DISK_IDS.with(FOUR, diskIdOfFour);
        return new Value.Configure(replacedSlot, membership, diskIds, NONE.with(FOUR, Generations.first(1)));
    }

    /** Makes the leader count the votes of node 2 and its own for a slot. */
    private static List<Object> choose(TestReplica leader, long slot) {
        Ballot ballot = leader.core.status().ballot();
        leader.receive(1, new Message.Accepted(ballot, slot, slot, NONE));
        return leader.receive(2, new Message.Accepted(ballot, slot, slot, NONE));
    }

    private static ChangeRefusal refusal(TestReplica replica) {
        return replica.notes().stream()
                .filter(MembershipChangeRefused.class::isInstance)
                .map(note -> ((MembershipChangeRefused) note).reason())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void mc1AndMc4LeaderAsksTheNewVotersForPromises() {
        TestReplica leader = leader();
        Ballot former = leader.core.status().ballot();
        answerAsObserver(leader, 14, 1);
        leader.step(new Event.ChangeMembership(FOURTH_FOR_THIRD, ChangeMode.PROPOSE));
        List<Object> effects = choose(leader, 2);
        assertThat(leader.core.status().isLeading()).isFalse();
        assertThat(leader.core.status().membership()).isEqualTo(FOURTH_FOR_THIRD);
        assertThat(leader.notes()).contains(new MembershipChanged(2, FOURTH_FOR_THIRD));
        Ballot next = new Ballot(former.round() + 1, 1);
        assertThat(effects)
                .contains(new SentAhead(3, new Message.Chosen(former, 2)))
                .contains(new Sent(4, new Message.Prepare(next, 3, former)))
                .doesNotContain(new Sent(3, new Message.Prepare(next, 3, former)));
    }

    @Test
    void voterThatHasMissedItsRemovalGetsNoPromiseWithLaterValues() {
        TestReplica voter = leader();
        answerAsObserver(voter, 14, 1);
        voter.step(new Event.ChangeMembership(FOURTH_FOR_THIRD, ChangeMode.PROPOSE));
        choose(voter, 2);
        voter.at(TimeUnit.HOURS.toNanos(1));

        assertThat(TestReplica.messages(
                        Message.Promise.class, voter.receive(3, new Message.Prepare(new Ballot(9, 3), 2, Ballot.ZERO))))
                .isEmpty();
        assertThat(TestReplica.messages(
                        Message.Promise.class, voter.receive(2, new Message.Prepare(new Ballot(9, 2), 2, Ballot.ZERO))))
                .hasSize(1);
    }

    @Test
    void mc2NothingIsProposedAboveAMembership() {
        TestReplica leader = leader();
        answerAsObserver(leader, 14, 1);
        leader.step(new Event.ChangeMembership(FOURTH_FOR_THIRD, ChangeMode.PROPOSE));
        assertThat(leader.core.hasRoom()).isFalse();
        leader.notes();
        leader.step(new Event.Propose(command("late").bytes()));
        assertThat(leader.notes())
                .contains(new ConsensusNote.ProposalDropped(command("late").bytes()));
    }

    @Test
    void mc2InheritedMembershipIsTheLastInheritedValue() {
        TestReplica leader = replica(1, TestReplica.VOTER);
        Ballot lower = ballot(1, 3);
        Value.Configure change = configure(0, FOURTH_FOR_THIRD, 14);
        leader.lead(new Entry(1, lower, change), new Entry(2, lower, command("earlier voters")));
        List<Object> effects = choose(leader, 1);
        assertThat(leader.core.status().isLeading()).isFalse();
        assertThat(leader.core.chosenUpTo()).isEqualTo(1);
        assertThat(effects)
                .noneMatch(effect -> effect instanceof SentAhead sent && sent.message() instanceof Message.Accept);
    }

    @Test
    void mc3SecondChangeWaitsForTheFirst() {
        TestReplica leader = leader();
        answerAsObserver(leader, 14, 1);
        leader.step(new Event.ChangeMembership(FOURTH_FOR_THIRD, ChangeMode.PROPOSE));
        leader.notes();
        leader.step(new Event.ChangeMembership(THREE, ChangeMode.PROPOSE));
        assertThat(refusal(leader)).isEqualTo(ChangeRefusal.IN_PROGRESS);
    }

    @Test
    void mc7ChangeIsCompleteWhenAQuorumHasItOnDisk() {
        TestReplica leader = leader();
        answerAsObserver(leader, 14, 1);
        leader.step(new Event.ChangeMembership(FOURTH_FOR_THIRD, ChangeMode.PROPOSE));
        choose(leader, 2);
        Ballot next = leader.core.status().ballot();
        leader.receive(1, new Message.Promise(next, 3, List.of(), 0, 2, NONE));
        NodeNumbers ofFour = NONE.with(FOUR, Generations.first(2));
        leader.receive(4, new Message.Promise(next, 3, List.of(), 0, 2, ofFour));
        leader.receive(1, new Message.Accepted(next, 3, 3, NONE));
        leader.receive(4, new Message.Accepted(next, 3, 3, ofFour));
        assertThat(leader.core.status().isLeading()).isTrue();
        leader.receive(1, new Message.MembershipStored(2));
        assertThat(leader.notes()).doesNotContain(new MembershipComplete(2));
        leader.receive(4, new Message.HeartbeatAck(next, 1, 3, ofFour, 0, 2));
        assertThat(leader.notes()).contains(new MembershipComplete(2));
    }

    @Test
    void mc8NewVoterIsConnectedAndCaughtUp() {
        TestReplica leader = leader();
        leader.step(new Event.ChangeMembership(FOURTH_FOR_THIRD, ChangeMode.PROPOSE));
        assertThat(refusal(leader)).isEqualTo(ChangeRefusal.VOTER_BEHIND);
        answerAsObserver(leader, 14, 1);
        leader.step(new Event.ChangeMembership(Membership.ofVoters(3, 4), ChangeMode.PROPOSE));
        assertThat(refusal(leader)).as("voter 3 does not answer").isEqualTo(ChangeRefusal.NO_QUORUM);
    }

    /** Returns the observer after it has learnt that it is a voter. */
    private static TestReplica promoted(long ownDiskId, long namedDiskId) {
        ReplicaIdentity identity =
                new ReplicaIdentity(ownDiskId, List.of(), TestReplica.DISK_IDS, new MajorityQuorums(3), NONE, false);
        TestReplica observer = replica(4, identity);
        Entry change = new Entry(1, ballot(1, 1), configure(0, FOURTH_FOR_THIRD, namedDiskId));
        observer.receive(1, new Message.Learned(1, List.of(change), 1, 1));
        return observer;
    }

    @Test
    void mc9OnlyTheNamedDiskVotesAtOnce() {
        assertThat(promoted(14, 14).core.status().isVoting()).isTrue();
        TestReplica replaced = promoted(15, 14);
        assertThat(replaced.core.status().isVoting()).isFalse();
        replaced.now = replaced.core.deadline();
        replaced.tick();
        assertThat(replaced.notes()).contains(new ConsensusNote.Recovering(0));
    }

    @Test
    void mc9NewVoterGetsAHigherGenerationThanEarlierDisks() {
        TestReplica leader = leader();
        leader.receive(2, new Message.HeartbeatAck(leader.core.status().ballot(), 0, 1, NONE.with(FOUR, 3)));
        answerAsObserver(leader, 14, 1);
        List<Object> effects = leader.step(new Event.ChangeMembership(FOURTH_FOR_THIRD, ChangeMode.PROPOSE));
        assertThat(effects)
                .anySatisfy(effect -> assertThat(effect)
                        .isInstanceOfSatisfying(
                                SentAhead.class,
                                sent -> assertThat(sent.message())
                                        .isInstanceOfSatisfying(
                                                Message.Accept.class,
                                                accept -> assertThat(((Value.Configure) accept.values()
                                                                        .get(0))
                                                                .generations())
                                                        .isEqualTo(NONE.with(FOUR, Generations.first(2))))));
    }

    @Test
    void mc12LateMembershipHasNoEffect() {
        TestReplica observer = promoted(14, 14);
        Entry late = new Entry(2, ballot(2, 1), configure(0, THREE, 14));
        observer.receive(1, new Message.Learned(2, List.of(late), 1, 2));
        assertThat(observer.core.chosenUpTo()).isEqualTo(2);
        assertThat(observer.core.status().membership()).isEqualTo(FOURTH_FOR_THIRD);
    }

    @Test
    void mc14NextBallotIsAboveTheOneOfTheMembership() {
        ChosenMembership membership = new ChosenMembership(5, ballot(9, 2), THREE, TestReplica.DISK_IDS, NONE);
        TestReplica replica = new TestReplica(
                1,
                PaxosSettings.defaults(),
                new Restored(
                        THREE,
                        5,
                        membership,
                        List.of(new Record.Identified(TestReplica.VOTER)),
                        Damage.NONE,
                        false,
                        5));
        replica.begin();
        assertThat(replica.campaign().round()).isGreaterThan(9);
    }

    /** Lets a node learn from node 2 that slot 1 has this membership. */
    private static void learn(TestReplica replica, Ballot ballot, Value.Configure change) {
        replica.receive(2, new Message.Learned(1, List.of(new Entry(1, ballot, change)), 1, 1));
    }

    @Test
    void mc5CandidateStopsWhenItLearnsAMembership() {
        TestReplica replica = replica(1, TestReplica.VOTER);
        Ballot ballot = replica.campaign();
        replica.receive(1, TestReplica.promise(ballot, 1, 0));

        learn(replica, ballot(1, 2), configure(0, FOURTH_FOR_THIRD, 14));
        replica.receive(2, TestReplica.promise(ballot, 1, 1));

        assertThat(replica.core.status().leader()).isNull();
    }

    @Test
    void mc6LeaseEndsWhenTheMembershipIsChosen() {
        TestReplica leader = leader();
        leader.receive(2, new Message.HeartbeatAck(leader.core.status().ballot(), 1, 1, NONE));
        answerAsObserver(leader, 14, 1);
        leader.step(new Event.ChangeMembership(FOURTH_FOR_THIRD, ChangeMode.PROPOSE));
        assertThat(leader.core.liveness(leader.now).isLeaseValid()).isTrue();

        choose(leader, 2);

        assertThat(leader.core.liveness(leader.now).isLeaseValid()).isFalse();
    }

    @Test
    void mc7ReportedMembershipIsNotStoredWithoutItsSlots() {
        TestReplica replica = replica(1, TestReplica.VOTER);
        ChosenMembership reported = new ChosenMembership(5, ballot(2, 2), THREE, TestReplica.DISK_IDS, NONE);

        List<Object> effects = replica.receive(2, new Message.IdentityReply(TestReplica.DISK_IDS, NONE, reported));

        assertThat(replica.core.status().membership()).isEqualTo(THREE);
        assertThat(TestReplica.messages(Message.MembershipStored.class, effects))
                .isEmpty();
        replica.now += replica.settings.leaseNanos();
        assertThat(replica.receive(3, new Message.Prepare(ballot(3, 3), 1, Ballot.ZERO)))
                .as("no promise for the missing slots")
                .isEmpty();
    }

    @Test
    void mc7RestartDoesNotTakeValuesBelowAReportedMembershipAsChosen() {
        ChosenMembership reported = new ChosenMembership(5, ballot(2, 2), THREE, TestReplica.DISK_IDS, NONE);

        TestReplica replica = TestReplica.voter(
                TestReplica.accepted(ballot(1, 3), 1, command("never chosen")),
                new Record.Identified(TestReplica.VOTER.withMembership(reported)));

        assertThat(replica.core.chosenUpTo()).isZero();
    }

    @Test
    void mc8ObserverWithoutDataIsNotCaughtUpInAShortLog() {
        TestReplica leader = leader();
        answerAsObserver(leader, 14, 0);

        leader.step(new Event.ChangeMembership(FOURTH_FOR_THIRD, ChangeMode.PROPOSE));

        assertThat(refusal(leader)).isEqualTo(ChangeRefusal.VOTER_BEHIND);
    }

    @Test
    void mc9ReplacedDiskDoesNotTakeTheGenerationOfItsSuccessor() {
        NodeId one = NodeId.of(1);
        Value.Configure change = new Value.Configure(0, THREE, TestReplica.DISK_IDS.with(one, 0), NONE.with(one, 1));

        assertThatThrownBy(() -> learn(replica(1, TestReplica.VOTER), ballot(1, 2), change))
                .isInstanceOf(DiskReplacedException.class);
    }

    @Test
    void mc9ReplacedDiskDoesNotLead() {
        TestReplica replica = replica(1, TestReplica.VOTER);
        Message promise = new Message.Promise(replica.campaign(), 1, List.of(), 0, 0, NONE.with(NodeId.of(1), 1));

        assertThatThrownBy(() -> replica.receive(2, promise)).isInstanceOf(DiskReplacedException.class);
    }

    @Test
    void mc9VoterRecoversAgainIfTheNewVotersLackItsGeneration() {
        TestReplica replica = replica(1, TestReplica.VOTER.withGenerations(NONE.with(NodeId.of(1), 1)));

        learn(replica, ballot(1, 2), configure(0, FOURTH_FOR_THIRD, 14));

        assertThat(replica.core.status().isVoting()).isFalse();
        assertThat(replica.tick()).contains(new Sent(4, new Message.IdentityRequest(0)));
    }

    @Test
    void mc10VoterFollowsALeaderThatItKnowsAsAnObserver() {
        TestReplica replica = replica(1, TestReplica.VOTER);

        List<Object> effects = replica.receive(4, new Message.Heartbeat(ballot(3, 4), 1, 7, List.of()));

        assertThat(replica.core.status().leader()).isEqualTo(FOUR);
        assertThat(TestReplica.messages(Message.LearnRequest.class, effects))
                .containsExactly(new Message.LearnRequest(1, 7));
    }

    @Test
    void mc11SnapshotWithoutItsMembershipIsRefused() {
        ChosenMembership known = new ChosenMembership(5, ballot(2, 2), THREE, TestReplica.DISK_IDS, NONE);
        List<Record> journal = List.of(new Record.Identified(TestReplica.VOTER.withMembership(known)));
        Restored restored = new Restored(THREE, 9, null, journal, Damage.NONE, false, 5);

        assertThatThrownBy(() -> new TestReplica(1, PaxosSettings.defaults(), restored))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("MC11");
    }

    @Test
    void mc13LeavingLeaderHandsOverToTheMostAdvancedVoter() {
        TestReplica leader = leader();
        Ballot ballot = leader.core.status().ballot();
        leader.receive(2, new Message.HeartbeatAck(ballot, 1, 0, NONE));
        answerAsObserver(leader, 14, 1);
        leader.step(new Event.ChangeMembership(Membership.ofVoters(2, 3, 4), ChangeMode.PROPOSE));

        assertThat(choose(leader, 2)).contains(new SentAhead(4, new Message.TimeoutNow(ballot, 2)));
    }

    @Test
    void mc14VoterRefusesABallotBelowThatOfItsMembership() {
        TestReplica replica = replica(1, TestReplica.VOTER);
        learn(replica, ballot(5, 2), configure(0, FOURTH_FOR_THIRD, 14));

        List<Object> effects = replica.receive(3, new Message.Accept(ballot(2, 3), 2, List.of(command("void")), 0));

        assertThat(effects).containsExactly(new SentAhead(3, new Message.Refused(ballot(2, 3), ballot(5, 2))));
    }
}
