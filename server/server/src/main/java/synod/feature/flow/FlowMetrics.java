package synod.feature.flow;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsText;
import synod.service.flow.AdmissionStats;
import synod.service.flow.LimitNames;
import synod.service.flow.load.LoadSignal;

/** Writes the metrics of flow control. */
public final class FlowMetrics {
    /** The maximum number of limits with their own samples. The others are added up, with those whose names are hidden. */
    private static final int MAX_LIMITS = 100;

    private static final String OTHER = "(other)";

    private FlowMetrics() {}

    public static void write(MetricsText text, AdmissionStats stats, LimitNames names) {
        text.begin(MetricNames.of("synod_overload_step"));
        text.sample("", stats.step().number());
        text.begin(MetricNames.of("synod_load"));
        for (LoadSignal signal : LoadSignal.values()) {
            text.sample("", stats.load(signal), "signal", signal.name().toLowerCase(Locale.ROOT));
        }
        one(text, "synod_requests_waiting", stats.waitingRequests());
        one(text, "synod_sessions_waiting", stats.waitingSessions());
        one(text, "synod_requests_delayed_total", stats.delayed());
        one(text, "synod_requests_rejected_total", stats.refused());
        one(text, "synod_waiting_closed_total", stats.closed());
        one(text, "synod_write_window", stats.writeLimit());
        perLimit(text, "synod_limit_requests_total", stats.limits(), names, AdmissionStats.Usage::asked);
        perLimit(text, "synod_limit_exceeded_total", stats.limits(), names, AdmissionStats.Usage::exceeded);
    }

    private static void one(MetricsText text, String name, long value) {
        text.begin(MetricNames.of(name));
        text.sample("", value);
    }

    private static void perLimit(
            MetricsText text,
            String name,
            List<AdmissionStats.Usage> limits,
            LimitNames names,
            ToLongFunction<AdmissionStats.Usage> value) {
        // One user can log in with several passwords, and then has several budgets with one label.
        Map<String, Long> samples = new LinkedHashMap<>();
        long others = 0;
        for (AdmissionStats.Usage limit : limits) {
            String label = names.shown(limit.name());
            if (label != null && (samples.size() < MAX_LIMITS || samples.containsKey(label))) {
                samples.merge(label, value.applyAsLong(limit), Long::sum);
            } else {
                others += value.applyAsLong(limit);
            }
        }
        samples.put(OTHER, others);
        text.begin(MetricNames.of(name));
        samples.forEach((label, sum) -> text.sample("", sum.longValue(), "limit", label));
    }
}
