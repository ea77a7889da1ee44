package synod.service.locks.state;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.BytesComparator;

/**
 * The memory that nodes need, in the whole cell, below each top-level name and for each owner. Quotas keep one application from filling the heap
 * that it shares with all others and with the znodes (Burrows, The Chubby lock service 4.5).
 */
public final class LockUsage {
    static final long SUBTREE_BYTES = 32L << 20;
    static final long OWNER_BYTES = 64L << 20;

    /** The quota for all nodes together. */
    public static final long CELL_BYTES = 128L << 20;

    /** The cost of a node in addition to its path, owner and content. So the quotas also limit the number of nodes. */
    private static final int NODE_BYTES = 256;

    /** The nodes of one owner, and the bytes that they count against the quotas. */
    public record Share(int nodes, long bytes) {
        /** The share of an owner without nodes. */
        public static final Share NONE = new Share(0, 0);
    }

    private final TreeMap<Bytes, Share> shares = new TreeMap<>(BytesComparator.BY_BYTES);
    private final TreeMap<Bytes, Long> subtrees = new TreeMap<>(BytesComparator.BY_BYTES);
    private long total;

    LockUsage() {}

    static long cost(Bytes path, Bytes owner, Bytes content) {
        return (long) NODE_BYTES + path.length() + owner.length() + content.length();
    }

    private static Bytes subtree(Bytes path) {
        int end = 1;
        while (end < path.length() && path.at(end) != '/') {
            end++;
        }
        return path.slice(0, end);
    }

    /** Counts a new node with the sign 1, or a deleted one with -1. */
    void add(LockNode node, int sign) {
        count(node, sign, sign * cost(node.path(), node.owner(), node.content()));
    }

    /** Counts a change of a node. {@code bytes} is negative if the node shrinks. */
    void resize(LockNode node, long bytes) {
        if (bytes != 0) {
            count(node, 0, bytes);
        }
    }

    private void count(LockNode node, int nodes, long bytes) {
        total += bytes;
        subtrees.merge(subtree(node.path()), bytes, (before, more) -> before + more == 0 ? null : before + more);
        shares.merge(
                node.owner(),
                new Share(nodes, bytes),
                (before, more) ->
                        before.nodes() + nodes == 0 ? null : new Share(before.nodes() + nodes, before.bytes() + bytes));
    }

    /** Returns true if a node may grow by this many bytes. */
    boolean hasRoom(Bytes path, Bytes owner, long bytes) {
        return total + bytes <= CELL_BYTES
                && subtrees.getOrDefault(subtree(path), 0L) + bytes <= SUBTREE_BYTES
                && (owner.length() == 0
                        || shares.getOrDefault(owner, Share.NONE).bytes() + bytes <= OWNER_BYTES);
    }

    long total() {
        return total;
    }

    SortedMap<Bytes, Share> shares() {
        return Collections.unmodifiableSortedMap(shares);
    }
}
