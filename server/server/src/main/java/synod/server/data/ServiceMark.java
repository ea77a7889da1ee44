package synod.server.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import synod.server.files.DurableFile;
import synod.server.files.ShellWord;

/**
 * A file on another disk than the data, which says that a service has had data. Without it, a standalone server cannot tell a disk that
 * is not mounted from a new installation. A member needs none, because it does not start without its {@code myid}.
 */
public final class ServiceMark {
    /** The variable that names the file. Only a service sets it: a person who deletes a directory wants to begin again. */
    private static final String VARIABLE = "SYNOD_DATA_MARK";

    private final @Nullable Path file;

    ServiceMark(@Nullable Path file) {
        this.file = file;
    }

    public static ServiceMark ofProcess() {
        String name = System.getenv(VARIABLE);
        return new ServiceMark(name == null || name.isEmpty() ? null : Path.of(name));
    }

    /** Returns the problem of a standalone server that has had data, and finds none; otherwise null. */
    public @Nullable DataProblem check(DataPaths paths) throws IOException {
        boolean hasData = Files.exists(paths.root().resolve("format"))
                || !Inventory.snapshotsIn(paths).isEmpty()
                || DataFolder.isBeingReplaced(paths.root());
        if (file == null || hasData || !Files.exists(file)) {
            return null;
        }
        return new DataProblem(
                "all data is missing in " + paths.dataDirectory(),
                "The last run had it in " + Files.readString(file).strip()
                        + ". Mount its volume, correct dataDir, or restore a backup with synod seed. To start without it, run \"rm "
                        + ShellWord.of(file) + "\"");
    }

    /** Records that the server has data. */
    public void write(DataPaths paths) throws IOException {
        String text = paths.dataDirectory() + "\n";
        if (file != null && !(Files.exists(file) && Files.readString(file).equals(text))) {
            DurableFile.of(file).replace(text);
        }
    }
}
