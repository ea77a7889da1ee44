package synod.feature.mirror;

import java.util.List;
import java.util.function.ToDoubleFunction;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.mirror.tasks.ShippingStatus;

/** Writes the metrics of log shipping. */
final class MirrorMetrics {
    private static final Metric CHANGE_LOG_BYTES =
            Metric.of("synod_change_log_bytes", "Length of the change log; 0 without mirrors and readers of changes");
    private static final Metric CHANGE_LOG_LINKS = Metric.of(
            "synod_change_log_links", "Servers of mirrors and readers of changes that are connected to this server");
    private static final Metric SEMI_SYNC_DEGRADED = Metric.of(
            "synod_semi_sync_degraded",
            "1 while answers do not wait for a semi-synchronous mirror, because it is late");
    private static final Metric SOURCE_FENCES =
            Metric.of("synod_source_fences", "Pauses and fences that keep this ensemble from taking writes");
    private static final Metric MIRROR_LAG_SECONDS = Metric.of(
            "synod_mirror_lag_seconds",
            "Age of the oldest change that a mirror has not applied, without the wanted delay");
    private static final Metric MIRROR_LAG_ENTRIES =
            Metric.of("synod_mirror_lag_entries", "Known changes of the source that a mirror has not applied");
    private static final Metric MIRROR_RELAY_BYTES =
            Metric.of("synod_mirror_relay_bytes", "Length of the relay log of a mirror");
    private static final Metric MIRROR_FAILED =
            Metric.of("synod_mirror_failed", "1 if a mirror has stopped after a failure, or if its source refuses it");

    static final List<Metric> ALL = List.of(
            CHANGE_LOG_BYTES,
            CHANGE_LOG_LINKS,
            SEMI_SYNC_DEGRADED,
            SOURCE_FENCES,
            MIRROR_LAG_SECONDS,
            MIRROR_LAG_ENTRIES,
            MIRROR_RELAY_BYTES,
            MIRROR_FAILED);

    private MirrorMetrics() {}

    static void write(MetricsSink text, ShippingStatus status) {
        text.one(CHANGE_LOG_BYTES, status.changeLogBytes());
        text.one(CHANGE_LOG_LINKS, status.links());
        text.one(SEMI_SYNC_DEGRADED, status.acknowledgement() == ShippingStatus.Acknowledgement.DEGRADED ? 1 : 0);
        text.one(SOURCE_FENCES, status.fences().size());
        List<MirrorStatus> following = following(status);
        each(text, MIRROR_LAG_SECONDS, following, mirror -> mirror.lag().millis() / 1e3);
        each(
                text,
                MIRROR_LAG_ENTRIES,
                following,
                mirror -> mirror.lag().entriesToReceive() + mirror.lag().entriesToApply());
        each(text, MIRROR_RELAY_BYTES, following, mirror -> mirror.io().relayBytes());
        each(
                text,
                MIRROR_FAILED,
                following,
                mirror -> mirror.apply().state() == MirrorStatus.ApplyState.FAILED
                                || mirror.io().state() == MirrorStatus.IoState.REFUSED
                        ? 1
                        : 0);
    }

    private static void each(
            MetricsSink text, Metric metric, List<MirrorStatus> mirrors, ToDoubleFunction<MirrorStatus> value) {
        text.begin(metric);
        mirrors.forEach(mirror -> text.sample(
                "", value.applyAsDouble(mirror), "mirror", mirror.config().name()));
    }

    /** Returns the mirrors with a lag. A server in standby does not know the lag. The leader reports it. */
    static List<MirrorStatus> following(ShippingStatus status) {
        return status.mirrors().stream()
                .filter(mirror -> !mirror.phase().isWritable() && mirror.io().state() != MirrorStatus.IoState.STANDBY)
                .toList();
    }
}
