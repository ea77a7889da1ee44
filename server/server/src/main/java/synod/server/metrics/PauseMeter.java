package synod.server.metrics;

/**
 * Measures how long the process pauses, for example for garbage collection. A thread without other work must run {@link
 * #tick} at a fixed interval; any thread can read.
 */
public final class PauseMeter {
    /** The interval between two ticks. */
    public static final long INTERVAL_MILLIS = 500;

    private static final double MILLISECOND = 1e6;

    private final Summary durations = new Summary();
    private final Histogram seconds = new Histogram();
    private long expectedNanos;
    private boolean hasTicked;

    /**
     * Adds the delay of this call.
     *
     * @param now monotonic nanoseconds
     */
    public void tick(long now) {
        if (hasTicked) {
            long late = Math.max(0, now - expectedNanos);
            durations.add(late);
            seconds.add(late);
        }
        hasTicked = true;
        expectedNanos = now + INTERVAL_MILLIS * 1_000_000;
    }

    /**
     * Writes the metrics of pauses.
     *
     * @param now monotonic nanoseconds
     */
    public void write(MetricsSink text, long now) {
        text.begin(MetricNames.of("jvm_pause_time_ms"));
        durations.write(text, MILLISECOND, now, Summary.ADVANCED);
        text.begin(MetricNames.of("synod_pause_seconds"));
        seconds.write(text);
    }
}
