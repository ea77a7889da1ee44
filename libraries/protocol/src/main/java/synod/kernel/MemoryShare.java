package synod.kernel;

/**
 * The reserves of a server's memory for what clients and peers can make grow. The rest of the heap is one {@linkplain
 * MemoryBudget#poolBytes pool} for the replicated state, from which watches, connections and caches borrow.
 */
public enum MemoryShare {
    /** Entries of the log: the leader's queue, the open proposals and the newest chosen ones. The older ones are in the journal. */
    LOG(Pool.HEAP, 2),
    /** The old versions of znodes that a running snapshot needs, and the pieces of snapshots in transit. */
    SNAPSHOTS(Pool.HEAP, 3),
    /** Requests of ZooKeeper's clients from their first byte to their reply, with their copies. */
    REQUESTS(Pool.HEAP, 4),
    /** The watches of this server's clients. They borrow more from the pool. */
    WATCHES(Pool.HEAP, 2),
    /** The connections of all ports, with their identities and local sessions. They borrow more from the pool. */
    CONNECTIONS(Pool.HEAP, 2),
    /** Recent changes, the history of znodes, samples of requests, and the buffers of mirrors. */
    CACHES(Pool.HEAP, 2),
    /** Bodies of requests and responses at the HTTP ports. */
    HTTP(Pool.HEAP, 2),
    /** Calls, handles and events at the lock port. */
    LOCK_CALLS(Pool.HEAP, 2),
    /** Replies and watch events that ZooKeeper's clients have not read yet. */
    REPLIES(Pool.DIRECT, 20),
    /** Messages that peers have not read yet. */
    PEER_BUFFERS(Pool.DIRECT, 25),
    /** The socket buffers of the HTTP ports and the lock port. */
    PORT_BUFFERS(Pool.DIRECT, 15);

    /** The memory that a share is a part of. */
    public enum Pool {
        /** The heap, whose size is set with {@code -Xmx}. */
        HEAP,
        /** The direct memory, which is as large as the heap unless {@code -XX:MaxDirectMemorySize} is set. */
        DIRECT
    }

    private final Pool pool;
    private final int percent;

    MemoryShare(Pool pool, int percent) {
        this.pool = pool;
        this.percent = percent;
    }

    /** Returns the memory that this share is a part of. */
    public Pool pool() {
        return pool;
    }

    /** Returns the size of this share, in hundredths of its pool. See {@link MemoryBudget#bytes} for large heaps. */
    public int percent() {
        return percent;
    }
}
