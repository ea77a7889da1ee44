package synod.service.capacity;

import java.util.function.LongFunction;
import synod.kernel.MemoryBudget;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.StateLimit;
import synod.service.zookeeper.tree.storage.TreeMemory;
import synod.service.zookeeper.watch.Watches;

/**
 * The memory that the clients of an ensemble use. It answers two questions by the rules of a running server: what fits into a heap,
 * and which heap does this use need. In an ensemble, a use fits only if the clients of a failed server also fit.
 *
 * @param dataBytes as the metric {@code synod_memory_data_bytes}, or from {@link #ofZnodes}
 * @param sessions the number of sessions in the ensemble
 * @param watchBytes the watches of the server with the most, as {@code synod_memory_watches_bytes} or from {@link #ofWatches}
 * @param connectionBytes the connections of the server with the most, from {@link #ofConnections}
 * @param isAlone true for a standalone server
 */
public record HeapUse(long dataBytes, long sessions, long watchBytes, long connectionBytes, boolean isAlone) {
    /** The heap of an idle connection of the client port. */
    public static final int CONNECTION_BYTES = 768;

    /** The heap that TLS adds to a connection. */
    public static final int TLS_BYTES = 14 << 10;

    private static final long MIB = 1 << 20;
    private static final long MIN_HEAP_MIB = 64;
    private static final long MAX_HEAP_MIB = 1 << 24;

    /**
     * Estimates the data from the figures of {@code mntr}, which Apache ZooKeeper has too.
     *
     * @param approximateBytes {@code zk_approximate_data_size}, the length of all paths and values
     */
    public static long ofZnodes(long znodes, long ephemerals, long approximateBytes) {
        return TreeMemory.estimate(znodes, ephemerals, approximateBytes);
    }

    /** Returns the memory of watches on different paths of this length. Watches that share a path need less. */
    public static long ofWatches(long watches, int pathLength) {
        return watches * Watches.cost(pathLength);
    }

    /** Returns the memory of connections of the client port. */
    public static long ofConnections(long connections, boolean haveTls) {
        return connections * (CONNECTION_BYTES + (haveTls ? TLS_BYTES : 0));
    }

    /** Returns this use with a quarter more of each part. */
    public HeapUse grown() {
        return new HeapUse(dataBytes * 5 / 4, sessions * 5 / 4, watchBytes * 5 / 4, connectionBytes * 5 / 4, isAlone);
    }

    /** Returns the maximum of each part on a server with these limits, next to the other parts of this use. */
    public HeapUse maxima(ClientLimits limits) {
        ClientLimits.Loans loans = limits.loans();
        int spare = isAlone ? 1 : 2;
        long sessionBytes = sessions * StateLimit.SESSION_BYTES;
        long lendable = PoolLoans.lendable(limits, dataBytes + sessionBytes);
        long watchLoan = Math.min(loans.maxBytes(), PoolLoans.wanted(limits, watchBytes, limits.watchBytes(), isAlone));
        long connectionLoan = Math.min(
                loans.maxConnectionBytes() - loans.connectionBytes(),
                PoolLoans.wanted(limits, connectionBytes, loans.connectionBytes(), isAlone));
        long capacity = Math.max(0, limits.stateBytes() - watchLoan - connectionLoan);
        long forWatches = limits.watchBytes() + Math.max(0, lendable - connectionLoan);
        long forConnections = loans.connectionBytes() + Math.max(0, lendable - watchLoan);
        return new HeapUse(
                StateLimit.forData(capacity, sessionBytes),
                StateLimit.forSessions(capacity, dataBytes) / StateLimit.SESSION_BYTES,
                // One connection may have sixteen seventeenths of the room for new watches.
                PoolLoans.forNewWatches(forWatches, isAlone) / 17 * 16,
                Math.min(loans.maxConnectionBytes(), forConnections) / spare,
                isAlone);
    }

    /** Returns true if servers with these limits refuse nothing of this use. */
    public boolean fits(ClientLimits limits) {
        HeapUse maxima = maxima(limits);
        return dataBytes < maxima.dataBytes
                && sessions < maxima.sessions
                && watchBytes <= maxima.watchBytes
                && connectionBytes <= maxima.connectionBytes;
    }

    /** Returns the limits of a server with this heap, and without keys that begin with {@code synod.memory}. */
    public static ClientLimits limitsOf(long heapBytes, int maxFrameBytes) {
        MemoryBudget memory = new MemoryBudget(heapBytes, heapBytes);
        return ClientLimits.of(memory, memory.poolBytes(maxFrameBytes));
    }

    /** Returns the smallest heap into which this use fits, in whole MiB. It leaves no room for growth. */
    public long neededHeapBytes(int maxFrameBytes) {
        return neededHeapBytes(maxFrameBytes, heapBytes -> limitsOf(heapBytes, maxFrameBytes));
    }

    /** Returns the same for other limits, which a function derives from the heap. */
    public long neededHeapBytes(int maxFrameBytes, LongFunction<ClientLimits> limits) {
        long low = Math.max(MIN_HEAP_MIB, (MemoryBudget.neededFor(maxFrameBytes) + MIB - 1) / MIB);
        long high = MAX_HEAP_MIB;
        while (low < high) {
            long middle = (low + high) / 2;
            if (fits(limits.apply(middle * MIB))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low * MIB;
    }
}
