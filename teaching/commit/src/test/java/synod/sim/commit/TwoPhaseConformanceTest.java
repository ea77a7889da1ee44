package synod.sim.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.commit.CommitScenario.A;
import static synod.sim.commit.CommitScenario.B;
import static synod.sim.commit.CommitScenario.C;
import static synod.sim.commit.CommitScenario.COORDINATOR;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.commit.CommitAction.Result;
import synod.commit.CommitNote.Ignored;
import synod.commit.CommitNote.UnexplainedCommit;
import synod.commit.Event.Received;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.commit.twophase.Message;
import synod.commit.twophase.Message.Acknowledged;
import synod.commit.twophase.Message.Ask;
import synod.commit.twophase.Message.Decided;
import synod.commit.twophase.Message.NoIdea;
import synod.commit.twophase.Message.Prepare;
import synod.commit.twophase.Message.Presumed;
import synod.commit.twophase.Message.Voted;
import synod.commit.twophase.Presumption;
import synod.commit.twophase.Record;
import synod.kernel.NodeId;

/** Items 1 to 34 of the conformance list: two-phase commit. */
final class TwoPhaseConformanceTest {
    private static CommitScenario<Message, Record> scenario(int participants) {
        return scenario(Presumption.ABORT, participants);
    }

    private static CommitScenario<Message, Record> scenario(Presumption presumption, int participants) {
        return new CommitScenario<>(Protocols.twoPhase(presumption), participants);
    }

    @Test
    void c01_allYesVotesCommit() {
        CommitScenario<Message, Record> scenario = scenario(3).begun();
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.messageCount()).isEqualTo(4 * 3);
        assertThat(scenario.cluster.forced(COORDINATOR)).isEqualTo(1);
        for (NodeId member : scenario.members) {
            assertThat(scenario.cluster.forced(member)).isEqualTo(2);
            assertThat(scenario.cluster.checker().outcome(scenario.id, member)).isEqualTo(Outcome.COMMITTED);
        }
        assertThat(scenario.cluster.checker().report(scenario.id)).isEqualTo(Result.COMMITTED);
    }

    @Test
    void c02_oneNoVoteAborts() {
        var scenario = scenario(3).voting(B, Vote.NO).begun();
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.forced(COORDINATOR)).isZero();
        for (NodeId member : scenario.members) {
            assertThat(scenario.cluster.checker().outcome(scenario.id, member)).isEqualTo(Outcome.ABORTED);
        }
        assertThat(scenario.cluster.checker().report(scenario.id)).isEqualTo(Result.ABORTED);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c03_twoNoVotesAndALostVoteAbortOnce() {
        var scenario = scenario(3).voting(A, Vote.NO).voting(B, Vote.NO).begun();
        scenario.deliver(Prepare.class);
        scenario.cluster.lose(envelope -> envelope.from().equals(C));
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.sent()).containsEntry("Prepare", 3).containsEntry("Decided", 2);
        scenario.assertEndsWith(Outcome.ABORTED);
        assertThat(scenario.cluster.sent()).containsEntry("Prepare", 3);
    }

    @Test
    void c04_coordinatorCrashesBeforeTheFirstPrepare() {
        CommitScenario<Message, Record> scenario = scenario(3).joined();
        scenario.crash(COORDINATOR);
        for (NodeId member : scenario.members) {
            assertThat(scenario.cluster.tick(member, 0)).isTrue();
            assertThat(scenario.cluster.checker().outcome(scenario.id, member)).isEqualTo(Outcome.ABORTED);
        }
        assertThat(scenario.cluster.messageCount()).isZero();
    }

    @Test
    void c05_coordinatorCrashesBetweenTwoPrepares() {
        CommitScenario<Message, Record> scenario = scenario(3).begun();
        scenario.deliverTo(A, Prepare.class).lose(Prepare.class);
        scenario.crash(COORDINATOR);
        scenario.cluster.deliverAll();
        scenario.cluster.tick(B, 0);
        scenario.cluster.tick(C, 0);
        assertThat(scenario.isInDoubt(A)).isTrue();
        assertThat(scenario.cluster.checker().outcome(scenario.id, B)).isEqualTo(Outcome.ABORTED);
        assertThat(scenario.cluster.checker().outcome(scenario.id, C)).isEqualTo(Outcome.ABORTED);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c06_coordinatorCrashesBeforeItsDecisionIsDurable() {
        CommitScenario<Message, Record> scenario = scenario(3).begun();
        scenario.deliver(Prepare.class);
        scenario.crash(COORDINATOR);
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).isEmpty();
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c07_coordinatorCrashesAfterItsDecisionIsDurable() {
        CommitScenario<Message, Record> scenario = scenario(3).begun();
        scenario.deliver(Prepare.class, Voted.class);
        scenario.lose(Decided.class);
        scenario.crash(COORDINATOR);
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).isEmpty();
        scenario.assertEndsWith(Outcome.COMMITTED);
    }

    @Test
    void c08_coordinatorCrashesBetweenTwoCommitMessages() {
        CommitScenario<Message, Record> scenario = scenario(2).begun();
        scenario.deliver(Prepare.class, Voted.class);
        scenario.crash(COORDINATOR);
        scenario.deliverTo(A, Decided.class).lose(Decided.class);
        assertThat(scenario.cluster.checker().outcome(scenario.id, A)).isEqualTo(Outcome.COMMITTED);
        scenario.crash(A);
        for (int i = 0; i < 20; i++) {
            scenario.cluster.tick(B, i);
            scenario.cluster.deliverAll();
        }
        assertThat(scenario.isInDoubt(B)).as("B is blocked").isTrue();
        assertThat(scenario.cluster.locked(B)).contains(scenario.id);
        scenario.assertEndsWith(Outcome.COMMITTED);
    }

    @Test
    void c09_coordinatorCrashesAfterTheLastAcknowledgement() {
        CommitScenario<Message, Record> scenario = scenario(3).begun();
        scenario.cluster.deliverAll();
        scenario.crash(COORDINATOR);
        scenario.cluster.restart(COORDINATOR);
        int before = scenario.cluster.messageCount();
        scenario.cluster.tick(COORDINATOR, 0);
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.messageCount() - before)
                .as("one more exchange")
                .isEqualTo(2 * 3);
        assertThat(scenario.cluster.tick(COORDINATOR, 0)).as("it forgets then").isFalse();
        scenario.assertEndsWith(Outcome.COMMITTED);
    }

    @Test
    void c10_tornDecisionCountsAsNoDecision() {
        CommitScenario<Message, Record> scenario = scenario(3).begun();
        scenario.deliver(Prepare.class);
        // The effects are a note, the record, and the first message, which needs an fsync. Crash before that message.
        scenario.deliverTo(COORDINATOR, Ask.class);
        List<CommitCluster.Envelope<Message>> votes = scenario.cluster.inFlight();
        scenario.cluster.deliver(votes.get(0), false);
        scenario.cluster.deliver(votes.get(1), false);
        scenario.cluster.crashAtEffects(List.of(scenario.cluster.effects() + 3), false);
        scenario.cluster.deliver(votes.get(2), false);
        assertThat(scenario.cluster.isUp(COORDINATOR)).isFalse();
        assertThat(scenario.cluster.journal(COORDINATOR)).isEmpty();
        assertThat(scenario.cluster.inFlight()).isEmpty();
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c11_participantCrashesBeforeItsPreparedRecord() {
        CommitScenario<Message, Record> scenario = scenario(3).begun();
        scenario.crash(B);
        scenario.cluster.restart(B);
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.locked(B)).isEmpty();
        assertThat(scenario.cluster.checker().report(scenario.id)).isEqualTo(Result.ABORTED);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c12_participantCrashesBeforeItsVoteIsSent() {
        CommitScenario<Message, Record> scenario = scenario(3).begun();
        scenario.deliverTo(B, Prepare.class);
        scenario.cluster.lose(envelope -> envelope.from().equals(B));
        scenario.crash(B);
        scenario.deliver(Prepare.class, Voted.class);
        scenario.cluster.restart(B);
        assertThat(scenario.isInDoubt(B)).isTrue();
        scenario.cluster.tick(COORDINATOR, 0);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c13_participantCrashesAfterItsYesVote() {
        CommitScenario<Message, Record> scenario = scenario(3).begun();
        scenario.deliver(Prepare.class, Voted.class);
        scenario.lose(Decided.class);
        scenario.crash(B);
        assertThat(scenario.cluster.locked(B)).isEmpty();
        scenario.cluster.restart(B);
        assertThat(scenario.cluster.locked(B)).as("before anything is served").containsExactly(scenario.id);
        scenario.cluster.tick(B, 0);
        assertThat(scenario.cluster.sent()).containsEntry("Ask", 1);
        scenario.assertEndsWith(Outcome.COMMITTED);
    }

    @Test
    void c14_participantCrashesBeforeItsAcknowledgement() {
        CommitScenario<Message, Record> scenario = scenario(2).begun();
        scenario.deliver(Prepare.class, Voted.class);
        scenario.deliverTo(B, Decided.class);
        scenario.cluster.lose(envelope -> envelope.from().equals(B));
        scenario.crash(B);
        scenario.cluster.restart(B);
        assertThat(scenario.isInDoubt(B)).isFalse();
        List<Record> journal = scenario.cluster.journal(B);
        scenario.assertEndsWith(Outcome.COMMITTED);
        assertThat(scenario.cluster.journal(B)).as("nothing is done twice").isEqualTo(journal);
    }

    @ParameterizedTest
    @EnumSource
    void c16_allProcessesCrashAtEveryPairOfSteps(Presumption presumption) {
        CommitScenario<Message, Record> whole = scenario(presumption, 2).begun();
        whole.cluster.deliverAll();
        long last = whole.cluster.effects() + 12;
        for (long first = 1; first <= last; first++) {
            for (long second = first + 1; second <= last + 12; second++) {
                CommitScenario<Message, Record> scenario = scenario(presumption, 2);
                scenario.cluster.crashAtEffects(List.of(first, second), true);
                scenario.joined();
                if (scenario.cluster.isUp(COORDINATOR)) {
                    scenario.cluster.begin(COORDINATOR, scenario.id, scenario.members);
                }
                scenario.cluster.deliverAll();
                for (NodeId node : scenario.cluster.nodes()) {
                    scenario.cluster.restart(node);
                    scenario.cluster.tick(node, first);
                }
                scenario.cluster.deliverAll();
                assertThat(scenario.cluster.runWithoutFaults(60))
                        .as("crashes at %d and %d", first, second)
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Prepare", "Voted", "Decided", "Acknowledged", "Ask", "Presumed"})
    void c18_eachMessageIsLostOnce(String kind) {
        CommitScenario<Message, Record> scenario = scenario(3).begun();
        int lost = 0;
        for (int round = 0; round < 40; round++) {
            List<CommitCluster.Envelope<Message>> onTheWay = scenario.cluster.inFlight();
            for (CommitCluster.Envelope<Message> envelope : onTheWay) {
                if (lost == 0 && envelope.message().getClass().getSimpleName().equals(kind)) {
                    lost += scenario.cluster.lose(one -> one.number() == envelope.number());
                } else {
                    scenario.cluster.deliver(envelope, false);
                }
            }
            if (onTheWay.isEmpty()) {
                scenario.cluster.nodes().forEach(node -> scenario.cluster.tick(node, 0));
            }
        }
        assertThat(scenario.cluster.runWithoutFaults(60)).isTrue();
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).hasSize(1);
    }

    @Test
    void c19_eachMessageArrivesTwice() {
        CommitScenario<Message, Record> scenario = scenario(3).begun();
        for (int round = 0; round < 10; round++) {
            for (CommitCluster.Envelope<Message> envelope : scenario.cluster.inFlight()) {
                scenario.cluster.deliver(envelope, true);
                scenario.cluster.deliver(envelope, false);
            }
        }
        for (NodeId member : scenario.members) {
            assertThat(scenario.cluster.checker().outcome(scenario.id, member)).isEqualTo(Outcome.COMMITTED);
            assertThat(scenario.cluster.journal(member)).hasSize(2);
        }
    }

    @Test
    void c20_everyOrderOfMessagesWithThreeParticipants() {
        DeliveryOrders.Result result = DeliveryOrders.all(() -> scenario(3).begun().cluster, 400_000);
        assertThat(result.runs()).isGreaterThan(100);
        assertThat(result.isComplete()).isTrue();
    }

    @Test
    void c21_prepareArrivesAfterTheDecisionToAbort() {
        CommitScenario<Message, Record> scenario = scenario(2).begun();
        scenario.deliverTo(A, Prepare.class);
        scenario.cluster.tick(COORDINATOR, 0);
        scenario.deliver(Decided.class);
        assertThat(scenario.cluster.checker().outcome(scenario.id, B)).isEqualTo(Outcome.ABORTED);
        scenario.deliverTo(B, Prepare.class);
        assertThat(scenario.isInDoubt(B)).isFalse();
        assertThat(scenario.cluster.journal(B)).noneMatch(Record.Prepared.class::isInstance);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c22_repeatedCommitAfterAnHourChangesNothing() {
        CommitScenario<Message, Record> scenario = scenario(2).begun();
        scenario.cluster.deliverAll();
        List<Record> journal = scenario.cluster.journal(A);
        scenario.cluster.advanceClock(A, 3_600_000_000_000L);
        int acknowledged = scenario.cluster.sent().getOrDefault("Acknowledged", 0);
        scenario.cluster.event(A, new Received<>(COORDINATOR, new Decided(scenario.id, Outcome.COMMITTED)));
        assertThat(scenario.cluster.sent()).containsEntry("Acknowledged", acknowledged + 1);
        assertThat(scenario.cluster.journal(A)).isEqualTo(journal);
        scenario.assertEndsWith(Outcome.COMMITTED);
    }

    @Test
    void c23_prepareArrivesAfterTheAbort() {
        CommitScenario<Message, Record> scenario = scenario(2).joined();
        scenario.cluster.event(A, new Received<>(COORDINATOR, new Decided(scenario.id, Outcome.ABORTED)));
        scenario.cluster.begin(COORDINATOR, scenario.id, scenario.members);
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.journal(A)).noneMatch(Record.Prepared.class::isInstance);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c24_voteOfAnEarlierIncarnationIsIgnored() {
        CommitScenario<Message, Record> scenario = scenario(2).begun();
        scenario.deliver(Prepare.class);
        scenario.crash(COORDINATOR);
        scenario.cluster.restart(COORDINATOR);
        TransactionId again = new TransactionId(COORDINATOR, 2, 1);
        scenario.members.forEach(member -> scenario.cluster.join(member, again));
        scenario.cluster.begin(COORDINATOR, again, scenario.members);
        scenario.deliver(Voted.class);
        assertThat(scenario.cluster.notes())
                .anySatisfy(note -> assertThat(note)
                        .isEqualTo(new Ignored(
                                scenario.id,
                                new Voted(scenario.id, Vote.YES),
                                synod.commit.CommitNote.Reason.OLD_INCARNATION)));
        assertThat(scenario.cluster.checker().outcomes(again)).isEmpty();
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.checker().outcomes(again)).containsExactly(Outcome.COMMITTED);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c25_eachStateReactsToATimeout() {
        CommitScenario<Message, Record> working = scenario(2).joined();
        working.cluster.tick(A, 0);
        assertThat(working.cluster.checker().outcome(working.id, A))
                .as("working")
                .isEqualTo(Outcome.ABORTED);

        CommitScenario<Message, Record> preparing = scenario(2).begun();
        preparing.deliverTo(A, Prepare.class);
        preparing.cluster.tick(COORDINATOR, 0);
        assertThat(preparing.cluster.checker().report(preparing.id))
                .as("preparing")
                .isEqualTo(Result.ABORTED);
        assertThat(preparing.cluster.journal(COORDINATOR)).isEmpty();

        CommitScenario<Message, Record> prepared = scenario(2).begun();
        prepared.deliver(Prepare.class);
        prepared.cluster.tick(A, 0);
        assertThat(prepared.isInDoubt(A)).isTrue();
        assertThat(prepared.cluster.sent()).as("the coordinator first").containsEntry("Ask", 1);
        prepared.cluster.tick(A, 0);
        assertThat(prepared.cluster.sent()).as("then the others").containsEntry("Ask", 3);

        CommitScenario<Message, Record> committed = scenario(2).begun();
        committed.deliver(Prepare.class, Voted.class);
        for (int tries = 1; tries <= 12; tries++) {
            committed.lose(Decided.class);
            committed.cluster.tick(COORDINATOR, 0);
            assertThat(committed.cluster.sent()).as("for ever").containsEntry("Decided", 2 + 2 * tries);
        }
        committed.assertEndsWith(Outcome.COMMITTED);

        CommitScenario<Message, Record> both = scenario(2).begun();
        both.deliverTo(A, Prepare.class);
        both.cluster.tick(COORDINATOR, 0);
        both.cluster.tick(A, 0);
        both.cluster.tick(B, 0);
        both.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c26_participantsInDoubtAskEachOther() {
        CommitScenario<Message, Record> committed = scenario(3).begun();
        committed.deliver(Prepare.class, Voted.class);
        committed.deliverTo(A, Decided.class).lose(Decided.class);
        committed.crash(COORDINATOR);
        askTheOthers(committed, B);
        assertThat(committed.cluster.checker().outcome(committed.id, B)).isEqualTo(Outcome.COMMITTED);

        CommitScenario<Message, Record> aborted = scenario(3).voting(A, Vote.NO).begun();
        aborted.deliver(Prepare.class);
        aborted.crash(COORDINATOR);
        askTheOthers(aborted, B);
        assertThat(aborted.cluster.checker().outcome(aborted.id, B)).isEqualTo(Outcome.ABORTED);

        CommitScenario<Message, Record> working = scenario(2).begun();
        working.deliverTo(A, Prepare.class);
        working.crash(COORDINATOR);
        askTheOthers(working, A);
        assertThat(working.cluster.checker().outcome(working.id, A)).isEqualTo(Outcome.ABORTED);
        working.crash(B);
        working.cluster.restart(B);
        working.cluster.join(B, working.id);
        working.deliverTo(B, Prepare.class);
        assertThat(working.isInDoubt(B)).as("it never votes yes afterwards").isFalse();

        CommitScenario<Message, Record> prepared = scenario(3).begun();
        prepared.deliver(Prepare.class).lose(Voted.class);
        prepared.crash(COORDINATOR);
        for (int i = 0; i < 10; i++) {
            prepared.members.forEach(member -> askTheOthers(prepared, member));
        }
        assertThat(prepared.members).allMatch(prepared::isInDoubt);
        prepared.assertEndsWith(Outcome.ABORTED);
    }

    private static void askTheOthers(CommitScenario<Message, Record> scenario, NodeId asking) {
        scenario.cluster.tick(asking, 0);
        scenario.cluster.tick(asking, 0);
        scenario.deliver(Ask.class, Decided.class, NoIdea.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void c27_partitionInEachState(int phase) {
        partitionInEachState(phase, true, true);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void c28_oneWayPartitionInEachPhase(int phase) {
        partitionInEachState(phase, true, false);
        partitionInEachState(phase, false, true);
    }

    /** A partition, in one or both directions, between the coordinator and half of the participants. */
    private static void partitionInEachState(int phase, boolean cutsThere, boolean cutsBack) {
        CommitScenario<Message, Record> scenario = scenario(4).begun();
        List<Class<?>> phases = List.of(Prepare.class, Voted.class, Decided.class, Acknowledged.class);
        for (int i = 0; i < phase; i++) {
            scenario.deliver(phases.get(i));
        }
        List<NodeId> cutOff = List.of(A, B);
        for (int round = 0; round < 30; round++) {
            scenario.cluster.lose(
                    envelope -> (cutsThere && cutOff.contains(envelope.to()) && !cutOff.contains(envelope.from()))
                            || (cutsBack && cutOff.contains(envelope.from()) && !cutOff.contains(envelope.to())));
            List<CommitCluster.Envelope<Message>> onTheWay = scenario.cluster.inFlight();
            if (onTheWay.isEmpty()) {
                scenario.cluster.nodes().forEach(node -> scenario.cluster.tick(node, 0));
            } else {
                scenario.cluster.deliver(onTheWay.get(0), false);
            }
            if (phase == 1 && cutsThere && cutsBack) {
                assertThat(scenario.cluster.checker().outcome(scenario.id, A))
                        .as("no decision on that side")
                        .isNull();
            }
        }
        assertThat(scenario.cluster.runWithoutFaults(60)).isTrue();
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).hasSize(1);
    }

    @Test
    void c29_wrongClocksDoNotChangeTheOutcome() {
        CommitScenario<Message, Record> scenario = scenario(3);
        scenario.cluster.advanceClock(A, 7_200_000_000_000L);
        scenario.cluster.advanceClock(COORDINATOR, 36_000_000_000_000L);
        scenario.begun();
        scenario.deliver(Prepare.class);
        scenario.cluster.advanceClock(B, 86_400_000_000_000L);
        scenario.cluster.deliverAll();
        scenario.assertEndsWith(Outcome.COMMITTED);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void c30_pausedCoordinatorContinuesAfterAllTimeouts(int phase) {
        CommitScenario<Message, Record> scenario = scenario(2).begun();
        List<Class<?>> phases = List.of(Prepare.class, Voted.class, Decided.class, Acknowledged.class);
        for (int i = 0; i < phase; i++) {
            scenario.deliver(phases.get(i));
        }
        scenario.cluster.pause(COORDINATOR);
        for (int i = 0; i < 10; i++) {
            scenario.members.forEach(member -> scenario.cluster.tick(member, 0));
            scenario.cluster.deliverAll();
        }
        scenario.cluster.resume(COORDINATOR);
        scenario.cluster.advanceClock(COORDINATOR, 3_600_000_000_000L);
        assertThat(scenario.cluster.runWithoutFaults(60)).isTrue();
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).hasSizeLessThanOrEqualTo(1);
    }

    @Test
    void c31_presumedCommitAbortsAfterACrashBeforeTheDecision() {
        var scenario = scenario(Presumption.COMMIT, 3).begun();
        assertThat(scenario.cluster.journal(COORDINATOR)).hasOnlyElementsOfType(Record.Members.class);
        scenario.deliver(Prepare.class);
        scenario.crash(COORDINATOR);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c31_costsOfPresumedCommit() {
        var scenario = scenario(Presumption.COMMIT, 3).begun();
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.messageCount()).isEqualTo(3 * 3);
        assertThat(scenario.cluster.forced(COORDINATOR)).isEqualTo(2);
        assertThat(scenario.cluster.forced(A)).isEqualTo(1);
        scenario.assertEndsWith(Outcome.COMMITTED);
    }

    @Test
    void c32_coordinatorRemembersTheCommitUntilAllHaveAcknowledged() {
        CommitScenario<Message, Record> scenario = scenario(2).begun();
        scenario.deliver(Prepare.class, Voted.class);
        scenario.deliverTo(A, Decided.class);
        scenario.deliver(Acknowledged.class);
        scenario.lose(Decided.class);
        scenario.cluster.tick(B, 0);
        scenario.deliver(Ask.class);
        assertThat(scenario.cluster.inFlight())
                .extracting(CommitCluster.Envelope::message)
                .containsExactly(new Decided(scenario.id, Outcome.COMMITTED));
        // A late question has the presumed outcome as its answer, which changes nothing.
        scenario.cluster.deliverAll();
        scenario.cluster.event(COORDINATOR, new Received<>(B, new Ask(scenario.id)));
        scenario.deliver(Presumed.class);
        scenario.assertEndsWith(Outcome.COMMITTED);
    }

    @Test
    void c33_readOnlyParticipantsNeedNoSecondPhase() {
        CommitScenario<Message, Record> one =
                scenario(3).voting(B, Vote.READ_ONLY).begun();
        one.cluster.deliverAll();
        assertThat(one.cluster.messageCount()).isEqualTo(4 * 2 + 2);
        assertThat(one.cluster.forced(B)).isZero();
        assertThat(one.cluster.checker().report(one.id)).isEqualTo(Result.COMMITTED);

        CommitScenario<Message, Record> all =
                scenario(2).voting(A, Vote.READ_ONLY).voting(B, Vote.READ_ONLY).begun();
        all.cluster.deliverAll();
        assertThat(all.cluster.messageCount()).isEqualTo(2 * 2);
        assertThat(all.cluster.journal(COORDINATOR)).isEmpty();
        assertThat(all.cluster.checker().report(all.id)).isEqualTo(Result.COMMITTED);
    }

    @Test
    void c34_oneParticipantNeedsOnePhase() {
        CommitScenario<Message, Record> scenario = scenario(1).begun();
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.messageCount()).isEqualTo(2);
        assertThat(scenario.cluster.forced(COORDINATOR)).isZero();
        assertThat(scenario.cluster.forced(A)).isEqualTo(1);
        assertThat(scenario.cluster.checker().report(scenario.id)).isEqualTo(Result.COMMITTED);

        CommitScenario<Message, Record> lost = scenario(1).begun();
        lost.deliver(Message.CommitOnePhase.class);
        lost.lose(Decided.class);
        lost.cluster.tick(COORDINATOR, 0);
        assertThat(lost.cluster.checker().report(lost.id)).isEqualTo(Result.UNKNOWN);
    }

    @Test
    void commitOfWhatLeftNoTraceIsReported() {
        CommitScenario<Message, Record> scenario = scenario(2);
        scenario.cluster.event(A, new Received<>(COORDINATOR, new Decided(scenario.id, Outcome.COMMITTED)));
        assertThat(scenario.cluster.notes()).contains(new UnexplainedCommit(scenario.id, COORDINATOR));
        assertThat(scenario.cluster.inFlight()).isEmpty();
    }

    @Test
    void participantThatBeginsSavesAMessage() {
        CommitScenario<Message, Record> scenario = scenario(3).joined();
        scenario.cluster.begin(A, scenario.id, scenario.members);
        scenario.cluster.deliverAll(envelope -> !(envelope.message() instanceof Acknowledged));
        assertThat(scenario.cluster.messageCount() - scenario.cluster.sent().getOrDefault("Acknowledged", 0))
                .isEqualTo(3 * 3 - 1);
        scenario.assertEndsWith(Outcome.COMMITTED);
        assertThat(scenario.cluster.checker().report(scenario.id)).isEqualTo(Result.COMMITTED);
    }
}
