package synod.bench.trial;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Snapshots in the data folder of a server. Their names start with {@code snapshot} in all systems. A snapshot is complete if its
 * length did not change between two looks.
 */
final class SnapshotFiles {
    private static final String PREFIX = "snapshot";

    /** Suffix of an incomplete snapshot of Synod. */
    private static final String UNFINISHED = "-writing";

    private static final long QUIET_MILLIS = 2_000;

    private final Path folder;
    private final Map<Path, Long> old;
    private final Map<Path, Long> complete = new TreeMap<>();
    private Map<Path, Long> last;

    /** Remembers the existing snapshots. Only later ones count. */
    SnapshotFiles(Path folder) throws IOException {
        this.folder = folder;
        this.old = lengths(folder);
        this.last = old;
    }

    /** Updates the list of complete snapshots. */
    void look() throws IOException {
        Map<Path, Long> now = lengths(folder);
        now.forEach((path, length) -> {
            boolean isNew = !old.containsKey(path) && !path.toString().endsWith(UNFINISHED);
            if (isNew && length > 0 && length.equals(last.get(path))) {
                complete.put(path, length);
            }
        });
        last = now;
    }

    /** Returns the number of new complete snapshots, including deleted ones. */
    int count() {
        return complete.size();
    }

    /** Returns the length of the last new snapshot by name. 0 if there is none. */
    long bytes() {
        return complete.values().stream().reduce(0L, (first, second) -> second);
    }

    /** Waits until no snapshot is being written. */
    static void awaitQuiet(Path folder, long limitNanos) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        Map<Path, Long> before = lengths(folder);
        while (true) {
            Thread.sleep(QUIET_MILLIS);
            Map<Path, Long> now = lengths(folder);
            if (now.equals(before)) {
                return;
            }
            if (System.nanoTime() - begin > limitNanos) {
                throw new IOException("snapshots are still being written after "
                        + TimeUnit.NANOSECONDS.toSeconds(limitNanos) + " s without load");
            }
            before = now;
        }
    }

    private static Map<Path, Long> lengths(Path folder) throws IOException {
        Map<Path, Long> lengths = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(SnapshotFiles::isSnapshot).toList()) {
                // This method returns 0 if the server has just deleted or renamed the file.
                lengths.put(file, file.toFile().length());
            }
        } catch (UncheckedIOException e) {
            // The server deleted a file during the walk.
            if (e.getCause() instanceof NoSuchFileException) {
                return lengths(folder);
            }
            throw e;
        }
        return lengths;
    }

    private static boolean isSnapshot(Path path) {
        Path name = path.getFileName();
        return name != null && name.toString().startsWith(PREFIX) && Files.isRegularFile(path);
    }
}
