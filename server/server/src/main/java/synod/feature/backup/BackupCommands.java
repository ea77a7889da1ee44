package synod.feature.backup;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.replica.Status;
import synod.replica.disk.Backups;
import synod.server.config.AdminSettings;
import synod.server.config.ServerConfiguration;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminRequest;
import synod.server.http.AdminStream;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.NodeView;
import synod.server.net.Sockets;

/**
 * HTTP commands for snapshots. The caller must authenticate with the header {@code Authorization}: a scheme, a space
 * and the credentials. It needs the role operator, unless {@link ServerConfiguration#rootAclGuardsSnapshots}.
 */
final class BackupCommands {
    private static final Logger log = LoggerFactory.getLogger("admin");
    private static final long MILLISECOND = 1_000_000L;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int FAILED = 500;
    private static final int UNAVAILABLE = 503;
    private static final int TIMED_OUT = 504;

    private final ServerConfiguration configuration;
    private final NodeView node;
    private final QuorumSync sync;
    private boolean hasGivenSnapshot;
    private long lastSnapshotNanos;

    BackupCommands(ServerConfiguration configuration, NodeView node, Sockets sockets) {
        this.sync = new QuorumSync(node, sockets);
        this.configuration = configuration;
        this.node = node;
    }

    List<Route> all() {
        RouteRole callers = configuration.rootAclGuardsSnapshots() ? RouteRole.ROOT_OWNER : RouteRole.OPERATOR;
        return List.of(
                Route.of(
                                "snapshot streaming=false stale=false",
                                callers,
                                "Takes a backup, and returns it unless streaming is false",
                                this::snapshot)
                        .aliases("snap")
                        .always(),
                Route.of("restore", callers, "Always returns 503: use synod seed", this::restore)
                        .aliases("rest")
                        .ignoresBody());
    }

    /** Refuses a request for a snapshot because of the protocol. As in ZooKeeper, only the log has the reason. */
    static AdminAnswer unsupported() {
        log.warn("refused a request for a snapshot: there are no backups with ZAB. Stop one server and copy"
                + " its data directory, or run synod migrate switch first");
        return AdminAnswer.ofStatus(UNAVAILABLE);
    }

    private void snapshot(AdminRequest request, Consumer<AdminAnswer> then) {
        AdminSettings settings = configuration.admin();
        boolean mayBeStale = Boolean.parseBoolean(request.arguments().get("stale"));
        if (!node.isServing() && !(mayBeStale && hasOwnState())) {
            then.accept(AdminAnswer.failed(AdminAnswer.NOT_SERVING));
        } else if (settings == null || !settings.givesSnapshots()) {
            log.warn("refused a request for a snapshot: admin.snapshot.enabled is false");
            then.accept(AdminAnswer.ofStatus(UNAVAILABLE));
        } else if (mayBeStale) {
            take(request, settings, then);
        } else {
            sync.await(isSynced -> {
                if (isSynced) {
                    take(request, settings, then);
                } else {
                    log.warn("refused a request for a snapshot: {}", QuorumSync.FAILURE);
                    then.accept(new AdminAnswer(TIMED_OUT, Map.of(), QuorumSync.FAILURE));
                }
            });
        }
    }

    /** Returns true if this server has loaded the state of an ensemble. An empty one or a seed would look like a backup too. */
    private boolean hasOwnState() {
        Status status = node.status();
        return status != null && status.ensembleId() != 0 && status.appliedSlot() > 0 && !node.isReplaying();
    }

    private void take(AdminRequest request, AdminSettings settings, Consumer<AdminAnswer> then) {
        if (!isDue(settings.snapshotIntervalMillis() * MILLISECOND)) {
            log.warn("refused a request for a snapshot: the last one was less than admin.rateLimiterIntervalInMS ago");
            then.accept(AdminAnswer.ofStatus(TOO_MANY_REQUESTS));
        } else {
            String streaming = request.arguments().get("streaming");
            boolean isStreaming = streaming == null || Boolean.parseBoolean(streaming);
            node.backups().request(snapshot -> then.accept(answer(snapshot, isStreaming)));
        }
    }

    private long ensembleId() {
        Status status = node.status();
        return status == null ? 0 : status.ensembleId();
    }

    private boolean isDue(long intervalNanos) {
        long now = node.clientEvents().now();
        if (hasGivenSnapshot && now - lastSnapshotNanos < intervalNanos) {
            return false;
        }
        hasGivenSnapshot = true;
        lastSnapshotNanos = now;
        return true;
    }

    private AdminAnswer answer(Backups.@Nullable Snapshot snapshot, boolean isStreaming) {
        if (snapshot == null) {
            log.warn(
                    "cannot take the requested snapshot: the disk is full, or this server reloads its data. Try again, or"
                            + " ask another server");
            return AdminAnswer.ofStatus(FAILED);
        }
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("last_zxid", "0x" + Long.toHexString(snapshot.zxid()));
        headers.put("snapshot_size", Long.toString(snapshot.length()));
        headers.put("synod_ensemble", Long.toHexString(ensembleId()));
        if (isStreaming) {
            return AdminAnswer.ofHeaders(headers, new SnapshotStream(snapshot));
        }
        snapshot.close();
        return AdminAnswer.ofHeaders(headers, null);
    }

    /** Refuses every request, because one server cannot replace the data of the ensemble. */
    private void restore(AdminRequest request, Consumer<AdminAnswer> then) {
        log.warn("refused a request to restore a snapshot: a running ensemble keeps its data. To start a new ensemble"
                + " from a snapshot, use synod seed");
        then.accept(AdminAnswer.ofStatus(UNAVAILABLE));
    }

    /** Body of an answer that is read from the file of a snapshot. */
    private record SnapshotStream(Backups.Snapshot snapshot) implements AdminStream {
        @Override
        public long length() {
            return snapshot.length();
        }

        @Override
        public void read(long offset, int max, Consumer<Bytes> then) {
            snapshot.read(offset, max, then);
        }

        @Override
        public void close() {
            snapshot.close();
        }
    }
}
