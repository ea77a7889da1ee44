package synod.feature.mirror;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.Node;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorControl;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.state.Subscriber;
import synod.service.mirror.tasks.MirrorDiff;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.mirror.tasks.ShippingStatus;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Paths;

/** The JSON objects of the commands for mirrors. Times are in milliseconds. */
final class MirrorFields {
    private MirrorFields() {}

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static @Nullable String text(Position position) {
        return position.isNone() ? null : position.toString();
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private static List<String> paths(List<Bytes> paths) {
        return paths.stream().map(Paths::text).toList();
    }

    static Map<String, @Nullable Object> status(Node replica, boolean sourceSendsLockFiles) {
        ShippingStatus status = replica.mirrors().status();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("position", text(status.position()));
        fields.put("oldest", text(status.oldest()));
        fields.put("changeLogBytes", status.changeLogBytes());
        fields.put("links", status.links());
        fields.put("acknowledgement", word(status.acknowledgement()));
        fields.put("sessions", replica.sessions().size());
        fields.put("ephemerals", replica.tree().ephemeralCount());
        fields.put(
                "subscribers",
                status.subscribers().stream().map(MirrorFields::subscriber).toList());
        fields.put("fences", status.fences().stream().map(MirrorFields::fence).toList());
        fields.put("lockDelayMillis", status.lockDelayMillis());
        fields.put("sourceSendsLockFiles", sourceSendsLockFiles);
        fields.put(
                "mirrors", status.mirrors().stream().map(MirrorFields::mirror).toList());
        return fields;
    }

    private static Map<String, @Nullable Object> subscriber(Subscriber subscriber) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("id", subscriber.id());
        fields.put(
                "needsAfter",
                subscriber.neededZxid() == Long.MAX_VALUE
                        ? null
                        : ChangeEvents.hex(Math.max(0, subscriber.neededZxid())));
        fields.put("semiSync", subscriber.isSemiSync());
        return fields;
    }

    private static Map<String, @Nullable Object> fence(SourceFence fence) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("successor", fence.successor());
        fields.put("awaitedMirror", fence.awaitedMirror());
        fields.put("state", word(fence.state()));
        fields.put("paths", paths(fence.filter().includes()));
        fields.put("lastZxid", ChangeEvents.hex(fence.zxid()));
        return fields;
    }

    private static Map<String, @Nullable Object> mirror(MirrorStatus mirror) {
        Map<String, @Nullable Object> fields = settings(mirror.config());
        fields.put("phase", word(mirror.phase()));
        fields.put("cancellation", orNull(mirror.cancellation()));
        fields.put("server", orNull(mirror.io().server()));
        fields.put("io", word(mirror.io().state()));
        fields.put("apply", word(mirror.apply().state()));
        fields.put("sourcePosition", text(mirror.source().position()));
        fields.put("received", text(mirror.io().received()));
        fields.put("applied", text(mirror.apply().applied()));
        fields.put("appliedMillis", mirror.apply().appliedMillis());
        putLag(mirror, fields);
        fields.put("relayBytes", mirror.io().relayBytes());
        fields.put("copying", mirror.apply().isCopying());
        fields.put("copiedZnodes", mirror.apply().copiedZnodes());
        fields.put("sourceZnodes", mirror.source().znodes());
        fields.put(
                "lastHeartbeatMillis",
                mirror.source().silenceMillis() < 0 ? null : mirror.source().silenceMillis());
        fields.put("retries", mirror.io().retries());
        fields.put("lastIoError", orNull(mirror.io().lastError()));
        fields.put("lastIoErrorMillis", mirror.io().lastErrorMillis());
        fields.put("lastApplyError", orNull(mirror.apply().failure()));
        fields.put("lastApplyErrorMillis", mirror.apply().failureMillis());
        fields.put("branchedAt", text(mirror.io().branchedAt()));
        fields.put("equalAt", text(mirror.apply().compared()));
        MirrorControl control = mirror.control();
        fields.put("receives", control.receives());
        fields.put(
                "stopsBeforeZxid",
                control.beforeZxid() == MirrorControl.NEVER ? null : ChangeEvents.hex(control.beforeZxid()));
        fields.put("stopsBeforeMillis", control.beforeMillis() == MirrorControl.NEVER ? null : control.beforeMillis());
        fields.put(
                "chain",
                mirror.source().chain().stream()
                        .map(id -> HexFormat.of().toHexDigits(id.intValue()))
                        .toList());
        return fields;
    }

    private static Map<String, @Nullable Object> settings(MirrorConfig config) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("name", config.name());
        fields.put("source", config.sources());
        fields.put("zookeeper", config.isApache());
        fields.put("whole", config.filter().isWhole());
        fields.put("include", paths(config.filter().includes()));
        fields.put("exclude", paths(config.filter().excludes()));
        fields.put("under", Paths.text(config.under()));
        fields.put("serve", word(config.serve()));
        fields.put("semiSync", config.isSemiSync());
        fields.put("delayMillis", config.delayMillis());
        return fields;
    }

    private static void putLag(MirrorStatus mirror, Map<String, @Nullable Object> fields) {
        MirrorStatus.Lag lag = mirror.lag();
        long missing = lag.entriesToReceive() + lag.entriesToApply();
        long gain = mirror.apply().entriesPerSecond() - mirror.source().entriesPerSecond();
        fields.put("entriesToReceive", lag.entriesToReceive());
        fields.put("entriesToApply", lag.entriesToApply());
        fields.put("lagMillis", lag.millis());
        fields.put("atLeast", lag.isUncertain());
        fields.put("delayLeftMillis", lag.delayLeftMillis());
        fields.put("sourceRatePerSecond", mirror.source().entriesPerSecond());
        fields.put("ratePerSecond", mirror.apply().entriesPerSecond());
        fields.put(
                "caughtUpInSeconds",
                lag.isUncertain() || (missing > 0 && gain <= 0) ? null : missing / Math.max(1, gain));
    }

    static Map<String, @Nullable Object> diff(MirrorDiff diff) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put(
                "differences",
                diff.differences().stream().map(MirrorFields::difference).toList());
        fields.put("exact", diff.isExact());
        fields.put("incomplete", diff.error());
        return fields;
    }

    private static Map<String, @Nullable Object> difference(MirrorDiff.Difference difference) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("path", Paths.text(difference.path()));
        fields.put("source", difference.atSource() == null ? null : ChangeEvents.znode(difference.atSource(), false));
        fields.put("mirror", difference.atMirror() == null ? null : ChangeEvents.znode(difference.atMirror(), false));
        return fields;
    }

    /** Returns the events after a position, each with its session and its access list, and the position for the next request. */
    static Map<String, @Nullable Object> log(
            List<ChangeBatch> batches, Position after, Bytes subtree, long sinceMillis, long purgedZxid) {
        List<Map<String, @Nullable Object>> events = new ArrayList<>();
        batches.stream()
                .flatMap(batch -> batch.entries().stream())
                .filter(entry -> after.isBefore(entry.position()) && entry.timeMillis() >= sinceMillis)
                .forEach(entry -> {
                    List<ZnodeRow> rows = entry.rows().stream()
                            .filter(row -> ChangeEvents.isEvent(row, subtree))
                            .toList();
                    boolean isPurged = entry.position().zxid() <= purgedZxid;
                    for (int part = 0; part < rows.size(); part++) {
                        Map<String, @Nullable Object> event =
                                ChangeEvents.change(entry, rows.get(part), part, part, rows.size(), !isPurged);
                        if (isPurged) {
                            event.put("isPurged", true);
                        }
                        event.put("session", ChangeEvents.hex(entry.session()));
                        event.put(
                                "acl",
                                rows.get(part).acl().stream()
                                        .map(MirrorFields::acl)
                                        .toList());
                        events.add(event);
                    }
                });
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("events", events);
        fields.put(
                "next",
                batches.isEmpty() ? null : batches.get(batches.size() - 1).to().toString());
        return fields;
    }

    private static String acl(Acl entry) {
        return Paths.text(Objects.requireNonNullElse(entry.scheme(), Bytes.EMPTY)) + ":"
                + Paths.text(Objects.requireNonNullElse(entry.id(), Bytes.EMPTY)) + ":" + entry.perms();
    }
}
