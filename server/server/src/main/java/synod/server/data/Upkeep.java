package synod.server.data;

import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.replica.Capability;
import synod.replica.Node;
import synod.replica.disk.JournalGrowth;
import synod.server.api.JsonObject;
import synod.server.loop.LimitReason;
import synod.server.loop.NodeView;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsSink;
import synod.server.net.Sockets;
import synod.server.process.Background;
import synod.server.process.DataSize;
import synod.service.zookeeper.ClientMemory;
import synod.service.zookeeper.WriteLimit;

/** Regular work of a server besides its clients: it watches the disks, and tells the other servers about them and about backups. */
public final class Upkeep implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("disk");

    /** A server has three snapshot files. */
    private static final int MAX_REPLACEMENTS = 3;

    /** A schedule of backups that all servers share. The event loop calls it. */
    public interface Schedule {
        /**
         * Begins a backup if it is time for one.
         *
         * @param knownMillis the time of the last backup that any server made
         */
        void tick(long wallMillis, long knownMillis);

        /** Returns the time of the last backup that this server made, in milliseconds since 1970; 0 for none. */
        long lastMillis();

        /** Returns the number of failed backups since the start. Any thread may call it. */
        long failures();

        /** Ends the schedule, before the node stops. Not for the event loop. */
        void close();
    }

    private final NodeView node;
    private final Sockets sockets;
    private final DiskSpace disks;
    private final DataSize size;
    private final JournalGrowth growth;
    private @Nullable Schedule backups;
    private volatile DiskState state = DiskState.OK;
    private volatile long lastBackupMillis;
    private boolean isRefusing;
    private boolean areWritesStopped;
    private long replacedSlot;
    private int replacements;
    private @Nullable ScheduledFuture<?> task;

    public Upkeep(DataFolder folder, NodeView node, Sockets sockets, Background background) {
        this.node = node;
        this.sockets = sockets;
        this.disks = new DiskSpace(folder, background);
        this.size = new DataSize(folder.snapshots().resolveSibling(DataSize.FILE), background);
        this.growth = new JournalGrowth(
                disks.journal().intervalBytes(), () -> sockets.loop().execute(this::onJournalGrown));
    }

    /** Returns the limit that the free space sets for the journal. */
    public JournalGrowth journalGrowth() {
        return growth;
    }

    /** Sets the schedule of backups. Call it before {@link #start}. */
    public void follow(Schedule schedule) {
        backups = schedule;
    }

    /** Returns the space of the disks. */
    public DiskSpace disks() {
        return disks;
    }

    /** Starts the work. Not for the event loop. */
    public void start() {
        sockets.loop().execute(this::tick);
        task = sockets.every(1, TimeUnit.SECONDS, this::tick);
    }

    private void tick() {
        if (disks.refresh(System.nanoTime())) {
            replaceOutdatedFiles();
        }
        updateState();
        reportToOthers();
        reportOutage();
        if (backups != null) {
            backups.tick(System.currentTimeMillis(), lastBackupMillis);
        }
    }

    /** A client can fill a small disk between two ticks, so the journal reports its growth too. */
    private void onJournalGrown() {
        boolean wasShort = isShort();
        updateState();
        if (isShort() != wasShort) {
            reportToOthers();
        }
    }

    private void updateState() {
        Node replica = node.replica();
        if (replica != null) {
            // The state needs more space in the memory than in a snapshot.
            ClientMemory memory = replica.figures().memory();
            disks.onData(memory.data().bytes() + memory.sessions().bytes());
            if (node.isServing()) {
                size.onData(memory.data().bytes());
            }
        }
        DiskState next = disks.next(state, node.isJournalFull());
        if (next != state) {
            report(next);
            state = next;
        }
        long interval = disks.journal().intervalBytes();
        growth.limitTo(interval);
        if (growth.bytesSinceSnapshot() >= interval) {
            node.requestSnapshot();
        }
    }

    private void reportOutage() {
        boolean wereStopped = areWritesStopped;
        areWritesStopped = node.health().areWritesStopped();
        if (areWritesStopped && !wereStopped) {
            log.warn(
                    "writes and new sessions wait: too few voters can write. Free or repair the disks that synod member list"
                            + " names, and start the missing voters");
        } else if (wereStopped && !areWritesStopped) {
            log.info("writes no longer wait for the disks of the voters");
        }
    }

    private boolean isShort() {
        return state.compareTo(DiskState.RESERVE) >= 0;
    }

    private void reportToOthers() {
        lastBackupMillis = node.report(isShort(), state == DiskState.FULL, backups == null ? 0 : backups.lastMillis());
        // Servers with ZAB exchange no reports, so each one decides for its own clients.
        boolean refuses = isShort() && !node.can(Capability.PEER_REPORTS);
        if (refuses != isRefusing) {
            isRefusing = refuses;
            node.limitWrites(LimitReason.DISK, refuses ? WriteLimit.GROWTH : WriteLimit.NONE);
        }
    }

    /** Frees the space of a long journal or of deleted data. More snapshots of the same state than are kept would free nothing. */
    private void replaceOutdatedFiles() {
        Node replica = node.replica();
        if (replica == null || !node.isServing() || !disks.hasOutdatedFiles()) {
            return;
        }
        if (replica.appliedSlot() != replacedSlot) {
            replacedSlot = replica.appliedSlot();
            replacements = 0;
        }
        if (replacements < MAX_REPLACEMENTS) {
            replacements++;
            node.requestSnapshot();
        }
    }

    private void report(DiskState next) {
        switch (next) {
            case OK -> log.info("there is enough free disk space again");
            case LOW ->
                log.warn("the disk is filling: {}. Delete data, free space, or move the data to a larger disk", disks);
            case RESERVE, FULL ->
                log.error(
                        "the disk is almost full: {}. Delete data, or free space. If most servers lack space, or with ZAB this one,"
                                + " clients can only read and delete",
                        disks);
        }
    }

    public DiskState diskState() {
        return state;
    }

    /** Returns the time of the last scheduled backup of any server, in milliseconds since 1970; 0 for none. */
    public long lastBackupMillis() {
        return lastBackupMillis;
    }

    public long backupFailures() {
        return backups == null ? 0 : backups.failures();
    }

    /** Returns the fields for {@code /api/v1/now}. */
    public JsonObject json() {
        JsonObject schedule = JsonObject.of("lastMillis", lastBackupMillis == 0 ? null : Long.valueOf(lastBackupMillis))
                .with("failures", backupFailures());
        return disks.json().with("state", JsonObject.word(state)).with("backups", backups == null ? null : schedule);
    }

    /** Writes the metrics. Any thread may call it. */
    public void write(MetricsSink text) {
        disks.write(text);
        text.begin(MetricNames.of("synod_disk_state"));
        DiskState now = state;
        for (DiskState each : DiskState.values()) {
            text.sample("", each == now ? 1 : 0, "state", each.name().toLowerCase(java.util.Locale.ROOT));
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
