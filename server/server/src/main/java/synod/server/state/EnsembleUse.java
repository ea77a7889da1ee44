package synod.server.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import synod.kernel.MemoryBudget;
import synod.server.config.Collector;
import synod.server.net.ConnectionBudget;
import synod.service.capacity.HeapUse;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.HeapLayout;

/**
 * The use of a running ensemble, compared with the limits of this release. The ensemble can run Apache ZooKeeper or an earlier Synod.
 * All results include the clients that move when one server is down.
 */
public final class EnsembleUse {
    private static final long MIB = 1 << 20;

    /** Only Synod reports the memory of its watches. For the others, each watch counts with its own path of this length. */
    private static final int WATCHED_PATH_BYTES = 100;

    /** The size of a znode without its path and data. */
    private static final long ZNODE_BYTES = 100;

    /** Smaller znodes leave little room unused with every collector. */
    private static final long LARGE_ZNODE_BYTES = 8 << 10;

    /**
     * One server.
     *
     * @param figures returns a figure of {@code mntr} by its name without {@code zk_}; 0 if the server does not report it
     */
    public record ServerUse(String name, ToLongFunction<String> figures) {
        long of(String figure) {
            return figures.applyAsLong(figure);
        }

        long connections() {
            return of("num_alive_connections");
        }
    }

    private final List<ServerUse> servers;
    private final @Nullable BiFunction<MemoryBudget, ClientLimits, ClientLimits> duringMove;
    private final Collector collector;
    private final boolean assumesLargeValues;

    /** Describes an ensemble that keeps its protocol. */
    public EnsembleUse(List<ServerUse> servers) {
        this(servers, null, Collector.G1, false);
    }

    private EnsembleUse(
            List<ServerUse> servers,
            @Nullable BiFunction<MemoryBudget, ClientLimits, ClientLimits> duringMove,
            Collector collector,
            boolean assumesLargeValues) {
        this.servers = List.copyOf(servers);
        this.collector = collector;
        this.assumesLargeValues = assumesLargeValues;
        this.duringMove = duringMove;
    }

    /**
     * Describes an ensemble that moves from Apache ZooKeeper. Its heap must be enough for the time with ZAB, and for the switch.
     *
     * @param duringMove turns the usual limits into those of that time
     */
    public static EnsembleUse ofMove(
            List<ServerUse> servers, BiFunction<MemoryBudget, ClientLimits, ClientLimits> duringMove) {
        return new EnsembleUse(servers, duringMove, Collector.G1, false);
    }

    /** Returns the same use on a server with another collector than G1. */
    public EnsembleUse with(Collector other) {
        return new EnsembleUse(servers, duringMove, other, assumesLargeValues);
    }

    /** Returns the same use if large values are most of the data, although the average znode is small. */
    public EnsembleUse withLargeValues() {
        return new EnsembleUse(servers, duringMove, collector, true);
    }

    /** Returns the size of the tree, as the check before a switch of the protocol counts it. */
    public long treeBytes() {
        return Math.max(ZNODE_BYTES * most("znode_count") + most("approximate_data_size"), most("snapshot_bytes"));
    }

    /** Returns the heap for the switch of the protocol: two trees, and room for the garbage collector. */
    public long switchBytes() {
        return 3 * treeBytes();
    }

    private long most(String figure) {
        return servers.stream().mapToLong(server -> server.of(figure)).max().orElse(0);
    }

    /** Returns the memory of the data, as a server counts it. */
    public long dataBytes() {
        long counted = most("synod_memory_data_bytes");
        long estimated = HeapUse.ofZnodes(most("znode_count"), most("ephemerals_count"), most("approximate_data_size"));
        return counted == 0 ? estimated : counted;
    }

    /** Returns the count for a znode of the average size. The figures of a server do not tell the single sizes. */
    private long znodeBytes() {
        return HeapUse.ofZnodes(1, 0, most("approximate_data_size") / Math.max(1, most("znode_count")));
    }

    /**
     * Returns the heap that the collector needs for each counted byte. Large values count with the size that suits it least, because a few
     * small znodes can move the average from the worst size to the best one.
     */
    private double wasteFactor(long heapBytes) {
        if (!assumesLargeValues && znodeBytes() < LARGE_ZNODE_BYTES) {
            return 1;
        }
        HeapLayout layout = collector.layout(heapBytes);
        return LongStream.rangeClosed(1, MIB / LARGE_ZNODE_BYTES)
                .map(inMib -> MIB / inMib)
                .mapToDouble(bytes -> (double) layout.heapOfArray(bytes) / bytes)
                .max()
                .orElse(1);
    }

    /** Returns the most that the data can take of this heap. */
    public long dataBytesIn(long heapBytes) {
        return (long) (dataBytes() * wasteFactor(heapBytes));
    }

    /** Returns true if large values among many small znodes could make the data exceed its limit in this heap. */
    public boolean dependsOnSizes(long heapBytes, int maxFrameBytes) {
        EnsembleUse worst = withLargeValues();
        return worst.wasteFactor(heapBytes) > 1
                && above(worst.limitsOf(heapBytes, maxFrameBytes)).contains("data");
    }

    private HeapUse heapUse(boolean haveTls) {
        // ZooKeeper before 3.6 does not count its sessions.
        long sessions = Math.max(
                most("global_sessions") + most("local_sessions"),
                servers.stream().mapToLong(ServerUse::connections).sum());
        long watchBytes = servers.stream()
                .mapToLong(server -> server.of("synod_memory_watches_limit_bytes") > 0
                        ? server.of("synod_memory_watches_bytes")
                        : HeapUse.ofWatches(server.of("watch_count"), WATCHED_PATH_BYTES))
                .max()
                .orElse(0);
        long connectionBytes = HeapUse.ofConnections(most("num_alive_connections"), haveTls);
        return new HeapUse(dataBytes(), sessions, watchBytes, connectionBytes, servers.size() == 1);
    }

    /** Returns the longest reply of the servers that do not limit replies. The others have kept their limit. */
    private long longestReplyBytes() {
        return servers.stream()
                .filter(server -> server.of("synod_memory_replies_limit_bytes") == 0)
                .mapToLong(server -> server.of("max_client_response_size"))
                .max()
                .orElse(0);
    }

    /** Returns the parts that these limits would refuse, of: data, sessions, watches, connections, and replies. */
    public List<String> above(ClientLimits limits) {
        HeapUse use = heapUse(false);
        HeapUse maxima = use.maxima(limits);
        List<String> parts = new ArrayList<>();
        addIf(parts, "data", use.dataBytes() >= maxima.dataBytes());
        addIf(parts, "sessions", use.sessions() >= maxima.sessions());
        addIf(parts, "watches", use.watchBytes() > maxima.watchBytes());
        addIf(parts, "connections", use.connectionBytes() > maxima.connectionBytes());
        addIf(parts, "replies", longestReplyBytes() > limits.longestReplyBytes());
        return parts;
    }

    private static void addIf(List<String> parts, String part, boolean isAbove) {
        if (isAbove) {
            parts.add(part);
        }
    }

    /** Returns a heap for this use in MiB, with a quarter more for growth. */
    public long advisedHeapMiB(int maxFrameBytes) {
        return advisedHeapMiB(maxFrameBytes, false);
    }

    private long advisedHeapMiB(int maxFrameBytes, boolean haveTls) {
        // A reply may have the same part of the heap as a request.
        long forReplies = MemoryBudget.neededFor((int) Math.min(Integer.MAX_VALUE, longestReplyBytes()));
        long forUse = heapUse(haveTls).grown().neededHeapBytes(maxFrameBytes, heap -> limitsOf(heap, maxFrameBytes));
        return Math.max(forUse / MIB, Math.max(forReplies, duringMove != null ? switchBytes() : 0) / MIB * 5 / 4 + 1);
    }

    /** Returns the limits of a server with this heap and this data, and without keys that begin with {@code synod.memory}. */
    public ClientLimits limitsOf(long heapBytes, int maxFrameBytes) {
        MemoryBudget memory = new MemoryBudget(heapBytes, heapBytes);
        ClientLimits limits =
                ClientLimits.of(memory, (long) (collector.poolBytes(memory, maxFrameBytes) / wasteFactor(heapBytes)));
        return duringMove != null ? duringMove.apply(memory, limits) : limits;
    }

    /** Returns sentences with the use and the heap for it. */
    public String summary(int maxFrameBytes) {
        long plain = advisedHeapMiB(maxFrameBytes, false);
        long withTls = advisedHeapMiB(maxFrameBytes, true);
        return "The ensemble has " + (dataBytes() + MIB - 1) / MIB + " MiB of data, and up to " + most("watch_count")
                + " watches and " + most("num_alive_connections") + " connections on a server. For that, a quarter"
                + " more, " + (duringMove != null ? "a second copy of the data during the migration, " : "")
                + "and the clients of a failed server, each server needs -Xmx" + plain + "m or more"
                + (withTls > plain + plain / 10 ? ", and -Xmx" + withTls + "m if the clients use TLS." : ".");
    }

    /** Returns a problem for each server whose limit of open files is too low. */
    public List<String> fileProblems() {
        List<String> problems = new ArrayList<>();
        for (ServerUse server : servers) {
            long files = server.of("max_file_descriptor_count");
            long busiest = servers.stream()
                    .filter(other -> !other.equals(server))
                    .mapToLong(ServerUse::connections)
                    .max()
                    .orElse(0);
            long wanted = afterLoss(server.connections(), busiest, servers.size());
            if (files > 0 && wanted > maxConnections(files)) {
                problems.add(server.name() + " may open " + files + " files, which allows " + maxConnections(files)
                        + " connections, and would have " + wanted
                        + " with one server down: raise LimitNOFILE or ulimit -n");
            }
        }
        return problems;
    }

    private static long maxConnections(long files) {
        MemoryBudget ample = new MemoryBudget(ClientLimits.UNLIMITED, ClientLimits.UNLIMITED);
        Set<ConnectionBudget.Port> ports = Set.of(ConnectionBudget.Port.CLIENT, ConnectionBudget.Port.ADMIN);
        return new ConnectionBudget(Math.min(files, Integer.MAX_VALUE), ample, ports, false)
                .quota(ConnectionBudget.Port.CLIENT)
                .maxConnections(false);
    }

    /** Returns the connections of a server after the clients of a failed one have spread evenly over the rest. */
    public static long afterLoss(long own, long ofFailed, int servers) {
        return servers < 2 ? own : own + (ofFailed + servers - 2) / (servers - 1);
    }
}
