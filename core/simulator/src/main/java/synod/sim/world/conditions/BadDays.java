package synod.sim.world.conditions;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.replica.ReplicaSettings;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.zookeeper.SessionWorkload;

/**
 * Takes an ensemble through one event after the other, under {@link Conditions} that never end. Writes must finish, dead sessions must
 * end, live ones must stay, laggards must catch up, and elections must die down.
 *
 * <p>The time limits are multiples of a round, which is a round trip and an fsync. A write can wait for an earlier fsync, and passes two
 * links to the leader, so it takes up to three rounds. An election takes up to six more.
 */
public final class BadDays implements Workload {
    static final String SECOND_ELECTION = "second election after round trips beyond the timers";
    static final String LONG_FAILOVER = "disconnect in a failover of more than a third of the session timeout";
    static final String REPEATED_TRANSFER = "transfer repeated after two candidates have defeated each other";
    static final String SLOW_RECONNECT = "write downtime that only the reconnect of a client explains";

    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final long SESSION_NANOS = SteadyClient.SESSION_MILLIS * MILLISECOND;

    /** The last report is an eighth of a tick late. The leader adds half a tick, and rounds up to a sixteenth. */
    private static final long ROUNDING_NANOS = 1_375 * MILLISECOND;

    private final Conditions conditions;
    private final SplittableRandom random;
    private final List<SteadyClient> clients = new ArrayList<>();
    private final boolean hasKeepalives;
    private final long writeNanos;
    private final long electionNanos;

    /** The candidates since the last election. */
    private final Set<NodeId> candidates = new HashSet<>();

    /** The elections that a second candidate has entered before the first had won. */
    private int contestedElections;

    /** The number of candidates that have lost the last election. */
    private int losers;

    private @Nullable SlowCommits slowCommits;
    private LongSupplier now = () -> 0;
    private final List<Long> electionTimes = new ArrayList<>();

    private BadDays(Conditions conditions, boolean hasKeepalives, SplittableRandom random) {
        this.hasKeepalives = hasKeepalives;
        this.conditions = conditions;
        this.random = random;
        this.writeNanos = 400 * MILLISECOND + 3 * conditions.roundNanos();
        this.electionNanos = 600 * MILLISECOND + 6 * conditions.roundNanos();
    }

    /** Runs the conditions of a seed. With 0 nodes the seed decides their number. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        SplittableRandom random = new SplittableRandom(seed ^ 0xbadda75L);
        int drawn = random.nextBoolean() ? 3 : 5;
        return run(Conditions.draw(random), seed, nodes == 0 ? drawn : nodes, trace);
    }

    /** Runs certain conditions. */
    public static WorldResult run(Conditions conditions, long seed, int nodes, @Nullable Consumer<String> trace) {
        return run(conditions, false, seed, nodes, trace);
    }

    /** @param hasKeepalives the value of {@code synod.keepaliveReplies} */
    static WorldResult run(
            Conditions conditions, boolean hasKeepalives, long seed, int nodes, @Nullable Consumer<String> trace) {
        WorldSettings settings = new WorldSettings(nodes, 0, 0, 60 * SECOND, 1, false, false);
        BadDays days = new BadDays(conditions, hasKeepalives, new SplittableRandom(seed));
        return new World(settings, seed, trace, List.of(new SessionWorkload(), days)).run();
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
        ZooKeeperSettings clients = usual.zookeeper();
        return hasKeepalives
                ? usual.withZooKeeper(clients.withProtocol(clients.protocol().withKeepalives()))
                : usual;
    }

    @Override
    public void onCreated(World world) {
        now = world::now;
        world.trace(null, conditions.toString());
        conditions.applyTo(world, random);
    }

    @Override
    public void onNote(SimServer node, Note note) {
        if (slowCommits != null) {
            slowCommits.onNote(note);
        }
        if (note instanceof ConsensusNote.Campaigning) {
            candidates.add(node.id);
        } else if (note instanceof ConsensusNote.Elected) {
            contestedElections += candidates.size() > 1 ? 1 : 0;
            candidates.remove(node.id);
            losers = candidates.size();
            candidates.clear();
            electionTimes.add(now.getAsLong());
        }
    }

    @Override
    public void onFormed(World world) {
        world.nodes().forEach(node -> clients.add(newClient(world, node)));
        settle(world);
        clients.get(0).moveTo(any(world.nodes()));
        settle(world);
        begin(world, "a calm time").end(15 * SECOND, 0, writeNanos);
        loseClient(world);
        if (world.nodes().size() >= 3) {
            holdFollower(world);
            killLeader(world);
            pauseLeader(world);
            loseClientBeforeHandOver(world);
            loseClientWhileLeadersChange(world);
            begin(world, "the time after all events").end(15 * SECOND, 0, writeNanos);
            reconnectWhileCommitsAreSlow(world);
        }
        clients.forEach(SteadyClient::die);
        Conditions.end(world);
    }

    private SteadyClient newClient(World world, SimServer server) {
        return new SteadyClient(world, server, 1 << random.nextInt(12), random.split());
    }

    /** Returns a client that has written and then died. */
    private SteadyClient deadClient(World world) {
        SteadyClient client = newClient(world, any(world.nodes()));
        await(world, "the first write of a client", 2 * SECOND + 3 * writeNanos, client::isWriting);
        client.die();
        return client;
    }

    private void loseClient(World world) {
        SteadyClient dead = deadClient(world);
        Event event = begin(world, "the death of a client");
        await(world, "the end of a dead session", SESSION_NANOS + ROUNDING_NANOS + writeNanos, dead::isForgotten);
        event.end(0, 0, writeNanos);
    }

    private void holdFollower(World world) {
        SimServer held =
                any(world.nodes().stream().filter(node -> !node.isLeading()).toList());
        long nanos = 3_500 * MILLISECOND;
        Event event = begin(world, "a hold of the bytes of " + held);
        world.network().hold(held.id, nanos);
        event.end(nanos + 2 * writeNanos, 0, nanos + 2 * writeNanos);
        settle(world);
    }

    private void killLeader(World world) {
        SimServer leader = leader(world);
        Event event = begin(world, "the end of the leader " + leader).without(leader);
        long awayNanos = 10 * SECOND + electionNanos;
        leader.crashHere();
        world.network().isolate(leader.id, awayNanos);
        event.end(awayNanos, 1, electionNanos + writeNanos);
        event = begin(world, "the return of " + leader);
        await(world, leader + " serves again", 2 * SECOND + electionNanos, leader::isServing);
        event.end(SECOND, 0, writeNanos);
    }

    private void pauseLeader(World world) {
        SimServer leader = leader(world);
        Event event = begin(world, "a pause of the leader " + leader).without(leader);
        leader.pause(6 * SECOND);
        event.end(8 * SECOND + electionNanos, 1, 3 * SECOND + electionNanos + writeNanos);
        settle(world);
    }

    private void loseClientBeforeHandOver(World world) {
        SteadyClient dead = deadClient(world);
        Event event = begin(world, "a hand-over after the death of a client");
        world.runUntil(world.now() + SESSION_NANOS * 4 / 5);
        if (!handOver(world)) {
            throw violation("the old leader has won again after its hand-over");
        }
        await(
                world,
                "the end of a dead session after a hand-over",
                SESSION_NANOS / 4 + ROUNDING_NANOS + 2 * writeNanos,
                dead::isForgotten);
        event.end(0, 1, electionNanos + 2 * writeNanos);
    }

    /** Returns false if the successor and a rival have defeated each other, and the old leader has won. An operator is then told to try again. */
    private boolean handOver(World world) {
        SimServer leader = leader(world);
        leader.input(replica -> replica.members().transferLeadership(leader.clock(), null));
        int electionsBefore = electionTimes.size();
        BooleanSupplier hasOutlastedRivals =
                () -> conditions.stallsBeyondTheTimers() && electionTimes.size() > electionsBefore && losers > 1;
        await(
                world,
                "a transfer",
                2 * SECOND + electionNanos,
                () -> isLed(world) && (!leader.isLeading() || hasOutlastedRivals.getAsBoolean()));
        return !leader.isLeading();
    }

    /** The leaderships are so short that most end before the session is silent enough to be handed over. */
    private void loseClientWhileLeadersChange(World world) {
        SteadyClient dead = deadClient(world);
        Event event = begin(world, "leaders that keep changing");
        long leadershipNanos = 3 * SECOND;
        int changes = 0;
        while (!dead.isForgotten()) {
            if (++changes > 16) {
                throw violation("a dead session has outlived " + changes + " leaders");
            }
            if (!handOver(world)) {
                world.count(REPEATED_TRANSFER);
            }
            world.runUntil(world.now() + leadershipNanos);
        }
        // A write that can outlast a leadership can time out, and the client's next one meets the next hand-over.
        int missed = writeNanos > leadershipNanos ? changes : 1;
        event.end(0, changes, missed * (electionNanos + 2 * writeNanos));
        settle(world);
    }

    /** These fsyncs are far beyond those to which the timers adapt, so the other clients only keep their sessions. */
    private void reconnectWhileCommitsAreSlow(World world) {
        long fsyncNanos = random.nextBoolean() ? 3 * SECOND : random.nextLong(SECOND, 3 * SECOND);
        SlowCommits slow = new SlowCommits(world, conditions, fsyncNanos, random);
        slowCommits = slow;
        Event event = begin(world, "commits of " + fsyncNanos / MILLISECOND + " ms");
        slow.stopFollowersBesideASlowDisk();
        settle(world);
        boolean changesLeaders = random.nextBoolean();
        slow.returnAtTheExpiry(() -> {
            if (changesLeaders) {
                world.nodes().stream()
                        .filter(SimServer::isLeading)
                        .forEach(node ->
                                node.input(replica -> replica.members().transferLeadership(node.clock(), null)));
            }
            // The time of a session stands still during an election, which needs up to three rounds.
            world.runUntil(world.now() + 3 * SECOND + 3 * conditions.roundNanos());
        });
        settle(world);
        event.requireSessions();
    }

    private void settle(World world) {
        await(
                world,
                "servers that serve, and clients that write",
                30 * SECOND,
                () -> world.nodes().stream().allMatch(SimServer::isServing)
                        && clients.stream().allMatch(SteadyClient::isWriting));
        world.runUntil(world.now() + writeNanos);
    }

    private SimServer any(List<SimServer> nodes) {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private static boolean isLed(World world) {
        return world.nodes().stream().filter(SimServer::isLeading).count() == 1;
    }

    private SimServer leader(World world) {
        return world.nodes().stream()
                .filter(SimServer::isLeading)
                .findFirst()
                .orElseThrow(() -> violation("there is no leader"));
    }

    private void await(World world, String what, long limitNanos, BooleanSupplier condition) {
        long end = world.now() + limitNanos;
        while (!condition.getAsBoolean()) {
            if (world.now() >= end) {
                throw violation("not within " + limitNanos / MILLISECOND + " ms: " + what);
            }
            world.runUntil(world.now() + 20 * MILLISECOND);
        }
    }

    private ViolationException violation(String what) {
        return new ViolationException(what + " (" + conditions + ")");
    }

    private Event begin(World world, String name) {
        world.trace(null, "now: " + name);
        clients.forEach(SteadyClient::reset);
        return new Event(world, name);
    }

    /** One event, with what the clients may notice of it. */
    private final class Event {
        private final World world;
        private final String name;
        private final long beganAt;
        private final int electionsBefore;
        private final int contestedBefore = contestedElections;
        private final List<SteadyClient> unharmed = new ArrayList<>(clients);
        private boolean isFailover;

        Event(World world, String name) {
            this.world = world;
            this.name = name;
            this.beganAt = world.now();
            this.electionsBefore = world.countOf("election");
        }

        /** The clients of this server have to find another one. They only keep their sessions. */
        Event without(SimServer failed) {
            unharmed.removeIf(client -> client.isAt(failed));
            isFailover = true;
            return this;
        }

        /** Guarantee 2 keeps the connections only if a failover ends within a third of the session timeout. */
        private boolean isLongFailover() {
            return isFailover
                    && conditions.exceedsTheTimers()
                    && electionTimes.stream().noneMatch(at -> at >= beganAt && at <= beganAt + SESSION_NANOS / 3);
        }

        void requireSessions() {
            for (SteadyClient client : clients) {
                if (client.hasLostSession()) {
                    throw violation(name + " ends the session of " + client);
                }
            }
        }

        /** Runs for a time, and checks the whole event. */
        void end(long nanos, int maxElections, long maxGapNanos) {
            world.runUntil(world.now() + nanos);
            world.count("event under lasting conditions");
            int elections = world.countOf("election") - electionsBefore;
            // A voter waits for a rival only so long, because the rival may have failed. Its request can arrive later
            // than that.
            boolean mayRepeat =
                    maxElections == 1 && contestedElections > contestedBefore && conditions.exceedsTheTimers();
            if (mayRepeat && elections == 2) {
                world.count(SECOND_ELECTION);
            } else if (elections > maxElections) {
                throw violation(name + " has " + elections + " elections, instead of at most " + maxElections);
            }
            requireSessions();
            for (SteadyClient client : unharmed) {
                // Guarantee 2 lets a stuck write time out. The next check decides whether it may be stuck for so long.
                if (client.disconnects() > 0 && (hasKeepalives || !client.hasTimedOut())) {
                    if (!isLongFailover()) {
                        throw violation(name + " disconnects " + client);
                    }
                    world.count(LONG_FAILOVER);
                }
                // The reconnect of a client that has timed out is one more write.
                long reconnectNanos = client.hasTimedOut() ? writeNanos : 0;
                if (client.longestGapNanos() > maxGapNanos + reconnectNanos) {
                    throw violation(name + " stops the writes of " + client + " for "
                            + client.longestGapNanos() / MILLISECOND + " ms, instead of at most "
                            + (maxGapNanos + reconnectNanos) / MILLISECOND);
                } else if (client.longestGapNanos() > maxGapNanos) {
                    world.count(SLOW_RECONNECT);
                }
            }
        }
    }
}
