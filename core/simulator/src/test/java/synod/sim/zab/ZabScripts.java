package synod.sim.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ChangeMode;
import synod.sim.multipaxos.FaultKind;
import synod.sim.multipaxos.LogSimulationSettings;
import synod.sim.multipaxos.TraceSink;

/** Rare situations of ZAB. Each script returns the first error, or null. */
public final class ZabScripts {
    private static final long TIMEOUT_NANOS = 30_000_000_000L;

    /** Enough for a round trip and an fsync, and shorter than any timeout. */
    private static final long SETTLE_NANOS = 50_000_000L;

    private ZabScripts() {}

    /**
     * A follower becomes an observer, and the next change needs its vote before it has reconnected in its new role. The leader must
     * refuse that change, because an observer acknowledges nothing.
     */
    public static @Nullable String demotedFollowerIsNeeded(long seed) {
        LogSimulationSettings settings = new LogSimulationSettings(3, 100, 1, 60, false, true, ChangeMode.PROPOSE);
        Throwable failure = ZabSimulation.run(settings, seed, TraceSink.NONE, ZabScripts::demoteAndPromote)
                .failure();
        return failure == null ? null : failure.toString();
    }

    private static void demoteAndPromote(ZabSimulation simulation) {
        List<ZabNode> nodes = simulation.nodes();
        await(simulation, "all servers serve", () -> nodes.stream().allMatch(ZabNode::isServing));
        ZabNode leader =
                nodes.stream().filter(ZabNode::isEstablished).findFirst().orElseThrow();
        // Among equal histories, the lowest number never wins an election.
        Membership others = Membership.ofVoters(2, 3);
        leader.propose(
                Bytes.wrap(new byte[] {1}), new Membership(others.voters(), List.of(NodeId.of(1)), others.quorums()));
        await(simulation, "the leader commits the change", () -> leader.state().count() > 0);
        leader.propose(Bytes.wrap(new byte[] {2}), Membership.ofVoters(1, 3));
    }

    /** A follower acknowledges a proposal and reconnects. The proposal gets a further answer while that follower synchronizes. */
    public static @Nullable String followerRejoinsWithOpenProposal(long seed) {
        LogSimulationSettings settings = new LogSimulationSettings(5, 100, 1, 60, false, false, ChangeMode.PROPOSE);
        List<String> trace = new ArrayList<>();
        Throwable failure = ZabSimulation.run(
                        settings, seed, (nanos, who, what) -> trace.add(what), simulation -> rejoin(simulation, trace))
                .failure();
        return failure == null ? null : failure.toString();
    }

    private static void rejoin(ZabSimulation simulation, List<String> trace) {
        List<ZabNode> nodes = simulation.nodes();
        await(simulation, "all servers serve", () -> nodes.stream().allMatch(ZabNode::isServing));
        ZabNode leader =
                nodes.stream().filter(ZabNode::isEstablished).findFirst().orElseThrow();
        ZabNode returning = nodes.get(0);
        List<ZabNode> slow = nodes.stream()
                .filter(node -> node != leader && node != returning)
                .toList();
        leader.propose(Bytes.wrap(new byte[] {1}), null);
        await(
                simulation,
                "all servers deliver",
                () -> nodes.stream().allMatch(node -> node.state().count() > 0));

        slow.forEach(node -> node.holdDisk(true));
        leader.propose(Bytes.wrap(new byte[] {2}), null);
        simulation.runUntil(simulation.now() + SETTLE_NANOS, () -> false);
        returning.end(FaultKind.KILL);
        trace.clear();
        returning.start();
        await(
                simulation,
                "the synchronization begins",
                () -> trace.stream().anyMatch(line -> line.contains("NewLeader")));
        returning.pause(SETTLE_NANOS);
        slow.get(0).holdDisk(false);
        await(simulation, "the follower serves again", returning::isServing);
        slow.forEach(node -> node.holdDisk(false));
    }

    private static void await(ZabSimulation simulation, String what, BooleanSupplier isDone) {
        if (!simulation.runUntil(TIMEOUT_NANOS, isDone)) {
            throw new IllegalStateException("the script has timed out: " + what);
        }
    }
}
