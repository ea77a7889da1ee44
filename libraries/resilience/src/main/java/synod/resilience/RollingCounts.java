package synod.resilience;

import java.util.Arrays;

/**
 * Counters over a sliding window of time. The window consists of buckets, which leave it one at a time. The owner of the
 * object synchronizes the access.
 */
final class RollingCounts {
    private final long bucketNanos;
    private final int[][] buckets;
    private final long[] totals;
    private long newest;

    RollingCounts(long now, long bucketNanos, int buckets, int counters) {
        this.bucketNanos = bucketNanos;
        this.buckets = new int[buckets][counters];
        this.totals = new long[counters];
        this.newest = Math.floorDiv(now, bucketNanos);
    }

    void add(long now, int counter, int amount) {
        advance(now);
        buckets[Math.floorMod(newest, buckets.length)][counter] += amount;
        totals[counter] += amount;
    }

    long total(long now, int counter) {
        advance(now);
        return totals[counter];
    }

    /** Returns all counters. The array is only valid until the next call of a method. */
    long[] totals(long now) {
        advance(now);
        return totals;
    }

    private void advance(long now) {
        long bucket = Math.floorDiv(now, bucketNanos);
        // Threads may read the clock in one order and call this method in another.
        for (long steps = Math.min(bucket - newest, buckets.length); steps > 0; steps--) {
            int[] oldest = buckets[Math.floorMod(bucket - steps + 1, buckets.length)];
            for (int i = 0; i < oldest.length; i++) {
                totals[i] -= oldest[i];
            }
            Arrays.fill(oldest, 0);
        }
        newest = Math.max(newest, bucket);
    }
}
