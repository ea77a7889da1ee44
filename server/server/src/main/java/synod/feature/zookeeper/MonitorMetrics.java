package synod.feature.zookeeper;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsSink;

/** Writes the figures of {@code mntr} as metrics. */
final class MonitorMetrics {
    /** The names of limits, by the metric that counts what they refused. */
    private static final Map<String, String> LIMITS = new TreeMap<>(Map.of(
            "connection_rejected", "connections",
            "large_requests_rejected", "large_requests",
            "throttled_ops", "waiting_requests"));

    private static final String QUOTA = "_quota_";

    /** The maximum number of top-level znodes with their own samples. */
    private static final int MAX_NAMESPACES = 64;

    /** Clients choose the names, so a long one would lengthen every scrape. */
    private static final int MAX_NAMESPACE_CHARS = 256;

    private static final String OTHER = "(other)";

    private MonitorMetrics() {}

    static void write(MetricsSink text, Map<String, Object> figures) {
        SortedMap<String, SortedMap<String, Number>> quotas = new TreeMap<>();
        figures.forEach((name, value) -> {
            if (!(value instanceof Number number)) {
                return;
            }
            Metric metric = MetricNames.find(name);
            int quota = name.lastIndexOf(QUOTA);
            if (metric != null && metric.type() != Metric.Type.SUMMARY) {
                text.begin(metric);
                sample(text, number);
            } else if (quota > 0) {
                SortedMap<String, Number> ofMetric =
                        quotas.computeIfAbsent(name.substring(quota + 1), key -> new TreeMap<>());
                String namespace = ofMetric.size() < MAX_NAMESPACES && quota <= MAX_NAMESPACE_CHARS
                        ? name.substring(0, quota)
                        : OTHER;
                ofMetric.merge(namespace, number, (a, b) -> a.longValue() + b.longValue());
            }
        });
        quotas.forEach((name, values) -> {
            text.begin(MetricNames.of(name));
            values.forEach((namespace, value) -> sample(text, value, "key", namespace));
        });
        text.begin(MetricNames.of("synod_refused_total"));
        LIMITS.forEach((name, why) -> {
            if (figures.get(name) instanceof Number number) {
                sample(text, number, "why", why);
            }
        });
    }

    private static void sample(MetricsSink text, Number value, String... labels) {
        if (value instanceof Integer || value instanceof Long) {
            text.sample("", value.longValue(), labels);
        } else {
            text.sample("", value.doubleValue(), labels);
        }
    }
}
