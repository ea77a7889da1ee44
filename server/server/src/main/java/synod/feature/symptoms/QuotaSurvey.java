package synod.feature.symptoms;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import synod.feature.Symptom;
import synod.kernel.Bytes;
import synod.server.api.ApiCaller;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;
import synod.service.zookeeper.tree.Quota;
import synod.service.zookeeper.tree.QuotaUsage;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Paths;

/** The usage and the limits of the fullest quotas, as metrics and as a symptom. For the event loop only, except {@link #write}. */
final class QuotaSurvey {
    /** The number of quotas with samples, and of those that one step reads. */
    static final int MAX_QUOTAS = 256;

    /** The number of quotas in a symptom. */
    private static final int NAMED = 5;

    /** Clients choose the paths, so a long one would lengthen every scrape. */
    private static final int MAX_PATH_BYTES = 256;

    /** The share of a hard limit from which the alert fires. A soft limit is a threshold itself. */
    private static final double NEAR = 0.8;

    private static final Metric USAGE = Metric.of(
            "synod_quota_usage",
            "Znodes or bytes in a subtree with a quota, for the " + MAX_QUOTAS + " fullest quotas");
    private static final Metric SOFT = Metric.of("synod_quota_soft_limit", "Soft limit of a quota, in znodes or bytes");
    private static final Metric HARD = Metric.of("synod_quota_hard_limit", "Hard limit of a quota, in znodes or bytes");

    private static final Comparator<Entry> FULLEST_FIRST =
            Comparator.comparingDouble(Entry::fullness).reversed();

    static final List<Metric> ALL = List.of(USAGE, SOFT, HARD);

    /** @param isPublic true if a client without a login can list the path below {@code /zookeeper/quota} */
    private record Entry(QuotaUsage quota, boolean isPublic) {
        boolean isNamed(boolean showsNames) {
            return (isPublic || showsNames) && quota.path().length() <= MAX_PATH_BYTES;
        }

        /** Returns more than 1 if the alert fires. */
        double fullness() {
            Quota usage = quota.usage();
            Quota limits = quota.limits();
            return Math.max(
                    Math.max(share(usage.count(), limits.count()), share(usage.bytes(), limits.bytes())),
                    Math.max(share(usage.count(), limits.hardCount()), share(usage.bytes(), limits.hardBytes()))
                            / NEAR);
        }

        private static double share(long usage, long limit) {
            return limit < 0 || usage <= 0 ? 0 : (double) usage / limit;
        }
    }

    private final ApiCaller anonymous;

    /** The fullest quotas up to {@link #cursor}, in the present pass over all quotas. */
    private final List<Entry> fullest = new ArrayList<>();

    private Bytes cursor = Bytes.EMPTY;
    private volatile List<Entry> published = List.of();

    QuotaSurvey(ApiCaller anonymous) {
        this.anonymous = anonymous;
    }

    /** Reads the next quotas, and publishes the result after the last one. Any client may create quotas, so a step has a limit. */
    void step(Tree tree) {
        QuotaUsage next = tree.quotaAfter(cursor);
        for (int read = 0; next != null && read < MAX_QUOTAS; read++) {
            cursor = next.path();
            fullest.add(new Entry(next, isPublic(tree, cursor)));
            next = tree.quotaAfter(cursor);
        }
        if (fullest.size() > MAX_QUOTAS) {
            fullest.sort(FULLEST_FIRST);
            fullest.subList(MAX_QUOTAS, fullest.size()).clear();
        }
        if (next == null) {
            published = List.copyOf(fullest);
            fullest.clear();
            cursor = Bytes.EMPTY;
        }
    }

    private boolean isPublic(Tree tree, Bytes path) {
        return anonymous.firstHidden(tree, Paths.QUOTA, Paths.of(Paths.text(Paths.QUOTA) + Paths.text(path))) == null;
    }

    /** Returns the quotas for which the alert fires, the fullest first. */
    List<Symptom> symptoms(ApiCaller caller) {
        List<Entry> full = published.stream()
                .filter(entry -> entry.fullness() > 1)
                .sorted(FULLEST_FIRST)
                .toList();
        if (full.isEmpty()) {
            return List.of();
        }
        boolean showsNames = caller.role() != null || caller.isSuper();
        String text = full.stream()
                .limit(NAMED)
                .map(entry -> sentence(entry.quota, entry.isNamed(showsNames) && (showsNames || caller.isAdmitted())))
                .collect(Collectors.joining(" "));
        return List.of(new Symptom(
                Symptom.Kind.QUOTA_NEAR_LIMIT,
                text + (full.size() > NAMED ? " Further quotas are full, or nearly so." : ""),
                "Delete znodes there, or raise the limit. synod quota lists all quotas."));
    }

    private static String sentence(QuotaUsage quota, boolean isNamed) {
        Quota limits = quota.limits();
        return (isNamed ? Paths.text(quota.path()) : "A hidden subtree") + " has "
                + amount(quota.usage().count(), "znodes", limits.count(), limits.hardCount()) + " and "
                + amount(quota.usage().bytes(), "bytes", limits.bytes(), limits.hardBytes()) + ".";
    }

    private static String amount(long usage, String unit, long soft, long hard) {
        StringJoiner limits = new StringJoiner(", ", " (", ")").setEmptyValue("");
        if (soft >= 0) {
            limits.add("soft limit " + soft);
        }
        if (hard >= 0) {
            limits.add("hard limit " + hard);
        }
        return usage + " " + unit + limits;
    }

    /** Writes the metrics; none without quotas. */
    void write(MetricsSink sink) {
        List<Entry> entries = published;
        write(sink, USAGE, entries, QuotaUsage::usage, Quota::count, Quota::bytes);
        write(sink, SOFT, entries, QuotaUsage::limits, Quota::count, Quota::bytes);
        write(sink, HARD, entries, QuotaUsage::limits, Quota::hardCount, Quota::hardBytes);
    }

    private static void write(
            MetricsSink sink,
            Metric metric,
            List<Entry> entries,
            Function<QuotaUsage, Quota> part,
            ToLongFunction<Quota> znodes,
            ToLongFunction<Quota> bytes) {
        if (entries.isEmpty()) {
            return;
        }
        sink.begin(metric);
        int hidden = 0;
        for (Entry entry : entries) {
            // A sum of the hidden quotas would hide a full one, so each keeps its own samples.
            String label =
                    entry.isNamed(sink.showsNames()) ? Paths.text(entry.quota.path()) : "(hidden " + ++hidden + ")";
            sample(sink, znodes.applyAsLong(part.apply(entry.quota)), label, "znodes");
            sample(sink, bytes.applyAsLong(part.apply(entry.quota)), label, "bytes");
        }
    }

    private static void sample(MetricsSink sink, long value, String path, String resource) {
        if (value >= 0) {
            sink.sample("", value, "path", path, "resource", resource);
        }
    }
}
