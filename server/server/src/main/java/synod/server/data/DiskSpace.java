package synod.server.data;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.api.JsonObject;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsSink;
import synod.server.process.Background;

/** Space of the disks that hold the data. A background thread measures it, because a sick disk may not answer. */
public final class DiskSpace {
    private static final Logger log = LoggerFactory.getLogger("disk");

    private static final long INTERVAL_NANOS = 2_000_000_000L;

    private final DataFolder folder;
    private final Background background;
    private volatile Volume.Pair volumes;

    /** The length of the largest snapshot file. */
    private volatile long fileBytes;

    /** The approximate length of a snapshot of the present state. */
    private volatile long dataBytes;

    private volatile long quarantinedCopies;
    private volatile long floorBytes;
    private long askedNanos = System.nanoTime() - INTERVAL_NANOS;

    /** Takes the first measurement, so that the limits apply to the first write. Not for the event loop. */
    public DiskSpace(DataFolder folder, Background background) {
        this.folder = folder;
        this.background = background;
        this.volumes = Volume.Pair.measure(folder.snapshots(), folder.journal());
    }

    /** Starts a measurement if the last one is too old, and then returns true. For one thread. */
    public boolean refresh(long now) {
        if (now - askedNanos < INTERVAL_NANOS) {
            return false;
        }
        askedNanos = now;
        background.execute(() -> {
            volumes = Volume.Pair.measure(folder.snapshots(), folder.journal());
            fileBytes = largestFile(folder.snapshots());
            quarantinedCopies = folder.paths().quarantine().copies();
        });
        return true;
    }

    /** Returns the length of the largest file in a folder; 0 if it is unknown. */
    public static long largestFile(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.mapToLong(file -> file.toFile().length()).max().orElse(0);
        } catch (IOException e) {
            log.debug("cannot list {}", folder, e);
            return 0;
        }
    }

    /** Sets the approximate length of a snapshot of the present state. */
    public void onData(long bytes) {
        dataBytes = bytes;
    }

    public Volume journal() {
        return volumes.journal();
    }

    /** Returns the space that only the history needs, on the fullest disk. Any thread may call it. */
    public long spareBytes() {
        Volume.Pair now = volumes;
        return Math.min(now.snapshots().spareBytes(dataBytes, 0), now.journal().spareBytes(dataBytes, floorBytes));
    }

    /** Sets the free space that other logs need on the disk of the journal. It is not spare. */
    public void leaveFree(long bytes) {
        floorBytes = bytes;
    }

    /**
     * Returns the state of the fullest disk.
     *
     * @param isJournalFull true if the journal waits for space
     */
    public DiskState next(DiskState before, boolean isJournalFull) {
        Volume.Pair now = volumes;
        DiskState ofData = before.next(now.snapshots(), dataBytes);
        DiskState ofJournal = before.nextOfJournal(now.journal(), dataBytes, isJournalFull);
        return ofData.compareTo(ofJournal) >= 0 ? ofData : ofJournal;
    }

    /** Returns true if new snapshots would free space that is needed. */
    public boolean hasOutdatedFiles() {
        Volume.Pair now = volumes;
        return now.snapshots().hasOutdatedFiles(dataBytes) || now.journal().hasOutdatedFiles(dataBytes);
    }

    /** Returns the free space that other files at a path must leave for the journal and the snapshots. It reads the disk. */
    public long reserveAt(Path path) throws IOException {
        Volume.Pair now = Volume.Pair.measure(folder.snapshots(), folder.journal());
        FileStore store = Volume.storeOf(path);
        if (store.equals(Volume.storeOf(folder.snapshots()))) {
            return now.snapshots().reserveBytes(dataBytes);
        }
        return store.equals(Volume.storeOf(folder.journal())) ? now.journal().reserveBytes(dataBytes) : 0;
    }

    /** Returns the size of the data and the space of each disk, for a log line. */
    @Override
    public String toString() {
        Volume.Pair now = volumes;
        return "the data has " + (dataBytes >> 20) + " MiB, and its limit on this disk is "
                + (now.snapshots().maxSnapshotBytes() >> 20) + " MiB; "
                + (now.snapshots().free() >> 20)
                + " MiB are free at " + folder.snapshots() + " (dataDir), and "
                + (now.journal().free() >> 20) + " MiB at "
                + folder.journal() + " (dataLogDir)";
    }

    /** Visits the disks with the names of their folders. A disk that could not be measured is missing. */
    private void forEach(BiConsumer<String, Volume> visitor) {
        Volume.Pair now = volumes;
        if (now.snapshots().isKnown()) {
            visitor.accept("data", now.snapshots());
        }
        if (now.journal().isKnown()) {
            visitor.accept("journal", now.journal());
        }
    }

    /** Writes the metrics. */
    public void write(MetricsSink text) {
        text.one(MetricNames.of("synod_quarantined_copies"), quarantinedCopies);
        text.begin(MetricNames.of("synod_disk_free_bytes"));
        forEach((name, volume) -> text.sample("", volume.free(), "folder", name));
        text.begin(MetricNames.of("synod_disk_size_bytes"));
        forEach((name, volume) -> text.sample("", volume.size(), "folder", name));
        text.begin(MetricNames.of("synod_disk_reserve_bytes"));
        forEach((name, volume) -> text.sample("", volume.reserveBytes(dataBytes), "folder", name));
    }

    /** Returns the fields for {@code /api/v1/now}. */
    public JsonObject json() {
        List<JsonObject> disks = new ArrayList<>();
        forEach((name, volume) -> disks.add(JsonObject.of("folder", name)
                .with("freeBytes", volume.free())
                .with("sizeBytes", volume.size())
                .with("lowBytes", volume.lowBytes(dataBytes))
                .with("reserveBytes", volume.reserveBytes(dataBytes))));
        return JsonObject.of("disks", disks).with("snapshotBytes", fileBytes);
    }
}
