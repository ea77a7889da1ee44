package synod.server.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Passes a scrape on, and repeats the metrics that the Prometheus provider of ZooKeeper 3.10 has renamed. */
public final class NewerNames implements MetricsSink {
    private static final Map<String, String> OF_JAVA = Map.of(
            "jvm_memory_bytes_used", "jvm_memory_used_bytes",
            "jvm_memory_bytes_committed", "jvm_memory_committed_bytes",
            "jvm_memory_bytes_max", "jvm_memory_max_bytes",
            "jvm_memory_pool_bytes_used", "jvm_memory_pool_used_bytes",
            "jvm_memory_pool_bytes_max", "jvm_memory_pool_max_bytes",
            "jvm_classes_loaded", "jvm_classes_currently_loaded");

    private final MetricsSink sink;

    /** The repetitions wait, because the samples of two metrics must not be mixed. */
    private final List<Runnable> repetitions = new ArrayList<>();

    private boolean isRenamed;

    public NewerNames(MetricsSink sink) {
        this.sink = sink;
    }

    @Override
    public void begin(Metric metric) {
        boolean isCounter = metric.type() == Metric.Type.ZOOKEEPER_COUNTER;
        // Prometheus's Python parser appends _total to a counter, and would then have the newer name twice.
        sink.begin(isCounter ? new Metric(metric.name(), Metric.Type.UNTYPED, metric.help()) : metric);
        String name = isCounter ? metric.name() + "_total" : OF_JAVA.get(metric.name());
        isRenamed = name != null;
        if (name != null) {
            // The type stays: in OpenMetrics, a true counter would also claim the name without the suffix.
            Metric renamed = new Metric(name, metric.type(), metric.help());
            repetitions.add(() -> sink.begin(renamed));
        }
    }

    @Override
    public void sample(String suffix, double value, String... labels) {
        write(() -> sink.sample(suffix, value, labels));
    }

    @Override
    public void sample(String suffix, long value, String... labels) {
        write(() -> sink.sample(suffix, value, labels));
    }

    private void write(Runnable sample) {
        sample.run();
        if (isRenamed) {
            repetitions.add(sample);
        }
    }

    @Override
    public boolean showsNames() {
        return sink.showsNames();
    }

    /** Writes the metrics under their newer names. Call it once, after the last metric. */
    public void end() {
        repetitions.forEach(Runnable::run);
    }
}
