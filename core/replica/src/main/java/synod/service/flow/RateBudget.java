package synod.service.flow;

import java.util.ArrayDeque;
import synod.service.zookeeper.access.RateLimit;

/**
 * Part of a rate that this server may use. It is a token bucket, kept as the time at which the bucket would be full again
 * (generic cell rate algorithm). A request needs one token to run, and may take more than the bucket has. The next one then waits longer.
 */
final class RateBudget extends LimitBudget {
    private static final double SECOND = 1e9;

    /** A request that runs late because of a busy turn does not delay the next one. */
    private static final long TURN_NANOS = 20_000_000L;

    /** Keeps the times far from an overflow. */
    private static final double MAX_NANOS = 86_400 * SECOND;

    private double share;
    private double intervalNanos;
    private long toleranceNanos;
    private long fullNanos = Long.MIN_VALUE / 2;

    /** Connections whose first request waits for this limit. */
    final ArrayDeque<HeldClient> waiting = new ArrayDeque<>(2);

    /** The tokens that requests have asked for since the last report. */
    private long demand;

    /** @param share the part of the rate of the ensemble that this server may use */
    RateBudget(String name, LimitMeasure measure, RateLimit limit, double share) {
        super(name, measure, limit);
        this.share = share;
        update(fullNanos);
    }

    private void update(long now) {
        double before = intervalNanos;
        long toleranceBefore = toleranceNanos;
        int burst = measure == LimitMeasure.BYTES ? maximum() : limit.burst();
        intervalNanos = SECOND / (maximum() * share);
        toleranceNanos = Math.max(TURN_NANOS, nanos(Math.max(1, Math.floor(burst * share + 0.5)) - 1));
        if (fullNanos > now) {
            // The bucket lacks the same tokens, and fills at the new rate. A smaller bucket is at most empty, plus its
            // debt.
            double lacking = (fullNanos - now) / before;
            double debt = Math.max(0, lacking - toleranceBefore / before - 1);
            fullNanos = now + Math.min(nanos(lacking), toleranceNanos + nanos(1 + debt));
        }
    }

    private long nanos(double tokens) {
        return Math.round(Math.min(MAX_NANOS, tokens * intervalNanos));
    }

    @Override
    void change(RateLimit newLimit, long now) {
        super.change(newLimit, now);
        update(now);
    }

    /** Changes the part of this server. */
    void share(double newShare, long now) {
        share = newShare;
        update(now);
    }

    @Override
    boolean isUnused(long now) {
        return fullNanos <= now;
    }

    /** Returns the tokens that were asked for since the last call, with those of the requests that still wait. */
    long takeDemand() {
        long all = demand;
        demand = 0;
        for (HeldClient client : waiting) {
            all += tokens(client.size(), client.bytes());
        }
        return all;
    }

    private long tokens(int requests, long bytes) {
        return measure == LimitMeasure.BYTES ? bytes : requests;
    }

    @Override
    AdmissionStats.Usage usage() {
        return new AdmissionStats.Usage(name, measure, maximum(), share, asked, exceeded, waiting.size());
    }

    /** Returns the earliest time for the next request. */
    long readyNanos() {
        return fullNanos - toleranceNanos;
    }

    /** Returns true if a request may run. With a dry run, it always may. */
    boolean allows(long now) {
        return limit.isDryRun() || readyNanos() <= now;
    }

    /** Counts a request that has arrived. */
    void ask(int parts, long bytes) {
        asked += parts;
        demand += tokens(parts, bytes);
    }

    /** Counts a request that runs. */
    void take(int parts, long bytes, long now) {
        if (limit.isDryRun() && readyNanos() > now) {
            exceeded++;
            return;
        }
        fullNanos = Math.max(fullNanos, now) + nanos((double) tokens(parts, bytes));
    }
}
