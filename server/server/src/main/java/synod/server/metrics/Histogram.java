package synod.server.metrics;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Histogram of durations between 0.1 ms and 10 s. One thread at a time adds durations; any thread can read. Adding
 * allocates nothing.
 */
public final class Histogram {
    private static final long MICROSECOND = 1_000L;

    /** The upper bounds of the buckets in nanoseconds, inclusive. A last bucket has no bound. */
    private static final long[] BOUNDS = {
        100 * MICROSECOND,
        250 * MICROSECOND,
        500 * MICROSECOND,
        1_000 * MICROSECOND,
        2_500 * MICROSECOND,
        5_000 * MICROSECOND,
        10_000 * MICROSECOND,
        25_000 * MICROSECOND,
        50_000 * MICROSECOND,
        100_000 * MICROSECOND,
        250_000 * MICROSECOND,
        500_000 * MICROSECOND,
        1_000_000 * MICROSECOND,
        2_500_000 * MICROSECOND,
        5_000_000 * MICROSECOND,
        10_000_000 * MICROSECOND
    };

    private static final int SUM = BOUNDS.length + 1;

    /** The number of durations in each bucket, and then their sum. */
    private final AtomicLongArray cells = new AtomicLongArray(BOUNDS.length + 2);

    /** Adds a duration. */
    public void add(long nanos) {
        int bucket = 0;
        while (bucket < BOUNDS.length && nanos > BOUNDS[bucket]) {
            bucket++;
        }
        increase(bucket, 1);
        increase(SUM, nanos);
    }

    /** Adds without a locked instruction, which is correct because only one thread writes. */
    private void increase(int cell, long by) {
        cells.setOpaque(cell, cells.getPlain(cell) + by);
    }

    /** Returns the number of durations. */
    public long count() {
        long count = 0;
        for (int bucket = 0; bucket <= BOUNDS.length; bucket++) {
            count += cells.getOpaque(bucket);
        }
        return count;
    }

    /**
     * Writes the samples of this histogram in seconds.
     *
     * @param labels names and values in turn
     */
    public void write(MetricsSink text, String... labels) {
        String[] all = new String[labels.length + 2];
        System.arraycopy(labels, 0, all, 0, labels.length);
        all[labels.length] = "le";
        long count = 0;
        for (int bucket = 0; bucket <= BOUNDS.length; bucket++) {
            count += cells.getOpaque(bucket);
            all[labels.length + 1] = bucket < BOUNDS.length ? MetricsText.number(BOUNDS[bucket] / 1e9) : "+Inf";
            text.sample("_bucket", count, all);
        }
        // The sum may include a duration that the buckets did not have yet.
        text.sample("_sum", cells.getOpaque(SUM) / 1e9, labels);
        text.sample("_count", count, labels);
    }

    /** Returns the number of durations in each bucket. */
    public long[] counts() {
        long[] counts = new long[BOUNDS.length + 1];
        Arrays.setAll(counts, cells::getOpaque);
        return counts;
    }

    /**
     * Estimates a quantile as Prometheus does: the durations of a bucket count as evenly spread.
     *
     * @param counts a result of {@link #counts}, or a sum or difference of results
     * @return nanoseconds; not a number if there are no durations
     */
    public static double quantile(long[] counts, double share) {
        double rank = share * Arrays.stream(counts).sum();
        for (int bucket = 0; bucket < BOUNDS.length && rank > 0; bucket++) {
            if (rank <= counts[bucket]) {
                long lower = bucket == 0 ? 0 : BOUNDS[bucket - 1];
                return lower + (BOUNDS[bucket] - lower) * rank / counts[bucket];
            }
            rank -= counts[bucket];
        }
        return rank > 0 ? BOUNDS[BOUNDS.length - 1] : Double.NaN;
    }
}
