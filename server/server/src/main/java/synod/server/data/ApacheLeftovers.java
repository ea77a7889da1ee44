package synod.server.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import synod.server.files.DataModes;
import synod.server.files.Directories;
import synod.server.files.DurableFile;
import synod.server.files.Portable;

/**
 * The snapshots and logs that Apache ZooKeeper has left in the directories of a server. In {@code version-2} they look like present data
 * to a backup job, so they leave that place when a move is final. Nothing is deleted.
 *
 * <p>A file takes the place of a renamed directory. Without it, ZooKeeper would create a new one, and serve an empty tree.
 */
public record ApacheLeftovers(DataPaths paths) {
    private static final String USUAL = "version-2";
    static final String RETIRED = "old-zookeeper-files";
    private static final String READABLE = "rw-r--r--";
    private static final String NOTE = "Synod has replaced Apache ZooKeeper, whose files were moved to " + RETIRED
            + ". This file keeps ZooKeeper from starting without data.\n";

    /** Returns the place of the snapshots before the move is final. */
    public Path usual() {
        return paths.dataDirectory().resolve(USUAL);
    }

    /** Returns their place afterwards. */
    public Path retired() {
        return paths.dataDirectory().resolve(RETIRED);
    }

    /** Returns true if a tool would find snapshots or logs where ZooKeeper writes them. */
    public boolean lookAlive() throws IOException {
        for (Path directory : directories()) {
            if (!filesIn(directory.resolve(USUAL)).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** The directory {@code dataDir} comes first: ZooKeeper would start on snapshots without their logs, and lack writes. */
    private List<Path> directories() {
        return Stream.of(paths.dataDirectory(), paths.journalDirectory())
                .distinct()
                .toList();
    }

    private static List<String> filesIn(Path directory) throws IOException {
        return Directories.names(directory).stream()
                .filter(name -> name.matches("(snapshot|log)\\..*"))
                .toList();
    }

    /** Returns true if the directory in {@code dataDir} was renamed. The other steps may be missing. */
    public boolean areRetired() {
        return Files.isDirectory(retired()) && !Files.isDirectory(usual());
    }

    /** Renames the directories, and puts a file in the place of each. A second call continues an interrupted one. */
    public void retireDirectories() throws IOException {
        for (Path directory : directories()) {
            if (Files.isDirectory(directory.resolve(USUAL))) {
                refuseExisting(directory.resolve(RETIRED));
            }
        }
        for (Path directory : directories()) {
            Path usual = directory.resolve(USUAL);
            if (Files.isDirectory(usual)) {
                rename(usual, directory.resolve(RETIRED));
            }
            if (Files.exists(directory.resolve(RETIRED)) && Files.notExists(usual, LinkOption.NOFOLLOW_LINKS)) {
                DurableFile.of(usual).orNewWith(READABLE).replace(NOTE);
            }
        }
    }

    /** Corrects the mode 000 that release 0.2.0 gave those files. It fails a backup of the whole directory. */
    public void makeReadable() throws IOException {
        for (Path directory : directories()) {
            Path usual = directory.resolve(USUAL);
            if (Portable.isPosix(usual)
                    && Files.isRegularFile(usual, LinkOption.NOFOLLOW_LINKS)
                    && Files.getPosixFilePermissions(usual).isEmpty()) {
                Files.setPosixFilePermissions(usual, PosixFilePermissions.fromString(READABLE));
            }
        }
    }

    /** Deletes the files that stand in the place of the directories. */
    public void freeUsualPlaces() throws IOException {
        for (Path directory : directories()) {
            if (Files.isRegularFile(directory.resolve(USUAL), LinkOption.NOFOLLOW_LINKS)) {
                Files.delete(directory.resolve(USUAL));
            }
        }
    }

    /** Moves only the snapshots and logs, so that the {@link ApacheBlock} stays. A second call continues an interrupted one. */
    public void retireFiles() throws IOException {
        for (Path directory : directories()) {
            for (String name : filesIn(directory.resolve(USUAL))) {
                Path place = DataModes.createDirectory(directory.resolve(RETIRED));
                rename(directory.resolve(USUAL).resolve(name), place.resolve(name));
            }
        }
    }

    private static void refuseExisting(Path place) throws IOException {
        if (Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(place + " exists already");
        }
    }

    private static void rename(Path from, Path to) throws IOException {
        refuseExisting(to);
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }
}
