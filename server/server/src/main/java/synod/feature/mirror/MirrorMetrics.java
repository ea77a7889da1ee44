package synod.feature.mirror;

import java.util.List;
import java.util.function.ToDoubleFunction;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsText;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.mirror.tasks.ShippingStatus;

/** Writes the metrics of log shipping. */
final class MirrorMetrics {
    private MirrorMetrics() {}

    static void write(MetricsText text, ShippingStatus status) {
        one(text, "synod_change_log_bytes", status.changeLogBytes());
        one(text, "synod_change_log_links", status.links());
        one(
                text,
                "synod_semi_sync_degraded",
                status.acknowledgement() == ShippingStatus.Acknowledgement.DEGRADED ? 1 : 0);
        one(text, "synod_source_fences", status.fences().size());
        List<MirrorStatus> following = following(status);
        each(text, "synod_mirror_lag_seconds", following, mirror -> mirror.lag().millis() / 1e3);
        each(
                text,
                "synod_mirror_lag_entries",
                following,
                mirror -> mirror.lag().entriesToReceive() + mirror.lag().entriesToApply());
        each(text, "synod_mirror_relay_bytes", following, mirror -> mirror.io().relayBytes());
        each(
                text,
                "synod_mirror_failed",
                following,
                mirror -> mirror.apply().state() == MirrorStatus.ApplyState.FAILED
                                || mirror.io().state() == MirrorStatus.IoState.REFUSED
                        ? 1
                        : 0);
    }

    private static void one(MetricsText text, String name, long value) {
        text.begin(MetricNames.of(name));
        text.sample("", value);
    }

    private static void each(
            MetricsText text, String name, List<MirrorStatus> mirrors, ToDoubleFunction<MirrorStatus> value) {
        text.begin(MetricNames.of(name));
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
