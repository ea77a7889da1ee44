package synod.server.disk;

import synod.server.metrics.Histogram;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsSink;
import synod.server.metrics.Summary;

/**
 * Number and duration of the journal's fsyncs since the start of the process. Unlike the counters of a {@link
 * JournalThread}, they continue when the data is loaded again. One thread at a time adds fsyncs; any thread can read.
 */
public final class JournalTimes {
    private static final double MILLISECOND = 1e6;

    private final Histogram seconds = new Histogram();
    private final Summary durations = new Summary();
    private final Summary groups = new Summary();
    private long seenCount;
    private long seenSum;

    public JournalTimes() {}

    void add(long nanos, int records) {
        seconds.add(nanos);
        durations.add(nanos);
        groups.add(records);
    }

    /**
     * Returns the average duration of the fsyncs since the last call, in nanoseconds; 0 if there was none. For one thread.
     */
    public long takeAverageNanos() {
        long count = durations.count();
        long sum = durations.sum();
        long average = count == seenCount ? 0 : (sum - seenSum) / (count - seenCount);
        seenCount = count;
        seenSum = sum;
        return average;
    }

    /**
     * Writes the metrics of the journal.
     *
     * @param now monotonic nanoseconds
     */
    public void write(MetricsSink text, long now) {
        text.begin(MetricNames.of("fsynctime"));
        durations.write(text, MILLISECOND, now, Summary.BASIC);
        text.begin(MetricNames.of("sync_processor_queue_flush_time_ms"));
        durations.write(text, MILLISECOND, now, Summary.ADVANCED);
        text.begin(MetricNames.of("sync_processor_batch_size"));
        groups.write(text, 1, now, Summary.BASIC);
        text.begin(MetricNames.of("synod_journal_records_total"));
        text.sample("", groups.sum());
        text.begin(MetricNames.of("synod_journal_fsync_seconds"));
        seconds.write(text);
    }

    /** Returns the {@link Histogram#counts} of the fsyncs. */
    public long[] counts() {
        return seconds.counts();
    }
}
