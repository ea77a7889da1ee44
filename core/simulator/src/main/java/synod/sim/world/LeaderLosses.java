package synod.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import synod.replica.paxos.PaxosReplica;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;

/**
 * Stops the leader of a healthy ensemble several times, then lets one of its links lose data, and checks that clients soon get replies again.
 *
 * <p>Some clients wait for a reply when a new leader or a new link is established. Each of them must get a reply within {@link #ANSWER_NANOS}.
 * This limit is shorter than two retransmission timers, so a server that needs a timer for each message breaks the rule. The
 * exception is a proposal for which a voter has no room. Without memory the voter drops it, and only a timer repeats it. On a small disk,
 * the journal waits for a snapshot, and only a timer lets it continue.
 */
final class LeaderLosses {
    static final String NO_ROOM = "proposal without room";
    static final String NO_SNAPSHOT = "snapshot without room";

    private static final long MILLISECOND = 1_000_000L;
    private static final long ANSWER_NANOS = 150 * MILLISECOND;
    private static final long REPEATED_ANSWER_NANOS = 1_000 * MILLISECOND;
    private static final long HAND_OVER_NANOS = 2_000 * MILLISECOND;
    private static final long SNAPSHOT_RETRY_NANOS = 3_100 * MILLISECOND;
    private static final long LONGEST_LOSS_NANOS = 150 * MILLISECOND;
    private static final int ROUNDS = 2;

    /** Waiting client, with its connection and its number of replies at that time. */
    private record Waiting(SimClient client, long connection, int answers) {
        boolean isAnswered() {
            return client.connection() != connection || client.answers() > answers || client.waitsFor() == null;
        }
    }

    private final World world;
    private final List<SimServer> core;
    private final SplittableRandom random;

    LeaderLosses(World world, List<SimServer> core, SplittableRandom random) {
        this.world = world;
        this.core = core;
        this.random = random;
    }

    void run() {
        if (world.countOf(NO_SNAPSHOT) > 0) {
            // A server whose disk was full is not healthy before its next snapshot, because its log can fill up until
            // then.
            world.runUntil(world.now() + SNAPSHOT_RETRY_NANOS);
        }
        for (int round = 0; round < ROUNDS; round++) {
            Optional<SimServer> leader = leader();
            if (leader.isEmpty()) {
                return;
            }
            take(leader.get());
            int delays = delaysForRoom();
            await("a new leader after the loss of " + leader.get(), () -> leader().isPresent());
            requireAnswers("the election of a new leader", delays);
        }
        leader().ifPresent(this::loseProposals);
    }

    /**
     * With a bare quorum of Multi-Paxos, the proposals of several messages pile up, and all writes wait for their repetition. A follower
     * outside the quorum would instead catch up, which can take a timer for each silent peer that it asks.
     */
    private void loseProposals(SimServer leader) {
        List<SimServer> followers = core.stream()
                .filter(server -> server != leader && world.nodes().indexOf(server) < world.voters())
                .toList();
        if (leader.usesZab() || followers.isEmpty() || followers.size() > world.voters() / 2) {
            return;
        }
        SimServer follower = followers.get(random.nextInt(followers.size()));
        world.count("proposals lost with a link");
        world.trace(leader.id, "loses its link to " + follower);
        int delays = delaysForRoom();
        long nanos = random.nextLong(LONGEST_LOSS_NANOS);
        world.network().interrupt(leader.id, follower.id, nanos, true);
        world.runUntil(world.now() + nanos);
        world.network().relink(leader, follower.id);
        requireAnswers("a new link between " + leader + " and " + follower, delays);
    }

    /** @param delays the value of {@link #delaysForRoom} before the fault */
    private void requireAnswers(String event, int delays) {
        List<Waiting> waiting = waiting();
        long since = world.now();
        world.runUntil(since + ANSWER_NANOS);
        long limit = delaysForRoom() > delays ? REPEATED_ANSWER_NANOS : ANSWER_NANOS;
        world.runUntil(since + limit);
        for (Waiting one : waiting) {
            if (!one.isAnswered()) {
                throw new ViolationException(one.client + " got no reply from " + one.client.waitsFor() + " within "
                        + limit / MILLISECOND + " ms after " + event);
            }
        }
        await("the same applied slot on " + core, () -> HealthyPhase.isInStep(world, core));
    }

    private int delaysForRoom() {
        return world.countOf(NO_ROOM) + world.countOf("journal waits for a snapshot");
    }

    /** Stops the leader, either by a crash or after it has transferred its leadership. */
    private void take(SimServer leader) {
        if (random.nextBoolean()) {
            world.count("leader handed over");
            leader.input(PaxosReplica::handOver);
            // Like a real server, the leader stops even if no other server can take over.
            long end = world.now() + HAND_OVER_NANOS;
            while (leader.isLeading() && world.now() < end) {
                world.runUntil(world.now() + MILLISECOND);
            }
        } else {
            world.count("leader lost");
        }
        leader.crashHere();
    }

    private Optional<SimServer> leader() {
        return core.stream().filter(SimServer::isLeading).findFirst();
    }

    private List<Waiting> waiting() {
        List<Waiting> waiting = new ArrayList<>();
        for (SimClient client : world.clients()) {
            SimServer server = client.waitsFor();
            if (server != null && core.contains(server) && server.isServing() && !world.workloads.delays(client)) {
                waiting.add(new Waiting(client, client.connection(), client.answers()));
            }
        }
        return waiting;
    }

    private void await(String what, BooleanSupplier condition) {
        long end = world.now() + world.settings().livenessNanos();
        while (!condition.getAsBoolean()) {
            if (world.now() >= end) {
                throw new ViolationException("not within the time limit: " + what);
            }
            world.runUntil(world.now() + MILLISECOND);
        }
    }
}
