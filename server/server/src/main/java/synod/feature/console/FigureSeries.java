package synod.feature.console;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.server.api.JsonObject;
import synod.server.metrics.Histogram;

/** Rates and latencies of the last 15 minutes, from counters that only grow. For the event loop only. */
final class FigureSeries {
    /** A point covers this many readings, which come once a second. */
    private static final int READINGS = 5;

    private static final int POINTS = 15 * 60 / READINGS;

    /**
     * The counters at one moment.
     *
     * @param nanos monotonic nanoseconds
     * @param requests the {@link Histogram#counts} of each kind of request
     * @param fsyncs the {@link Histogram#counts} of the journal
     */
    @SuppressWarnings("ArrayRecordComponent") // Readings are never compared or changed.
    record Reading(long nanos, Map<String, long[]> requests, long errors, long refused, long[] fsyncs) {}

    private final ArrayDeque<Reading> readings = new ArrayDeque<>();
    private final ArrayDeque<Map<String, @Nullable Object>> points = new ArrayDeque<>();
    private long count;

    /**
     * Adds a reading, and returns the point of the last five seconds.
     *
     * @param gauges further fields of the point
     */
    JsonObject add(long wallMillis, Reading now, JsonObject gauges) {
        readings.addLast(now);
        Reading before = readings.size() > READINGS ? readings.removeFirst() : readings.getFirst();
        // After a pause, the missed readings follow each other at once.
        double seconds = Math.max(1, (now.nanos - before.nanos) / 1e9);
        JsonObject point = JsonObject.of("timeMillis", wallMillis);
        long[] fsyncs = difference(now.fsyncs, before.fsyncs);
        long[] all = new long[fsyncs.length];
        now.requests.forEach((kind, counts) -> {
            long[] added = difference(counts, before.requests.getOrDefault(kind, counts));
            Arrays.setAll(all, bucket -> all[bucket] + added[bucket]);
            put(point, kind + "Ops", kind + "P", added, seconds);
        });
        put(point, "ops", "p", all, seconds);
        put(point, "fsyncs", "fsyncP", fsyncs, seconds);
        point.with("errors", JsonObject.rounded((now.errors - before.errors) / seconds));
        // This counter starts again when the server reloads its data.
        point.with("refused", JsonObject.rounded(Math.max(0, now.refused - before.refused) / seconds));
        point.get().putAll(gauges.get());
        if (count++ % READINGS == 0) {
            points.addLast(point.get());
            if (points.size() > POINTS) {
                points.removeFirst();
            }
        }
        return point;
    }

    private static long[] difference(long[] now, long[] before) {
        long[] difference = new long[now.length];
        Arrays.setAll(difference, bucket -> now[bucket] - before[bucket]);
        return difference;
    }

    private static void put(JsonObject point, String rate, String quantile, long[] counts, double seconds) {
        long sum = Arrays.stream(counts).sum();
        point.with(rate, JsonObject.rounded(sum / seconds));
        for (int percent : new int[] {50, 99}) {
            double millis = Histogram.quantile(counts, percent / 100.0) / 1e6;
            // All points share their names.
            point.with(
                    (quantile + percent + "Millis").intern(),
                    sum == 0 ? null : Double.valueOf(JsonObject.rounded(millis)));
        }
    }

    /** Returns the points after a time, with one list for each field. */
    Supplier<Map<String, List<@Nullable Object>>> since(long wallMillis) {
        List<Map<String, @Nullable Object>> copy = List.copyOf(points);
        return () -> {
            Map<String, List<@Nullable Object>> columns = new LinkedHashMap<>();
            for (Map<String, @Nullable Object> point : copy) {
                boolean isNew = point.get("timeMillis") instanceof Long time && time > wallMillis;
                point.forEach((name, value) -> {
                    List<@Nullable Object> column = columns.computeIfAbsent(name, key -> new ArrayList<>());
                    if (isNew) {
                        column.add(value);
                    }
                });
            }
            return columns;
        };
    }
}
