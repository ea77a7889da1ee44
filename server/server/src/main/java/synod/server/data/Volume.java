package synod.server.data;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.JournalSettings;
import synod.server.config.ServerConfiguration;
import synod.server.disk.HistoryFiles;

/**
 * The space of one file system, and its division between the files of a server.
 *
 * <p>The <i>capacity</i> is the free space plus the journal and the snapshots, because the server can reuse these. The journal gets
 * about a quarter of it. The rest must hold four snapshots: two are kept, one is being written, and one is fetched or held for a backup.
 *
 * @param size the size in bytes; 0 if it is unknown
 * @param free the free bytes, with those of the history, which gives its space back within seconds
 * @param own the bytes of the journal and the snapshots on this file system
 */
public record Volume(long size, long free, long own, boolean hasJournal, boolean hasSnapshots) {
    public static final Volume UNKNOWN = new Volume(0, 0, 0, false, false);

    private static final Logger log = LoggerFactory.getLogger("disk");

    private static final long MEBIBYTE = 1L << 20;
    private static final int SEGMENTS = 32;
    private static final int INTERVALS = 16;

    /** The journal between two snapshots is rarely longer, because the number of requests or the memory ask for one. */
    private static final long MAX_INTERVAL_BYTES = 128 * MEBIBYTE;

    private static final long MAX_LOW_BYTES = 10L << 30;
    private static final int SNAPSHOTS = 4;

    /** The volumes of the two folders of a server. They are equal if both folders are on one file system. */
    public record Pair(Volume snapshots, Volume journal) {
        /** Measures the volumes. The folders need not exist yet. A sick disk may block the caller. */
        public static Pair measure(Path snapshotFolder, Path journalFolder) {
            try {
                FileStore ofSnapshots = storeOf(snapshotFolder);
                FileStore ofJournal = storeOf(journalFolder);
                if (ofSnapshots.equals(ofJournal)) {
                    Volume both = Volume.measure(ofJournal, List.of(snapshotFolder, journalFolder), true, true);
                    return new Pair(both, both);
                }
                return new Pair(
                        Volume.measure(ofSnapshots, List.of(snapshotFolder), false, true),
                        Volume.measure(ofJournal, List.of(journalFolder), true, false));
            } catch (IOException | UncheckedIOException e) {
                log.debug("cannot measure the free space of {} and {}", snapshotFolder, journalFolder, e);
                return new Pair(UNKNOWN, UNKNOWN);
            }
        }

        /** Measures the volumes of a configuration. */
        public static Pair measure(ServerConfiguration configuration) {
            return measure(
                    configuration.dataDirectory().resolve("synod/snapshots"),
                    configuration.journalDirectory().resolve("synod/journal"));
        }
    }

    private static Volume measure(FileStore store, List<Path> folders, boolean hasJournal, boolean hasSnapshots)
            throws IOException {
        // The files change meanwhile. Too little capacity would refuse writes, so the higher of two counts is used.
        long before = bytesIn(folders);
        long free = HistoryFiles.bytesNextTo(folders) + store.getUsableSpace();
        return new Volume(store.getTotalSpace(), free, Math.max(before, bytesIn(folders)), hasJournal, hasSnapshots);
    }

    private static long bytesIn(List<Path> folders) throws IOException {
        long bytes = 0;
        for (Path folder : folders) {
            if (Files.isDirectory(folder)) {
                try (Stream<Path> files = Files.list(folder)) {
                    bytes += files.mapToLong(file -> file.toFile().length()).sum();
                }
            }
        }
        return bytes;
    }

    /** Returns the file system of a path, which need not exist yet. */
    public static FileStore storeOf(Path path) throws IOException {
        Path existing = path.toAbsolutePath();
        for (Path parent = existing.getParent();
                parent != null && !Files.exists(existing);
                parent = parent.getParent()) {
            existing = parent;
        }
        return Files.getFileStore(existing);
    }

    /** Returns a limit for other files at a path: the usual one, but at most one of this many parts of the file system. */
    public static long share(Path path, int parts, long usualBytes) {
        try {
            long size = storeOf(path).getTotalSpace();
            return size <= 0 ? usualBytes : Math.min(usualBytes, size / parts);
        } catch (IOException e) {
            log.debug("cannot measure the size of {}", path, e);
            return usualBytes;
        }
    }

    /** Returns false if the file system does not tell its space. If the disk is really full, the journal notices it. */
    public boolean isKnown() {
        return size > 0;
    }

    public long capacity() {
        return free + own;
    }

    /** Returns the length for the segments of a journal on this volume: a power of two, so that restarts rarely change it. */
    public int segmentBytes() {
        int usual = JournalSettings.defaults().segmentBytes();
        // Formatting takes a few percent of a volume, whose size is usually a power of two as well.
        long part = Long.highestOneBit((capacity() + capacity() / 8) / SEGMENTS);
        return isKnown() ? (int) Math.min(usual, Math.max(MEBIBYTE, part)) : usual;
    }

    /** Returns the bytes of the journal after which a snapshot is due at the latest. */
    public long intervalBytes() {
        return isKnown() ? Math.max(MEBIBYTE, capacity() / INTERVALS) : Long.MAX_VALUE;
    }

    /** The journal has the intervals since the two kept snapshots and the one being written, and three segments in partial use. */
    private long journalBytes() {
        return hasJournal ? 3 * Math.min(intervalBytes(), MAX_INTERVAL_BYTES) + 3L * segmentBytes() : 0;
    }

    /** Returns the capacity that the server needs for a state with a snapshot of this length. */
    public long neededBytes(long snapshot) {
        return journalBytes() + (hasSnapshots ? SNAPSHOTS * snapshot : 0);
    }

    /** Returns the length of the longest snapshot that fits. */
    public long maxSnapshotBytes() {
        return Math.max(0, capacity() - journalBytes()) / SNAPSHOTS;
    }

    /** Returns the free space that the journal and the snapshots may still take. With less, the data must not grow. */
    public long reserveBytes(long snapshot) {
        return Math.max(0, neededBytes(snapshot) - own);
    }

    /**
     * Returns the free space beyond the reserve and a backup. The history may take a part of it.
     *
     * @param floor the free space below which other files on this volume cannot grow
     */
    long spareBytes(long snapshot, long floor) {
        return isKnown() ? free - Math.max(floor, reserveBytes(snapshot) + snapshot) : Long.MAX_VALUE;
    }

    /** Returns the free space below which the operator is warned: a fifth of the disk, or room for a quarter more data. */
    public long lowBytes(long snapshot) {
        return Math.max(reserveBytes(snapshot + snapshot / 4), Math.min(size / 5, MAX_LOW_BYTES));
    }

    /** Returns true if the files are longer than the state needs, and the space matters. New snapshots replace them. */
    public boolean hasOutdatedFiles(long snapshot) {
        return isKnown() && own > neededBytes(snapshot) && free < own;
    }
}
