package synod.server.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import synod.server.files.Directories;
import synod.server.files.DurableFile;

/**
 * The snapshots and logs that Apache ZooKeeper has left in the directories of a server. In {@code version-2} they look like present data
 * to a backup job, so they leave that place when a move is final. Nothing is deleted.
 */
public record ApacheLeftovers(DataPaths paths) {
    private static final String USUAL = "version-2";
    private static final String RETIRED = "old-zookeeper-files";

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

    /** The directory {@code dataDir} comes last, because its {@code version-2} shows an import that is not final. */
    private List<Path> directories() {
        return Stream.of(paths.journalDirectory(), paths.dataDirectory())
                .distinct()
                .toList();
    }

    private static List<String> filesIn(Path directory) throws IOException {
        return Directories.names(directory).stream()
                .filter(name -> name.matches("(snapshot|log)\\..*"))
                .toList();
    }

    /** Renames the directories, so that every job that names them fails. A second call continues an interrupted one. */
    public void retireDirectories() throws IOException {
        for (Path directory : directories()) {
            if (Files.isDirectory(directory.resolve(USUAL))) {
                rename(directory.resolve(USUAL), directory.resolve(RETIRED));
                DurableFile.sync(directory);
            }
        }
    }

    /** Moves only the snapshots and logs, so that the {@link ApacheBlock} stays. A second call continues an interrupted one. */
    public void retireFiles() throws IOException {
        for (Path directory : directories()) {
            for (String name : filesIn(directory.resolve(USUAL))) {
                Path place = Files.createDirectories(directory.resolve(RETIRED));
                rename(directory.resolve(USUAL).resolve(name), place.resolve(name));
            }
        }
    }

    private static void rename(Path from, Path to) throws IOException {
        if (Files.exists(to)) {
            throw new IOException(to + " exists already");
        }
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }
}
