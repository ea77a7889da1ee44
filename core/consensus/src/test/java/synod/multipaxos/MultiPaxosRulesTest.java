package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.multipaxos.TestReplica.accepted;
import static synod.multipaxos.TestReplica.ballot;
import static synod.multipaxos.TestReplica.command;
import static synod.multipaxos.TestReplica.entry;
import static synod.multipaxos.TestReplica.messages;
import static synod.multipaxos.TestReplica.only;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.FlexibleQuorums;
import synod.kernel.InvariantViolationException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.multipaxos.ConsensusNote.StepDownReason;
import synod.multipaxos.RecordedEffects.Delivered;
import synod.multipaxos.RecordedEffects.Persisted;
import synod.multipaxos.RecordedEffects.Sent;
import synod.multipaxos.RecordedEffects.SentAhead;
import synod.paxos.Ballot;

/** Tests each rule of {@link LogRule}. The test has the name of the rule. */
class MultiPaxosRulesTest {
    private static final NodeNumbers NONE = NodeNumbers.NONE;

    private static Message.Accept accept(Ballot ballot, long slot, Value value, long chosenUpTo) {
        return new Message.Accept(ballot, slot, List.of(value), chosenUpTo);
    }

    @Test
    void promiseKept() {
        TestReplica replica = TestReplica.voter(new Record.Promised(ballot(5, 2)));
        assertThat(replica.receive(3, new Message.Prepare(ballot(4, 3), 1, Ballot.ZERO)))
                .containsExactly(new SentAhead(3, new Message.Refused(ballot(4, 3), ballot(5, 2))));
        assertThat(replica.receive(3, accept(ballot(4, 3), 1, command("a"), 0)))
                .containsExactly(new SentAhead(3, new Message.Refused(ballot(4, 3), ballot(5, 2))));
        assertThat(replica.receive(2, accept(ballot(5, 2), 1, command("b"), 0)))
                .containsExactly(
                        new Persisted(accepted(ballot(5, 2), 1, command("b"))),
                        new Sent(2, new Message.Accepted(ballot(5, 2), 1, 1, NONE)));
    }

    @Test
    void durableFirst() {
        TestReplica replica = TestReplica.voter();
        assertThat(replica.receive(3, new Message.Prepare(ballot(4, 3), 1, Ballot.ZERO)))
                .containsExactly(
                        new Persisted(new Record.Promised(ballot(4, 3))),
                        new Sent(3, new Message.Promise(ballot(4, 3), 1, List.of(), 0, 0, NONE)));
        assertThat(replica.receive(3, accept(ballot(4, 3), 1, command("a"), 0)))
                .containsExactly(
                        new Persisted(accepted(ballot(4, 3), 1, command("a"))),
                        new Sent(3, new Message.Accepted(ballot(4, 3), 1, 1, NONE)));
        // A repeated message causes no new record, but the answer still waits for the disk.
        assertThat(replica.receive(3, accept(ballot(4, 3), 1, command("a"), 0)))
                .containsExactly(new Sent(3, new Message.Accepted(ballot(4, 3), 1, 1, NONE)));
    }

    @Test
    void ballotUnique() {
        TestReplica replica = TestReplica.voter();
        replica.receive(3, accept(ballot(4, 3), 1, command("a"), 0));
        assertThatThrownBy(() -> replica.receive(3, accept(ballot(4, 3), 1, command("b"), 0)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("BALLOT_UNIQUE");
        TestReplica other = TestReplica.voter();
        assertThat(other.receive(2, accept(ballot(4, 3), 1, command("a"), 0))).isEmpty();
        assertThat(other.notes()).containsExactly(Ignored.of(IgnoreReason.FOREIGN_BALLOT));
    }

    @Test
    void ballotNotReused() {
        TestReplica replica = TestReplica.voter(new Record.Promised(ballot(7, 1)));
        // This tick is late, so the replica waits once more.
        replica.tick();
        replica.now = replica.core.deadline();
        assertThat(messages(Message.PreVote.class, replica.tick())).contains(new Message.PreVote(ballot(8, 1), 0));
        List<Object> effects = replica.receive(2, new Message.PreVoteReply(ballot(8, 1), 0));
        assertThat(effects)
                .containsExactly(
                        new Persisted(new Record.Promised(ballot(8, 1))),
                        new Sent(1, new Message.Prepare(ballot(8, 1), 1, Ballot.ZERO)),
                        new Sent(2, new Message.Prepare(ballot(8, 1), 1, Ballot.ZERO)),
                        new Sent(3, new Message.Prepare(ballot(8, 1), 1, Ballot.ZERO)));
    }

    @Test
    void highestWins() {
        TestReplica replica = TestReplica.voter(
                accepted(ballot(1, 2), 1, command("old")), accepted(ballot(3, 3), 2, command("mine")));
        Ballot ballot =
                replica.lead(entry(1, ballot(2, 3), command("newer")), entry(2, ballot(2, 3), command("older")));
        assertThat(messages(Message.Accept.class, replica.out.effects()))
                .contains(new Message.Accept(
                        ballot, 1, List.of(command("newer"), command("mine"), new Value.Lead(ballot)), 0));
    }

    @Test
    void gapsFilled() {
        TestReplica replica = TestReplica.voter();
        Ballot ballot = replica.lead(entry(3, ballot(2, 3), command("third")));
        assertThat(messages(Message.Accept.class, replica.out.effects()))
                .contains(new Message.Accept(
                        ballot, 1, List.of(Value.NO_OP, Value.NO_OP, command("third"), new Value.Lead(ballot)), 0));
    }

    @Test
    void quorumChooses() {
        TestReplica replica = TestReplica.voter();
        Ballot ballot = replica.lead();
        replica.out.effects();
        assertThat(replica.acceptedBy(2, ballot, 1, 1)).isEmpty();
        assertThat(replica.acceptedBy(2, ballot, 1, 1)).isEmpty();
        assertThat(replica.acceptedBy(1, ballot, 1, 1)).contains(new Delivered(1, new Value.Lead(ballot)));
    }

    @Test
    void quorumsMeet() {
        assertThatThrownBy(() -> new FlexibleQuorums(5, 2, 3))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(
                        "quorums may have no common voter (ML8 QUORUMS_MEET): 2 (prepare) + 3 (accept) must be more than 5 voters");
    }

    @Test
    void inOrder() {
        TestReplica replica = TestReplica.voter();
        Ballot ballot = replica.establish();
        replica.propose("a");
        replica.propose("b");
        replica.acceptedBy(1, ballot, 2, 3);
        assertThat(only(Delivered.class, replica.acceptedBy(2, ballot, 3, 3))).isEmpty();
        assertThat(only(Delivered.class, replica.acceptedBy(2, ballot, 2, 2)))
                .containsExactly(new Delivered(2, command("a")), new Delivered(3, command("b")));
        assertThat(only(Delivered.class, replica.acceptedBy(3, ballot, 2, 3))).isEmpty();
    }

    @Test
    void chosenStays() {
        TestReplica replica = TestReplica.voter();
        assertThat(replica.receive(2, accept(ballot(1, 2), 1, command("a"), 1)))
                .contains(new Delivered(1, command("a")));
        assertThatThrownBy(() ->
                        replica.receive(3, new Message.Learned(1, List.of(entry(1, ballot(1, 2), command("b"))), 1, 1)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("CHOSEN_STAYS");
    }

    @Test
    void learntUnderBallot() {
        TestReplica replica = TestReplica.voter(accepted(ballot(1, 2), 1, command("a")));
        List<Object> effects = replica.receive(3, new Message.Chosen(ballot(2, 3), 1));
        assertThat(only(Delivered.class, effects)).isEmpty();
        assertThat(messages(Message.LearnRequest.class, effects)).containsExactly(new Message.LearnRequest(1, 1));
        assertThat(replica.receive(2, new Message.Learned(1, List.of(entry(1, ballot(2, 3), command("b"))), 1, 1)))
                .containsExactly(
                        new Persisted(accepted(ballot(2, 3), 1, command("b"))), new Delivered(1, command("b")));
        TestReplica other = TestReplica.voter(accepted(ballot(2, 3), 1, command("a")));
        assertThat(other.receive(3, new Message.Chosen(ballot(2, 3), 1)))
                .containsExactly(new Delivered(1, command("a")));
    }

    @Test
    void establishedFirst() {
        TestReplica replica = TestReplica.voter();
        Ballot ballot = replica.lead();
        replica.out.effects();
        replica.notes();
        assertThat(replica.core.status().isLeading()).isFalse();
        assertThat(replica.propose("early")).isEmpty();
        replica.step(new Event.ReadIndex(9, true));
        assertThat(replica.notes())
                .containsExactly(
                        new ConsensusNote.ProposalDropped(command("early").bytes()),
                        new ConsensusNote.ReadRefused(9, null));
        replica.acceptedBy(1, ballot, 1, 1);
        replica.acceptedBy(3, ballot, 1, 1);
        assertThat(replica.notes()).contains(new ConsensusNote.Elected(ballot, 1));
        assertThat(replica.core.status().isLeading()).isTrue();
        assertThat(messages(Message.Accept.class, replica.propose("now")))
                .contains(accept(ballot, 2, command("now"), 1));
    }

    @Test
    void windowBounded() {
        TestReplica replica = TestReplica.voter(PaxosSettings.tiny(), Damage.NONE);
        Ballot ballot = replica.establish();
        for (int i = 0; i < replica.settings.windowSlots(); i++) {
            assertThat(replica.core.hasRoom()).isTrue();
            replica.propose("p" + i);
        }
        assertThat(replica.core.hasRoom()).isFalse();
        assertThat(replica.propose("over")).isEmpty();
        assertThat(replica.notes())
                .containsExactly(
                        new ConsensusNote.ProposalDropped(command("over").bytes()));
        replica.acceptedBy(1, ballot, 2, 2);
        replica.acceptedBy(2, ballot, 2, 2);
        assertThat(replica.core.hasRoom()).isTrue();
    }

    @Test
    void leaseKept() {
        TestReplica replica = TestReplica.voter();
        long answered = replica.now;
        assertThat(replica.receive(2, new Message.Heartbeat(ballot(1, 2), 1, 0, List.of())))
                .containsExactly(new SentAhead(2, new Message.HeartbeatAck(ballot(1, 2), 1, 0, NONE)));
        replica.notes();
        long lease = replica.settings.leaseNanos();
        Message prepare = new Message.Prepare(ballot(2, 3), 1, Ballot.ZERO);
        assertThat(replica.at(answered + lease - 1).receive(3, prepare)).isEmpty();
        assertThat(replica.notes()).containsExactly(Ignored.of(IgnoreReason.LEASE_HELD));
        assertThat(messages(Message.Promise.class, replica.at(answered + lease).receive(3, prepare)))
                .hasSize(1);
        // After a restart, the replica waits too, because it may have granted a lease before.
        TestReplica restarted = TestReplica.voter();
        assertThat(restarted.at(lease - 1).receive(3, prepare)).isEmpty();
        assertThat(messages(Message.Promise.class, restarted.at(lease).receive(3, prepare)))
                .hasSize(1);
    }

    @Test
    void leaseFromSending() {
        TestReplica replica = TestReplica.voter();
        Ballot ballot = replica.establish();
        replica.now += replica.settings.heartbeatNanos();
        long sent = replica.now;
        List<Message.Heartbeat> beats = messages(Message.Heartbeat.class, replica.tick());
        assertThat(beats).hasSize(2);
        replica.now = sent + 40 * TestReplica.MILLISECOND;
        assertThat(replica.core.liveness(replica.now).isLeaseValid()).isFalse();
        replica.receive(2, new Message.HeartbeatAck(ballot, beats.get(0).round(), 1, NONE));
        long usable = replica.settings.usableLeaseNanos();
        assertThat(usable).isEqualTo(198 * TestReplica.MILLISECOND);
        assertThat(replica.core.liveness(sent + usable - 1).isLeaseValid()).isTrue();
        assertThat(replica.core.liveness(sent + usable).isLeaseValid()).isFalse();
        replica.step(new Event.ReadIndex(3, true));
        assertThat(replica.notes()).containsExactly(new ConsensusNote.ReadReady(3, 1, null));
    }

    @Test
    void leaseKeptAsLongAsTheLeaderHasAsked() {
        TestReplica replica = TestReplica.voter();
        long end = replica.now + 80 * TestReplica.MILLISECOND;
        replica.receive(2, new Message.Heartbeat(ballot(1, 2), 1, 0, List.of(), 80 * TestReplica.MILLISECOND, 0));
        Message prepare = new Message.Prepare(ballot(2, 3), 1, Ballot.ZERO);
        assertThat(replica.at(end - 1).receive(3, prepare)).isEmpty();
        assertThat(messages(Message.Promise.class, replica.at(end).receive(3, prepare)))
                .hasSize(1);
    }

    @Test
    void leaseFollowsTheRoundTripAndNeverEndsBeforeAnEarlierOne() {
        TestReplica replica = TestReplica.voter();
        Ballot ballot = replica.establish();
        replica.core.inform(Notice.Allowed.SHORT_LEASES);
        replica.step(new Event.ReadIndex(1, true));
        long sent = replica.now;
        List<Long> millis = new ArrayList<>();
        for (int roundTrip : new int[] {1, 1, 1, 1, 40, 1, 1, 1}) {
            sent += replica.settings.heartbeatNanos();
            Message.Heartbeat beat =
                    messages(Message.Heartbeat.class, replica.at(sent).tick()).get(0);
            replica.at(sent + roundTrip * TestReplica.MILLISECOND)
                    .receive(2, new Message.HeartbeatAck(ballot, beat.round(), 1, NONE));
            long lease = beat.leaseNanos() == Message.Heartbeat.FULL_LEASE
                    ? replica.settings.leaseNanos()
                    : beat.leaseNanos();
            millis.add(lease / TestReplica.MILLISECOND);
            assertThat(replica.core.liveness(sent + lease / 100 * 99 - 1).isLeaseValid())
                    .isTrue();
            assertThat(replica.core.liveness(sent + lease / 100 * 99).isLeaseValid())
                    .isFalse();
        }
        assertThat(millis).containsExactly(200L, 150L, 100L, 77L, 77L, 155L, 105L, 77L);
    }

    @Test
    void readRoundAfter() {
        TestReplica replica = TestReplica.voter();
        Ballot ballot = replica.establish();
        replica.now += replica.settings.heartbeatNanos();
        long before = messages(Message.Heartbeat.class, replica.tick()).get(0).round();
        List<Object> effects = replica.step(new Event.ReadIndex(4, true));
        assertThat(messages(Message.Heartbeat.class, effects)).hasSize(2).allMatch(beat -> beat.round() == before + 1);
        replica.receive(2, new Message.HeartbeatAck(ballot, before, 1, NONE));
        replica.receive(3, new Message.HeartbeatAck(ballot, before, 1, NONE));
        assertThat(replica.notes()).isEmpty();
        replica.receive(3, new Message.HeartbeatAck(ballot, before + 1, 1, NONE));
        assertThat(replica.notes()).containsExactly(new ConsensusNote.ReadReady(4, 1, null));
    }

    /** Such a read asks a quorum even if the leader has a valid lease. */
    @Test
    void aReadMayRequireAQuorum() {
        TestReplica replica = TestReplica.voter();
        Ballot ballot = replica.establish();
        replica.now += replica.settings.heartbeatNanos();
        long before = messages(Message.Heartbeat.class, replica.tick()).get(0).round();
        replica.receive(2, new Message.HeartbeatAck(ballot, before, 1, NONE));
        assertThat(replica.core.liveness(replica.now).isLeaseValid()).isTrue();
        replica.step(new Event.ReadIndex(4, true));
        assertThat(replica.notes()).containsExactly(new ConsensusNote.ReadReady(4, 1, null));
        assertThat(messages(Message.Heartbeat.class, replica.step(new Event.ReadIndex(5, false))))
                .hasSize(2);
        assertThat(replica.notes()).isEmpty();
        replica.receive(3, new Message.HeartbeatAck(ballot, before + 1, 1, NONE));
        assertThat(replica.notes()).containsExactly(new ConsensusNote.ReadReady(5, 1, null));
    }

    @Test
    void releaseBeforeHandover() {
        TestReplica replica = TestReplica.voter();
        Ballot ballot = replica.establish();
        long round = messages(Message.Heartbeat.class, replica.step(new Event.Transfer(NodeId.of(2))))
                .get(0)
                .round();
        assertThat(replica.core.hasRoom()).isFalse();
        assertThat(replica.receive(3, new Message.HeartbeatAck(ballot, round, 0, NONE)))
                .isEmpty();
        assertThat(replica.core.status().isLeading()).isTrue();
        assertThat(replica.core.liveness(replica.now).isLeaseValid()).isTrue();
        assertThat(replica.receive(2, new Message.HeartbeatAck(ballot, round, 1, NONE)))
                .containsExactly(new SentAhead(2, new Message.TimeoutNow(ballot, 1)));
        assertThat(replica.core.liveness(replica.now).isLeaseValid()).isFalse();
        assertThat(replica.notes()).contains(new ConsensusNote.SteppedDown(ballot, StepDownReason.TRANSFERRED));
        // The acceptor of the old leader does not wait for the released lease either.
        assertThat(messages(Message.Promise.class, replica.receive(2, new Message.Prepare(ballot(9, 2), 2, ballot))))
                .hasSize(1);
        // The successor starts its election at once, and tells the others about the released lease.
        TestReplica successor = TestReplica.voter();
        successor.receive(2, new Message.Heartbeat(ballot(3, 2), 1, 0, List.of()));
        assertThat(messages(Message.Prepare.class, successor.receive(2, new Message.TimeoutNow(ballot(3, 2), 0))))
                .hasSize(3)
                .allMatch(prepare -> prepare.released().equals(ballot(3, 2)));
    }

    @Test
    void votersVote() {
        Membership membership = new Membership(
                Membership.ofVoters(1, 2, 3).voters(),
                List.of(NodeId.of(8)),
                Membership.ofVoters(1, 2, 3).quorums());
        TestReplica observer = new TestReplica(
                8, PaxosSettings.defaults(), new Restored(membership, 0, null, List.of(), Damage.NONE, true, 3));
        observer.begin();
        assertThat(observer.receive(2, new Message.IdentityReply(TestReplica.DISK_IDS, NONE)))
                .hasOnlyElementsOfType(Persisted.class);
        assertThat(observer.core.status().identity().ensembleId()).isEqualTo(TestReplica.VOTER.ensembleId());
        assertThat(observer.core.status().isVoting()).isFalse();
        assertThat(observer.receive(2, new Message.Prepare(ballot(1, 2), 1, Ballot.ZERO)))
                .isEmpty();
        assertThat(observer.receive(2, new Message.Heartbeat(ballot(1, 2), 1, 0, List.of())))
                .as("round 0 shows the leader that the observer is connected, and grants no lease")
                .singleElement()
                .isInstanceOfSatisfying(
                        SentAhead.class,
                        sent -> assertThat(sent.message())
                                .isInstanceOfSatisfying(
                                        Message.HeartbeatAck.class,
                                        ack -> assertThat(ack.round()).isZero()));
        assertThat(observer.receive(2, accept(ballot(1, 2), 1, command("a"), 1)))
                .contains(new Delivered(1, command("a")))
                .noneMatch(Sent.class::isInstance);
        TestReplica leader = new TestReplica(
                1,
                PaxosSettings.defaults(),
                new Restored(
                        membership, 0, null, List.of(new Record.Identified(TestReplica.VOTER)), Damage.NONE, false, 3));
        leader.begin();
        Ballot ballot = leader.lead();
        leader.acceptedBy(1, ballot, 1, 1);
        leader.notes();
        assertThat(only(Delivered.class, leader.acceptedBy(8, ballot, 1, 1))).isEmpty();
        assertThat(leader.notes()).containsExactly(Ignored.of(IgnoreReason.NOT_A_VOTER));
    }

    @Test
    void recoveredFirst() {
        TestReplica replica =
                TestReplica.voter(PaxosSettings.defaults(), Damage.RECORDS, new Record.Promised(ballot(1, 2)));
        assertThat(replica.core.status().isVoting()).isFalse();
        assertThat(replica.receive(2, new Message.Prepare(ballot(4, 2), 1, Ballot.ZERO)))
                .isEmpty();
        assertThat(replica.receive(2, accept(ballot(4, 2), 1, command("a"), 0))).isEmpty();
        assertThat(replica.receive(2, new Message.Heartbeat(ballot(4, 2), 1, 0, List.of())))
                .containsExactly(new SentAhead(2, new Message.HeartbeatAck(ballot(4, 2), 0, 0, NONE)));
        assertThat(replica.receive(2, new Message.TimeoutNow(ballot(4, 2), 0))).isEmpty();
        assertThat(replica.receive(3, new Message.PreVote(ballot(9, 3), 0))).isEmpty();
        assertThat(replica.receive(3, new Message.NewGeneration(1))).isEmpty();
    }

    @Test
    void oldGenerationsVoid() {
        TestReplica replica = TestReplica.voter();
        Ballot ballot = replica.lead();
        replica.out.effects();
        replica.acceptedBy(2, ballot, 1, 1);
        NodeNumbers newGeneration = NONE.with(NodeId.of(2), 1);
        assertThat(replica.receive(2, new Message.NewGeneration(1)))
                .containsExactly(
                        new Persisted(new Record.Identified(TestReplica.VOTER.withGenerations(newGeneration))),
                        new Sent(2, new Message.GenerationReply(1, ballot, 1, 0, newGeneration)));
        assertThat(replica.acceptedBy(1, ballot, 1, 1)).isEmpty();
        replica.notes();
        assertThat(replica.acceptedBy(2, ballot, 1, 1)).isEmpty();
        assertThat(replica.notes()).containsExactly(Ignored.of(IgnoreReason.OLD_GENERATION));
        assertThat(replica.receive(2, new Message.Accepted(ballot, 1, 1, newGeneration)))
                .contains(new Delivered(1, new Value.Lead(ballot)));
    }

    @Test
    void damageNeverSpreads() {
        TestReplica replica = TestReplica.voter(
                PaxosSettings.defaults(),
                Damage.VALUES,
                accepted(ballot(3, 2), 1, Value.DAMAGED),
                new Record.ChosenUpTo(1));
        assertThat(replica.core.chosenUpTo()).isZero();
        assertThat(replica.receive(2, new Message.LearnRequest(1, 1)))
                .containsExactly(new SentAhead(2, new Message.Learned(1, List.of(), 1, 0)));
        assertThat(messages(
                        Message.Promise.class, replica.receive(2, new Message.Prepare(ballot(4, 2), 1, Ballot.ZERO))))
                .containsExactly(TestReplica.promise(ballot(4, 2), 1, 0, entry(1, ballot(3, 2), Value.DAMAGED)));
        assertThat(replica.receive(3, new Message.Learned(1, List.of(entry(1, ballot(3, 2), command("a"))), 1, 1)))
                .containsExactly(
                        new Persisted(accepted(ballot(3, 2), 1, command("a"))), new Delivered(1, command("a")));
        assertThat(replica.notes()).contains(new ConsensusNote.SlotRepaired(1));
    }

    @Test
    void damageBlocks() {
        TestReplica replica =
                TestReplica.voter(PaxosSettings.defaults(), Damage.VALUES, accepted(ballot(3, 2), 1, Value.DAMAGED));
        Ballot ballot = replica.lead();
        assertThat(messages(Message.Accept.class, replica.out.effects())).isEmpty();
        // The third voter has an intact copy.
        assertThat(messages(
                        Message.Accept.class,
                        replica.receive(3, TestReplica.promise(ballot, 1, 0, entry(1, ballot(3, 2), command("a"))))))
                .contains(new Message.Accept(ballot, 1, List.of(command("a"), new Value.Lead(ballot)), 0));
    }

    @Test
    void progressOrdered() {
        TestReplica replica = TestReplica.voter();
        Ballot ballot = replica.establish();
        assertThatThrownBy(() -> replica.acceptedBy(3, ballot, 1, 2)).hasMessageContaining("ML23");
    }

    @Test
    void logsMatch() {
        Lineage own = Lineage.EMPTY.followedBy(new LeaderTerm(0, ballot(3, 2), List.of(), 1));
        TestReplica replica = TestReplica.voter(new Record.Adopted(own, List.of()));
        Message learned = new Message.Learned(1, List.of(entry(1, ballot(3, 2), command("a"))), 1, 1);
        replica.step(new Event.Received(NodeId.of(2), learned, ballot(3, 3)));
        assertThat(replica.core.chosenUpTo()).isZero();
        replica.step(new Event.Received(NodeId.of(2), learned, own.id()));
        assertThat(replica.core.chosenUpTo()).isOne();
    }
}
