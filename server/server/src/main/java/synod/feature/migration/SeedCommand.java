package synod.feature.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.journal.UnusableFormatException;
import synod.replica.EnsembleSeed;
import synod.replica.log.UnusableStateException;
import synod.replica.snapshot.NewState;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.disk.FileDisk;
import synod.server.files.TransferException;
import synod.snapshot.DamagedSnapshotException;

/** Command that prepares the data folder of a new server with a snapshot. */
public final class SeedCommand {
    private SeedCommand() {}

    /** Thrown if the folder cannot be prepared. The message has the reason and the next step. */
    public static final class SeedException extends Exception {
        private static final long serialVersionUID = 1L;

        private SeedException(String message) {
            super(message);
        }
    }

    /**
     * Prepares the folder.
     *
     * @param from a file from the HTTP command {@code snapshot}
     * @param dataDirectory the server's {@code dataDir}, which no server has used; it is created if it is missing
     * @param journalDirectory the server's {@code dataLogDir}, or {@code dataDir} if there is none
     * @return a description of the data in the snapshot
     * @throws SeedException if the file is damaged, the folder was used or the disk is full; the folder is then unchanged
     */
    public static EnsembleSeed seed(Path from, Path dataDirectory, Path journalDirectory) throws SeedException {
        return seed(from, dataDirectory, journalDirectory, EnsembleSeed.Options.DEFAULT);
    }

    /** Prepares the folder, with other options than the default. */
    public static EnsembleSeed seed(Path from, Path dataDirectory, Path journalDirectory, EnsembleSeed.Options options)
            throws SeedException {
        Path file = from.toAbsolutePath().normalize();
        refuseOtherFiles(file);
        try (DiskFile source = FileDisk.readOnly(file)) {
            // Check the file before the folder is created.
            EnsembleSeed seed = EnsembleSeed.check(source, file.toString());
            if (!options.isReachableFrom(seed.zxid())) {
                throw new SeedException(
                        "the data has the zxid 0x%x, so no restore of it has reached 0x%x: check --after"
                                .formatted(seed.zxid(), options.afterZxid()));
            }
            Path snapshots = DataFolder.forSeed(dataDirectory, journalDirectory);
            // The zxids of a backup of Synod say nothing about the files of ZooKeeper.
            new ImportSource(new DataPaths(dataDirectory, journalDirectory))
                    .onSeeded(seed.slot() == NewState.SLOT ? seed.zxid() : Long.MAX_VALUE);
            return plant(source, file, snapshots, dataDirectory, options);
        } catch (DamagedSnapshotException | UnusableFormatException | UnusableStateException e) {
            throw new SeedException(
                    e.getMessage() + ". Nothing was changed. Use another copy of the file, or another snapshot");
        } catch (DataFolderException | DiskFailureException e) {
            throw new SeedException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Prepares the folder with the data in a copy of another server's folder. The same copy always gives the same seed.
     *
     * @param copy stays as it is
     */
    public static EnsembleSeed seed(
            StoppedFolder copy, Path dataDirectory, Path journalDirectory, EnsembleSeed.Options options)
            throws SeedException, TransferException {
        Path backup = dataDirectory.resolve("synod-seed.backup");
        try {
            Files.deleteIfExists(backup);
            SavedState.writeRecovered(copy, copy.content().undecidedWithoutGap(), backup);
            try {
                return seed(backup, dataDirectory, journalDirectory, options);
            } finally {
                Files.delete(backup);
            }
        } catch (IOException e) {
            throw new SeedException("cannot delete " + backup + ": " + e);
        }
    }

    private static void refuseOtherFiles(Path file) throws SeedException {
        try {
            if (Files.isDirectory(file) || (Files.isRegularFile(file) && SavedState.isOfZooKeeper(file))) {
                throw new SeedException(file + " is no backup. Name one file. For data of Apache ZooKeeper, run synod"
                        + " snapshot import first");
            }
        } catch (TransferException e) {
            throw new SeedException(String.valueOf(e.getMessage()));
        }
        if (!Files.isRegularFile(file)) {
            throw new SeedException("there is no file " + file);
        }
    }

    private static EnsembleSeed plant(
            DiskFile source, Path file, Path snapshots, Path dataDirectory, EnsembleSeed.Options options)
            throws SeedException {
        try (FileDisk target = FileDisk.open(snapshots)) {
            return EnsembleSeed.plant(source, file.toString(), target, options);
        } catch (DamagedSnapshotException | DiskFailureException e) {
            // The reader of the good file also reports the failures of the copy.
            String reason = e.getCause() instanceof DiskFailureException disk ? disk.getMessage() : e.getMessage();
            try {
                // A server would start without data on the rest.
                DataFolder.deleteUnfinishedSeed(dataDirectory);
            } catch (IOException cleanup) {
                throw new SeedException(reason + ". Delete " + dataDirectory.resolve("synod") + " (" + cleanup
                        + "), and run this command again");
            }
            throw new SeedException(
                    reason + ". Nothing was changed. Check the disk and its free space, and run this command again");
        }
    }
}
