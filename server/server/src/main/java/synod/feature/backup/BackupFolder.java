package synod.feature.backup;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import synod.server.files.TransferException;

/** Folder with the backups of one or more ensembles. */
public final class BackupFolder {
    /** Backup in the folder. */
    public record Entry(Path path, BackupName name, long bytes) {}

    /** After a jump of the clock all backups look old. Two for each new one are enough to reach any limit of the age. */
    private static final int MAX_DELETED_FOR_AGE = 2;

    private BackupFolder() {}

    /** Returns the backups, newest first. Other files are ignored. */
    public static List<Entry> list(Path folder) throws TransferException {
        List<Entry> entries = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                BackupName name = BackupName.parse(file.getFileName().toString());
                if (name != null) {
                    entries.add(new Entry(file, name, Files.size(file)));
                }
            }
        } catch (IOException e) {
            throw new TransferException("cannot read the directory " + folder + ": " + e);
        }
        entries.sort(Comparator.comparingLong((Entry entry) -> entry.name.timeMillis())
                .reversed());
        return entries;
    }

    /**
     * Deletes old backups of an ensemble. Those with a time after the new backup come from a wrong clock, and count as the oldest.
     *
     * @param newest the backup that was just taken, which is never deleted
     * @param count the number of backups to keep
     * @param oldestMillis backups before this time are deleted, but only the two oldest; in milliseconds since 1970
     * @return the deleted files
     */
    public static List<Path> prune(Path folder, BackupName newest, int count, long oldestMillis)
            throws TransferException {
        List<Path> deleted = new ArrayList<>();
        int kept = 0;
        List<Entry> entries = list(folder);
        entries.sort(Comparator.comparing(entry -> entry.name.timeMillis() > newest.timeMillis()));
        entries.removeIf(entry -> entry.name.ensemble() != newest.ensemble());
        int safe = Math.max(1, Math.min(count, entries.size()) - MAX_DELETED_FOR_AGE);
        for (Entry entry : entries) {
            boolean isKept = kept < safe || (kept < count && entry.name.timeMillis() >= oldestMillis);
            if (isKept) {
                kept++;
            } else {
                try {
                    Files.delete(entry.path);
                    deleted.add(entry.path);
                } catch (IOException e) {
                    throw new TransferException("cannot delete the old backup " + entry.path + ": " + e);
                }
            }
        }
        return deleted;
    }

    /** Deletes the unfinished files of an ensemble that were begun before a complete backup. Killed servers leave them. */
    public static void deleteUnfinished(Path folder, BackupName complete) throws TransferException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*" + BackupWriter.UNFINISHED)) {
            for (Path file : files) {
                BackupName name = BackupName.parse(file.getFileName().toString().replace(BackupWriter.UNFINISHED, ""));
                if (name != null
                        && name.ensemble() == complete.ensemble()
                        && name.timeMillis() < complete.timeMillis()) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException e) {
            throw new TransferException("cannot delete unfinished backups in " + folder + ": " + e);
        }
    }
}
