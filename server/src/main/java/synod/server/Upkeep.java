package synod.server;

import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.api.JsonObject;
import synod.metrics.MetricNames;
import synod.metrics.MetricsText;
import synod.runtime.Background;
import synod.runtime.NodeHost;
import synod.runtime.Sockets;

/** Regular work of a server besides its clients: it watches the disks, tells the other servers about them, and takes backups. */
final class Upkeep implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("disk");

    private final NodeHost node;
    private final Sockets sockets;
    private final DiskSpace disks;
    private final @Nullable BackupSchedule backups;
    private volatile DiskState state = DiskState.OK;
    private volatile long lastBackupMillis;
    private @Nullable ScheduledFuture<?> task;

    Upkeep(
            @Nullable BackupSettings settings,
            DataFolder folder,
            NodeHost node,
            Sockets sockets,
            Background background) {
        this.node = node;
        this.sockets = sockets;
        this.disks = new DiskSpace(folder, background);
        this.backups = settings == null ? null : new BackupSchedule(settings, node, sockets);
    }

    /** Starts the work. Not for the event loop. */
    void start() {
        task = sockets.loop().scheduleAtFixedRate(this::tick, 0, 1, TimeUnit.SECONDS);
    }

    private void tick() {
        disks.refresh(System.nanoTime());
        DiskState next = disks.next(state);
        if (next != state) {
            report(next);
            state = next;
        }
        BackupSchedule schedule = backups;
        lastBackupMillis =
                node.report(next.compareTo(DiskState.RESERVE) >= 0, schedule == null ? 0 : schedule.lastMillis());
        if (schedule != null) {
            schedule.tick(System.currentTimeMillis(), lastBackupMillis);
        }
    }

    private void report(DiskState next) {
        switch (next) {
            case OK -> log.info("there is enough free disk space again");
            case LOW -> log.warn("the disk is filling: {}. Free space, or move the data to a larger disk", disks);
            case RESERVE, FULL ->
                log.error(
                        "the disk is almost full: {}. Free space. If most servers lack space, clients can only read and"
                                + " delete",
                        disks);
        }
    }

    DiskState diskState() {
        return state;
    }

    /** Returns the time of the last scheduled backup of any server, in milliseconds since 1970; 0 for none. */
    long lastBackupMillis() {
        return lastBackupMillis;
    }

    long backupFailures() {
        return backups == null ? 0 : backups.failures();
    }

    /** Returns the fields for {@code /api/v1/now}. */
    JsonObject json() {
        JsonObject schedule = JsonObject.of("lastMillis", lastBackupMillis == 0 ? null : Long.valueOf(lastBackupMillis))
                .with("failures", backupFailures());
        return disks.json().with("state", JsonObject.word(state)).with("backups", backups == null ? null : schedule);
    }

    /** Writes the metrics. Any thread may call it. */
    void write(MetricsText text) {
        disks.write(text);
        text.begin(MetricNames.of("synod_disk_state"));
        DiskState now = state;
        for (DiskState each : DiskState.values()) {
            text.sample("", each == now ? 1 : 0, "state", each.name().toLowerCase(java.util.Locale.ROOT));
        }
        BackupSchedule schedule = backups;
        if (schedule != null) {
            text.begin(MetricNames.of("synod_backup_failures_total"));
            text.sample("", schedule.failures());
            if (lastBackupMillis > 0) {
                text.begin(MetricNames.of("synod_backup_last_success_seconds"));
                text.sample("", lastBackupMillis / 1000);
            }
        }
    }

    @Override
    public void close() {
        ScheduledFuture<?> running = task;
        if (running != null) {
            running.cancel(false);
        }
        if (backups != null) {
            backups.close();
        }
    }
}
