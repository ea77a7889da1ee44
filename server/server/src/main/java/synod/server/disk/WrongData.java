package synod.server.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.JournalExtent;
import synod.journal.JournalScan;
import synod.server.files.Directories;
import synod.snapshot.SnapshotFile;

/**
 * Keeps the files of a state that was wrong, so that the cause can be found. They have the layout of a data directory, for the commands
 * that read one. Only the last case is kept.
 *
 * @param root the directory {@code synod} in {@code dataDir}
 */
public record WrongData(Path root) {
    private static final Logger log = LoggerFactory.getLogger("disk");

    private Path directory() {
        return root.resolve("wrong-data");
    }

    /** Returns true if a snapshot of this name was moved here. */
    public boolean has(String snapshot) {
        return Files.exists(directory().resolve("synod/snapshots").resolve(snapshot));
    }

    /** Moves the snapshots here, and copies the journal if that leaves most of the free space. A failure must not prevent the repair. */
    public void keep(Path snapshots, Path journal) {
        Path kept = directory().resolve("synod");
        try {
            Directories.delete(directory());
            Files.createDirectories(kept.resolve("snapshots"));
            for (String name : Directories.names(snapshots)) {
                if (SnapshotFile.slotOf(name) >= 0) {
                    Files.move(
                            snapshots.resolve(name), kept.resolve("snapshots").resolve(name));
                }
            }
            for (String name : List.of("format", "members")) {
                if (Files.exists(root.resolve(name))) {
                    Files.copy(root.resolve(name), kept.resolve(name));
                }
            }
            copyJournal(journal, Files.createDirectory(kept.resolve("journal")));
            log.warn("kept the files of the wrong state in {}. Delete them when the cause is known", directory());
        } catch (IOException e) {
            log.warn("cannot keep all files of the wrong state in {}: {}", directory(), e.toString());
        }
    }

    private static void copyJournal(Path journal, Path to) throws IOException {
        List<String> names = Directories.names(journal).stream()
                .filter(name -> JournalScan.isSegment(name) || name.equals(JournalExtent.FILE))
                .toList();
        long bytes = names.stream()
                .mapToLong(name -> journal.resolve(name).toFile().length())
                .sum();
        if (bytes > Files.getFileStore(to).getUsableSpace() / 4) {
            throw new IOException("the journal would take more than a quarter of the free space");
        }
        for (String name : names) {
            Files.copy(journal.resolve(name), to.resolve(name));
        }
    }
}
