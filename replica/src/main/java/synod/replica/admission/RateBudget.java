package synod.replica.admission;

import java.util.ArrayDeque;
import java.util.List;
import synod.tree.RateLimit;

/**
 * Part of a limit that this server may use. It is a token bucket, kept as the time at which the bucket would be full again
 * (generic cell rate algorithm).
 */
final class RateBudget {
    private static final double SECOND = 1e9;

    /** A request that runs late because of a busy turn does not delay the next one. */
    private static final long TURN_NANOS = 20_000_000L;

    /** The znode of the limit, without the parent; with the principal if it is the default limit. */
    final String name;

    private RateLimit limit;
    private double share;
    private long intervalNanos;
    private long toleranceNanos;
    private long fullNanos = Long.MIN_VALUE / 2;

    /** The time of the last request. */
    private long takenNanos = fullNanos;

    /** Connections whose first request waits for this limit. */
    final ArrayDeque<HeldClient> waiting = new ArrayDeque<>(2);

    /** Requests that came, and requests above the limit, since the start. */
    long asked;

    long exceeded;
    private long reported;

    /** @param share the part of the rate of the ensemble that this server may use */
    RateBudget(String name, RateLimit limit, double share) {
        this.name = name;
        this.limit = limit;
        this.share = share;
        update();
    }

    private void update() {
        long before = intervalNanos;
        intervalNanos = limit.rate() == 0 ? 0 : Math.max(1, Math.round(SECOND / (limit.rate() * share)));
        toleranceNanos = Math.max(TURN_NANOS, (Math.max(1, Math.round(limit.burst() * share)) - 1) * intervalNanos);
        if (before > 0 && before != intervalNanos && fullNanos > takenNanos) {
            // The bucket lacks the same number of requests, and fills at the new rate. It cannot be less than empty.
            long lacking = Math.round((double) (fullNanos - takenNanos) * intervalNanos / before);
            fullNanos = takenNanos + Math.min(lacking, toleranceNanos + intervalNanos);
        }
    }

    RateLimit limit() {
        return limit;
    }

    double share() {
        return share;
    }

    /** Changes the limit. The requests so far still count. */
    void change(RateLimit newLimit) {
        limit = newLimit;
        update();
    }

    /** Changes the part of this server. */
    void share(double newShare) {
        share = newShare;
        update();
    }

    /** Returns true if new budgets would allow the same requests from now on. */
    static boolean areFull(List<RateBudget> budgets, long now) {
        for (RateBudget budget : budgets) {
            if (budget.fullNanos > now) {
                return false;
            }
        }
        return true;
    }

    /** Returns the requests since the last call, with those that still wait. */
    long takeDemand() {
        long demand = asked - reported;
        reported = asked;
        for (HeldClient client : waiting) {
            demand += client.size();
        }
        return demand;
    }

    AdmissionStats.Usage usage() {
        return new AdmissionStats.Usage(name, limit.rate(), share, asked, exceeded, waiting.size());
    }

    /** Returns the earliest time for the next request. */
    long readyNanos() {
        return fullNanos - toleranceNanos;
    }

    /** Returns true if a request may run. With a dry run, it always may. */
    boolean allows(long now) {
        return limit.isDryRun() || readyNanos() <= now;
    }

    /** Counts a request that runs. */
    void take(long now) {
        if (limit.isDryRun() && readyNanos() > now) {
            exceeded++;
            return;
        }
        fullNanos = Math.max(fullNanos, now) + intervalNanos;
        takenNanos = now;
    }
}
