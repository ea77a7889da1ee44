package synod.server.metrics;

/**
 * Name of a metric with its type.
 *
 * @param name the name; the samples of summaries and histograms have suffixes
 * @param help what the value says, in one sentence without a line break
 */
public record Metric(String name, Type type, String help) {
    /** Types of metrics. */
    public enum Type {
        /** A value that rises and falls. */
        GAUGE("gauge", "gauge"),
        /** A number that only rises. Its name ends in {@code _total}. */
        COUNTER("counter", "counter"),
        /**
         * A counter with one of ZooKeeper's names, which do not end in {@code _total}. OpenMetrics has no counters with
         * such names, and dashboards ask for exactly these, so it is of an unknown type there.
         */
        ZOOKEEPER_COUNTER("counter", "unknown"),
        /** A value that parsers pass on under exactly its name. */
        UNTYPED("untyped", "unknown"),
        /** A number, a sum and quantiles. */
        SUMMARY("summary", "summary"),
        /** Durations in buckets. */
        HISTOGRAM("histogram", "histogram");

        private final String inPrometheus;
        private final String inOpenMetrics;

        Type(String inPrometheus, String inOpenMetrics) {
            this.inPrometheus = inPrometheus;
            this.inOpenMetrics = inOpenMetrics;
        }

        String in(MetricsText.Format format) {
            return format == MetricsText.Format.OPEN_METRICS ? inOpenMetrics : inPrometheus;
        }
    }

    /** Returns a metric of Synod: a counter if its name ends in {@code _total}, and a gauge otherwise. */
    public static Metric of(String name, String help) {
        return new Metric(name, name.endsWith("_total") ? Type.COUNTER : Type.GAUGE, help);
    }
}
