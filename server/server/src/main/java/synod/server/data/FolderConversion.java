package synod.server.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.journal.JournalSettings;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.formatone.FormatOneFiles;
import synod.replica.log.UnusableStateException;
import synod.server.disk.FileDisk;
import synod.server.disk.UnchangedDisk;
import synod.server.files.DataModes;
import synod.server.files.DurableFile;
import synod.snapshot.DamagedSnapshotException;

/**
 * Replaces the journal and the snapshots of format 1 by converted ones. No byte of the old files changes.
 *
 * <ol>
 *   <li>The converted files are written to {@code journal.new} and {@code snapshots.new}. After a crash this begins again, and the
 *       old release can still run in between.
 *   <li>The file {@code format} says {@link #DECIDED}. From here on, earlier releases refuse the folder.
 *   <li>The old folders get the suffix {@code .format-1}, and the new ones take their names. A crash repeats what is left of this.
 *   <li>The file {@code format} names the present format.
 * </ol>
 *
 * @param root the folder with the file {@code format}
 */
record FolderConversion(Path root, Path journal, Path snapshots, NodeId server) {
    static final String OLD = "format 1";
    static final String DECIDED = "format 1 to 3";

    private static final Logger log = LoggerFactory.getLogger("disk");

    /** A step whose result is durable when it returns. */
    interface Step {
        void run() throws IOException;
    }

    /** Converts a folder with {@link #OLD} or {@link #DECIDED}. */
    void run(String format, DataFolder.Conversion conversion) throws IOException {
        for (Step step : steps(format, conversion)) {
            step.run();
        }
    }

    /** Returns the steps that are left. */
    List<Step> steps(String format, DataFolder.Conversion conversion) {
        Membership configured = Objects.requireNonNullElse(conversion.members(), Membership.ofVoters(server.value()));
        List<Step> all = List.of(
                () -> write(configured, conversion.journal().get()),
                () -> DataFolder.writeFormat(root, DECIDED, server),
                () -> keep(journal),
                () -> replace(journal),
                () -> keep(snapshots),
                () -> replace(snapshots),
                this::finish);
        return format.equals(OLD) ? all : all.subList(2, all.size());
    }

    private static Path fresh(Path folder) {
        return Path.of(folder + ".new");
    }

    private static Path kept(Path folder) {
        return Path.of(folder + ".format-1");
    }

    private void write(Membership configured, JournalSettings settings) throws IOException {
        log.info("converting the data directory {} from {}", root, OLD);
        for (Path folder : List.of(journal, snapshots)) {
            if (!Files.isDirectory(folder)) {
                throw refusal("there is no directory " + folder
                        + ". Check dataDir and dataLogDir. If it is lost, create an empty one");
            }
            if (Files.exists(kept(folder), LinkOption.NOFOLLOW_LINKS)) {
                throw refusal(kept(folder) + " is left from an earlier conversion. Move it away");
            }
        }
        deleteFresh();
        try (FileDisk toJournal = FileDisk.open(DataModes.createDirectory(fresh(journal)));
                FileDisk toSnapshots = FileDisk.open(DataModes.createDirectory(fresh(snapshots)))) {
            new FormatOneFiles(new UnchangedDisk(journal), new UnchangedDisk(snapshots))
                    .convert(server, configured, settings, toJournal, toSnapshots);
        } catch (UnusableStateException e) {
            deleteFresh();
            throw refusal(String.valueOf(e.getMessage()));
        } catch (DiskFailureException | DamagedSnapshotException e) {
            deleteFresh();
            throw refusal(
                    e.getMessage() + ". Check the disk: it needs room for a copy of the journal and of one snapshot");
        }
        syncParent(journal);
        syncParent(snapshots);
    }

    private DataFolderException refusal(String reason) {
        return new DataFolderException("the data directory " + root + " has " + OLD + ", and cannot be converted: "
                + reason + ". Nothing was changed");
    }

    private void deleteFresh() throws IOException {
        for (Path folder : List.of(fresh(journal), fresh(snapshots))) {
            if (Files.isDirectory(folder)) {
                try (Stream<Path> files = Files.list(folder)) {
                    for (Path file : files.toList()) {
                        Files.delete(file);
                    }
                }
                Files.delete(folder);
            }
        }
    }

    private static void keep(Path folder) throws IOException {
        if (Files.exists(fresh(folder)) && Files.exists(folder)) {
            Files.move(folder, kept(folder), StandardCopyOption.ATOMIC_MOVE);
        }
        // A killed process may have left a name that is visible and not durable.
        syncParent(folder);
    }

    private static void replace(Path folder) throws IOException {
        if (Files.exists(fresh(folder))) {
            Files.move(fresh(folder), folder, StandardCopyOption.ATOMIC_MOVE);
        }
        syncParent(folder);
    }

    private void finish() throws IOException {
        if (!Files.isDirectory(journal)) {
            throw new DataFolderException(
                    "the conversion of the data directory " + root + " was interrupted, and there is no "
                            + fresh(journal) + ": start the server with the same dataLogDir as before");
        }
        DataFolder.writeFormat(root, "format " + DataFolder.FORMAT, server);
        log.warn(
                "converted the data directory from {}. The old files are in {} and {}: delete them when you no longer need them",
                OLD,
                kept(journal),
                kept(snapshots));
    }

    private static void syncParent(Path folder) throws IOException {
        DurableFile.sync(folder.resolveSibling("."));
    }
}
