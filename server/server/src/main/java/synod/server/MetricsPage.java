package synod.server;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.feature.audit.AuditLog;
import synod.feature.flow.FlowMetrics;
import synod.feature.mirror.MirrorHost;
import synod.kernel.NodeId;
import synod.replica.Status;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.server.data.Upkeep;
import synod.server.gateway.stats.RequestTimes;
import synod.server.http.AdminPage;
import synod.server.loop.NodeView;
import synod.server.loop.notes.PeerProgress;
import synod.server.metrics.JvmMetrics;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsText;
import synod.server.metrics.PauseMeter;
import synod.server.net.ConnectionBudget;
import synod.server.state.PublishedState;
import synod.server.state.Release;
import synod.service.flow.LimitNames;

/**
 * Page {@code /metrics}. It reads the published state of the server and counters that every thread can read, so a
 * scrape does not use the event loop. For the thread of the HTTP server.
 */
final class MetricsPage {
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

    private final NodeView node;
    private final Supplier<PublishedState> state;
    private final RequestTimes requests;
    private final Upkeep upkeep;
    private final MirrorHost mirrors;
    private final TlsContexts tls;
    private final PauseMeter pauses;
    private final ConnectionBudget connections;
    private final @Nullable AuditLog audit;
    private final boolean withJvm;
    private final JvmMetrics jvm = new JvmMetrics();
    private final Release release = Release.current();

    MetricsPage(
            NodeView node,
            Supplier<PublishedState> state,
            RequestTimes requests,
            Upkeep upkeep,
            MirrorHost mirrors,
            TlsContexts tls,
            PauseMeter pauses,
            ConnectionBudget connections,
            @Nullable AuditLog audit,
            boolean withJvm) {
        this.audit = audit;
        this.node = node;
        this.state = state;
        this.requests = requests;
        this.upkeep = upkeep;
        this.mirrors = mirrors;
        this.tls = tls;
        this.pauses = pauses;
        this.connections = connections;
        this.withJvm = withJvm;
    }

    /**
     * Writes the page.
     *
     * @param accept the HTTP header of this name; null without it
     * @param hasToken false to leave out the labels that name users and protected znodes
     */
    AdminPage.Text write(@Nullable String accept, boolean hasToken) {
        MetricsText.Format format = MetricsText.Format.preferred(accept);
        MetricsText text = new MetricsText(format);
        long now = System.nanoTime();
        PublishedState latest = state.get();
        ofFigures(text, latest.figures());
        Status status = latest.status();
        if (status != null) {
            ofStatus(text, latest, status);
        }
        if (latest.admission() != null) {
            FlowMetrics.write(text, latest.admission(), hasToken ? LimitNames.ALL : latest.publicLimits());
        }
        requests.write(text, now);
        node.stats().write(text, now);
        node.journalTimes().write(text, now);
        upkeep.write(text);
        mirrors.write(text);
        tls.write(text);
        connections.write(text);
        if (audit != null) {
            one(text, "synod_audit_dropped_total", audit.dropped());
        }
        pauses.write(text, now);
        jvm.writeFiles(text, now);
        if (withJvm) {
            jvm.write(text, now);
        }
        return new AdminPage.Text(200, format.contentType(), text.end());
    }

    private static void ofFigures(MetricsText text, Map<String, Object> figures) {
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

    private static void sample(MetricsText text, Number value, String... labels) {
        if (value instanceof Integer || value instanceof Long) {
            text.sample("", value.longValue(), labels);
        } else {
            text.sample("", value.doubleValue(), labels);
        }
    }

    private void ofStatus(MetricsText text, PublishedState latest, Status status) {
        text.begin(MetricNames.of("synod_info"));
        text.sample(
                "",
                1,
                "version",
                release.version(),
                "java",
                Runtime.version().toString(),
                "ensemble",
                Long.toHexString(status.ensembleId()),
                "member",
                Integer.toString(node.self().value()));
        text.begin(MetricNames.of("synod_role"));
        for (Status.Role role : Status.Role.values()) {
            text.sample("", role == status.role() ? 1 : 0, "role", role.name().toLowerCase(Locale.ROOT));
        }
        one(text, "synod_ready", status.serving() ? 1 : 0);
        one(text, "synod_voting", status.voting() ? 1 : 0);
        latest.members().write(text);
        if (latest.snapshotMillis() > 0) {
            text.begin(MetricNames.of("synod_snapshot_age_seconds"));
            text.sample("", Math.max(0, System.currentTimeMillis() - latest.snapshotMillis()) / 1e3);
        }
        ServerList servers = latest.servers();
        if (servers.servers().size() < 2) {
            return;
        }
        text.begin(MetricNames.of("synod_peer_linked"));
        for (ServerLine server : servers.servers()) {
            NodeId id = server.id();
            if (!id.equals(node.self())) {
                text.sample("", latest.linked().contains(id) ? 1 : 0, "peer", Integer.toString(id.value()));
            }
        }
        ofLags(text, latest.lags());
        // With groups of voters, the number depends on which of them fail.
        if (status.role() == Status.Role.LEADER && servers.groups().isEmpty()) {
            int running = status.voters() - latest.silentVoters().size();
            one(text, "synod_failures_tolerated", Math.max(0, running - (status.voters() / 2 + 1)));
        }
    }

    private static void ofLags(MetricsText text, List<PeerProgress.Lag> lags) {
        text.begin(MetricNames.of("synod_peer_behind_slots"));
        lags.forEach(lag ->
                text.sample("", lag.slots(), "peer", Integer.toString(lag.peer().value())));
        text.begin(MetricNames.of("synod_peer_behind_seconds"));
        lags.forEach(lag -> text.sample(
                "", lag.nanos() / 1e9, "peer", Integer.toString(lag.peer().value())));
    }

    private static void one(MetricsText text, String name, long value) {
        text.begin(MetricNames.of(name));
        text.sample("", value);
    }
}
