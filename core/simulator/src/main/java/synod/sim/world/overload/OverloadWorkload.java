package synod.sim.world.overload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.ReplicaSettings;
import synod.replica.log.ReplyBacklog;
import synod.replica.paxos.PaxosReplica;
import synod.service.mirror.tasks.MirrorNote;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientMemory;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.StateLimit;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.SlowSockets;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.zookeeper.WorldRun;

/**
 * Greedy clients next to the usual ones, on servers with very little and unequal memory, under faults. After each batch of inputs,
 * every server must be within its limits, and servers at the same slot must count the same data.
 */
public final class OverloadWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;

    private static final int MAX_STATE_BYTES = 90_000;
    private static final int REPLY_BYTES = 8_000;
    private static final int WATCH_BYTES = 30_000;
    private static final int LOAN_BYTES = 10_000;

    /** The memory of the rows of one chunk in a copy, without its longest value. */
    private static final int CHUNK_BYTES = 6_000;

    private final SplittableRandom random;
    private final int greedyClients;

    private final Map<NodeId, ClientLimits> limits = new TreeMap<>();
    private final Map<NodeId, SlowSockets> sockets = new TreeMap<>();

    /** The key is the switch that has begun a log, and a slot of that log. */
    private final Map<List<Long>, Long> dataBytesAtSlot = new HashMap<>();

    private @Nullable World world;
    private int extraBytes;
    private boolean hasAddedMemory;
    private boolean isHealed;
    private long healedAt;
    private final List<GreedyClient> greedy = new ArrayList<>();

    /** The nodes that were part of a mirror at the end of their last batch of inputs. */
    private final Set<NodeId> mirrors = new TreeSet<>();

    /** The most data that could not be refused: from a seed, or with the registry that a source hands to its successor. */
    private long unlimitedBytes;

    /** The most data while the smallest voter had not announced its memory. */
    private long unannouncedBytes;

    /** The limit of the ensemble that each node knew at the end of its last batch of inputs. */
    private final Map<NodeId, Long> announced = new TreeMap<>();

    /**
     * @param greedyClients the number of greedy clients
     * @param extraBytes the memory that each server has in addition, for the state of other workloads
     */
    public OverloadWorkload(long seed, int greedyClients, int extraBytes) {
        this.extraBytes = extraBytes;
        this.greedyClients = greedyClients;
        random = new SplittableRandom(seed ^ 0x3e30L);
    }

    /** Runs the world of a seed. With 0 nodes the seed decides their number. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        WorldSettings settings = new WorldSettings(nodes, 3, 15 * SECOND, 60 * SECOND, 30, true, true);
        return WorldRun.run(settings, seed, trace, new OverloadWorkload(seed, 6, 0));
    }

    @Override
    public void onCreated(World created) {
        world = created;
    }

    private World world() {
        return Objects.requireNonNull(world);
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings settings) {
        sockets.put(node.id, new SlowSockets(node));
        ClientLimits own = limits.computeIfAbsent(
                node.id,
                id -> new ClientLimits(
                        extraBytes + random.nextInt(MAX_STATE_BYTES / 2, MAX_STATE_BYTES),
                        REPLY_BYTES,
                        2_000,
                        WATCH_BYTES,
                        1_000,
                        4_000,
                        new ClientLimits.Loans(LOAN_BYTES, 0, 0)));
        return settings.withZooKeeper(settings.zookeeper().withLimits(own));
    }

    @Override
    public int longestValueBytes() {
        return GreedyClient.MAX_VALUE_BYTES;
    }

    SlowSockets socketsOf(SimServer node) {
        return sockets.computeIfAbsent(node.id, id -> new SlowSockets(node));
    }

    @Override
    public ReplyBacklog backlog(SimServer node) {
        return socketsOf(node);
    }

    @Override
    public void onFormed(World world) {
        for (int i = 0; i < greedyClients; i++) {
            GreedyClient client = new GreedyClient(world, this, i, random.split());
            greedy.add(client);
            client.act();
        }
    }

    @Override
    public void onFaultsEnded(World world) {
        isHealed = true;
        healedAt = world.now();
    }

    /** The data is judged by the smallest voter only while its limit is in force, so that time must come. */
    @Override
    public void onHealed(World world) {
        world.await(
                "the limit of the smallest voter is in force",
                10 * SECOND,
                () -> !world.nodes().stream().allMatch(SimServer::isServing)
                        || world.nodes().stream().allMatch(this::knowsTheLimit));
    }

    /** A client reports a forgotten request only when its patience ends, which can be after the usual end of a run. */
    @Override
    public void onFinished(World world) {
        world.await(
                "the greedy clients have their replies",
                60 * SECOND,
                () -> greedy.stream().noneMatch(GreedyClient::waitsSinceFaults));
    }

    private boolean knowsTheLimit(SimServer node) {
        PaxosReplica replica = node.replica();
        return replica == null
                || replica.featureLevel() == FeatureLevel.NONE
                || replica.front().state().memory().limitBytes() == smallestBytes(replica);
    }

    /** Returns true if the greedy clients must delete their data and wait for their last replies. */
    boolean isHealed() {
        return isHealed;
    }

    /** Returns the time at which the faults have ended; 0 while they last. */
    long healedAt() {
        return healedAt;
    }

    @Override
    public void onNote(SimServer node, Note note) {
        if (note instanceof ClientNote.LimitReached reached) {
            world().count("limit " + reached.limit());
        } else if (note instanceof ClientNote.DataLevel level) {
            world().count("data " + level.level());
        } else if (note instanceof MirrorNote ofMirror
                && ofMirror.text().contains("fills the memory")
                && !hasAddedMemory) {
            hasAddedMemory = true;
            world().timeline().after(0, this::addMemory);
        }
    }

    /** A full mirror cannot refuse entries. It asks its operator to restart it with more memory. */
    private void addMemory() {
        world().count("memory added to a mirror");
        // Beside the old tree, a copy holds the new znodes and a row for each deleted one. A row is twice as large as a
        // small znode.
        extraBytes += 4 * MAX_STATE_BYTES;
        limits.clear();
        world().nodes().forEach(SimServer::crashHere);
    }

    @Override
    public void onTurn(SimServer node, PaxosReplica replica) {
        ClientMemory memory = replica.figures().memory();
        require(
                node,
                "unread replies",
                memory.replies().bytes(),
                memory.replies().limitBytes());
        require(node, "watches", memory.watches().bytes(), WATCH_BYTES + LOAN_BYTES);
        boolean isPromoted = false;
        if (node.hasMirrorPort() && replica.mirrors().state().whole() != null) {
            mirrors.add(node.id);
        } else {
            isPromoted = mirrors.remove(node.id);
        }
        if (replica.featureLevel() == FeatureLevel.NONE || isPromoted) {
            unlimitedBytes = Math.max(unlimitedBytes, memory.data().bytes());
        }
        long dataBytes = memory.data().bytes();
        requireData(node, dataBytes, (long) extraBytes + MAX_STATE_BYTES, unlimitedBytes);
        long smallestBytes = smallestBytes(replica);
        long inForce = replica.front().state().memory().limitBytes();
        if (!Objects.equals(announced.put(node.id, inForce), smallestBytes) || inForce != smallestBytes) {
            unannouncedBytes = Math.max(unannouncedBytes, dataBytes);
        } else {
            world().judge(Check.SMALLEST_VOTER);
            requireData(node, dataBytes, smallestBytes, Math.max(unlimitedBytes, unannouncedBytes));
        }
        Long others = dataBytesAtSlot.putIfAbsent(
                List.of(node.lastSwitch(), replica.appliedSlot()), memory.data().bytes());
        if (others != null && others != memory.data().bytes()) {
            throw new ViolationException(node + " counts " + memory.data().bytes() + " bytes of data at slot "
                    + replica.appliedSlot() + ", and another server " + others);
        }
    }

    private long smallestBytes(PaxosReplica replica) {
        return replica.membership().voters().stream()
                .map(voter -> limits.get(voter.id()))
                .mapToLong(own -> own == null ? 0 : own.stateBytes())
                .min()
                .orElseThrow();
    }

    /** @param earlierBytes the most data from a time in which this limit did not apply */
    private void requireData(SimServer node, long bytes, long limitBytes, long earlierBytes) {
        // The last accepted write may exceed the limit.
        long writeBytes = 2L * world().workloads.longestValueBytes();
        require(
                node,
                "data",
                bytes,
                Math.max(StateLimit.forData(limitBytes), earlierBytes)
                        + StateLimit.forLocks(limitBytes)
                        + writeBytes
                        + (mirrors.contains(node.id) ? beyondTheLimitOfAMirror(limitBytes) : 0));
    }

    /** A mirror cannot refuse entries. It stops when it has used the part for sessions too, and four commands are then on their way. */
    private long beyondTheLimitOfAMirror(long limitBytes) {
        return StateLimit.forData(limitBytes) / 9
                + 4L * (CHUNK_BYTES + world().workloads.longestValueBytes());
    }

    private static void require(SimServer node, String what, long bytes, long limitBytes) {
        if (bytes > limitBytes) {
            throw new ViolationException(
                    node + " has " + bytes + " bytes of " + what + ", and the limit is " + limitBytes);
        }
    }
}
