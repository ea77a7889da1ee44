package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import synod.kernel.Bytes;
import synod.replica.log.CommandLog;
import synod.service.zookeeper.ClientLimits;

/**
 * Keeps a write, and all later requests of its connection, out of the log for a while.
 *
 * <p>A write waits for the earlier reads of its connection if their replies are long. Once it is in the log, those reads must be
 * answered before it is applied, whether there is room for the replies or not. A large write also waits while this server has enough
 * bytes in the log: they stay there even if their client disconnects.
 */
final class BlockedRequests {
    /** The replies of reads before a write that may be built regardless of the room for replies. */
    private static final int UNCHECKED_REPLY_BYTES = 256 << 10;

    private static final int SMALL_WRITE_BYTES = 4 << 10;

    /** A request that waits. */
    record Frame(Bytes bytes, boolean isLate) {}

    /** Takes a request whose wait has ended. It may block it again. */
    interface Receiver {
        void take(long connection, Bytes frame, boolean isLate);
    }

    private final long uncheckedBytes;
    private final long submittedBytes;
    private final CommandLog log;
    private final Backpressure backpressure;
    private final Receiver receiver;

    /** The connections whose earlier reads are answered. */
    private final ArrayDeque<ClientState> ready = new ArrayDeque<>();

    private final ArrayDeque<ClientState> awaitingLog = new ArrayDeque<>();

    BlockedRequests(ClientLimits limits, CommandLog log, Backpressure backpressure, Receiver receiver) {
        this.uncheckedBytes = Math.min(UNCHECKED_REPLY_BYTES, limits.replyBytes() / 16);
        this.submittedBytes = limits.submittedBytes();
        this.log = log;
        this.backpressure = backpressure;
        this.receiver = receiver;
    }

    /** Keeps a request that is not a read, if it must wait. Returns true in that case. */
    boolean blocks(ClientState connection, Bytes frame, boolean isLate) {
        if (awaitsReads(connection)) {
            connection.awaitsReads = true;
        } else if (!hasRoom() && !isSmallAndAlone(connection, frame)) {
            awaitingLog.addLast(connection);
        } else {
            return false;
        }
        connection.blocked = new ArrayDeque<>();
        backpressure.stop(connection);
        return follows(connection, frame, isLate);
    }

    /** Returns true if a write of a connection would wait for its earlier reads. */
    boolean awaitsReads(ClientState connection) {
        return connection.awaitsRoom || connection.deferredReplyBytes > uncheckedBytes;
    }

    long uncheckedBytes() {
        return uncheckedBytes;
    }

    private boolean hasRoom() {
        return log.pendingBytes() < submittedBytes;
    }

    private static boolean isSmallAndAlone(ClientState connection, Bytes frame) {
        return connection.submitted == connection.answered
                && frame.length() + connection.encodedIdentities().length() <= SMALL_WRITE_BYTES;
    }

    /** Keeps a request if an earlier one of its connection is blocked. Returns true in that case. */
    boolean follows(ClientState connection, Bytes frame, boolean isLate) {
        ArrayDeque<Frame> blocked = connection.blocked;
        if (blocked != null) {
            blocked.addLast(new Frame(frame, isLate));
            backpressure.add(1);
        }
        return blocked != null;
    }

    /** All reads of a connection are answered. Its writes go on with the next tick, because a write may be being applied now. */
    void onReadsAnswered(ClientState connection) {
        if (connection.awaitsReads) {
            connection.awaitsReads = false;
            ready.addLast(connection);
        }
    }

    /** Returns true if {@link #release} has work. */
    boolean isDue() {
        return !ready.isEmpty() || (!awaitingLog.isEmpty() && hasRoom());
    }

    /** Passes on the requests that need not wait any more. */
    void release() {
        while (!awaitingLog.isEmpty() && hasRoom()) {
            release(awaitingLog.removeFirst());
        }
        for (int left = ready.size(); left > 0; left--) {
            release(ready.removeFirst());
        }
    }

    private void release(ClientState connection) {
        ArrayDeque<Frame> rest = connection.blocked;
        if (rest == null) {
            return;
        }
        connection.blocked = null;
        backpressure.add(-rest.size());
        while (!rest.isEmpty() && connection.blocked == null) {
            Frame next = rest.removeFirst();
            receiver.take(connection.id, next.bytes, next.isLate);
        }
        ArrayDeque<Frame> again = connection.blocked;
        if (again != null) {
            backpressure.add(rest.size());
            rest.addFirst(again.removeFirst());
            connection.blocked = rest;
        }
    }
}
