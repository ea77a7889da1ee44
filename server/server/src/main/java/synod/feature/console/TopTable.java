package synod.feature.console;

import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.api.JsonObject;
import synod.server.gateway.stats.SampleRing;
import synod.server.gateway.stats.TrafficSample;
import synod.service.zookeeper.access.ClientNames;
import synod.tree.Paths;

/** The samples of a period, summed by client, identity, path, watch or session. */
public final class TopTable {
    /** A true share is within this many standard deviations of its estimate in 95 % of the cases. */
    private static final double DEVIATIONS = 1.96;

    /** The sums of one name. */
    static final class Row {
        final Bytes name;
        private @Nullable Bytes address;
        private long ops;
        private long events;
        private long writes;
        private long bytes;

        /** The sum that counts for the share, and its variance. */
        private long counted;

        private double variance;

        private Row(Bytes name) {
            this.name = name;
        }

        /** @param amount the part of the sample that counts for the share */
        private void add(TrafficSample sample, long amount) {
            long weight = sample.weight();
            boolean isEvent = sample.kind() == TrafficSample.Kind.EVENT;
            ops += isEvent ? 0 : weight;
            events += isEvent ? weight : 0;
            writes += sample.kind() == TrafficSample.Kind.WRITE ? weight : 0;
            bytes += weight * sample.bytes();
            counted += weight * amount;
            variance += weight * (weight - 1.0) * amount * amount;
        }
    }

    private final String by;
    private final String order;
    private final int depth;
    private final double seconds;
    private final Map<Object, Row> rows = new HashMap<>();

    /** The samples of a connection share one object for its address, so most of them need no decoding. */
    private final IdentityHashMap<Bytes, Row> rowsOfConnections = new IdentityHashMap<>();

    private final Row total = new Row(Bytes.EMPTY);
    private int samples;
    private boolean isExact = true;

    /**
     * @param by clients, identities, paths, watches or sessions
     * @param order ops, bytes or writes: the figure that orders the rows, and that their shares divide
     * @param depth the number of segments after which paths are cut
     * @param now monotonic nanoseconds
     */
    public TopTable(SampleRing ring, String by, String order, int depth, long now) {
        this.by = by;
        this.order = order;
        this.depth = depth;
        this.seconds = ring.coveredNanos(now) / 1e9;
        ring.forEach(now, this::add);
    }

    boolean hasPaths() {
        return hasPaths(by);
    }

    static boolean hasPaths(String by) {
        return by.equals("paths") || by.equals("watches");
    }

    private void add(TrafficSample sample) {
        boolean isEvent = sample.kind() == TrafficSample.Kind.EVENT;
        boolean isWatches = by.equals("watches");
        if (isWatches && !isEvent && sample.kind() != TrafficSample.Kind.WATCH) {
            return;
        }
        Row row;
        if (by.equals("sessions")) {
            row = rows.computeIfAbsent(sample.session(), id -> new Row(Paths.of(JsonObject.hex(sample.session()))));
            row.address = sample.address();
        } else if (by.equals("identities")) {
            String name = sample.login() == null ? ClientNames.ADDRESS + Paths.text(sample.address()) : sample.login();
            row = rows.computeIfAbsent(name, _ -> new Row(Paths.of(name)));
        } else if (hasPaths()) {
            row = row(folded(sample.path()));
        } else {
            row = rowsOfConnections.computeIfAbsent(sample.address(), this::row);
        }
        samples++;
        isExact &= sample.weight() == 1;
        long amount = switch (order) {
            case "bytes" -> sample.bytes();
            case "writes" -> sample.kind() == TrafficSample.Kind.WRITE ? 1 : 0;
            default -> isWatches || !isEvent ? 1 : 0;
        };
        row.add(sample, amount);
        total.add(sample, amount);
    }

    private Row row(Bytes name) {
        // Unlike bytes, strings stay fast in a map if a client chooses paths with equal hashes.
        return rows.computeIfAbsent(Paths.text(name), text -> new Row(name));
    }

    private Bytes folded(Bytes path) {
        int segments = 0;
        for (int i = 1; i < path.length(); i++) {
            if (path.at(i) == '/' && ++segments == depth) {
                return path.slice(0, i);
            }
        }
        return path;
    }

    /** Returns all rows, with the highest share first. */
    List<Row> sorted() {
        return rows.values().stream()
                .sorted(Comparator.<Row>comparingLong(row -> row.counted)
                        .thenComparingLong(row -> row.ops)
                        .reversed())
                .toList();
    }

    /** Returns the first rows, without a check of permissions. */
    public List<JsonObject> first(int limit) {
        return sorted().stream().limit(limit).map(this::json).toList();
    }

    double share(Row row) {
        return total.counted == 0 ? 0 : (double) row.counted / total.counted;
    }

    JsonObject json(Row row) {
        double share = share(row);
        // The variance of a ratio of two estimates, to the first order.
        double variance = (1 - share) * (1 - share) * row.variance + share * share * (total.variance - row.variance);
        double error = total.counted == 0 ? 0 : DEVIATIONS * Math.sqrt(variance) / total.counted;
        JsonObject names = JsonObject.of("name", Paths.text(row.name))
                .with("address", row.address == null ? null : Paths.text(row.address));
        return withRates(names, row)
                .with("share", JsonObject.rounded(share))
                .with("shareError", JsonObject.rounded(error));
    }

    private JsonObject withRates(JsonObject object, Row row) {
        return object.with("ops", JsonObject.rounded(row.ops / seconds))
                .with("bytes", JsonObject.rounded(row.bytes / seconds))
                .with("writes", JsonObject.rounded(row.writes / seconds))
                .with("events", JsonObject.rounded(row.events / seconds));
    }

    /** Returns the fields of the answer without its rows. */
    JsonObject summary() {
        return JsonObject.of("by", by)
                .with("seconds", JsonObject.rounded(seconds))
                .with("samples", samples)
                .with("exact", isExact)
                .with("total", withRates(new JsonObject(), total));
    }
}
