package synod.server.gateway.stats;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * A request without a reply. Times are monotonic nanoseconds.
 *
 * @param path empty for none
 * @param lateStart null if the server has started the request when it arrived, or has not started it yet
 */
public record OpenRequest(
        RequestClass kind,
        Bytes path,
        int bytes,
        long arrivedNanos,
        @Nullable LateStart lateStart) {
    /** The end of a wait in a queue, for a rate limit or else for a busy server. */
    public record LateStart(long nanos, boolean isRateLimited) {}
}
