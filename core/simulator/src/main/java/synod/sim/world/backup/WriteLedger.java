package synod.sim.world.backup;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Stat;
import synod.wire.zookeeper.ClientRequest;

/** Lets clients overwrite a few znodes with unique values, and judges a saved state by their replies. */
final class WriteLedger {
    private static final int KEYS = 4;

    /** A znode in a saved state. */
    record Saved(String value, long mzxid, int version) {
        /** A znode that is missing, or has not been overwritten. */
        static final Saved NEW = new Saved("", 0, 0);

        static Saved of(@Nullable Bytes data, long mzxid, int version) {
            return version == 0 ? NEW : new Saved(Paths.text(Objects.requireNonNull(data)), mzxid, version);
        }
    }

    /** A write with a success reply. */
    record Acknowledged(String path, String value, long zxid, int version) {
        Saved saved() {
            return new Saved(value, zxid, version);
        }
    }

    private final String prefix;
    private final TreeMap<Long, Acknowledged> acknowledged = new TreeMap<>();

    /** The values without a reply, and their paths. */
    private final Map<String, String> unanswered = new TreeMap<>();

    private final Set<String> refused = new TreeSet<>();

    WriteLedger(String prefix) {
        this.prefix = prefix;
    }

    List<String> paths() {
        return IntStream.range(0, KEYS).mapToObj(key -> prefix + key).toList();
    }

    /** Returns an ephemeral znode that one of the clients usually owns. */
    String ephemeral() {
        return prefix + "-ephemeral";
    }

    /** Returns the zxid of the newest acknowledged write, or 0. */
    long lastZxid() {
        return acknowledged.isEmpty() ? 0 : acknowledged.lastKey();
    }

    /** Returns the acknowledged writes after one zxid and up to another. */
    List<Acknowledged> between(long after, long upTo) {
        return List.copyOf(acknowledged.subMap(after, false, upTo, true).values());
    }

    /** @param then receives the server and the zxid of each success reply from this world */
    void offer(World world, BiConsumer<SimServer, Long> then) {
        for (SimClient client : world.clients()) {
            if (!client.isReader()) {
                client.script().offer(4, (key, value) -> write(world, client, prefix + key % KEYS, value, then));
            }
        }
    }

    private void write(World world, SimClient client, String path, String value, BiConsumer<SimServer, Long> then) {
        unanswered.put(value, path);
        client.send(new ClientRequest.Write(SimRequests.setData(path, value, -1)), reply -> {
            unanswered.remove(value);
            if (reply.error() == 0) {
                Stat stat = reply.readStat();
                acknowledged.put(stat.mzxid(), new Acknowledged(path, value, stat.mzxid(), stat.version()));
                world.serverOf(client).ifPresent(server -> then.accept(server, stat.mzxid()));
                return;
            }
            refused.add(value);
            if (reply.error() == ErrorCode.NO_NODE.code()) {
                create(client, path, CreateMode.PERSISTENT);
                create(client, ephemeral(), CreateMode.EPHEMERAL);
            }
        });
    }

    private static void create(SimClient client, String path, CreateMode mode) {
        client.send(new ClientRequest.Write(SimRequests.create(path, "", mode)), ReplyHandler.NONE);
    }

    /** Returns the znodes of this ledger in a state. */
    Map<String, Saved> in(ZooKeeperState state) {
        Map<String, Saved> znodes = new TreeMap<>();
        for (String path : paths()) {
            ZnodeRow row = state.tree().rows().find(SimRequests.bytes(path));
            znodes.put(path, row == null ? Saved.NEW : Saved.of(row.data(), row.mzxid(), row.version()));
        }
        return znodes;
    }

    /** Requires the state of the ensemble at this zxid. */
    void requireExactly(String name, Map<String, Saved> state, long zxid) {
        state.forEach((path, found) -> {
            Saved known = lastOf(path, zxid);
            boolean mayBeUnanswered =
                    isLater(found, known) && found.mzxid <= zxid && path.equals(unanswered.get(found.value));
            require(found.equals(known) || mayBeUnanswered, name, path, found, known);
        });
    }

    /** Requires the writes up to this zxid. Later ones may be in another order, so their replies do not count. */
    void requireAtLeast(String name, Map<String, Saved> state, long zxid) {
        state.forEach((path, found) -> {
            Saved known = lastOf(path, zxid);
            boolean wasSentLater = path.equals(unanswered.get(found.value))
                    || refused.contains(found.value)
                    || between(zxid, Long.MAX_VALUE).stream()
                            .anyMatch(write -> write.path.equals(path) && write.value.equals(found.value));
            require(found.equals(known) || (isLater(found, known) && wasSentLater), name, path, found, known);
        });
    }

    private static boolean isLater(Saved one, Saved other) {
        return one.mzxid > other.mzxid && one.version > other.version;
    }

    private Saved lastOf(String path, long zxid) {
        return acknowledged.headMap(zxid, true).descendingMap().values().stream()
                .filter(write -> write.path.equals(path))
                .map(Acknowledged::saved)
                .findFirst()
                .orElse(Saved.NEW);
    }

    private static void require(boolean holds, String name, String path, Saved found, Saved known) {
        if (!holds) {
            throw new ViolationException(name + " has " + found + " in " + path + ", but the clients know " + known);
        }
    }
}
