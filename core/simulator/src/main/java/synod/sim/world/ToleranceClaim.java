package synod.sim.world;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import synod.kernel.NodeId;
import synod.replica.Status;
import synod.replica.paxos.PaxosReplica;
import synod.sim.host.SimServer;

/** Takes the servers at their word: if one of them has reported for some time how many voters may fail, that many are killed. */
public final class ToleranceClaim {
    private static final long STEP_NANOS = 100_000_000L;

    /** The claim must hold for this many steps. A server notices a silent peer and a stalled disk in less time. */
    private static final int STEPS = 40;

    /** A journal can use up its space at any step. The others need this many steps to hear of that. */
    private static final int REPORT_STEPS = 10;

    private ToleranceClaim() {}

    /**
     * Watches the claims, and tests the highest that lasts. The killed voters stay cut off until the network heals.
     *
     * @param faults the faults that stay, for the message
     */
    public static void check(World world, SplittableRandom random, String faults) {
        Map<NodeId, Integer> claims = lastingClaims(world);
        if (claims.isEmpty()) {
            return;
        }
        for (SimServer node : world.nodes()) {
            // The journal has space in advance. If that ran out only after the kill, it would be one more failure.
            if (!node.isJournalFull()) {
                node.disk().capacity(Long.MAX_VALUE);
            }
        }
        List<SimServer> voters = new ArrayList<>(world.nodes().subList(0, world.voters()));
        List<SimServer> victims = new ArrayList<>();
        for (int left = Collections.max(claims.values()); left > 0; left--) {
            SimServer victim = voters.remove(random.nextInt(voters.size()));
            victims.add(victim);
            world.trace(victim.id, "is killed, because the servers report this tolerance: " + claims);
            world.network().isolate(victim.id);
            victim.crashHere();
        }
        if (victims.size() > 1) {
            world.count("tolerance of several failures tested");
        }
        // A running server cannot know of damage that only its next start finds, as after a snapshot transfer. That is
        // one more failure.
        List<SimServer> fragile = voters.stream()
                .filter(node -> node.mayLoseDisk() && votes(node))
                .toList();
        // Votes of the victims can still be on their way.
        world.runUntil(world.now() + STEPS / 4 * STEP_NANOS);
        long slot =
                world.nodes().stream().mapToLong(ToleranceClaim::chosen).max().orElse(0);
        BooleanSupplier hasProgressed = () -> world.nodes().stream().anyMatch(node -> chosen(node) > slot);
        world.await(
                "progress without " + victims + ", although " + claims + " tolerated a failure beside " + faults,
                world.settings().livenessNanos(),
                () -> hasProgressed.getAsBoolean() || fragile.stream().anyMatch(node -> node.isUp() && !votes(node)));
        if (hasProgressed.getAsBoolean()) {
            world.judge(Check.TOLERANCE);
        }
    }

    private static boolean votes(SimServer node) {
        Status status = node.status();
        return status != null && status.voting();
    }

    /** Returns the lowest tolerance that each server has reported, unless that is 0. */
    private static Map<NodeId, Integer> lastingClaims(World world) {
        Map<NodeId, Integer> claims = new TreeMap<>();
        world.nodes().forEach(node -> claims.put(node.id, world.voters()));
        List<SimServer> writing = new ArrayList<>(world.nodes());
        int steps = STEPS;
        for (int step = 0; step < steps && !claims.isEmpty(); step++) {
            world.runUntil(world.now() + STEP_NANOS);
            if (writing.removeIf(SimServer::isJournalFull)) {
                steps = Math.max(steps, step + 1 + REPORT_STEPS);
            }
            for (SimServer node : world.nodes()) {
                claims.computeIfPresent(node.id, (id, lowest) -> Math.min(lowest, tolerated(node)));
                claims.remove(node.id, 0);
            }
        }
        return claims;
    }

    private static int tolerated(SimServer node) {
        PaxosReplica replica = node.replica();
        return replica == null ? 0 : replica.log().health(node.clock()).failuresTolerated();
    }

    private static long chosen(SimServer node) {
        PaxosReplica replica = node.replica();
        return replica == null ? 0 : replica.log().chosenUpTo();
    }
}
