package synod.server.metrics;

/** Receiver of the metrics of one scrape. Start a metric with {@link #begin}, then add its samples. */
public interface MetricsSink {
    /** Starts a metric. All its samples must follow before the next metric. */
    void begin(Metric metric);

    /**
     * Adds a sample of the current metric.
     *
     * @param suffix the end of the sample's name, for example {@code _count}; empty for none
     * @param labels names and values in turn
     */
    void sample(String suffix, double value, String... labels);

    /** Adds a sample with a whole number. */
    void sample(String suffix, long value, String... labels);

    /** Returns true if labels may name users and protected znodes. */
    boolean showsNames();

    /** Adds a metric with one sample. */
    default void one(Metric metric, long value) {
        begin(metric);
        sample("", value);
    }
}
