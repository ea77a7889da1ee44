package synod.sim.world;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.Replica;
import synod.replica.ReplicaSettings;
import synod.replica.log.ReplyBacklog;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientMemory;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.StateMemory;

/**
 * Greedy clients next to the usual ones, on servers with very little and unequal memory, under faults. After each batch of inputs,
 * every server must be within its limits, and servers at the same slot must count the same data.
 */
public final class MemoryWorld implements WorldVariant {
    private static final long SECOND = 1_000_000_000L;
    private static final int GREEDY_CLIENTS = 6;
    private static final int MAX_STATE_BYTES = 90_000;
    private static final int REPLY_BYTES = 8_000;

    /** The last accepted write may exceed the limit. */
    private static final int WRITE_BYTES = 2 * GreedyClient.MAX_VALUE_BYTES;

    private final SplittableRandom random;
    private final Map<NodeId, ClientLimits> limits = new TreeMap<>();
    private final Map<NodeId, SlowSockets> sockets = new TreeMap<>();
    private final Map<Long, Long> dataBytesAtSlot = new HashMap<>();
    private boolean isHealed;

    private MemoryWorld(long seed) {
        random = new SplittableRandom(seed ^ 0x3e30L);
    }

    /** Runs the world of a seed. With 0 nodes the seed decides their number. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        WorldSettings settings = new WorldSettings(nodes, 3, 15 * SECOND, 60 * SECOND, 30, true, true);
        return new World(settings, seed, trace, new MemoryWorld(seed)).run();
    }

    @Override
    public ReplicaSettings settings(SimNode node, ReplicaSettings settings) {
        sockets.put(node.id, new SlowSockets(node));
        ClientLimits own = limits.computeIfAbsent(
                node.id,
                id -> new ClientLimits(
                        random.nextInt(MAX_STATE_BYTES / 2, MAX_STATE_BYTES),
                        REPLY_BYTES,
                        2_000,
                        40_000,
                        1_000,
                        4_000));
        return settings.withZooKeeper(settings.zookeeper().withLimits(own));
    }

    SlowSockets socketsOf(SimNode node) {
        return sockets.computeIfAbsent(node.id, id -> new SlowSockets(node));
    }

    @Override
    public ReplyBacklog backlog(SimNode node) {
        return socketsOf(node);
    }

    @Override
    public void onFormed(World world) {
        for (int i = 0; i < GREEDY_CLIENTS; i++) {
            new GreedyClient(world, this, i, random.split()).act();
        }
    }

    @Override
    public void onHealed(World world) {
        isHealed = true;
    }

    /** Returns true if the greedy clients must delete their data and wait for their last replies. */
    boolean isHealed() {
        return isHealed;
    }

    @Override
    public void onNote(SimNode node, Note note) {
        if (note instanceof ClientNote.LimitReached reached) {
            node.world().count("limit " + reached.limit());
        } else if (note instanceof ClientNote.DataLevel level) {
            node.world().count("data " + level.level());
        }
    }

    @Override
    public void onTurn(SimNode node, Replica replica) {
        ClientMemory memory = replica.figures().memory();
        require(
                node,
                "unread replies",
                memory.replies().bytes(),
                memory.replies().limitBytes());
        require(node, "watches", memory.watches().bytes(), memory.watches().limitBytes());
        require(node, "data", memory.data().bytes(), StateMemory.forData(MAX_STATE_BYTES) + WRITE_BYTES);
        Long others =
                dataBytesAtSlot.putIfAbsent(replica.appliedSlot(), memory.data().bytes());
        if (others != null && others != memory.data().bytes()) {
            throw new ViolationException(node + " counts " + memory.data().bytes() + " bytes of data at slot "
                    + replica.appliedSlot() + ", and another server " + others);
        }
    }

    private static void require(SimNode node, String what, long bytes, long limitBytes) {
        if (bytes > limitBytes) {
            throw new ViolationException(
                    node + " has " + bytes + " bytes of " + what + ", and the limit is " + limitBytes);
        }
    }
}
