package synod.server.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file that replaces {@code synod.protocol=zab} during a move from Apache ZooKeeper. It exists from the takeover of a data
 * folder until the migration is finished, or until the folder is given back.
 */
public final class MigrationMark {
    private MigrationMark() {}

    private static Path file(Path dataDirectory) {
        return dataDirectory.resolve("synod").resolve("migration");
    }

    /** Returns true if a {@code dataDir} has the mark. */
    public static boolean isIn(Path dataDirectory) {
        return Files.exists(file(dataDirectory));
    }

    /** Sets the mark durably. */
    public static void write(Path dataDirectory) throws IOException {
        DataModes.createDirectory(dataDirectory.resolve("synod"));
        DurableFile.of(file(dataDirectory))
                .replace("This server runs as with synod.protocol=zab until synod migrate finish.\n");
        DurableFile.sync(dataDirectory);
    }

    /** Removes the mark, if there is one. */
    public static void delete(Path dataDirectory) throws IOException {
        if (Files.deleteIfExists(file(dataDirectory))) {
            DurableFile.sync(dataDirectory.resolve("synod"));
        }
    }
}
