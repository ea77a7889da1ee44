package synod.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import synod.replica.Status;
import synod.replica.paxos.PaxosReplica;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;

/**
 * Second phase of a run, without faults. A random majority of the voters is healthy, and the other nodes are down or
 * disconnected. The healthy nodes must elect a leader, answer clients and reach the same state within the time limit.
 */
final class HealthyPhase {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;

    private final World world;
    private final SplittableRandom random;
    private final List<SimServer> healthy;

    /** @param badDisks the number of voters whose disks could lose data in the first phase */
    HealthyPhase(World world, int badDisks, SplittableRandom random) {
        this.world = world;
        this.random = random;
        this.healthy = drawHealthy(badDisks);
    }

    void run() {
        world.trace(null, "the healthy nodes are " + healthy);
        for (SimServer node : world.nodes()) {
            node.disk().capacity(Long.MAX_VALUE);
            node.applyDiskFaults();
            if (!healthy.contains(node)) {
                if (random.nextBoolean()) {
                    node.die();
                }
                world.network().isolate(node.id);
            }
        }
        healthy.forEach(SimServer::start);
        world.clients().forEach(SimClient::resetWritesAnswered);
        long end = world.now() + world.settings().livenessNanos();
        while (!hasProgressed()) {
            if (world.now() >= end) {
                throw new ViolationException("the healthy nodes " + healthy + " did not make progress within "
                        + world.settings().livenessNanos() / SECOND + " s: " + describe());
            }
            world.runUntil(world.now() + 20 * MILLISECOND);
        }
        awaitOwnWrites(end);
        world.trace(null, "the healthy nodes have made progress");
        world.judge(Check.PROGRESS);
        if (world.settings().faults()) {
            new LeaderLosses(world, healthy, random.split()).run();
        }
        world.clients().forEach(SimClient::stop);
        while (!isInStep(world, healthy)) {
            if (world.now() >= end + world.settings().livenessNanos()) {
                throw new ViolationException(
                        "the healthy nodes " + healthy + " do not reach the same state: " + describe());
            }
            world.runUntil(world.now() + 20 * MILLISECOND);
        }
    }

    /** Clients leave a server whose writes hang, so their progress does not show that. A later election would repair it. */
    private void awaitOwnWrites(long end) {
        List<SimServer> waiting = new ArrayList<>(healthy);
        while (true) {
            waiting.removeIf(node -> !hasUnappliedWrites(node));
            if (waiting.isEmpty()) {
                return;
            }
            if (world.now() >= end) {
                throw new ViolationException("the writes of " + waiting + " do not reach the log: " + describe());
            }
            world.runUntil(world.now() + MILLISECOND);
        }
    }

    private static boolean hasUnappliedWrites(SimServer server) {
        PaxosReplica replica = server.replica();
        return replica != null && replica.figures().hasUnappliedBatches();
    }

    /** Draws a majority of the voters and some observers. It prefers voters whose disks cannot lose data. */
    private List<SimServer> drawHealthy(int badDisks) {
        List<SimServer> nodes = world.nodes();
        int voters = world.voters();
        int majority = voters / 2 + 1;
        int size = majority + (voters == majority ? 0 : random.nextInt(voters - majority + 1));
        List<SimServer> order = new ArrayList<>(nodes.subList(badDisks, voters));
        for (int i = order.size() - 1; i > 0; i--) {
            SimServer other = order.set(random.nextInt(i + 1), order.get(i));
            order.set(i, other);
        }
        order.addAll(nodes.subList(0, badDisks));
        List<SimServer> drawn = new ArrayList<>(order.subList(0, size));
        for (SimServer observer : nodes.subList(voters, nodes.size())) {
            if (random.nextBoolean()) {
                drawn.add(observer);
            }
        }
        return drawn;
    }

    private boolean hasProgressed() {
        return world.clients().stream().allMatch(client -> client.isReader() || client.writesAnswered() > 0)
                && isInStep(world, healthy);
    }

    /** Returns true if all these nodes serve clients, have applied the same slots, and one of them leads. */
    static boolean isInStep(World world, List<SimServer> nodes) {
        long slots = nodes.stream()
                .map(SimServer::status)
                .map(status -> status == null ? -1 : status.appliedSlot())
                .distinct()
                .count();
        return slots == 1
                && nodes.stream().allMatch(SimServer::isServing)
                && nodes.stream().filter(SimServer::isLeading).count() == (world.voters() == 1 ? 0 : 1);
    }

    private String describe() {
        StringBuilder text = new StringBuilder();
        for (SimServer node : healthy) {
            Status status = node.status();
            text.append(node)
                    .append('=')
                    .append(status == null ? "down" : status)
                    .append("; ");
        }
        text.append("answered writes of each client:");
        for (SimClient client : world.clients()) {
            text.append(' ').append(client.writesAnswered());
        }
        return text.toString();
    }
}
