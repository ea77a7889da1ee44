package synod.service.flow;

import synod.service.flow.load.Lane;
import synod.service.flow.load.RequestCost;
import synod.service.flow.load.TurnWork;
import synod.service.zookeeper.clients.ClientControl;

/** Refuses requests with the error ThrottledOp, and tells their clients when to repeat them. */
final class Throttling {
    private static final long MILLISECOND = 1_000_000L;

    /** A queue is too long if it was never empty for this time. */
    private static final long STANDING_NANOS = 100 * MILLISECOND;

    /** Requests in such a queue are refused after this time, if their client accepts that. */
    private static final long PATIENCE_NANOS = 50 * MILLISECOND;

    /** The load and the parts of a rate change within this time, so a longer estimate is worthless. */
    private static final long MAX_RETRY_MILLIS = 2_000;

    private final ClientControl clients;
    private final TurnWork work;
    private final OverloadControl overload;
    private long count;

    Throttling(ClientControl clients, TurnWork work, OverloadControl overload) {
        this.clients = clients;
        this.work = work;
        this.overload = overload;
    }

    /** Returns true if a request has waited too long in a queue that does not drain, and its client accepts a refusal. */
    static boolean isStale(HeldClient client, HeldRequest request, FairQueue queue, long now) {
        return client.view.acceptsRefusals()
                && RequestCost.isRefusable(request.frame())
                && client.lane != Lane.VITAL
                && now - queue.emptyNanos > STANDING_NANOS
                && now - request.arrivedNanos() > PATIENCE_NANOS;
    }

    /** Refuses a request. A retry has no chance during {@code retryNanos}. */
    void refuse(HeldClient client, HeldRequest request, long retryNanos) {
        count++;
        work.addRefusal();
        long millis = Math.max(1, Math.min(MAX_RETRY_MILLIS, (retryNanos + MILLISECOND - 1) / MILLISECOND));
        clients.refuse(client.id, request.frame(), (int) millis, overload.step().number());
    }

    /** Returns the number of refused requests. */
    long count() {
        return count;
    }
}
