package synod.service.zookeeper;

import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;
import synod.replica.log.LogSettings;

/**
 * The memory that ZooKeeper's clients may use on one server, in bytes.
 *
 * @param stateBytes the replicated state that this server can hold; the smallest value of all voters counts
 * @param replyBytes the replies and watch events that clients have not read yet
 * @param submittedBytes this server's writes on their way through the log; further large ones wait
 * @param watchBytes the watches of all connections
 * @param identityBytes the identities of all connections, as far as they are unusually long
 * @param lockBytes the caches, events and handles that the master of the lock service remembers for its clients
 */
public record ClientLimits(
        long stateBytes, long replyBytes, long submittedBytes, long watchBytes, long identityBytes, long lockBytes) {
    /** A value that is never reached. Multiples of it do not overflow. */
    public static final long UNLIMITED = 1L << 56;

    /** The maximum number of entries of a new ACL. A check compares each of them with each identity of the caller. */
    public static final int ACL_ENTRIES = 1_000;

    /** The maximum product of the parts of a request and the identities of its caller. It limits the time of the checks. */
    public static final int ACL_CHECKS = 250_000;

    /** No limits, for a replica that is not part of a server. */
    public static final ClientLimits NONE =
            new ClientLimits(UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED);

    /** @throws IllegalArgumentException if a value is not positive */
    public ClientLimits {
        LogSettings.positive("stateBytes", stateBytes);
        LogSettings.positive("replyBytes", replyBytes);
        LogSettings.positive("submittedBytes", submittedBytes);
        LogSettings.positive("watchBytes", watchBytes);
        LogSettings.positive("identityBytes", identityBytes);
        LogSettings.positive("lockBytes", lockBytes);
    }

    /** Returns the limits that follow from a budget. */
    public static ClientLimits of(MemoryBudget memory) {
        return new ClientLimits(
                memory.bytes(MemoryShare.DATA),
                // A reply is built in the heap, so more direct memory alone must not allow longer ones.
                Math.min(memory.bytes(MemoryShare.REPLIES), memory.heapBytes() / 5),
                memory.bytes(MemoryShare.REQUESTS) / 3,
                memory.bytes(MemoryShare.WATCHES),
                memory.bytes(MemoryShare.CONNECTIONS) / 16,
                memory.bytes(MemoryShare.LOCK_CALLS) / 4);
    }

    /** Returns the same limits with other amounts for the state and for watches. */
    public ClientLimits with(long newStateBytes, long newWatchBytes) {
        return new ClientLimits(newStateBytes, replyBytes, submittedBytes, newWatchBytes, identityBytes, lockBytes);
    }

    /** Returns the maximum length of a reply that lists several things, and the maximum that the ACLs of one write may grow to. */
    public long longestReplyBytes() {
        return replyBytes / 4;
    }

    /** Returns true if a multi or a multiRead may have this many parts. */
    public static boolean admitsParts(int parts, int identities) {
        return (long) parts * identities <= ACL_CHECKS;
    }
}
