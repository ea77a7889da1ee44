package synod.server.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalScan;
import synod.replica.identity.Renumbering;
import synod.replica.identity.data.Place;
import synod.replica.identity.data.Quarantine;
import synod.replica.identity.data.Stamp;
import synod.server.config.ServerConfiguration;
import synod.server.disk.FileDisk;
import synod.server.files.DataModes;
import synod.server.files.Directories;
import synod.server.files.ShellWord;

/**
 * The places of the parts of a server's data.
 *
 * @param dataDirectory the {@code dataDir}
 * @param journalDirectory the {@code dataLogDir}, or {@code dataDir} if there is none
 */
public record DataPaths(Path dataDirectory, Path journalDirectory) {
    /** Makes the paths absolute, because files and messages name them. */
    public DataPaths {
        dataDirectory = dataDirectory.toAbsolutePath();
        journalDirectory = journalDirectory.toAbsolutePath();
    }

    public static DataPaths of(ServerConfiguration configuration) {
        return new DataPaths(configuration.dataDirectory(), configuration.journalDirectory());
    }

    /**
     * Returns why a start cannot use or create a directory: a file or a broken link is in its place, or in that of a parent. Otherwise null.
     *
     * @param key the setting that names it
     */
    public static @Nullable String obstacle(String key, Path directory) {
        Path existing = directory.toAbsolutePath();
        while (existing != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
            existing = existing.getParent();
        }
        if (existing == null || Files.isDirectory(existing)) {
            return null;
        }
        return key + " cannot be used, because " + existing
                + (Files.exists(existing) ? " is not a directory" : " is a link whose target is missing");
    }

    static void requireDirectory(String key, Path directory) {
        String obstacle = obstacle(key, directory);
        if (obstacle != null) {
            throw new DataFolderException(obstacle);
        }
    }

    /** @throws DataFolderException if one of the two has an {@link #obstacle} */
    public void requireDirectories() {
        requireDirectory("dataDir", dataDirectory);
        requireDirectory("dataLogDir", journalDirectory);
    }

    /** Returns the places of a run. */
    static DataPaths of(Stamp run) {
        return new DataPaths(Path.of(run.dataDir()), Path.of(run.dataLogDir()));
    }

    Path resolve(Place place) {
        return (place.isInLogDir() ? journalDirectory : dataDirectory).resolve(place.path());
    }

    public Quarantine quarantine() {
        return new Quarantine(new FileVolumes(this));
    }

    /** Returns the places of a {@link Quarantine.Successor}. */
    public DataPaths staging() {
        return new DataPaths(dataDirectory.resolve(Quarantine.STAGING), journalDirectory.resolve(Quarantine.STAGING));
    }

    boolean isSameAs(DataPaths other) {
        return root().normalize().equals(other.root().normalize())
                && journalRoot().normalize().equals(other.journalRoot().normalize());
    }

    public Path root() {
        return dataDirectory.resolve("synod");
    }

    public Path snapshots() {
        return root().resolve("snapshots");
    }

    public Path journalRoot() {
        return journalDirectory.resolve("synod");
    }

    public Path journal() {
        return journalRoot().resolve("journal");
    }

    /**
     * Takes the rights of "others" from all data, also from the copies that were set aside. Only for a server: it is the one process that
     * knows that it does not need these rights itself.
     */
    public void restrict() {
        Stream.of(dataDirectory, journalDirectory)
                .flatMap(directory -> Stream.of("synod", Quarantine.NAME, Quarantine.STAGING, ApacheLeftovers.RETIRED)
                        .map(directory::resolve))
                .distinct()
                .forEach(DataModes::restrict);
        Stream.of(snapshots(), journal()).filter(Files::isSymbolicLink).forEach(DataModes::restrict);
    }

    /** Returns the file with the starts of a member. */
    public Path starts() {
        return journalRoot().resolve("starts");
    }

    /** Returns the file that a server leaves when its data disappears while it runs. */
    Path lossMark() {
        return resolve(Place.LOSS_MARK);
    }

    /** Returns the file that has the state of a standalone server while the server gets another number. */
    public Path renumberedState() {
        return resolve(Renumbering.STATE);
    }

    /** Returns true if the old files of such a server have left, and the new ones are not complete. */
    public boolean isHalfRenumbered() {
        return Files.exists(renumberedState()) && !Files.exists(root().resolve("format"));
    }

    /** Returns the name that the journal has while {@link JournalMove} puts its copy in place. No server starts on it. */
    Path leavingJournal() {
        return journalRoot().resolve("journal.leaving");
    }

    /** Returns true if there is a journal here and another one at the other paths. A link does not make a second one. */
    boolean hasJournalBeside(DataPaths other) throws IOException {
        return hasJournal() && other.hasJournal() && !Files.isSameFile(journal(), other.journal());
    }

    /** Returns the other {@code dataDir} that the journal in {@code dataLogDir} has run with, or null. */
    @Nullable
    Path otherOwnerOfJournal() throws IOException {
        Stamp stamp = root().equals(journalRoot()) ? null : BindingFiles.stampIn(journal());
        return stamp == null || DataPaths.of(stamp).root().normalize().equals(root().normalize())
                ? null
                : DataPaths.of(stamp).dataDirectory();
    }

    /** Returns true if a server has bound its data here. */
    public boolean isBound() {
        return Files.exists(root().resolve(FileDisk.BINDING));
    }

    /** Returns true if the journal has a segment. */
    public boolean hasJournal() throws IOException {
        return Directories.names(journal()).stream().anyMatch(JournalScan::isSegment);
    }

    /** Returns the shell command after which a server finds no data of Synod here. */
    public String setAsideCommand() {
        return Stream.of(root(), journalRoot())
                .distinct()
                .filter(Files::exists)
                .map(DataPaths::renaming)
                .collect(Collectors.joining(" && "));
    }

    /** Returns the shell command that gives a directory a name that is free. */
    public static String renaming(Path directory) {
        Path free = Path.of(directory + ".old");
        for (int number = 2; Files.exists(free); number++) {
            free = Path.of(directory + ".old" + number);
        }
        return "mv " + ShellWord.of(directory) + " " + ShellWord.of(free);
    }
}
