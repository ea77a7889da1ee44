package synod.service.flow;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import synod.service.flow.load.Lane;
import synod.service.zookeeper.ClientView;

/** A connection with requests that wait, in their order. While there are limits or an overload step, every connection that was heard has one. */
final class HeldClient {
    final long id;
    final ClientView view;

    /** Shares the server with the other flows. */
    Flow flow;

    private final ArrayDeque<HeldRequest> requests = new ArrayDeque<>(4);
    private long bytes;

    /** The time of the last request that ran, or of the first that waits. */
    long servedNanos;

    /** The time at which the wait has last renewed the session. */
    long renewedNanos;

    /** The time of the last frame from this client, or the last time at which none could arrive. */
    long heardNanos;

    /** The number of pings that this client has sent while its requests waited. */
    long pings;

    /** True if the requests are in no queue, because the client has been silent for too long. */
    boolean isPaused;

    /** The number of requests up to the last release of a lock. They are all vital. */
    int urgent;

    /** True if this connection is counted among those with waiting requests. */
    boolean isWaiting;

    /** True if the gateway does not read this connection. */
    boolean isStopped;

    /** True if this connection has sent very many requests to a busy server, until all of them have run. */
    boolean isBurst;

    /** True if the first request is counted against all limits. */
    boolean isCounted;

    /** True if the first request has waited for a limit. */
    boolean hasWaited;

    /** The number of first requests that a limit has delayed. */
    int limitedRequests;

    /** The work of the requests that ran lately. */
    double recentUnits;

    /** True if this connection is above its fair share, so that the overload step applies to it. */
    boolean isHeavy;

    /** The lane and the cost of the first request. */
    Lane lane = Lane.READ;

    int units;

    HeldClient(long id, ClientView view, Flow flow) {
        this.id = id;
        this.view = view;
        this.flow = flow;
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    int size() {
        return requests.size();
    }

    void add(HeldRequest request) {
        requests.addLast(request);
        bytes += request.frame().length();
    }

    @Nullable
    HeldRequest first() {
        return requests.peekFirst();
    }

    /** Removes the first request. There must be one. */
    HeldRequest remove() {
        HeldRequest first = requests.removeFirst();
        bytes -= first.frame().length();
        isCounted = false;
        hasWaited = false;
        urgent = Math.max(0, urgent - 1);
        limitedRequests = Math.max(0, limitedRequests - 1);
        return first;
    }
}
