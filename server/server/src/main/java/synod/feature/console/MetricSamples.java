package synod.feature.console;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;

/** The metrics of this server at one moment, as Prometheus would scrape them. */
public final class MetricSamples implements MetricsSink {
    /** The name and the labels of a sample. */
    record Series(String name, Map<String, String> labels) {
        String label(String key) {
            return labels.getOrDefault(key, "");
        }
    }

    private final Map<Series, Double> values = new LinkedHashMap<>();
    private String current = "";

    @Override
    public void begin(Metric metric) {
        current = metric.name();
    }

    @Override
    public void sample(String suffix, double value, String... labels) {
        add(current + suffix, value, labels);
    }

    @Override
    public void sample(String suffix, long value, String... labels) {
        add(current + suffix, (double) value, labels);
    }

    @Override
    public boolean showsNames() {
        return false;
    }

    /** Adds a sample. The labels are names and values in turn. */
    public void add(String name, double value, String... labels) {
        Map<String, String> byName = new HashMap<>();
        for (int i = 0; i < labels.length; i += 2) {
            byName.put(labels[i], labels[i + 1]);
        }
        values.put(new Series(name, Map.copyOf(byName)), value);
    }

    Stream<Series> series(String name) {
        return values.keySet().stream().filter(series -> series.name.equals(name));
    }

    /** Returns the value of a series; 0 if it is missing. */
    double value(Series series) {
        return values.getOrDefault(series, 0.0);
    }

    /** Returns the value of a metric without labels; not a number if it is missing, so that every comparison fails. */
    double value(String name) {
        return values.getOrDefault(new Series(name, Map.of()), Double.NaN);
    }

    /** Returns the values of the series whose label matches a regular expression. */
    DoubleStream values(String name, String label, String pattern) {
        return series(name)
                .filter(series -> series.label(label).matches(pattern))
                .mapToDouble(this::value);
    }

    /** Returns the samples without labels, by their names. */
    Map<String, Object> figures() {
        Map<String, Object> figures = new HashMap<>();
        values.forEach((series, value) -> {
            if (series.labels.isEmpty()) {
                figures.put(series.name, value);
            }
        });
        return figures;
    }

    /** Returns a copy with only these metrics. It leaves out the zeros, which most buckets are. */
    MetricSamples only(Set<String> names) {
        Predicate<Series> isKept = series -> names.contains(series.name) && value(series) != 0;
        MetricSamples copy = new MetricSamples();
        values.keySet().stream().filter(isKept).forEach(series -> copy.values.put(series, value(series)));
        return copy;
    }
}
