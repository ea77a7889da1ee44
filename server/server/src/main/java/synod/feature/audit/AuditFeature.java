package synod.feature.audit;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.server.config.KeyGroup;
import synod.server.data.Volume;
import synod.server.http.AdminCallers;
import synod.server.loop.LimitReason;
import synod.server.loop.NodeView;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;
import synod.service.zookeeper.WriteLimit;

/** The audit log: writes of clients, protected commands, failed logins, and the start and the stop of the server. */
public final class AuditFeature implements Feature {
    private static final Metric AUDIT_DROPPED =
            Metric.of("synod_audit_dropped_total", "Lines of the audit log that were lost");

    @Override
    public KeyGroup<?> keys() {
        return AuditKeys.GROUP;
    }

    @Override
    public List<Metric> metrics() {
        return List.of(AUDIT_DROPPED);
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        AuditSettings settings = context.configuration().find(AuditKeys.GROUP);
        if (settings == null) {
            return OpenFeature.OFF;
        }
        Path file = settings.file();
        NodeView node = context.node();
        AuditLogger logger = new AuditLogger(settings.format());
        LoggerFactory.getLogger("audit").info("writing the audit log to {}", file == null ? logger.place() : file);
        AuditLog log = new AuditLog(
                settings,
                context.configuration().memory(),
                file == null
                        ? logger
                        : new AuditFile(file, Volume.share(file, 8, AuditFile.MAX_TOTAL_BYTES) / AuditFile.FILES),
                isFull -> node.limitWrites(LimitReason.AUDIT, isFull ? WriteLimit.ALL : WriteLimit.NONE));
        context.host().auditTo(log::onNote);
        return new Open(log, node);
    }

    /** Compares the members with those that it has last seen. For the event loop only. */
    private static final class MemberWatch {
        /** Null until the server first serves clients, because it replays earlier changes before that. */
        private @Nullable List<String> known;

        void check(NodeView node, AuditLog log) {
            if (node.replica() == null || (known == null && !node.isServing())) {
                return;
            }
            List<String> present = node.servers().text().lines().toList();
            if (known != null && !known.equals(present)) {
                log.onMembers(known, present);
            }
            known = present;
        }
    }

    private record Open(AuditLog log, NodeView node) implements OpenFeature {
        @Override
        public void metrics(MetricsSink sink) {
            sink.one(AUDIT_DROPPED, log.dropped());
        }

        @Override
        public void onStarted() {
            log.onServer("serverStart", "success");
            MemberWatch members = new MemberWatch();
            node.follow(0, node::membersVersion, () -> members.check(node, log));
        }

        @Override
        public void onCommand(AdminCallers.Attempt attempt) {
            log.onCommand(attempt);
        }

        @Override
        public void close() {
            log.onServer("serverStop", "invoked");
            log.close();
        }
    }
}
