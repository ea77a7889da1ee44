package synod.server;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.replica.Status;
import synod.server.config.ReleaseDefaults;
import synod.server.http.AdminPage;
import synod.server.metrics.JvmMetrics;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsSink;
import synod.server.metrics.MetricsText;
import synod.server.metrics.NewerNames;
import synod.server.metrics.PauseMeter;
import synod.server.state.PublishedState;
import synod.server.state.Release;

/**
 * Page {@code /metrics}: the metrics of the server itself and those of each feature. It reads the published state and counters that
 * every thread can read, so a scrape does not use the event loop. For the thread of the HTTP server.
 */
final class MetricsPage {
    private final FeatureContext server;
    private final List<OpenFeature> features;
    private final TlsContexts tls;
    private final PauseMeter pauses;
    private final boolean withJvm;
    private final JvmMetrics jvm = new JvmMetrics();
    private final Release release = Release.current();

    MetricsPage(
            FeatureContext server, List<OpenFeature> features, TlsContexts tls, PauseMeter pauses, boolean withJvm) {
        this.server = server;
        this.features = features;
        this.tls = tls;
        this.pauses = pauses;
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
        MetricsText text = new MetricsText(format, hasToken);
        if (ReleaseDefaults.areNew(server.configuration())) {
            NewerNames both = new NewerNames(text);
            writeAll(both);
            both.end();
        } else {
            writeAll(text);
        }
        return new AdminPage.Text(200, format.contentType(), text.end());
    }

    private void writeAll(MetricsSink text) {
        long now = System.nanoTime();
        ofServer(text, now);
        pauses.write(text, now);
        jvm.writeFiles(text, now);
        if (withJvm) {
            jvm.write(text, now);
        }
    }

    /** Writes the metrics that alerts need. It leaves out those whose reading stops the threads. */
    void sample(MetricsSink sink) {
        long now = System.nanoTime();
        ofServer(sink, now);
        jvm.writeFiles(sink, now);
        jvm.writeMemory(sink);
    }

    private void ofServer(MetricsSink text, long now) {
        PublishedState latest = server.state().latest();
        Status status = latest.status();
        if (status != null) {
            ofStatus(text, latest, status);
        }
        features.forEach(feature -> feature.metrics(text));
        server.node().stats().write(text, now);
        server.node().journalTimes().write(text, now);
        server.upkeep().write(text);
        server.connections().write(text);
        tls.write(text);
    }

    private void ofStatus(MetricsSink text, PublishedState latest, Status status) {
        text.begin(MetricNames.of("synod_info"));
        text.sample(
                "",
                1,
                "version",
                release.version(),
                "commit",
                release.commit(),
                "java",
                Runtime.version().toString(),
                "ensemble",
                Long.toHexString(status.ensembleId()),
                "member",
                Integer.toString(server.node().self().value()));
        text.begin(MetricNames.of("synod_role"));
        for (Status.Role role : Status.Role.values()) {
            text.sample("", role == status.role() ? 1 : 0, "role", role.name().toLowerCase(Locale.ROOT));
        }
        text.one(
                MetricNames.of("synod_ready"),
                status.serving() && !latest.health().areWritesStopped() ? 1 : 0);
        text.one(
                MetricNames.of("synod_voting"),
                status.voting() && latest.health().canWrite() ? 1 : 0);
        if (latest.snapshotMillis() > 0) {
            text.begin(MetricNames.of("synod_snapshot_age_seconds"));
            text.sample("", Math.max(0, System.currentTimeMillis() - latest.snapshotMillis()) / 1e3);
        }
    }
}
