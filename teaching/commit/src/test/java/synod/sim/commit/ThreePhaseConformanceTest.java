package synod.sim.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.sim.commit.CommitScenario.A;
import static synod.sim.commit.CommitScenario.B;
import static synod.sim.commit.CommitScenario.C;
import static synod.sim.commit.CommitScenario.COORDINATOR;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.commit.CommitAction.Result;
import synod.commit.Event.Suspected;
import synod.commit.Event.Trusted;
import synod.commit.Outcome;
import synod.commit.Vote;
import synod.commit.threephase.Message;
import synod.commit.threephase.Message.Acknowledged;
import synod.commit.threephase.Message.Decided;
import synod.commit.threephase.Message.Inquire;
import synod.commit.threephase.Message.PreAbort;
import synod.commit.threephase.Message.PreCommit;
import synod.commit.threephase.Message.Prepare;
import synod.commit.threephase.Message.Standing;
import synod.commit.threephase.Message.Voted;
import synod.commit.threephase.Record;
import synod.commit.threephase.ThreePhaseVariant;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;

/**
 * Items 35 to 49 of the conformance list: three-phase commit. Some variants can have two outcomes; these tests pass if
 * they find them.
 */
final class ThreePhaseConformanceTest {
    private static CommitScenario<Message, Record> scenario(ThreePhaseVariant variant) {
        return new CommitScenario<>(Protocols.threePhase(variant), 3);
    }

    /** The failure detector reports to all running processes that {@code node} has crashed. */
    private static void suspect(CommitScenario<Message, Record> scenario, NodeId node) {
        for (NodeId other : scenario.cluster.nodes()) {
            if (scenario.cluster.isUp(other) && !other.equals(node)) {
                scenario.cluster.event(other, new Suspected<>(node));
            }
        }
    }

    private static void crashAndTell(CommitScenario<Message, Record> scenario, NodeId node) {
        scenario.crash(node);
        scenario.cluster.lose(envelope -> envelope.from().equals(node));
        suspect(scenario, node);
    }

    private static void letTimersGoOff(CommitScenario<Message, Record> scenario, NodeId... nodes) {
        for (int round = 0; round < 8; round++) {
            for (NodeId node : nodes) {
                scenario.cluster.tick(node, 0);
            }
            scenario.cluster.deliverAll();
        }
    }

    @ParameterizedTest
    @EnumSource
    void c35_runWithoutFailuresCommits(ThreePhaseVariant variant) {
        CommitScenario<Message, Record> scenario = scenario(variant).begun();
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.messageCount()).isEqualTo(5 * 3);
        assertThat(scenario.cluster.delays()).isEqualTo(5);
        assertThat(scenario.cluster.forced(COORDINATOR)).isEqualTo(3);
        for (NodeId member : scenario.members) {
            assertThat(scenario.cluster.forced(member)).isEqualTo(3);
            assertThat(scenario.cluster.checker().outcome(scenario.id, member)).isEqualTo(Outcome.COMMITTED);
        }
        assertThat(scenario.cluster.checker().report(scenario.id)).isEqualTo(Result.COMMITTED);
    }

    @ParameterizedTest
    @EnumSource
    void c36_noVoteAborts(ThreePhaseVariant variant) {
        CommitScenario<Message, Record> scenario =
                scenario(variant).voting(B, Vote.NO).begun();
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.checker().report(scenario.id)).isEqualTo(Result.ABORTED);
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).containsExactly(Outcome.ABORTED);
        assertThat(scenario.cluster.sent()).doesNotContainKey("PreCommit");
    }

    @Test
    void c37_participantsFinishWithoutTheCoordinator() {
        assertThat(afterCrash(scenario -> scenario.deliver(Prepare.class))).isEqualTo(Outcome.ABORTED);
        assertThat(afterCrash(
                        scenario -> scenario.deliver(Prepare.class, Voted.class).lose(PreCommit.class)))
                .as("it knew that all had voted yes, and nobody else does")
                .isEqualTo(Outcome.ABORTED);
        assertThat(afterCrash(
                        scenario -> scenario.deliver(Prepare.class, Voted.class).deliverTo(A, PreCommit.class)))
                .isEqualTo(Outcome.COMMITTED);
        assertThat(afterCrash(scenario -> scenario.deliver(Prepare.class, Voted.class, PreCommit.class)))
                .isEqualTo(Outcome.COMMITTED);
        assertThat(afterCrash(
                        scenario -> scenario.deliver(Prepare.class, Voted.class, PreCommit.class, Acknowledged.class)
                                .deliverTo(B, Decided.class)))
                .isEqualTo(Outcome.COMMITTED);
    }

    /** Crashes the coordinator after {@code before}, and returns the outcome of the three participants. */
    private static Outcome afterCrash(Consumer<CommitScenario<Message, Record>> before) {
        CommitScenario<Message, Record> scenario =
                scenario(ThreePhaseVariant.SKEEN).begun();
        before.accept(scenario);
        crashAndTell(scenario, COORDINATOR);
        letTimersGoOff(scenario, A, B, C);
        assertThat(scenario.members).noneMatch(scenario::isInDoubt);
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).hasSize(1);
        return scenario.cluster.checker().outcomes(scenario.id).iterator().next();
    }

    @Test
    void c38_participantsFinishWithoutCoordinatorAndSuccessor() {
        CommitScenario<Message, Record> scenario =
                scenario(ThreePhaseVariant.SKEEN).begun();
        scenario.deliver(Prepare.class, Voted.class).deliverTo(B, PreCommit.class);
        crashAndTell(scenario, COORDINATOR);
        scenario.cluster.tick(A, 0);
        scenario.deliver(Inquire.class, Standing.class);
        scenario.deliverTo(C, PreCommit.class);
        crashAndTell(scenario, A);
        letTimersGoOff(scenario, B, C);
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).containsExactly(Outcome.COMMITTED);
        assertThat(scenario.isInDoubt(B)).isFalse();
        assertThat(scenario.isInDoubt(C)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void c39_terminationRulesForEveryCombinationOfStates(int some) {
        List<NodeId> three = List.of(A, B, C);
        // Uncertain or pre-committed: TR3 and TR4.
        CommitScenario<Message, Record> mixed =
                scenario(ThreePhaseVariant.SKEEN).begun();
        mixed.deliver(Prepare.class, Voted.class);
        deliverToSome(mixed, three, some, PreCommit.class);
        crashAndTell(mixed, COORDINATOR);
        letTimersGoOff(mixed, A, B, C);
        assertThat(mixed.cluster.checker().outcomes(mixed.id))
                .containsExactly(some == 0 ? Outcome.ABORTED : Outcome.COMMITTED);

        // Pre-committed or committed: TR2.
        CommitScenario<Message, Record> late = scenario(ThreePhaseVariant.SKEEN).begun();
        late.deliver(Prepare.class, Voted.class, PreCommit.class, Acknowledged.class);
        deliverToSome(late, three, some, Decided.class);
        crashAndTell(late, COORDINATOR);
        letTimersGoOff(late, A, B, C);
        assertThat(late.cluster.checker().outcomes(late.id)).containsExactly(Outcome.COMMITTED);

        // TR1: one participant voted no, the others are working or uncertain.
        CommitScenario<Message, Record> early =
                scenario(ThreePhaseVariant.SKEEN).voting(B, Vote.NO).begun();
        deliverToSome(early, three, some, Prepare.class);
        crashAndTell(early, COORDINATOR);
        letTimersGoOff(early, A, B, C);
        assertThat(early.cluster.checker().outcomes(early.id)).containsExactly(Outcome.ABORTED);
        assertThat(early.members).noneMatch(early::isInDoubt);
    }

    private static void deliverToSome(
            CommitScenario<Message, Record> scenario, List<NodeId> nodes, int some, Class<? extends Message> kind) {
        for (int i = 0; i < nodes.size(); i++) {
            if ((some & 1 << i) != 0) {
                scenario.deliverTo(nodes.get(i), kind);
            }
        }
        scenario.cluster.lose(envelope -> true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ABC", "ACB", "BAC", "BCA", "CAB", "CBA"})
    void c40_allProcessesCrashAndRestartInEveryOrder(String action) {
        CommitScenario<Message, Record> scenario =
                scenario(ThreePhaseVariant.SKEEN).begun();
        scenario.deliver(Prepare.class, Voted.class).deliverTo(C, PreCommit.class);
        scenario.crashAll();
        scenario.cluster.lose(envelope -> true);
        for (int i = 0; i < 3; i++) {
            NodeId back = NodeId.of(action.charAt(i) - 'A' + 2);
            scenario.cluster.restart(back);
            scenario.cluster.event(back, new Suspected<>(COORDINATOR));
            for (NodeId member : scenario.members) {
                if (scenario.cluster.isUp(member)) {
                    scenario.cluster.event(member, new Trusted<>(back));
                } else {
                    scenario.cluster.event(back, new Suspected<>(member));
                }
            }
            letTimersGoOff(scenario, scenario.members.toArray(NodeId[]::new));
            if (i < 2) {
                assertThat(scenario.cluster.checker().outcomes(scenario.id))
                        .as("%d are back", i + 1)
                        .isEmpty();
            }
        }
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).containsExactly(Outcome.COMMITTED);
        assertThat(scenario.members).noneMatch(scenario::isInDoubt);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void c41_restartedParticipantDoesNotDecideAlone(boolean isPreCommitted) {
        CommitScenario<Message, Record> scenario =
                scenario(ThreePhaseVariant.SKEEN).begun();
        scenario.deliver(Prepare.class, Voted.class);
        if (isPreCommitted) {
            scenario.deliverTo(A, PreCommit.class);
        }
        scenario.cluster.lose(envelope -> true);
        scenario.crashAll();
        scenario.cluster.restart(A);
        for (NodeId other : List.of(COORDINATOR, B, C)) {
            scenario.cluster.event(A, new Suspected<>(other));
        }
        letTimersGoOff(scenario, A);
        assertThat(scenario.isInDoubt(A)).isTrue();
    }

    @Test
    void c42_textbookVariantHasTwoOutcomes() {
        CommitScenario<Message, Record> scenario =
                scenario(ThreePhaseVariant.TEXTBOOK).begun();
        scenario.deliver(Prepare.class, Voted.class, PreCommit.class);
        scenario.lose(Acknowledged.class);
        scenario.cluster.tick(COORDINATOR, 0);
        scenario.deliverTo(B, Decided.class).lose(Decided.class);
        assertThat(scenario.cluster.checker().outcome(scenario.id, B)).isEqualTo(Outcome.ABORTED);
        assertThatThrownBy(() -> scenario.cluster.tick(A, 0))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("AC1");
    }

    /** One participant is pre-committed. Then the network is partitioned, and each side suspects the other. */
    private static CommitScenario<Message, Record> partitionedAfterOnePreCommit(ThreePhaseVariant variant) {
        CommitScenario<Message, Record> scenario = scenario(variant).begun();
        scenario.deliver(Prepare.class, Voted.class).deliverTo(A, PreCommit.class);
        scenario.cluster.lose(envelope -> true);
        scenario.crash(COORDINATOR);
        for (NodeId member : scenario.members) {
            scenario.cluster.event(member, new Suspected<>(COORDINATOR));
        }
        scenario.cluster.event(A, new Suspected<>(B));
        scenario.cluster.event(A, new Suspected<>(C));
        scenario.cluster.event(B, new Suspected<>(A));
        scenario.cluster.event(C, new Suspected<>(A));
        return scenario;
    }

    /** Delivers messages and sends ticks during a partition between A and the others. */
    private static void inTwoParts(CommitScenario<Message, Record> scenario) {
        for (int round = 0; round < 12; round++) {
            for (NodeId member : scenario.members) {
                scenario.cluster.tick(member, round);
            }
            for (int i = 0; i < 12; i++) {
                scenario.cluster.lose(
                        envelope -> envelope.from().equals(A) != envelope.to().equals(A));
                if (!scenario.cluster.inFlight().isEmpty()) {
                    scenario.cluster.deliver(scenario.cluster.inFlight().get(0), false);
                }
            }
        }
    }

    @Test
    void c43_skeenHasTwoOutcomesInAPartition() {
        CommitScenario<Message, Record> scenario = partitionedAfterOnePreCommit(ThreePhaseVariant.SKEEN);
        assertThatThrownBy(() -> inTwoParts(scenario))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("AC1");
    }

    @Test
    void c44_skeenHasTwoOutcomesIfASlowCoordinatorIsSuspected() {
        CommitScenario<Message, Record> scenario =
                scenario(ThreePhaseVariant.SKEEN).begun();
        scenario.deliver(Prepare.class, Voted.class)
                .deliverTo(B, PreCommit.class)
                .deliver(Acknowledged.class);
        crashAndTell(scenario, B);
        scenario.cluster.pause(COORDINATOR);
        for (NodeId member : List.of(A, C)) {
            scenario.cluster.event(member, new Suspected<>(COORDINATOR));
        }
        scenario.cluster.tick(A, 0);
        scenario.deliver(Inquire.class, Standing.class, Decided.class);
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).containsExactly(Outcome.ABORTED);
        scenario.cluster.lose(envelope -> envelope.to().equals(COORDINATOR));
        scenario.cluster.resume(COORDINATOR);
        assertThatThrownBy(() -> scenario.cluster.tick(COORDINATOR, 0))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("AC1");
    }

    @ParameterizedTest
    @EnumSource(
            value = ThreePhaseVariant.class,
            names = {"QUORUM", "E3PC"})
    void c45_quorumVariantHasOneOutcomeInTheSamePartition(ThreePhaseVariant variant) {
        CommitScenario<Message, Record> scenario = partitionedAfterOnePreCommit(variant);
        inTwoParts(scenario);
        assertThat(scenario.isInDoubt(A)).as("the side without a quorum waits").isTrue();
        assertThat(scenario.cluster.checker().outcome(scenario.id, B)).isEqualTo(Outcome.ABORTED);
        assertThat(scenario.cluster.checker().outcome(scenario.id, C)).isEqualTo(Outcome.ABORTED);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    /** B tries to abort with C and gets no further than itself; then A, which is pre-committed, and B are together. */
    private static CommitScenario<Message, Record> afterASecondFailure(ThreePhaseVariant variant) {
        CommitScenario<Message, Record> scenario = partitionedAfterOnePreCommit(variant);
        scenario.cluster.tick(B, 0);
        scenario.deliverTo(C, Inquire.class).deliverTo(B, Inquire.class);
        scenario.cluster.lose(envelope -> envelope.to().equals(A));
        scenario.deliver(Standing.class);
        scenario.cluster.tick(B, 0);
        scenario.deliverTo(B, PreAbort.class);
        scenario.cluster.lose(envelope -> true);
        scenario.crash(C);
        assertThat(scenario.cluster.view(B).toString()).contains("pre-aborted");
        assertThat(scenario.cluster.view(A).toString()).contains("pre-committed");
        return scenario;
    }

    @Test
    void c46_quorumVariantCanBlockAConnectedMajority() {
        CommitScenario<Message, Record> scenario = afterASecondFailure(ThreePhaseVariant.QUORUM);
        letTimersGoOff(scenario, A, B);
        letTimersGoOff(scenario, B, A);
        assertThat(scenario.isInDoubt(A)).isTrue();
        assertThat(scenario.isInDoubt(B)).isTrue();
    }

    @Test
    void c47_e3pcFinishesWithAConnectedMajority() {
        CommitScenario<Message, Record> scenario = afterASecondFailure(ThreePhaseVariant.E3PC);
        letTimersGoOff(scenario, A, B);
        assertThat(scenario.isInDoubt(A)).isFalse();
        assertThat(scenario.isInDoubt(B)).isFalse();
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c48_countersSurviveACrash() {
        CommitScenario<Message, Record> scenario = afterASecondFailure(ThreePhaseVariant.E3PC);
        List<String> before = scenario.cluster.view(A);
        scenario.crash(A, B);
        scenario.cluster.restart(A);
        scenario.cluster.restart(B);
        assertThat(scenario.cluster.view(A)).isEqualTo(before);
        // A tried to commit first. B tried to abort later, and the later attempt wins although only B knows it.
        letTimersGoOff(scenario, A, B);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c48_counterIsDurableBeforeTheAnswer() {
        CommitScenario<Message, Record> scenario = partitionedAfterOnePreCommit(ThreePhaseVariant.E3PC);
        scenario.cluster.tick(B, 0);
        scenario.deliverTo(C, Inquire.class);
        List<String> before = scenario.cluster.view(C);
        assertThat(before.toString()).doesNotContain("last elected 0.1");
        scenario.crash(C);
        scenario.cluster.restart(C);
        assertThat(scenario.cluster.view(C)).isEqualTo(before);
    }

    @Test
    void c48_latestAttemptCounts() {
        CommitScenario<Message, Record> scenario =
                scenario(ThreePhaseVariant.E3PC).begun();
        scenario.deliver(Prepare.class, Voted.class).deliverTo(C, PreCommit.class);
        scenario.cluster.lose(envelope -> true);
        scenario.crash(COORDINATOR);
        scenario.cluster.tick(A, 0);
        scenario.deliverTo(A, Inquire.class).deliverTo(B, Inquire.class);
        scenario.cluster.lose(envelope -> envelope.to().equals(C));
        scenario.deliver(Standing.class);
        scenario.cluster.tick(A, 0);
        scenario.deliverTo(A, PreAbort.class);
        scenario.cluster.lose(envelope -> true);
        scenario.crash(B);
        letTimersGoOff(scenario, A, C);
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).containsExactly(Outcome.ABORTED);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    /** Five participants without a coordinator, and all sequences of three majorities. The first two are interrupted. */
    @Test
    @Tag("full")
    void c49_minorityNeverDecidesWhileTheMajorityChangesThreeTimes() {
        List<List<NodeId>> majorities = majoritiesOfFive();
        assertThat(majorities).hasSize(10);
        int preCommitted = 0;
        for (List<NodeId> first : majorities) {
            for (List<NodeId> second : majorities) {
                for (List<NodeId> third : majorities) {
                    preCommitted = (preCommitted + 1) % 6;
                    changeThreeTimes(preCommitted, first, second, third);
                }
            }
        }
    }

    /** A majority decides, but its leader crashes before it reports the decision. The next majority decides the same. */
    @Test
    @Tag("full")
    void c49_nextMajorityFindsTheEarlierDecision() {
        int decided = 0;
        for (List<NodeId> first : majoritiesOfFive()) {
            for (List<NodeId> second : majoritiesOfFive()) {
                for (NodeId leader : first) {
                    for (int preCommitted = 0; preCommitted <= 5 && !second.contains(leader); preCommitted++) {
                        findOut(withoutCoordinator(preCommitted, false), first, leader, second);
                        findOut(withoutCoordinator(preCommitted, true), first, leader, second);
                        decided++;
                    }
                }
            }
        }
        assertThat(decided).isGreaterThan(500);
    }

    private static void findOut(
            CommitScenario<Message, Record> scenario, List<NodeId> first, NodeId leader, List<NodeId> second) {
        String when = first + " under " + leader + ", then " + second;
        scenario.cluster.tick(leader, 0);
        scenario.cluster.deliverAll(envelope -> first.contains(envelope.from())
                && first.contains(envelope.to())
                && !(envelope.message() instanceof Decided));
        scenario.cluster.tick(leader, 0);
        scenario.cluster.deliverAll(envelope -> first.contains(envelope.from())
                && first.contains(envelope.to())
                && !(envelope.message() instanceof Decided));
        assertThat(scenario.isInDoubt(leader)).as(when).isFalse();
        scenario.cluster.lose(envelope -> true);
        scenario.crash(leader);
        talk(scenario, second);
        for (NodeId member : second) {
            assertThat(scenario.isInDoubt(member)).as(when).isFalse();
        }
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).as(when).hasSize(1);
    }

    /** If {@code isHeard} is true, the leader has received the acknowledgements, but has not sent a decision. */
    private static CommitScenario<Message, Record> withoutCoordinator(int preCommitted, boolean isHeard) {
        CommitScenario<Message, Record> scenario =
                new CommitScenario<>(Protocols.threePhase(ThreePhaseVariant.E3PC), 5);
        scenario.begun().deliver(Prepare.class, Voted.class);
        for (NodeId member : scenario.members.subList(0, preCommitted)) {
            scenario.deliverTo(member, PreCommit.class);
        }
        if (isHeard) {
            scenario.deliver(Acknowledged.class);
        }
        scenario.cluster.lose(envelope -> true);
        scenario.crash(COORDINATOR);
        return scenario;
    }

    private static List<List<NodeId>> majoritiesOfFive() {
        List<List<NodeId>> majorities = new ArrayList<>();
        for (int mask = 0; mask < 1 << 5; mask++) {
            List<NodeId> chosen = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                if ((mask >> i & 1) != 0) {
                    chosen.add(NodeId.of(2 + i));
                }
            }
            if (chosen.size() == 3) {
                majorities.add(chosen);
            }
        }
        return majorities;
    }

    private static void changeThreeTimes(
            int preCommitted, List<NodeId> first, List<NodeId> second, List<NodeId> third) {
        String when = preCommitted + " pre-committed, then " + first + ", " + second + ", " + third;
        CommitScenario<Message, Record> scenario = withoutCoordinator(preCommitted, false);
        attemptInVain(scenario, first);
        attemptInVain(scenario, second);
        List<NodeId> minority = new ArrayList<>(scenario.members);
        minority.removeAll(third);
        talk(scenario, minority);
        for (NodeId member : scenario.members) {
            assertThat(scenario.isInDoubt(member)).as(when).isTrue();
        }
        talk(scenario, third);
        for (NodeId member : third) {
            assertThat(scenario.isInDoubt(member)).as(when).isFalse();
        }
        talk(scenario, minority);
        for (NodeId member : minority) {
            assertThat(scenario.isInDoubt(member)).as(when).isTrue();
        }
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).as(when).hasSize(1);
        scenario.assertEndsWith(
                scenario.cluster.checker().outcomes(scenario.id).iterator().next());
    }

    /** One participant leads. Its attempt reaches itself and one other before the partition. */
    private static void attemptInVain(CommitScenario<Message, Record> scenario, List<NodeId> group) {
        scenario.cluster.tick(group.get(0), 0);
        scenario.cluster.deliverAll(envelope -> group.contains(envelope.to())
                && (envelope.message() instanceof Inquire || envelope.message() instanceof Standing));
        scenario.cluster.deliverAll(envelope -> envelope.to().equals(group.get(1))
                && (envelope.message() instanceof PreCommit || envelope.message() instanceof PreAbort));
        scenario.cluster.lose(envelope -> true);
    }

    /** Delivers messages among some participants only, with several timeouts. */
    private static void talk(CommitScenario<Message, Record> scenario, List<NodeId> group) {
        for (int round = 0; round < 8; round++) {
            for (NodeId node : group) {
                scenario.cluster.tick(node, 0);
                scenario.cluster.deliverAll(
                        envelope -> group.contains(envelope.from()) && group.contains(envelope.to()));
            }
        }
        scenario.cluster.lose(envelope -> true);
    }
}
