package synod.feature.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.replica.Capability;
import synod.replica.ServerReports;
import synod.replica.Status;
import synod.replica.disk.Backups;
import synod.server.data.DiskSpace;
import synod.server.data.Upkeep;
import synod.server.data.Volume;
import synod.server.files.DataModes;
import synod.server.files.TransferException;
import synod.server.loop.NodeView;
import synod.server.net.Sockets;
import synod.server.process.Background;

/**
 * Takes backups on a schedule. The leader does it, and tells the others, so that the next leader continues the schedule.
 * For the event loop only; a thread of its own writes the files.
 */
final class BackupSchedule implements Upkeep.Schedule {
    private static final Logger log = LoggerFactory.getLogger("backup");
    private static final int PIECE_BYTES = 1 << 20;
    private static final long RETRY_MILLIS = 600_000;
    private static final long STALLED_NANOS = 60_000_000_000L;

    /** A backup in progress. Only the thread of the files uses the writer. */
    private record Copy(Backups.Snapshot snapshot, BackupWriter writer, BackupName name) {}

    private final BackupSettings settings;
    private final NodeView node;
    private final Sockets sockets;
    private final DiskSpace disks;
    private final Background files = new Background("synod-backup");
    private final AtomicLong failures = new AtomicLong();

    /** The ensemble whose backups in the folder count; null before the first status. Others can share the folder. */
    private @Nullable Long scannedEnsemble;

    private boolean isScanned;
    private boolean isRunning;
    private long lastMillis;
    private long notBeforeNanos = System.nanoTime();
    private long progressNanos;
    private @Nullable String failure;
    private long failedAfterMillis;
    private long newestMillis;

    BackupSchedule(BackupSettings settings, NodeView node, Sockets sockets, DiskSpace disks) {
        this.disks = disks;
        this.settings = settings;
        this.node = node;
        this.sockets = sockets;
    }

    private void scanFor(long ensemble) {
        scannedEnsemble = ensemble;
        lastMillis = 0;
        isScanned = false;
        files.execute(() -> scan(ensemble));
    }

    private void scan(long ensemble) {
        long newest = 0;
        try {
            DataModes.createDirectory(settings.folder());
            for (BackupFolder.Entry entry : BackupFolder.list(settings.folder())) {
                if (entry.name().ensemble() == ensemble) {
                    newest = Math.max(
                            newest, ServerReports.believed(entry.name().timeMillis(), System.currentTimeMillis()));
                }
            }
        } catch (IOException | TransferException e) {
            log.error("cannot use the directory of synod.backup.dir: {}", e.getMessage());
        }
        long last = newest;
        sockets.loop().execute(() -> {
            if (Objects.equals(scannedEnsemble, ensemble)) {
                isScanned = true;
                lastMillis = Math.max(lastMillis, last);
            }
        });
    }

    @Override
    public long lastMillis() {
        return lastMillis;
    }

    @Override
    public long failures() {
        return failures.get();
    }

    /** Returns the reason why the last attempt has failed; null if it has not, or if any server has taken a backup since. */
    @Nullable
    String failure() {
        return Math.max(lastMillis, newestMillis) > failedAfterMillis ? null : failure;
    }

    @Override
    public void tick(long wallMillis, long knownMillis) {
        newestMillis = knownMillis;
        if (ServerReports.believed(lastMillis, wallMillis) != lastMillis) {
            log.warn(
                    "the last backup has a time in the future, so the clock is wrong or has been: not counting that backup");
            lastMillis = 0;
            scannedEnsemble = null;
        }
        Status status = node.status();
        if (status != null && !Objects.equals(scannedEnsemble, status.ensembleId())) {
            scanFor(status.ensembleId());
        }
        if (isRunning && System.nanoTime() - progressNanos > STALLED_NANOS) {
            isRunning = false;
            fail("this server has reloaded its data");
        }
        boolean leads = status != null
                && status.serving()
                && (status.role() == Status.Role.LEADER || status.role() == Status.Role.STANDALONE);
        boolean isDue = wallMillis - Math.max(lastMillis, knownMillis) >= settings.everyMillis();
        if (status != null && leads && isScanned && !isRunning && isDue && System.nanoTime() - notBeforeNanos >= 0) {
            if (!node.can(Capability.SERVICES)) {
                fail("there are no backups with ZAB: run synod migrate switch");
                return;
            }
            isRunning = true;
            progressNanos = System.nanoTime();
            long ensemble = status.ensembleId();
            // A leader can have been replaced without knowing it.
            new QuorumSync(node, sockets).await(isSynced -> {
                if (isSynced) {
                    node.backups().request(snapshot -> begin(snapshot, ensemble, wallMillis));
                } else {
                    isRunning = false;
                    fail(QuorumSync.FAILURE);
                }
            });
        }
    }

    private void begin(Backups.@Nullable Snapshot snapshot, long ensemble, long wallMillis) {
        if (snapshot == null) {
            isRunning = false;
            fail("the disk is full, or this server reloads its data");
            return;
        }
        BackupName name = new BackupName(ensemble, snapshot.zxid(), wallMillis);
        files.execute(() -> {
            String shortage = shortage(snapshot.length());
            if (shortage != null) {
                sockets.loop().execute(() -> end(snapshot, name, shortage));
                return;
            }
            try {
                BackupWriter writer = BackupWriter.open(settings.folder().resolve(name.toString()));
                sockets.loop().execute(() -> read(new Copy(snapshot, writer, name), 0));
            } catch (TransferException e) {
                sockets.loop().execute(() -> end(snapshot, name, e.getMessage()));
            }
        });
    }

    /** Returns the problem if a backup of this length would take space that the journal and the snapshots need, or null. */
    private @Nullable String shortage(long length) {
        try {
            long reserve = disks.reserveAt(settings.folder());
            if (reserve == 0 || Volume.storeOf(settings.folder()).getUsableSpace() - length >= reserve) {
                return null;
            }
            return "it would leave less than the " + (reserve >> 20) + " MiB that the data needs on the same disk."
                    + " Lower synod.backup.keep, or move synod.backup.dir to another disk";
        } catch (IOException e) {
            return "cannot measure the free space of synod.backup.dir: " + e.getMessage();
        }
    }

    private void read(Copy copy, long offset) {
        progressNanos = System.nanoTime();
        copy.snapshot.read(
                offset,
                PIECE_BYTES,
                piece -> files.execute(() -> {
                    String problem = null;
                    boolean isLast = piece.length() == 0 || offset + piece.length() == copy.snapshot.length();
                    try {
                        copy.writer.write(piece);
                        if (isLast) {
                            copy.writer.commit(copy.snapshot.length());
                            prune(copy.name);
                        }
                    } catch (TransferException e) {
                        problem = String.valueOf(e.getMessage());
                    }
                    if (isLast || problem != null) {
                        copy.writer.close();
                        String result = problem;
                        sockets.loop().execute(() -> end(copy.snapshot, copy.name, result));
                    } else {
                        sockets.loop().execute(() -> read(copy, offset + piece.length()));
                    }
                }));
    }

    private void prune(BackupName newest) throws TransferException {
        BackupFolder.deleteUnfinished(settings.folder(), newest);
        long oldest = settings.keepDays() == 0
                ? Long.MIN_VALUE
                : newest.timeMillis() - TimeUnit.DAYS.toMillis(settings.keepDays());
        for (Path old : BackupFolder.prune(settings.folder(), newest, settings.keep(), oldest)) {
            log.info("deleted the old backup {}", old.getFileName());
        }
    }

    private void end(Backups.Snapshot snapshot, BackupName name, @Nullable String problem) {
        snapshot.close();
        isRunning = false;
        if (problem == null) {
            lastMillis = name.timeMillis();
            log.info("saved the backup {}", settings.folder().resolve(name.toString()));
        } else {
            fail(problem);
        }
    }

    private void fail(@Nullable String problem) {
        failures.incrementAndGet();
        failure = String.valueOf(problem);
        failedAfterMillis = Math.max(lastMillis, newestMillis);
        long waitMillis = Math.min(RETRY_MILLIS, settings.everyMillis());
        notBeforeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        log.error("no backup: {}. The next try is in {} s", problem, waitMillis / 1000);
    }

    @Override
    public void close() {
        files.close();
    }
}
