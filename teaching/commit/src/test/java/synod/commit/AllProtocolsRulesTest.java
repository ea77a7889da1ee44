package synod.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.commit.CommitAction.PrepareResource;
import synod.commit.CommitAction.Report;
import synod.commit.CommitAction.Result;
import synod.commit.ProcessDriver.Sent;
import synod.commit.ProcessDriver.SentAhead;
import synod.commit.paxos.PaxosCommitSettings;
import synod.commit.threephase.ThreePhaseSettings;
import synod.commit.threephase.ThreePhaseVariant;
import synod.commit.twophase.Presumption;
import synod.commit.twophase.TwoPhaseSettings;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;
import synod.transactions.protocol.CommitProtocol;
import synod.transactions.protocol.PaxosCommitProtocol;
import synod.transactions.protocol.ThreePhaseProtocol;
import synod.transactions.protocol.TwoPhaseProtocol;

/** Rules of {@link CommitRule} that every protocol keeps in the same way. All three processes participate. */
class AllProtocolsRulesTest {
    private static final List<NodeId> ALL = List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3));
    private static final TransactionId ID = new TransactionId(NodeId.of(1), 1, 1);

    static Stream<CommitProtocol<?, ?>> protocols() {
        return Stream.of(
                new TwoPhaseProtocol(new TwoPhaseSettings(Presumption.NOTHING, 1_000, 200)),
                new TwoPhaseProtocol(new TwoPhaseSettings(Presumption.ABORT, 1_000, 200)),
                new TwoPhaseProtocol(new TwoPhaseSettings(Presumption.COMMIT, 1_000, 200)),
                new ThreePhaseProtocol(new ThreePhaseSettings(ThreePhaseVariant.QUORUM, 1_000)),
                new ThreePhaseProtocol(new ThreePhaseSettings(ThreePhaseVariant.E3PC, 1_000)),
                new PaxosCommitProtocol(new PaxosCommitSettings(ALL, false, 1_000, 200)),
                new PaxosCommitProtocol(new PaxosCommitSettings(ALL, true, 1_000, 200)));
    }

    /** Three processes and the messages between them. All votes are yes. */
    private static final class Cluster<M, R> {
        private record Envelope<M>(int from, int to, M message) {}

        final TreeMap<NodeId, ProcessDriver<M, R>> processes = new TreeMap<>();
        final List<Object> reports = new ArrayList<>();
        private final ArrayDeque<Envelope<M>> envelopes = new ArrayDeque<>();

        Cluster(CommitProtocol<M, R> protocol) {
            for (NodeId node : ALL) {
                processes.put(node, new ProcessDriver<>(protocol.restore(node, 1, List.of(), 0)));
                step(node, new Event.Joined<>(ID));
            }
        }

        void step(NodeId node, Event<M> event) {
            perform(node, process(node).step(event));
        }

        ProcessDriver<M, R> process(NodeId node) {
            return Objects.requireNonNull(processes.get(node));
        }

        void tickAll() {
            ALL.forEach(node -> perform(node, process(node).tick()));
        }

        @SuppressWarnings("unchecked") // The process sent these messages.
        private void perform(NodeId node, List<Object> effects) {
            for (Object effect : effects) {
                if (effect instanceof Sent sent) {
                    envelopes.add(new Envelope<>(node.value(), sent.to(), (M) sent.message()));
                } else if (effect instanceof SentAhead sent) {
                    envelopes.add(new Envelope<>(node.value(), sent.to(), (M) sent.message()));
                } else if (effect instanceof PrepareResource) {
                    step(node, new Event.Voted<>(ID, Vote.YES));
                } else if (effect instanceof Report) {
                    reports.add(effect);
                }
            }
        }

        void deliver(int limit) {
            for (int i = 0; i < limit && !envelopes.isEmpty(); i++) {
                Envelope<M> next = envelopes.remove();
                NodeId to = NodeId.of(next.to);
                perform(to, process(to).receive(next.from, next.message));
            }
        }

        List<Map<TransactionId, Outcome>> outcomes() {
            return processes.values().stream()
                    .map(each -> each.process().concluded())
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("protocols")
    <M, R> void ac4AllYesVotesCommitIfNothingFails(CommitProtocol<M, R> protocol) {
        Cluster<M, R> cluster = new Cluster<>(protocol);
        cluster.step(NodeId.of(1), new Event.Begin<>(ID, ALL));
        cluster.deliver(Integer.MAX_VALUE);
        assertThat(cluster.outcomes()).containsOnly(Map.of(ID, Outcome.COMMITTED));
        assertThat(cluster.reports).containsExactly(new Report(ID, Result.COMMITTED));
    }

    /** The network fails after the first message, after the second, and so on. Then it works again. */
    @ParameterizedTest
    @MethodSource("protocols")
    <M, R> void ac5EveryParticipantReachesAnOutcomeWhenTheNetworkWorksAgain(CommitProtocol<M, R> protocol) {
        for (int delivered = 0; delivered < 20; delivered++) {
            Cluster<M, R> cluster = new Cluster<>(protocol);
            cluster.step(NodeId.of(1), new Event.Begin<>(ID, ALL));
            cluster.deliver(delivered);
            cluster.envelopes.clear();
            for (int round = 0; round < 20; round++) {
                cluster.tickAll();
                cluster.deliver(Integer.MAX_VALUE);
            }
            assertThat(cluster.outcomes())
                    .as("outcomes after %d messages and a failure", delivered)
                    .containsAnyOf(Map.of(ID, Outcome.COMMITTED), Map.of(ID, Outcome.ABORTED))
                    .containsOnly(cluster.outcomes().get(0));
        }
    }

    @ParameterizedTest
    @MethodSource("protocols")
    <M, R> void f1OpenTransactionIsNotForgotten(CommitProtocol<M, R> protocol) {
        Cluster<M, R> cluster = new Cluster<>(protocol);
        CommitProcess<M, R> process = cluster.process(NodeId.of(2)).process();
        assertThatThrownBy(() -> process.forgetBelow(new TransactionId(NodeId.of(1), 1, 2)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageStartingWith("F1");
    }
}
