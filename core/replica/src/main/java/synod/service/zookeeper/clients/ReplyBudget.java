package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.LongMap;
import synod.replica.log.CloseReason;
import synod.replica.log.ReplyBacklog;
import synod.service.work.WorkMeter;
import synod.service.zookeeper.HeldReplies;
import synod.wire.zookeeper.ClientRequest;

/**
 * Limits the replies and watch events that clients have not read yet, and the work that reads add to a turn.
 *
 * <p>If a turn has used its budget, large reads of all connections alternate, and small ones go on. It does not matter what has
 * released a read: its arrival, a read barrier, or the answer to a write.
 *
 * <p>A read waits while its own connection has enough to send. From three quarters of the limit on, large reads of all connections
 * alternate, and small ones go on. Watch events cannot wait, so a connection is closed in three cases: it has stopped reading while
 * others wait, it has stopped reading with more than an eighth of the limit, or it has the most when the limit is reached.
 */
final class ReplyBudget {
    private static final int SMALL_BYTES = 16 << 10;

    /** A turn without budget answers this many small reads of a connection that have waited. */
    private static final int SMALL_READS = 16;

    private static final long POLL_NANOS = 5_000_000L;
    private static final long CHECK_NANOS = 250_000_000L;

    /** A client has stopped reading after this many checks without progress. A pause of the server counts as one. */
    private static final int STALLED_CHECKS = 4;

    /** A connection with unsent bytes, at the last check. */
    private record Holder(long sentBytes, int stalledChecks) {}

    private final long limit;
    private final long smallBytes;
    private final HeldReplies port;
    private final ReplyBacklog backlog;
    private final UnreadReplies unread;
    private final ClientTable clients;
    private final ReplySizes sizes;
    private final WorkMeter work;
    private final ArrayDeque<ClientState> waiting = new ArrayDeque<>();

    /** The connections whose reads wait until a semi-synchronous mirror has their earlier writes. */
    private final TreeMap<Long, ClientState> behindMirror = new TreeMap<>();

    private LongMap<Holder> holders = new LongMap<>();

    /** The connection that gets one large reply now. */
    private @Nullable ClientState served;

    /** The room that the first waiting connection needs for a batch of ClickHouse; 0 if it has not asked for any. */
    private long batchBytes;

    private long checkedNanos;

    ReplyBudget(ServerContext server, ClientTable clients, ReplySizes sizes) {
        this.work = server.state.tree().work();
        this.limit = server.settings.limits().replyBytes();
        this.smallBytes = Math.min(SMALL_BYTES, limit / 16);
        this.port = server.held;
        this.unread = server.unread;
        this.backlog = port.backlog();
        this.clients = clients;
        this.sizes = sizes;
        this.checkedNanos = server.now;
    }

    /**
     * Returns true if a read may be answered now. Otherwise {@link #serve}, or the input that the connection is writable, follows.
     *
     * @param before the number of waiting reads of this connection that were answered just before
     */
    boolean admits(ClientState connection, ClientRequest request, int before) {
        if (port.holds(connection.id) && !port.hasRoomFor(sizes.of(connection, request))) {
            // Otherwise one reader could fill the memory of the held replies, which ends semi-sync for all.
            behindMirror.put(connection.id, connection);
            return false;
        }
        boolean mustYield = !waiting.isEmpty() || work.isSpent();
        if (backlog.bytes() < smallBytes && !mustYield) {
            return true;
        }
        if (backlog.bytes() >= smallBytes && !backlog.isWritable(connection.id)) {
            return false;
        }
        boolean isBatch = connection.isKeeperClient && request instanceof ClientRequest.MultiRead;
        if (!(mustYield || isScarce() || (isBatch && backlog.bytes() > limit / 4))
                || isSmall(connection, request, before)) {
            return true;
        }
        if (connection == served) {
            served = null;
            return !isBatch || hasRoomForBatch(connection, request);
        }
        if (!connection.isQueued) {
            connection.isQueued = true;
            waiting.addLast(connection);
        }
        return false;
    }

    private boolean isSmall(ClientState connection, ClientRequest request, int before) {
        return (before < SMALL_READS || !work.isSpent())
                && !sizes.isLarge(connection, request)
                && sizes.of(connection, request) <= smallBytes;
    }

    /** A batch can need more than the last quarter. Then it stays the first in the queue until there is enough room. */
    private boolean hasRoomForBatch(ClientState connection, ClientRequest request) {
        long bytes = sizes.of(connection, request);
        if (backlog.bytes() + bytes <= limit || bytes > sizes.longestMultiRead(connection)) {
            return true;
        }
        batchBytes = bytes;
        connection.isQueued = true;
        waiting.addFirst(connection);
        return false;
    }

    private boolean isScarce() {
        return backlog.bytes() >= limit - Math.max(limit / 4, batchBytes);
    }

    /** Lets the waiting connections go on, one large reply each, while there is room. The first needs no budget, so writes cannot starve them. */
    void serve(Consumer<ClientState> proceed) {
        if (!behindMirror.isEmpty()) {
            List<ClientState> again = new ArrayList<>(behindMirror.values());
            behindMirror.clear();
            again.forEach(proceed);
        }
        int count = waiting.size();
        for (int i = 0; i < count && !isScarce() && (i == 0 || !work.isSpent()); i++) {
            ClientState next = waiting.removeFirst();
            next.isQueued = false;
            batchBytes = 0;
            served = next;
            proceed.accept(next);
            served = null;
        }
    }

    /**
     * Closes connections that have stopped reading, if their memory is needed.
     *
     * @param keepAlive receives the connections that wait in the queue, whose pings are not read
     */
    void check(long now, Consumer<ClientState> keepAlive) {
        if (now - checkedNanos < CHECK_NANOS) {
            return;
        }
        checkedNanos = now;
        if (!isWatchful() && holders.size() == 0 && waiting.isEmpty()) {
            return;
        }
        LongMap<Holder> before = holders;
        holders = new LongMap<>();
        List<ClientState> stalled = new ArrayList<>();
        for (ClientState connection : isWatchful() ? unread.withBacklog() : List.<ClientState>of()) {
            Holder last = before.find(connection.id);
            long sent = backlog.sentBytes(connection.id);
            int checks = last != null && last.sentBytes == sent ? last.stalledChecks + 1 : 0;
            holders.put(connection.id, new Holder(sent, checks));
            if (checks >= STALLED_CHECKS && backlog.bytes(connection.id) - connection.largeReplyBytes > limit / 8) {
                unread.drop(connection);
            } else if (checks >= STALLED_CHECKS) {
                stalled.add(connection);
            }
        }
        if (!waiting.isEmpty() && waiting.getFirst().gone) {
            batchBytes = 0;
        }
        waiting.removeIf(connection -> connection.gone);
        if (!waiting.isEmpty()) {
            unread.dropLargest(stalled, Math.min(limit / 2, limit - batchBytes - 1));
            List.copyOf(waiting).forEach(keepAlive);
        }
    }

    private boolean isWatchful() {
        return backlog.bytes() > limit / 8;
    }

    /** Forgets the connections that were closed in this batch of inputs, and renews the budget. */
    void endOfBatch() {
        unread.takeDropped(connection -> clients.close(connection, CloseReason.NOT_READING));
        work.endTurn();
    }

    /** Returns the time of the next {@link #serve} or {@link #check}. No input reports that the sum of all bytes has fallen. */
    long deadline(long now) {
        if (!waiting.isEmpty()) {
            return isScarce() ? now + POLL_NANOS : now;
        }
        if (!behindMirror.isEmpty()) {
            return now + POLL_NANOS;
        }
        return isWatchful() ? checkedNanos + CHECK_NANOS : Long.MAX_VALUE;
    }
}
