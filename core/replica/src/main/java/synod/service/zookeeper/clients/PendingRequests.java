package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.log.ReadBarrier;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectRequest;

/**
 * The unanswered requests of one connection. They are answered in the order of their arrival. A write goes into the log at once; later
 * requests wait until it is answered.
 *
 * <p>This is a base class and not a field, because every request reads it together with the rest of its {@link ClientState}.
 */
abstract class PendingRequests {
    /**
     * A request that this server answers after the earlier ones.
     *
     * @param writesBefore the number of writes of this connection that must be answered first
     * @param barrier must be passed first, too; null if the request needs none
     * @param replyBytes the expected length of the reply
     */
    record Deferred(
            long writesBefore,
            int xid,
            ClientRequest request,
            @Nullable ReadBarrier barrier,
            long replyBytes) {}

    /**
     * A connection that waits for the log, for the check of a login token, or for a change of the members.
     *
     * @param request the request for a session that waits; null if something else does
     * @param xid of the waiting request, if it is not for a session
     * @param early frames that arrived meanwhile; limited because the gateway was told to stop reading
     */
    record Paused(@Nullable ConnectRequest request, int xid, ArrayDeque<Bytes> early) {}

    /** The numbers of submitted and answered writes. */
    long submitted;

    long answered;

    /** True if the first deferred request waits only for room for its reply. */
    boolean awaitsRoom;

    /** True if the connection is in the queue of {@link ReplyBudget}. */
    boolean isQueued;

    /** True if the blocked requests wait for the deferred ones. */
    boolean awaitsReads;

    /** The length of the last reply that was too long to be gathered with others. */
    int largeReplyBytes;

    /** The length of the longest unanswered write. A later read may return that much. */
    int longestWriteBytes;

    /** The expected length of the replies to all deferred requests. */
    long deferredReplyBytes;

    /** The requests that {@link Backpressure} keeps; null if there are none. */
    @Nullable
    ArrayDeque<Backpressure.Frame> blocked;

    /** Set in the states in which the connection waits. */
    @Nullable
    Paused paused;

    /** The requests that are not due yet. Created with the first one, because most clients never have any. */
    private @Nullable ArrayDeque<Deferred> deferred;

    /** Keeps a frame until the connection does not wait any more. */
    void keep(Bytes frame) {
        if (paused != null) {
            paused.early().addLast(frame);
        }
    }

    boolean hasDeferred() {
        return deferred != null && !deferred.isEmpty();
    }

    /** Returns the next deferred request, or null. */
    @Nullable
    Deferred firstDeferred() {
        return deferred == null ? null : deferred.peekFirst();
    }

    void removeFirstDeferred() {
        if (deferred != null) {
            deferredReplyBytes -= deferred.removeFirst().replyBytes;
        }
    }

    void defer(Deferred request) {
        if (deferred == null) {
            deferred = new ArrayDeque<>();
        }
        deferred.addLast(request);
        deferredReplyBytes += request.replyBytes;
    }

    void forgetDeferred() {
        deferred = null;
        blocked = null;
    }

    /** Returns the number of requests that were received and not answered. */
    long outstanding() {
        return submitted - answered + (deferred == null ? 0 : deferred.size()) + (blocked == null ? 0 : blocked.size());
    }
}
