package synod.sim.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.commit.CommitScenario.A;
import static synod.sim.commit.CommitScenario.B;
import static synod.sim.commit.CommitScenario.C;
import static synod.sim.commit.CommitScenario.COORDINATOR;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.commit.CommitAction.Result;
import synod.commit.Event.Received;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.commit.paxos.Message;
import synod.commit.paxos.Message.Accept;
import synod.commit.paxos.Message.Accepted;
import synod.commit.paxos.Message.Acknowledged;
import synod.commit.paxos.Message.Ask;
import synod.commit.paxos.Message.Forget;
import synod.commit.paxos.Message.Lead;
import synod.commit.paxos.Message.Prepare;
import synod.commit.paxos.Message.Promise;
import synod.commit.paxos.Record;
import synod.commit.twophase.Presumption;
import synod.kernel.NodeId;

/** Items 51 to 63 of the conformance list: Paxos Commit, also compared with two-phase commit. */
final class PaxosCommitConformanceTest {
    /** The leader, the participants and 2F + 1 acceptors are separate processes, in this order. */
    private static CommitScenario<Message, Record> apart(int participants, int faults, boolean notifiesMembers) {
        List<NodeId> acceptors = IntStream.rangeClosed(participants + 2, participants + 2 + 2 * faults)
                .mapToObj(NodeId::of)
                .toList();
        return new CommitScenario<>(
                Protocols.paxosCommit(acceptors, notifiesMembers), participants, participants + 2 + 2 * faults);
    }

    private static NodeId acceptor(CommitScenario<Message, Record> scenario, int index) {
        return NodeId.of(scenario.members.size() + 2 + index);
    }

    static Stream<Arguments> sizes() {
        List<Arguments> sizes = new ArrayList<>();
        for (int participants = 1; participants <= 5; participants++) {
            for (int faults = 0; faults <= 2; faults++) {
                sizes.add(Arguments.of(participants, faults));
            }
        }
        return sizes.stream();
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void c51_costsWithSeparateRoles(int n, int f) {
        CommitScenario<Message, Record> led = apart(n, f, false).joined();
        led.cluster.begin(A, led.id, led.members);
        led.deliver(Message.Request.class, Prepare.class, Accept.class, Accepted.class);
        assertThat(led.cluster.messageCount()).isEqualTo((n + 1) * (f + 3) - 2);
        assertThat(forced(led)).isEqualTo(n + f + 1);
        led.cluster.deliverAll();
        assertThat(led.cluster.delays()).isEqualTo(n == 1 ? 3 : 5);
        led.assertEndsWith(Outcome.COMMITTED);
        assertThat(led.cluster.checker().report(led.id)).isEqualTo(Result.COMMITTED);

        CommitScenario<Message, Record> direct = apart(n, f, true).joined();
        direct.cluster.begin(A, direct.id, direct.members);
        direct.deliver(Message.Request.class, Prepare.class, Accept.class);
        assertThat(direct.cluster.messageCount()).isEqualTo(n * (2 * f + 3));
        assertThat(forced(direct)).isEqualTo(n + f + 1);
        direct.deliver(Accepted.class);
        assertThat(direct.cluster.delays()).isEqualTo(n == 1 ? 2 : 4);
        direct.assertEndsWith(Outcome.COMMITTED);
    }

    private static int forced(CommitScenario<Message, Record> scenario) {
        return scenario.cluster.nodes().stream()
                .mapToInt(scenario.cluster::forced)
                .sum();
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void c51_costsWithSharedProcesses(int n, int f) {
        if (n < f + 1) {
            return;
        }
        for (boolean notifiesMembers : new boolean[] {false, true}) {
            List<NodeId> acceptors =
                    IntStream.rangeClosed(1, 2 * f + 1).mapToObj(NodeId::of).toList();
            List<NodeId> members =
                    IntStream.rangeClosed(1, n).mapToObj(NodeId::of).toList();
            CommitCluster<Message, Record> cluster = new CommitCluster<>(
                    Protocols.paxosCommit(acceptors, notifiesMembers),
                    Math.max(n, 2 * f + 1),
                    (member, transaction) -> Vote.YES,
                    ClusterListener.NONE);
            TransactionId id = new TransactionId(COORDINATOR, 1, 1);
            members.forEach(member -> cluster.join(member, id));
            cluster.begin(COORDINATOR, id, members);
            cluster.deliverAll(envelope -> !(envelope.message() instanceof Acknowledged));
            int acknowledged = cluster.sent().getOrDefault("Acknowledged", 0);
            int forgets = cluster.sent().getOrDefault("Forget", 0);
            assertThat(cluster.messageCount() - acknowledged - forgets)
                    .isEqualTo(notifiesMembers ? (n - 1) * (2 * f + 3) : n * (f + 3) - 3);
            if (n > 2 && f > 0) {
                assertThat(cluster.delays()).isEqualTo(notifiesMembers ? 3 : 4);
            }
            assertThat(cluster.checker().outcomes(id)).containsExactly(Outcome.COMMITTED);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void c52_protocolFinishesWithoutFAcceptors(int faults) {
        CommitScenario<Message, Record> whole = apart(3, faults, false).begun();
        whole.cluster.deliverAll();
        for (long step = 0; step < whole.cluster.effects(); step += 3) {
            CommitScenario<Message, Record> scenario = apart(3, faults, false).begun();
            while (scenario.cluster.effects() < step
                    && !scenario.cluster.inFlight().isEmpty()) {
                scenario.cluster.deliver(scenario.cluster.inFlight().get(0), false);
            }
            for (int i = 0; i < faults; i++) {
                scenario.crash(acceptor(scenario, i));
            }
            endsWithoutMending(scenario);
        }
    }

    /** Delivers messages and sends ticks, without restarts. */
    private static void endsWithoutMending(CommitScenario<Message, Record> scenario) {
        for (int round = 0; round < 60; round++) {
            scenario.cluster.deliverAll();
            scenario.cluster.nodes().forEach(node -> scenario.cluster.tick(node, node.value()));
        }
        assertThat(scenario.members).noneMatch(scenario::isInDoubt);
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).hasSize(1);
    }

    @Test
    void c52_protocolBlocksWithoutFPlusOneAcceptors() {
        CommitScenario<Message, Record> scenario = apart(3, 1, false).begun();
        scenario.deliver(Prepare.class);
        scenario.crash(acceptor(scenario, 0), acceptor(scenario, 1));
        for (int round = 0; round < 30; round++) {
            scenario.cluster.deliverAll();
            scenario.cluster.nodes().forEach(node -> scenario.cluster.tick(node, node.value()));
        }
        assertThat(scenario.members).allMatch(scenario::isInDoubt);
        scenario.cluster.restart(acceptor(scenario, 1));
        endsWithoutMending(scenario);
    }

    @Test
    void c53_leaderAbortsForASilentParticipant() {
        CommitScenario<Message, Record> scenario = apart(3, 1, false).begun();
        scenario.deliverTo(A, Prepare.class).deliverTo(B, Prepare.class);
        scenario.crash(C);
        scenario.deliver(Accept.class);
        scenario.cluster.tick(COORDINATOR, 0);
        scenario.deliver(Lead.class, Promise.class, Accept.class, Accepted.class);
        assertThat(scenario.cluster.checker().report(scenario.id)).isEqualTo(Result.ABORTED);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c54_newLeaderFindsAYesVoteOfAMajority() {
        CommitScenario<Message, Record> scenario = apart(2, 1, false).begun();
        scenario.deliver(Prepare.class, Accept.class).lose(Accepted.class);
        scenario.crash(COORDINATOR);
        scenario.cluster.tick(A, 0);
        scenario.lose(Ask.class);
        scenario.cluster.tick(A, 0);
        endsWithoutMending(scenario);
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).containsExactly(Outcome.COMMITTED);
    }

    @Test
    void c55_yesVoteAtAnUnreachableMinorityDoesNotPreventAnAbort() {
        CommitScenario<Message, Record> scenario = apart(2, 1, false).begun();
        scenario.deliver(Prepare.class);
        CommitCluster.Envelope<Message> late = scenario.cluster.inFlight().stream()
                .filter(envelope -> envelope.from().equals(B) && envelope.to().equals(acceptor(scenario, 1)))
                .findFirst()
                .orElseThrow();
        scenario.deliverTo(acceptor(scenario, 0), Accept.class);
        scenario.crash(acceptor(scenario, 0));
        scenario.cluster.lose(envelope -> envelope.number() != late.number() && envelope.message() instanceof Accept);
        scenario.cluster.tick(COORDINATOR, 0);
        scenario.deliver(Lead.class, Promise.class);
        scenario.cluster.deliverAll(envelope -> envelope.number() != late.number());
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).containsExactly(Outcome.ABORTED);
        scenario.cluster.deliver(late, false);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c56_twoLeadersHaveOneOutcome() {
        CommitScenario<Message, Record> scenario = apart(2, 1, false).begun();
        scenario.deliver(Prepare.class, Accept.class).lose(Accepted.class);
        scenario.cluster.tick(COORDINATOR, 0);
        scenario.cluster.tick(acceptor(scenario, 0), 0);
        List<NodeId> acceptors = List.of(acceptor(scenario, 0), acceptor(scenario, 1), acceptor(scenario, 2));
        scenario.deliverTo(acceptors.get(0), Lead.class);
        scenario.deliver(Promise.class);
        scenario.deliverTo(acceptors.get(2), Lead.class).deliverTo(acceptors.get(1), Lead.class);
        endsWithoutMending(scenario);
        scenario.assertEndsWith(Outcome.COMMITTED);
    }

    @Test
    void c57_newLeaderCompletesAllInstances() {
        CommitScenario<Message, Record> scenario = apart(3, 1, false).begun();
        scenario.deliverTo(A, Prepare.class).deliverTo(B, Prepare.class);
        scenario.crash(C);
        scenario.deliver(Accept.class);
        scenario.cluster.tick(COORDINATOR, 0);
        scenario.deliver(Lead.class, Promise.class);
        scenario.crash(COORDINATOR);
        scenario.deliverTo(acceptor(scenario, 0), Accept.class);
        scenario.lose(Accept.class);
        endsWithoutMending(scenario);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c58_acceptorRestoresAllInstancesFromOneRecord() {
        CommitScenario<Message, Record> scenario = apart(3, 1, false).begun();
        scenario.deliver(Prepare.class, Accept.class);
        assertThat(scenario.cluster.journal(acceptor(scenario, 0))).hasSize(1);
        assertThat(scenario.cluster.forced(acceptor(scenario, 0))).isEqualTo(1);
        List<String> before = scenario.cluster.view(acceptor(scenario, 0));
        scenario.crash(acceptor(scenario, 0));
        scenario.cluster.restart(acceptor(scenario, 0));
        assertThat(scenario.cluster.view(acceptor(scenario, 0))).isEqualTo(before);
        assertThat(before.get(0))
                .contains("n2 prepared")
                .contains("n3 prepared")
                .contains("n4 prepared");
    }

    @Test
    void c61_acceptorsAnswerAfterForgetting() {
        CommitScenario<Message, Record> scenario = apart(2, 1, false).begun();
        scenario.cluster.deliverAll();
        NodeId asked = acceptor(scenario, 0);
        assertThat(scenario.cluster.view(asked)).isEmpty();
        scenario.cluster.event(asked, new Received<>(A, new Ask(scenario.id, scenario.members)));
        assertThat(scenario.cluster.inFlight()).isEmpty();

        // The third acceptor does not know the transaction. If it misses the Forget message, the others inform it.
        CommitScenario<Message, Record> unheard = apart(2, 1, false).begun();
        NodeId third = acceptor(unheard, 2);
        unheard.cluster.deliverAll(envelope ->
                !(envelope.message() instanceof Forget && envelope.to().equals(third)));
        unheard.lose(Forget.class);
        unheard.cluster.event(third, new Received<>(A, new Ask(unheard.id, unheard.members)));
        assertThat(unheard.cluster.view(third)).isNotEmpty();
        unheard.cluster.deliverAll();
        assertThat(unheard.cluster.view(third)).isEmpty();
        unheard.assertEndsWith(Outcome.COMMITTED);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void c62_messagesAreThoseOfTwoPhaseCommitIfFIsZero(int participants) {
        CommitScenario<Message, Record> paxos =
                new CommitScenario<>(Protocols.paxosCommit(List.of(COORDINATOR), false), participants).joined();
        CommitScenario<synod.commit.twophase.Message, synod.commit.twophase.Record> two =
                new CommitScenario<>(Protocols.twoPhase(Presumption.ABORT), participants).joined();
        paxos.cluster.begin(A, paxos.id, paxos.members);
        two.cluster.begin(A, two.id, two.members);
        while (!two.cluster.inFlight().isEmpty() || !paxos.cluster.inFlight().isEmpty()) {
            paxos.lose(Forget.class);
            assertThat(ways(paxos)).isEqualTo(ways(two));
            deliverRound(paxos);
            deliverRound(two);
        }
        assertThat(paxos.cluster.checker().outcomes(paxos.id)).containsExactly(Outcome.COMMITTED);
        assertThat(paxos.cluster.delays()).isEqualTo(two.cluster.delays());
    }

    private static <M, R> List<String> ways(CommitScenario<M, R> scenario) {
        return scenario.cluster.inFlight().stream()
                .map(envelope -> envelope.from() + " to " + envelope.to())
                .sorted()
                .toList();
    }

    private static <M, R> void deliverRound(CommitScenario<M, R> scenario) {
        scenario.cluster.inFlight().forEach(envelope -> scenario.cluster.deliver(envelope, false));
    }

    @Test
    void c63_participantsLearnTheOutcomeWithoutTheLeader() {
        CommitScenario<Message, Record> scenario = apart(3, 1, true).begun();
        scenario.deliver(Prepare.class);
        scenario.crash(COORDINATOR);
        scenario.deliver(Accept.class, Accepted.class);
        for (NodeId member : scenario.members) {
            assertThat(scenario.cluster.checker().outcome(scenario.id, member)).isEqualTo(Outcome.COMMITTED);
        }
        scenario.assertEndsWith(Outcome.COMMITTED);
    }

    @Test
    void vetoEndsItWithoutWaiting() {
        CommitScenario<Message, Record> scenario =
                apart(3, 1, false).voting(B, Vote.NO).begun();
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.checker().report(scenario.id)).isEqualTo(Result.ABORTED);
        scenario.assertEndsWith(Outcome.ABORTED);
    }
}
