package synod.lock;

import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.tree.BytesComparator;

/**
 * The memory that nodes need, in the whole cell and below each top-level name. Quotas keep one application from filling the heap
 * that it shares with all others and with the znodes (Burrows, The Chubby lock service 4.5).
 */
final class LockUsage {
    static final long SUBTREE_BYTES = 32L << 20;
    static final long CELL_BYTES = 128L << 20;

    /** The cost of a node in addition to its path and content. So the quotas also limit the number of nodes. */
    private static final int NODE_BYTES = 256;

    private final TreeMap<Bytes, Long> subtrees = new TreeMap<>(BytesComparator.BY_BYTES);
    private long total;

    static long cost(Bytes path, Bytes content) {
        return (long) NODE_BYTES + path.length() + content.length();
    }

    private static Bytes subtree(Bytes path) {
        int end = 1;
        while (end < path.length() && path.at(end) != '/') {
            end++;
        }
        return path.slice(0, end);
    }

    /** Counts a change of a node. {@code bytes} is negative if the node shrinks. */
    void add(Bytes path, long bytes) {
        if (bytes != 0) {
            total += bytes;
            subtrees.merge(subtree(path), bytes, (before, more) -> before + more == 0 ? null : before + more);
        }
    }

    /** Returns true if a node may grow by this many bytes. */
    boolean hasRoom(Bytes path, long bytes) {
        return total + bytes <= CELL_BYTES && subtrees.getOrDefault(subtree(path), 0L) + bytes <= SUBTREE_BYTES;
    }

    long total() {
        return total;
    }
}
