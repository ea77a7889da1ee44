package synod.sim.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.kernel.NodeId;

/**
 * One transaction in a simulated cluster. Process 1 is the coordinator; processes 2, 3 and so on are the participants.
 *
 * @param <M> the protocol's messages
 * @param <R> its records
 */
final class CommitScenario<M, R> {
    static final NodeId COORDINATOR = NodeId.of(1);
    static final NodeId A = NodeId.of(2);
    static final NodeId B = NodeId.of(3);
    static final NodeId C = NodeId.of(4);

    final CommitCluster<M, R> cluster;
    final TransactionId id = new TransactionId(COORDINATOR, 1, 1);
    final List<NodeId> members = new ArrayList<>();
    private final Map<NodeId, Vote> votes = new HashMap<>();

    CommitScenario(Protocol<M, R> protocol, int participants) {
        this(protocol, participants, participants + 1);
    }

    CommitScenario(Protocol<M, R> protocol, int participants, int processes) {
        for (int i = 0; i < participants; i++) {
            members.add(NodeId.of(2 + i));
        }
        cluster = new CommitCluster<>(
                protocol,
                processes,
                (member, transaction) -> votes.getOrDefault(member, Vote.YES),
                ClusterListener.NONE);
    }

    CommitScenario<M, R> voting(NodeId member, Vote vote) {
        votes.put(member, vote);
        return this;
    }

    /** All participants join, and the application asks to commit. */
    CommitScenario<M, R> begun() {
        joined();
        cluster.begin(COORDINATOR, id, members);
        return this;
    }

    CommitScenario<M, R> joined() {
        for (NodeId member : members) {
            cluster.join(member, id);
        }
        return this;
    }

    /** Delivers all messages of some kinds, also those that result from them. */
    final CommitScenario<M, R> deliver(Class<?>... kinds) {
        List<Class<?>> some = List.of(kinds);
        cluster.deliverAll(envelope -> isOneOf(envelope.message(), some));
        return this;
    }

    /** Delivers all messages of one kind to one receiver. */
    CommitScenario<M, R> deliverTo(NodeId receiver, Class<?> kind) {
        cluster.deliverAll(envelope -> envelope.to().equals(receiver) && kind.isInstance(envelope.message()));
        return this;
    }

    /** Drops all messages of some kinds. */
    final CommitScenario<M, R> lose(Class<?>... kinds) {
        List<Class<?>> some = List.of(kinds);
        cluster.lose(envelope -> isOneOf(envelope.message(), some));
        return this;
    }

    private boolean isOneOf(M message, List<Class<?>> kinds) {
        for (Class<?> kind : kinds) {
            if (kind.isInstance(message)) {
                return true;
            }
        }
        return false;
    }

    void crash(NodeId... nodes) {
        for (NodeId node : nodes) {
            cluster.crash(node, 0);
        }
    }

    void crashAll() {
        crash(cluster.nodes().toArray(NodeId[]::new));
    }

    /** Ends all faults, and checks that all participants reach {@code outcome}. */
    void assertEndsWith(Outcome outcome) {
        assertThat(cluster.runWithoutFaults(60))
                .as("no process is in doubt at the end")
                .isTrue();
        for (NodeId member : members) {
            assertThat(cluster.locked(member)).as("locks of %s", member).isEmpty();
        }
        assertThat(cluster.checker().outcomes(id)).isSubsetOf(outcome);
        if (outcome == Outcome.COMMITTED) {
            for (NodeId member : members) {
                assertThat(cluster.checker().outcome(id, member))
                        .as("%s", member)
                        .isEqualTo(outcome);
            }
        }
    }

    boolean isInDoubt(NodeId node) {
        return cluster.inDoubt(node).contains(id);
    }
}
