package synod.resilience;

/** Distribution of latencies in a sliding window of time, with an error of at most 4 percent. */
final class LatencyWindow {
    /** Each power of two has this many cells. */
    private static final int CELLS = 16;

    private static final int MAX_POWER = 32;

    private final RollingCounts counts;

    LatencyWindow(long now, long bucketNanos, int buckets) {
        counts = new RollingCounts(now, bucketNanos, buckets, CELLS * (MAX_POWER + 1));
    }

    synchronized void record(long now, long nanos) {
        counts.add(now, cell(Math.max(0, nanos / 1_000)), 1);
    }

    synchronized long samples(long now) {
        return sum(counts.totals(now));
    }

    /** Returns percentiles in nanoseconds, or zeros if there are no samples. */
    synchronized long[] percentiles(long now, double... percents) {
        long[] cells = counts.totals(now);
        long samples = sum(cells);
        long[] result = new long[percents.length];
        for (int i = 0; i < percents.length && samples > 0; i++) {
            long rank = Math.max(1, (long) Math.ceil(percents[i] / 100 * samples));
            int cell = 0;
            for (long seen = cells[0]; seen < rank; seen += cells[cell]) {
                cell++;
            }
            result[i] = middleMicros(cell) * 1_000;
        }
        return result;
    }

    synchronized long meanNanos(long now) {
        long[] cells = counts.totals(now);
        long samples = 0;
        long micros = 0;
        for (int cell = 0; cell < cells.length; cell++) {
            samples += cells[cell];
            micros += cells[cell] * middleMicros(cell);
        }
        return samples == 0 ? 0 : micros * 1_000 / samples;
    }

    private static long sum(long[] cells) {
        long sum = 0;
        for (long cell : cells) {
            sum += cell;
        }
        return sum;
    }

    private static int cell(long micros) {
        if (micros < CELLS) {
            return (int) micros;
        }
        int power = Math.min(63 - Long.numberOfLeadingZeros(micros) - 4, MAX_POWER - 1);
        return (power + 1) * CELLS + (int) Math.min((micros >> power) - CELLS, CELLS - 1);
    }

    private static long middleMicros(int cell) {
        if (cell < CELLS) {
            return cell;
        }
        int power = cell / CELLS - 1;
        long low = (long) (CELLS + cell % CELLS) << power;
        return low + (1L << power) / 2;
    }
}
