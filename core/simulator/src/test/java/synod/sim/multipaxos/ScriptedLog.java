package synod.sim.multipaxos;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ChangeMode;
import synod.multipaxos.Event;
import synod.multipaxos.PaxosSettings;

/** A {@link LogCluster} with all its checkers and without random faults, and the steps of a script. Nodes are numbered from 1. */
final class ScriptedLog {
    private static final long MILLISECOND = 1_000_000L;
    private static final long TIMEOUT_NANOS = 30_000 * MILLISECOND;

    private final LogCluster cluster;

    private ScriptedLog(int nodes, long seed) {
        LogSimulationSettings settings = new LogSimulationSettings(nodes, 1, 1, 1, false, true, ChangeMode.PROPOSE);
        cluster = new LogCluster(settings, seed, TraceSink.NONE);
        ReadChecker reads = new ReadChecker(cluster);
        SplittableRandom clocks = cluster.streams().named("cores");
        for (int number = 1; number <= nodes; number++) {
            cluster.add(new LogNode(
                    cluster, number, cluster.newClock(clocks), PaxosSettings.defaults(), Integer.MAX_VALUE, reads));
        }
    }

    /**
     * Runs a script that begins with the voters 1 to 3 and the leader 1. The other nodes are observers. Afterwards the network heals,
     * and all nodes must catch up. Returns the first error, or null.
     */
    static @Nullable String run(int nodes, long seed, Consumer<ScriptedLog> script) {
        ScriptedLog log = new ScriptedLog(nodes, seed);
        try {
            log.cluster.nodes().forEach(ClusterNode::start);
            log.changeVoters(1, 2, 3);
            log.elect(1);
            script.accept(log);
            log.heal();
            log.settle();
            log.await("all nodes have caught up", log::isInStep);
            return null;
        } catch (RuntimeException failure) {
            return failure.toString();
        }
    }

    private boolean isInStep() {
        return leaders().count() == 1
                && nodes().allMatch(
                                node -> node.state().slot() == cluster.ledger().chosenUpTo());
    }

    LogNode node(int number) {
        return (LogNode) cluster.nodes().get(number - 1);
    }

    private Stream<LogNode> nodes() {
        return cluster.nodes().stream().map(LogNode.class::cast);
    }

    private Stream<LogNode> leaders() {
        return nodes().filter(node -> !node.isPaused() && node.core().status().isLeading());
    }

    // Requests.

    void input(int number, Event event) {
        LogNode node = node(number);
        node.input(() -> node.step(event));
    }

    /** Returns a request for these voters. All other nodes become observers. */
    Event.ChangeMembership changeTo(int... voters) {
        Membership voting = Membership.ofVoters(voters);
        List<NodeId> observers =
                nodes().map(node -> node.id).filter(id -> !voting.contains(id)).toList();
        return new Event.ChangeMembership(
                new Membership(voting.voters(), observers, voting.quorums()), ChangeMode.PROPOSE);
    }

    void changeVoters(int... voters) {
        Event.ChangeMembership change = changeTo(voters);
        askLeaders(
                change,
                () -> cluster.ledger().voters().equals(change.membership().voters()));
    }

    void elect(int number) {
        askLeaders(
                new Event.Transfer(NodeId.of(number)),
                () -> node(number).core().status().isLeading());
    }

    private void askLeaders(Event request, BooleanSupplier isDone) {
        long end = cluster.queue().now() + TIMEOUT_NANOS;
        while (!isDone.getAsBoolean()) {
            requireBefore(end, request.toString());
            leaders().forEach(leader -> input(leader.number, request));
            cluster.run(cluster.queue().now() + 100 * MILLISECOND, null);
        }
        settle();
    }

    // Network.

    /** Loses all messages that a node sends. */
    void mute(int number) {
        nodes().forEach(other -> cluster.network().cut(number, other.number, true));
    }

    void isolate(int number) {
        mute(number);
        nodes().forEach(other -> cluster.network().cut(other.number, number, true));
    }

    void isolateAll() {
        nodes().forEach(node -> mute(node.number));
    }

    void connect(int one, int other) {
        cluster.network().cut(one, other, false);
        cluster.network().cut(other, one, false);
    }

    void heal() {
        cluster.network().heal();
    }

    // Time.

    /** Runs long enough for leases to expire, and for an election. */
    void settle() {
        cluster.run(cluster.queue().now() + 5_000 * MILLISECOND, null);
    }

    /** Stops at the first event after which the condition is true, so its messages have not arrived yet. */
    void await(String what, BooleanSupplier isDone) {
        long end = cluster.queue().now() + TIMEOUT_NANOS;
        while (!isDone.getAsBoolean()) {
            requireBefore(end, what);
            cluster.queue().step();
        }
    }

    private void requireBefore(long end, String what) {
        if (cluster.queue().next() > end) {
            throw new IllegalStateException("the script has timed out: " + what);
        }
    }
}
