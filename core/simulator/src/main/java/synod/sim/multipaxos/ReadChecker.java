package synod.sim.multipaxos;

import java.util.HashMap;
import java.util.Map;

/**
 * Checks the linearizable reads and the leases of the log. A read must see every slot that any node had delivered when
 * the read arrived.
 */
final class ReadChecker {
    private final LogCluster cluster;
    private final Map<Long, Long> deliveredAtStart = new HashMap<>();
    private long lastToken;
    private long delivered;
    private long answered;

    ReadChecker(LogCluster cluster) {
        this.cluster = cluster;
    }

    long ask() {
        deliveredAtStart.put(++lastToken, delivered);
        return lastToken;
    }

    long answered() {
        return answered;
    }

    void delivered(long slot) {
        delivered = Math.max(delivered, slot);
    }

    void ready(LogNode node, long token, long slot) {
        answered++;
        // A second answer can follow.
        long least = deliveredAtStart.getOrDefault(token, 0L);
        if (slot < least) {
            throw new LogViolationException("READ: n" + node.number + " would answer a read from slot " + slot
                    + ", but slot " + least + " had been delivered when the read arrived");
        }
    }

    /** LEASE: two leaders never have valid leases at the same time. */
    void checkLeases(LogNode node) {
        if (!node.isLeaseValid()) {
            return;
        }
        for (ClusterNode other : cluster.nodes()) {
            if (other.number != node.number && other.isUp() && ((LogNode) other).isLeaseValid()) {
                throw new LogViolationException(
                        "LEASE: n" + node.number + " and n" + other.number + " both have a valid lease");
            }
        }
    }
}
