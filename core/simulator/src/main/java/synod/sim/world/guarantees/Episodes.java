package synod.sim.world.guarantees;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import synod.check.FaultEpisode;
import synod.check.FaultEpisode.Kind;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.Status;
import synod.sim.disk.DiskFaults;
import synod.sim.host.LinkCondition;
import synod.sim.host.SimServer;
import synod.sim.world.DiskCondition;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.zab.ZabSettings;

/** Gives one server after the other a {@link FaultEpisode}. In some runs two servers have one at the same time. */
public final class Episodes implements Workload {
    /** Clients that want to make the most of the faults. */
    interface Listener {
        /** Returns false for an episode that must be drawn again. */
        default boolean wants(FaultEpisode episode) {
            return true;
        }

        /** Returns true if a checker takes reads by a lease for linearizable. */
        default boolean reliesOnClocks(World world) {
            return world.readsRelyOnClocks();
        }

        /** The links of a server carry so few bytes for this time. */
        default void onThinLink(SimServer server, long bytesPerSecond, long nanos) {}

        /** A server runs again after a pause, which can be the first of its episode. */
        default void onResumed(boolean isFirst) {}

        /** @param hitsQuorum true if the server was the leader at any time of the episode, or if the others were no quorum */
        default void onEnded(SimServer server, FaultEpisode episode, long from, boolean hitsQuorum) {}
    }

    private static final long POLL_NANOS = 50_000_000L;
    private static final long LONG_LINK_NANOS = 30_000_000L;

    private final SplittableRandom random;
    private final long tickNanos;
    private final Listener listener;
    private final List<Running> running = new ArrayList<>();

    /** The bytes that have queued before a thin link keep its server out of the quorum beyond the episode. */
    private final Map<NodeId, Long> congestedUntil = new TreeMap<>();

    private boolean isOver;

    /** @param tickNanos the unit of all durations */
    public Episodes(long seed, long tickNanos) {
        this(seed, tickNanos, new Listener() {});
    }

    Episodes(long seed, long tickNanos, Listener listener) {
        this.random = new SplittableRandom(seed ^ 0xe915L);
        this.tickNanos = tickNanos;
        this.listener = listener;
    }

    @Override
    public void onFormed(World world) {
        planNext(world);
        if (random.nextInt(3) == 0) {
            planNext(world);
        }
    }

    @Override
    public void onFaultsEnded(World world) {
        isOver = true;
        List.copyOf(running).forEach(Running::end);
    }

    private void planNext(World world) {
        world.timeline().after(random.nextLong(3 * tickNanos, 10 * tickNanos), () -> {
            if (isOver) {
                return;
            }
            FaultEpisode episode = Stream.generate(
                            () -> random.nextInt(10) == 0 ? collectorPauses() : FaultEpisode.draw(random, tickNanos))
                    .filter(listener::wants)
                    .findFirst()
                    .orElseThrow();
            List<SimServer> servers = world.nodes().stream()
                    .filter(node -> world.nodes().size() == 1 || leads(node) == episode.atLeader())
                    .filter(node -> !hasEpisode(node))
                    .toList();
            if (servers.isEmpty()) {
                planNext(world);
            } else {
                new Running(world, servers.get(random.nextInt(servers.size())), episode, true).begin();
            }
        });
    }

    private boolean hasEpisode(SimServer node) {
        return running.stream().anyMatch(each -> each.server == node);
    }

    /** Short pauses of the leader are the most common fault in production, and a rare draw otherwise. */
    private FaultEpisode collectorPauses() {
        return new FaultEpisode(
                true,
                Set.of(Kind.PAUSES),
                25 * tickNanos,
                random.nextLong(tickNanos / 8, tickNanos / 4),
                random.nextLong(tickNanos / 2, 2 * tickNanos));
    }

    static boolean hasSuspended(World world) {
        return world.countOf("episode " + Kind.SUSPENSION) > 0;
    }

    private static boolean leads(SimServer node) {
        Status status = node.status();
        return status != null && (status.role() == Status.Role.LEADER || status.role() == Status.Role.STANDALONE);
    }

    private final class Running {
        private final World world;
        private final SimServer server;
        private final FaultEpisode episode;
        private final List<SimServer> peers;
        private final long from;

        /** False for an episode that only accompanies another one. */
        private final boolean plansNext;

        /** TCP delivers the bytes of a short cut late. After a long one, they are lost with their connection. */
        private final boolean losesBytes = random.nextBoolean();

        private boolean hitsQuorum;
        private boolean hasEnded;

        Running(World world, SimServer server, FaultEpisode episode, boolean plansNext) {
            this.plansNext = plansNext;
            this.world = world;
            this.server = server;
            this.episode = episode;
            this.peers = world.nodes().stream().filter(node -> node != server).toList();
            this.from = world.now();
        }

        void begin() {
            running.add(this);
            world.count("episode");
            world.trace(server.id, "begins " + episode + (losesBytes ? ", loses bytes" : ""));
            every(POLL_NANOS, () -> hitsQuorum |= leads(server) || !haveOthersAQuorum());
            episode.kinds().forEach(this::cause);
            world.timeline().after(episode.nanos(), this::end);
        }

        private boolean haveOthersAQuorum() {
            Membership members = world.membership();
            long faulty = world.nodes().stream()
                    .filter(node -> members.indexOf(node.id) >= 0)
                    .filter(node -> hasEpisode(node) || !node.isUp() || suffersFromEndedEpisode(node))
                    .count();
            return 2 * faulty < members.voters().size();
        }

        /** A follower of ZAB notices a silently destroyed connection only by its read timeout. */
        private boolean suffersFromEndedEpisode(SimServer node) {
            ZabSettings zab = ZabSettings.defaults();
            long timeoutNanos = (node.isServing() ? zab.syncTicks() : zab.initTicks()) * tickNanos;
            return world.now() < congestedUntil.getOrDefault(node.id, 0L)
                    || world.network().hasDeadStream(node.id, timeoutNanos);
        }

        private void cause(Kind kind) {
            world.count("episode " + kind);
            long periodNanos = episode.downNanos() + episode.upNanos();
            switch (kind) {
                case CUT -> cut(peers, episode.nanos());
                case ONE_LINK_CUT -> cutOneLink();
                case FLAPPING -> every(periodNanos, () -> cut(peers, episode.downNanos()));
                case THIN_LINK -> {
                    long bytesPerSecond = 8_000L << random.nextInt(3);
                    peers.forEach(peer ->
                            world.network().setLink(server.id, peer.id, new LinkCondition(0, 0, bytesPerSecond)));
                    listener.onThinLink(server, bytesPerSecond, episode.nanos());
                }
                case PAUSES ->
                    every(
                            periodNanos,
                            () -> standStill(random.nextBoolean() ? server::pause : server::pauseInsideTurn));
                case SUSPENSION -> suspend();
                case SLOW_DISK ->
                    world.setDisk(server, new DiskCondition(episode.downNanos() / 4, episode.downNanos(), 0, 0));
                case FULL_DISK -> server.disk().capacity(0);
                case FAILING_DISK ->
                    every(POLL_NANOS, () -> server.disk().faults(new DiskFaults(0, 0, 0, 0, 0, 100_000, 0)));
                case CRASH -> server.crashHere();
            }
        }

        /** The machine takes no packets, and its peers repeat them a little later than its clients. Reads by a lease need running clocks. */
        private void suspend() {
            standStill(listener.reliesOnClocks(world) ? server::pause : server::suspend);
            cut(peers, episode.downNanos() + random.nextLong(POLL_NANOS));
        }

        private void cutOneLink() {
            if (!peers.isEmpty()) {
                SimServer other = peers.get(random.nextInt(peers.size()));
                cut(List.of(other), episode.nanos());
                if ((leads(server) || leads(other)) && random.nextBoolean()) {
                    peers.stream()
                            .filter(peer -> peer != other && !hasEpisode(peer))
                            .findFirst()
                            .ifPresent(bridge -> pauseBridge(leads(server) ? server : other, bridge));
                }
            }
        }

        /** The leader and its rival both need the server between them. Two episodes of their own would rarely meet like this. */
        private void pauseBridge(SimServer leader, SimServer bridge) {
            FaultEpisode pauses = new FaultEpisode(
                    false,
                    Set.of(Kind.PAUSES),
                    episode.nanos(),
                    random.nextLong(tickNanos / 2, 3 * tickNanos / 2),
                    random.nextLong(tickNanos / 4, tickNanos));
            // Behind a long link, the leader learns late that the bridge has elected the rival.
            LinkCondition link = new LinkCondition(random.nextLong(LONG_LINK_NANOS), 0, 0);
            world.network().setLink(leader.id, bridge.id, link);
            new Running(world, bridge, pauses, false).begin();
        }

        private void cut(List<SimServer> others, long nanos) {
            long leftNanos = Math.min(nanos, from + episode.nanos() - world.now());
            others.forEach(peer -> world.network().interrupt(server.id, peer.id, leftNanos, losesBytes));
        }

        private void standStill(LongConsumer pause) {
            long nanos = Math.min(episode.downNanos(), from + episode.nanos() - world.now());
            pause.accept(nanos);
            boolean isFirst = world.now() == from || !plansNext;
            world.timeline().after(nanos, () -> listener.onResumed(isFirst));
        }

        private void every(long nanos, Runnable fault) {
            if (!hasEnded) {
                fault.run();
                world.timeline().after(nanos, () -> every(nanos, fault));
            }
        }

        void end() {
            if (hasEnded) {
                return;
            }
            hasEnded = true;
            running.remove(this);
            world.trace(server.id, "ends its episode");
            peers.forEach(peer -> world.network().setLink(server.id, peer.id, LinkCondition.IDEAL));
            world.setDisk(server, DiskCondition.IDEAL);
            server.disk().capacity(Long.MAX_VALUE);
            server.applyDiskFaults();
            if (episode.kinds().contains(Kind.THIN_LINK)) {
                congestedUntil.put(server.id, world.network().busyUntil(server.id));
            }
            listener.onEnded(server, episode, from, hitsQuorum);
            if (plansNext) {
                world.timeline()
                        .after(Math.max(0, world.network().busyUntil(server.id) - world.now()), () -> planNext(world));
            }
        }
    }
}
