package synod.server;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.api.JsonObject;
import synod.metrics.MetricNames;
import synod.metrics.MetricsText;
import synod.runtime.Background;

/** Free space of the disks that hold the data. A background thread measures it, because a sick disk may not answer. */
final class DiskSpace {
    private static final Logger log = LoggerFactory.getLogger("disk");
    private static final long INTERVAL_NANOS = 2_000_000_000L;

    /** @param size 0 before the first measurement */
    private record Space(String folder, Path path, long free, long size) {}

    private final Background background;
    private volatile long snapshotBytes;
    private volatile Space data;
    private volatile Space journal;
    private long askedNanos = System.nanoTime() - INTERVAL_NANOS;

    DiskSpace(DataFolder folder, Background background) {
        this.background = background;
        this.data = new Space("data", folder.snapshots(), 0, 0);
        this.journal = new Space("journal", folder.journal(), 0, 0);
    }

    /** Starts a measurement if the last one is too old. For one thread. */
    void refresh(long now) {
        if (now - askedNanos >= INTERVAL_NANOS) {
            askedNanos = now;
            background.execute(() -> {
                data = measured(data);
                journal = measured(journal);
                snapshotBytes = largestFile(data.path);
            });
        }
    }

    /** Returns the length of the largest file in a folder; 0 if it is unknown. */
    static long largestFile(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.mapToLong(file -> file.toFile().length()).max().orElse(0);
        } catch (IOException e) {
            log.debug("cannot list {}", folder, e);
            return 0;
        }
    }

    /** Returns the state of the fullest disk. */
    DiskState next(DiskState before) {
        DiskState ofData = before.next(data.free, data.size, snapshotBytes);
        DiskState ofJournal = before.next(journal.free, journal.size, snapshotBytes);
        return ofData.compareTo(ofJournal) >= 0 ? ofData : ofJournal;
    }

    /** Returns the free space of each disk, for a log line. */
    @Override
    public String toString() {
        return (data.free >> 20) + " MiB are free at " + data.path + ", and " + (journal.free >> 20) + " MiB at "
                + journal.path;
    }

    private static Space measured(Space old) {
        try {
            FileStore store = Files.getFileStore(old.path);
            return new Space(old.folder, old.path, store.getUsableSpace(), store.getTotalSpace());
        } catch (IOException e) {
            log.debug("cannot measure the free space of {}", old.path, e);
            return new Space(old.folder, old.path, 0, 0);
        }
    }

    /** Writes the metrics. A disk that could not be measured is missing. */
    void write(MetricsText text) {
        Space[] spaces = {data, journal};
        text.begin(MetricNames.of("synod_disk_free_bytes"));
        for (Space space : spaces) {
            if (space.size > 0) {
                text.sample("", space.free, "folder", space.folder);
            }
        }
        text.begin(MetricNames.of("synod_disk_size_bytes"));
        for (Space space : spaces) {
            if (space.size > 0) {
                text.sample("", space.size, "folder", space.folder);
            }
        }
    }

    /** Returns the fields for {@code /api/v1/now}. A disk that could not be measured is missing. */
    JsonObject json() {
        List<JsonObject> disks = Stream.of(data, journal)
                .filter(space -> space.size > 0)
                .map(space -> JsonObject.of("folder", space.folder)
                        .with("freeBytes", space.free)
                        .with("sizeBytes", space.size)
                        .with("lowBytes", DiskState.lowBytes(space.size, snapshotBytes))
                        .with("reserveBytes", DiskState.reserveBytes(snapshotBytes)))
                .toList();
        return JsonObject.of("disks", disks).with("snapshotBytes", snapshotBytes);
    }
}
