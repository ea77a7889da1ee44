package synod.replica.zab;

import synod.kernel.Bytes;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;
import synod.replica.wire.quorum.QuorumPacket;
import synod.service.zookeeper.ClientLimits;
import synod.tree.Identity;

/**
 * The limits of a server with ZAB, in bytes. One item may exceed each of them.
 *
 * @param openBytes transactions that the leader has proposed and not committed
 * @param retainedBytes applied transactions that stay in memory for learners
 * @param forwardedBytes requests that wait at the leader. Above it, each server still gets its part
 * @param unwrittenBytes records and pieces of a received state that wait for the disk
 * @param replayBytes transactions after the newest snapshot, which a restart loads
 * @param backlogBytes packets that wait for a learner. All learners share the same transactions
 * @param socketBytes bytes in the socket buffers of one learner
 */
public record ZabMemory(
        long openBytes,
        long retainedBytes,
        long forwardedBytes,
        long unwrittenBytes,
        long replayBytes,
        long backlogBytes,
        int socketBytes) {
    /** Limits so small that tests reach them. */
    public static final ZabMemory TINY = new ZabMemory(1_000, 4_000, 16_000, 4_000, 64_000, 8_000, 512);

    /** ZAB does not read its journal for learners, so it needs more than its share. It has no lock port, and no mirrors. */
    private static final int LOG_SHARES = 3;

    /** The objects around a transaction or a packet. */
    private static final int ITEM_BYTES = 160;

    private static final int MAX_SOCKET_BYTES = 1 << 20;

    /** Socket buffers are sized for this many learners, and exist in the heap and in the direct memory. */
    private static final int SOCKETS = 64;

    private static final int MIN_STATE_PERCENT = 35;

    /**
     * Returns the limits for clients. A follower keeps its tree while the state of a leader arrives, so the data gets only half of
     * the pool. No log carries loans, so watches and connections get fixed parts of the other half: no client is connected then.
     * Limits that the operator has fixed stay.
     */
    public static ClientLimits clientLimits(MemoryBudget budget, ClientLimits common) {
        long half = Math.max(common.stateBytes() / 2, budget.heapBytes() / 100 * MIN_STATE_PERCENT);
        return common.loans().maxBytes() == 0
                ? common
                : common.with(half, common.watchBytes() + common.stateBytes() / 4);
    }

    /**
     * Returns the limits for a budget. The backlog is a part of {@link MemoryShare#SNAPSHOTS}. The transactions of a restart, and
     * the second tree while the state of a leader arrives, use the room that {@link #clientLimits} leaves.
     *
     * @param frameBytes the length of the longest request
     */
    public static ZabMemory of(MemoryBudget budget, int frameBytes) {
        long log = LOG_SHARES * budget.bytes(MemoryShare.LOG);
        long open = log / 8;
        // The open proposals alone must not fill the backlog of a follower that the quorum needs.
        long backlog = Math.max(budget.bytes(MemoryShare.SNAPSHOTS) / 2, 2 * (open + frameBytes));
        long socket = Math.min(MAX_SOCKET_BYTES, budget.bytes(MemoryShare.PEER_BUFFERS) / SOCKETS);
        return new ZabMemory(open, log / 4, log / 4, log / 8, 2 * log, backlog, (int) socket);
    }

    /** Returns the memory that a transaction or a record with this content occupies. */
    static long cost(int contentBytes) {
        return MemoryBudget.footprint(contentBytes) + ITEM_BYTES;
    }

    /** Returns the memory that a packet occupies. */
    static long cost(QuorumPacket packet) {
        Bytes data = packet.data();
        long bytes = cost(data == null ? 0 : data.length());
        for (Identity identity : packet.identities()) {
            bytes += cost(identity.scheme().length() + identity.id().length());
        }
        return bytes;
    }

    /** Returns the limit for the requests of one server that wait at the leader. */
    long forwardedBytesOfOne(int members) {
        return forwardedBytes / members;
    }
}
