package synod.server.gateway.stats;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import synod.server.gateway.stats.RequestClass.Group;
import synod.server.metrics.Histogram;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsSink;
import synod.server.metrics.Summary;

/**
 * Number and duration of answered requests since the start. The event loop adds requests without allocating; any thread
 * can read.
 */
public final class RequestTimes {
    private static final double MILLISECOND = 1e6;

    /** Answered requests of one kind. */
    private static final class OfKind {
        final Histogram times = new Histogram();
        final AtomicLong failed = new AtomicLong();
    }

    private final Map<Group, OfKind> kinds = new EnumMap<>(Group.class);
    private final Map<RequestClass, AtomicLong> operations = new EnumMap<>(RequestClass.class);
    private final Summary reads = new Summary();
    private final Summary updates = new Summary();
    private final Summary tokenDeficits = new Summary();

    public RequestTimes() {
        for (RequestClass kind : RequestClass.values()) {
            if (kind.hasCounter()) {
                operations.put(kind, new AtomicLong());
            }
        }
        for (Group kind : Group.values()) {
            kinds.put(kind, new OfKind());
        }
    }

    /**
     * Adds an answered request.
     *
     * @param isOk false if the reply has an error code
     */
    public void add(RequestClass kind, long nanos, boolean isOk) {
        OfKind same = kinds.get(kind.group);
        if (same != null) {
            same.times.add(nanos);
            if (!isOk) {
                same.failed.setRelease(same.failed.getPlain() + 1);
            }
        }
        (kind.isUpdate() ? updates : reads).add(nanos);
        AtomicLong count = operations.get(kind);
        // ZooKeeper counts a failed read, but no failed write.
        if (count != null && (isOk || !kind.isUpdate())) {
            count.setRelease(count.getPlain() + 1);
        }
    }

    /** Returns ZooKeeper's counters {@code op_count_*} by their names. */
    public Map<String, Long> operationCounts() {
        Map<String, Long> counts = new LinkedHashMap<>();
        operations.forEach((kind, count) -> counts.put("op_count_" + name(kind), count.getAcquire()));
        counts.put(
                "op_count_total",
                counts.values().stream().mapToLong(Long::longValue).sum());
        return counts;
    }

    /** Adds the number of tokens that the connection throttle lacks at a request for a session. */
    public void addTokenDeficit(int tokens) {
        tokenDeficits.add(tokens);
    }

    /**
     * Writes the metrics of requests.
     *
     * @param now monotonic nanoseconds
     */
    public void write(MetricsSink text, long now) {
        text.begin(MetricNames.of("connection_token_deficit"));
        tokenDeficits.write(text, 1, now, Summary.BASIC);
        text.begin(MetricNames.of("readlatency"));
        reads.write(text, MILLISECOND, now, Summary.ADVANCED);
        text.begin(MetricNames.of("updatelatency"));
        updates.write(text, MILLISECOND, now, Summary.ADVANCED);
        text.begin(MetricNames.of("synod_requests_total"));
        kinds.forEach((kind, same) -> {
            // Read the failures first, so that the difference is never negative.
            long errors = same.failed.getAcquire();
            text.sample("", same.times.count() - errors, "op", name(kind), "result", "ok");
            text.sample("", errors, "op", name(kind), "result", "error");
        });
        text.begin(MetricNames.of("synod_request_seconds"));
        kinds.forEach((kind, same) -> same.times.write(text, "op", name(kind)));
    }

    /** Returns the {@link Histogram#counts} of each kind of request, without pings. */
    public Map<String, long[]> counts() {
        Map<String, long[]> counts = new LinkedHashMap<>();
        kinds.forEach((kind, same) -> counts.put(name(kind), same.times.counts()));
        counts.remove(name(Group.PING));
        return counts;
    }

    /** Returns the number of replies with an error code. */
    public long failures() {
        return kinds.values().stream()
                .mapToLong(same -> same.failed.getAcquire())
                .sum();
    }

    private static String name(Enum<?> kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }
}
