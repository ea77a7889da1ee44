package synod.server.metrics;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Counters of one metric, one for each value of its label. One thread at a time counts; any thread can read. */
public final class Counts {
    private final Metric metric;
    private final String label;
    private final Map<String, AtomicLong> cells;

    /**
     * @param metric the name of the metric
     * @param values the values of the label, which are written in lower case
     */
    public Counts(String metric, String label, List<String> values) {
        this.metric = MetricNames.of(metric);
        this.label = label;
        Map<String, AtomicLong> made = new LinkedHashMap<>();
        values.forEach(value -> made.put(value, new AtomicLong()));
        this.cells = Collections.unmodifiableMap(made);
    }

    /** Counts one event of one of the values. */
    public void add(String value) {
        AtomicLong cell = cells.get(value);
        if (cell == null) {
            throw new IllegalArgumentException(metric.name() + " has no value " + value);
        }
        cell.setOpaque(cell.getPlain() + 1);
    }

    /** Writes the metric with all its samples. */
    public void write(MetricsSink text) {
        text.begin(metric);
        cells.forEach((value, cell) -> text.sample("", cell.getOpaque(), label, value.toLowerCase(Locale.ROOT)));
    }
}
