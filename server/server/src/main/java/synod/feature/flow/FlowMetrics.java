package synod.feature.flow;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;
import synod.service.flow.AdmissionStats;
import synod.service.flow.LimitNames;
import synod.service.flow.load.LoadSignal;

/** Writes the metrics of flow control. */
final class FlowMetrics {
    private static final Metric OVERLOAD_STEP =
            Metric.of("synod_overload_step", "Overload step of the server; 0 is normal");
    private static final Metric LOAD = Metric.of("synod_load", "Measures of the load; 1 is the limit of the server");
    private static final Metric REQUESTS_WAITING =
            Metric.of("synod_requests_waiting", "Requests that wait because the server is busy or a limit is reached");
    private static final Metric SESSIONS_WAITING =
            Metric.of("synod_sessions_waiting", "Clients that wait for a session because many connect at once");
    private static final Metric REQUESTS_DELAYED =
            Metric.of("synod_requests_delayed_total", "Requests that had to wait for a later turn of the event loop");
    private static final Metric REQUESTS_REJECTED = Metric.of(
            "synod_requests_rejected_total", "Requests refused because the server is busy or a limit is reached");
    private static final Metric WAITING_CLOSED =
            Metric.of("synod_waiting_closed_total", "Connections closed because their requests waited too long");
    private static final Metric WRITE_WINDOW =
            Metric.of("synod_write_window", "Maximum number of writes of this server in the log");
    private static final Metric LIMIT_REQUESTS =
            Metric.of("synod_limit_requests_total", "Requests to which a limit applies");
    private static final Metric LIMIT_EXCEEDED = Metric.of("synod_limit_exceeded_total", "Requests above a limit");

    static final List<Metric> ALL = List.of(
            OVERLOAD_STEP,
            LOAD,
            REQUESTS_WAITING,
            SESSIONS_WAITING,
            REQUESTS_DELAYED,
            REQUESTS_REJECTED,
            WAITING_CLOSED,
            WRITE_WINDOW,
            LIMIT_REQUESTS,
            LIMIT_EXCEEDED);

    /** The maximum number of limits with their own samples. The others are added up, with those whose names are hidden. */
    private static final int MAX_LIMITS = 100;

    private static final String OTHER = "(other)";

    private FlowMetrics() {}

    static void write(MetricsSink text, AdmissionStats stats, LimitNames names) {
        text.begin(OVERLOAD_STEP);
        text.sample("", stats.step().number());
        text.begin(LOAD);
        for (LoadSignal signal : LoadSignal.values()) {
            text.sample("", stats.load(signal), "signal", signal.name().toLowerCase(Locale.ROOT));
        }
        text.one(REQUESTS_WAITING, stats.waitingRequests());
        text.one(SESSIONS_WAITING, stats.waitingSessions());
        text.one(REQUESTS_DELAYED, stats.delayed());
        text.one(REQUESTS_REJECTED, stats.refused());
        text.one(WAITING_CLOSED, stats.closed());
        text.one(WRITE_WINDOW, stats.writeLimit());
        perLimit(text, LIMIT_REQUESTS, stats.limits(), names, AdmissionStats.Usage::asked);
        perLimit(text, LIMIT_EXCEEDED, stats.limits(), names, AdmissionStats.Usage::exceeded);
    }

    private static void perLimit(
            MetricsSink text,
            Metric metric,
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
        text.begin(metric);
        samples.forEach((label, sum) -> text.sample("", sum.longValue(), "limit", label));
    }
}
