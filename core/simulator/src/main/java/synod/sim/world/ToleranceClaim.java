package synod.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import synod.kernel.FeatureLevel;
import synod.replica.paxos.PaxosReplica;
import synod.sim.host.SimServer;

/** Takes the servers at their word: if one of them has reported for some time that a voter may fail, any one voter is killed. */
public final class ToleranceClaim {
    private static final long STEP_NANOS = 100_000_000L;

    /** The claim must hold for this many steps. A server notices a silent peer and a stalled disk in less time. */
    private static final int STEPS = 40;

    /** A journal can use up its space at any step. The others need this many steps to hear of that. */
    private static final int REPORT_STEPS = 10;

    private ToleranceClaim() {}

    /**
     * Watches the claims, and tests one that lasts. The killed voter stays cut off until the network heals.
     *
     * @param faults the faults that stay, for the message
     */
    public static void check(World world, SplittableRandom random, String faults) {
        // An earlier release does not report its disk and its links, so the others can only count its connection.
        if (!world.nodes().stream().allMatch(node -> node.levels().supports(FeatureLevel.FOURTH))) {
            return;
        }
        List<SimServer> claimers = new ArrayList<>(world.nodes());
        List<SimServer> writing = new ArrayList<>(world.nodes());
        int steps = STEPS;
        for (int step = 0; step < steps && !claimers.isEmpty(); step++) {
            world.runUntil(world.now() + STEP_NANOS);
            if (writing.removeIf(SimServer::isJournalFull)) {
                steps = Math.max(steps, step + 1 + REPORT_STEPS);
            }
            claimers.removeIf(node -> !claims(node));
        }
        if (claimers.isEmpty()) {
            return;
        }
        for (SimServer node : world.nodes()) {
            // The journal has space in advance. If that ran out only after the kill, it would be a second failure.
            if (!node.isJournalFull()) {
                node.disk().capacity(Long.MAX_VALUE);
            }
        }
        SimServer victim = world.nodes().get(random.nextInt(world.voters()));
        world.trace(victim.id, "is killed, because " + claimers + " report that a voter may fail");
        world.network().isolate(victim.id);
        victim.crashHere();
        // Votes of the victim can still be on their way.
        world.runUntil(world.now() + STEPS / 4 * STEP_NANOS);
        long slot =
                world.nodes().stream().mapToLong(ToleranceClaim::chosen).max().orElse(0);
        world.await(
                "progress without " + victim + ", although " + claimers + " tolerated a failure beside " + faults,
                world.settings().livenessNanos(),
                () -> world.nodes().stream().anyMatch(node -> chosen(node) > slot));
        world.judge(Check.TOLERANCE);
    }

    private static boolean claims(SimServer node) {
        PaxosReplica replica = node.replica();
        return replica != null && replica.log().health(node.clock()).failuresTolerated() > 0;
    }

    private static long chosen(SimServer node) {
        PaxosReplica replica = node.replica();
        return replica == null ? 0 : replica.log().chosenUpTo();
    }
}
