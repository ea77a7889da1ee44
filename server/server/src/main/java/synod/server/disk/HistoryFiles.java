package synod.server.disk;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.journal.JournalScan;
import synod.replica.LogReplay;
import synod.snapshot.SnapshotFile;

/**
 * Keeps old segments and snapshots for the history of znodes (decision 0069). They move into the folder {@code history} next to
 * their own, so keeping them copies nothing. No start of a server reads them, and they need not be durable.
 *
 * <p>The files are the only state. So any thread may call any method, and the journal never waits for a lock.
 */
public final class HistoryFiles implements FileDisk.Keeper {
    private static final Logger log = LoggerFactory.getLogger("disk");

    /** A replay needs memory for each slot between two snapshots. */
    private static final long SLOTS_BETWEEN = 1 << 19;

    /** The kept time has at least this many snapshots, because the history gets shorter only from one to the next. */
    private static final int PERIODS = 8;

    /** A segment or a snapshot. */
    private record Item(Path path, String name, long bytes, long millis, boolean isKept) {
        boolean isSegment() {
            return JournalScan.isSegment(name);
        }

        long slot() {
            return SnapshotFile.slotOf(name);
        }

        long position() {
            return isSegment() ? JournalScan.positionOf(name) : SnapshotFile.positionOf(name);
        }
    }

    private final Part journal;
    private final Part snapshots;
    private final long keepMillis;
    private final long maxBytes;
    private final LongSupplier spareBytes;

    /** The folder for the files of the open journal; null if there is no history. */
    private volatile @Nullable String identity;

    /** @param spareBytes returns the space that the other files of the server do not need, including that of the kept files */
    public HistoryFiles(Path journal, Path snapshots, long keepMillis, long maxBytes, LongSupplier spareBytes) {
        this.journal = new Part(journal, JournalScan::isSegment);
        this.snapshots = new Part(snapshots, name -> SnapshotFile.slotOf(name) >= 0);
        this.keepMillis = keepMillis;
        this.maxBytes = keepMillis == 0 ? 0 : maxBytes;
        this.spareBytes = spareBytes;
    }

    /** Returns the bytes of the kept files next to these folders of journals or snapshots. It reads the disk. */
    public static long bytesNextTo(List<Path> folders) {
        return folders.stream()
                .map(HistoryFiles::rootOf)
                .filter(Files::isDirectory)
                .map(HistoryFiles::realPath)
                .distinct()
                .flatMap(root -> filesIn(root.toFile()))
                .flatMap(HistoryFiles::filesIn)
                .mapToLong(File::length)
                .sum();
    }

    private static Path rootOf(Path folder) {
        return folder.resolveSibling("history");
    }

    private static Path realPath(Path folder) {
        try {
            return folder.toRealPath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A folder that cannot be listed counts as empty, because the server cannot free its space either. */
    private static Stream<File> filesIn(File folder) {
        return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of);
    }

    /** The files of one kind, both those in use and the kept ones. */
    public final class Part implements LogReplay.Folder {
        private final Path folder;
        private final Predicate<String> isOfKind;

        private Part(Path folder, Predicate<String> isOfKind) {
            this.folder = folder;
            this.isOfKind = isOfKind;
        }

        private Path root() {
            return rootOf(folder);
        }

        private Path kept() {
            return root().resolve(String.valueOf(identity));
        }

        private List<String> namesIn(Path place) {
            return list(place).stream()
                    .map(file -> String.valueOf(file.getFileName()))
                    .filter(isOfKind)
                    .sorted()
                    .toList();
        }

        /** Lists the folder in use first, so that it misses no file that moves meanwhile. */
        private List<Item> items() {
            Map<String, Item> found = new TreeMap<>();
            for (Path place : List.of(folder, kept())) {
                for (Path file : list(place)) {
                    String name = String.valueOf(file.getFileName());
                    long millis = file.toFile().lastModified();
                    if (isOfKind.test(name) && millis != 0) {
                        found.put(name, new Item(file, name, file.toFile().length(), millis, !place.equals(folder)));
                    }
                }
            }
            return new ArrayList<>(found.values());
        }

        @Override
        public List<String> names() {
            return items().stream().map(Item::name).toList();
        }

        @Override
        public DiskFile read(String name) {
            try {
                return FileDisk.readOnly(folder.resolve(name));
            } catch (DiskFailureException moved) {
                return FileDisk.readOnly(kept().resolve(name));
            }
        }

        /** Returns the time at which a file was complete, in milliseconds since 1970; 0 if it does not exist. */
        public long millisOf(String name) {
            return Math.max(
                    folder.resolve(name).toFile().lastModified(),
                    kept().resolve(name).toFile().lastModified());
        }
    }

    private static List<Path> list(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException | UncheckedIOException e) {
            throw new DiskFailureException("cannot list " + folder + ": " + e);
        }
    }

    public Part journal() {
        return journal;
    }

    public Part snapshots() {
        return snapshots;
    }

    /**
     * Deletes the files of earlier journals, whose positions mean nothing in this one, and those that do not lead to the files in use.
     *
     * @param journalIdentity the identity of the open journal; null if its protocol has no history
     */
    public void begin(@Nullable Long journalIdentity) {
        identity = journalIdentity == null ? null : Long.toHexString(journalIdentity);
        try {
            boolean isStale = isAhead();
            for (Part part : List.of(journal, snapshots)) {
                for (Path earlier : list(part.root())) {
                    if (isStale || !earlier.equals(part.kept())) {
                        list(earlier).forEach(HistoryFiles::delete);
                        delete(earlier);
                    }
                }
            }
        } catch (DiskFailureException e) {
            log.warn("cannot delete an earlier history: {}", e.getMessage());
        }
    }

    /** Returns true if an operator has put an older copy of the files back, or if the server has discarded wrong snapshots. */
    private boolean isAhead() {
        List<String> segments = journal.namesIn(journal.folder);
        List<String> bases = snapshots.namesIn(snapshots.folder);
        String firstSegment = segments.isEmpty() ? "" : segments.get(0);
        String lastBase = bases.isEmpty() ? "" : bases.get(bases.size() - 1);
        return journal.namesIn(journal.kept()).stream().anyMatch(name -> name.compareTo(firstSegment) >= 0)
                || snapshots.namesIn(snapshots.kept()).stream().anyMatch(name -> name.compareTo(lastBase) >= 0);
    }

    @Override
    public boolean keep(Path file, @Nullable Path reusable) {
        String name = String.valueOf(file.getFileName());
        boolean isSegment = JournalScan.isSegment(name);
        long bytes = file.toFile().length();
        try {
            if (identity == null || bytes > maxBytes || !(isSegment || isWorthKeeping(name, bytes))) {
                return false;
            }
            Path folder = Files.createDirectories((isSegment ? journal : snapshots).kept());
            Files.move(file, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | DiskFailureException e) {
            log.warn("cannot keep {} for the history of znodes, which gets shorter: {}", file, e.toString());
            return false;
        }
        // A full history gives a file back for each one that it takes, so the journal writes each byte once.
        Path wanted = reusable;
        for (Item item : surplus()) {
            boolean fits = isSegment ? item.isSegment() && item.bytes == bytes : !item.isSegment();
            if (wanted != null && fits && item.path.toFile().renameTo(wanted.toFile())) {
                wanted = null;
            } else {
                delete(item.path);
            }
        }
        return true;
    }

    /** A snapshot only shortens replays. So it must not take more room than the journal since the previous one. */
    private boolean isWorthKeeping(String name, long bytes) {
        Item previous = null;
        for (Item item : snapshots.items()) {
            previous = item.isKept ? item : previous;
        }
        if (previous == null) {
            return true;
        }
        long after = previous.position();
        long between = journal.items().stream()
                .filter(segment -> segment.position() > after && segment.position() <= SnapshotFile.positionOf(name))
                .mapToLong(Item::bytes)
                .sum();
        return between >= bytes
                || SnapshotFile.slotOf(name) - SnapshotFile.slotOf(previous.name) >= SLOTS_BETWEEN
                || snapshots.millisOf(name) - previous.millis >= keepMillis / PERIODS;
    }

    /** Deletes the files that are too old, or for which there is no room. */
    public void prune() {
        surplus().forEach(item -> delete(item.path));
    }

    /** Returns the oldest files beyond the limits. */
    private List<Item> surplus() {
        ArrayDeque<Item> bases;
        List<Item> segments;
        try {
            bases = new ArrayDeque<>(snapshots.items());
            segments = journal.items();
        } catch (DiskFailureException e) {
            log.debug("cannot prune the history", e);
            return List.of();
        }
        // A snapshot that is held for a transfer can be older than kept ones, and must not protect them.
        long lastKept =
                bases.stream().filter(Item::isKept).mapToLong(Item::slot).max().orElse(-1);
        bases.removeIf(base -> !base.isKept && base.slot() <= lastKept);
        long bytes = Stream.concat(bases.stream(), segments.stream())
                .filter(Item::isKept)
                .mapToLong(Item::bytes)
                .sum();
        // The data has priority: as it grows, the history gives all its room back.
        long limit = Math.min(maxBytes, spareBytes.getAsLong() / 4);
        long oldestMillis = System.currentTimeMillis() - keepMillis;
        List<Item> surplus = new ArrayList<>();
        for (int first = 0; ; ) {
            Item base = bases.pollFirst();
            boolean isSegmentFirst = first + 1 < segments.size()
                    && segments.get(first).isKept
                    && (base == null || !base.isKept || segments.get(first + 1).position() <= base.position());
            Item oldest = isSegmentFirst ? segments.get(first++) : base;
            if (isSegmentFirst && base != null) {
                bases.addFirst(base);
            }
            // Without the oldest file, the history begins at the next snapshot.
            boolean isExpired = !bases.isEmpty() && bases.getFirst().millis <= oldestMillis;
            if (oldest == null || !oldest.isKept || !(isExpired || bytes > limit)) {
                return surplus;
            }
            surplus.add(oldest);
            bytes -= oldest.bytes;
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            log.warn("cannot delete {} of the history of znodes: {}", file, e.toString());
        }
    }
}
