package synod.server.loop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.files.DurableFile;

/**
 * The server lines that this server's configuration file had when the members last changed. If the file has others now, an
 * operator has edited it since.
 */
public final class MembersFile {
    private static final Logger log = LoggerFactory.getLogger("synod");

    private final Path file;

    /** @param folder the data folder of this server */
    public MembersFile(Path folder) {
        this.file = folder.resolve("members");
    }

    /** Returns the recorded lines, empty for a server that was alone; null if nothing was recorded. */
    public @Nullable String read() throws IOException {
        return Files.exists(file) ? Files.readString(file) : null;
    }

    /** Records the present lines. A failure is only logged: then the lines count as edited after the next start. */
    void write(String lines) {
        try {
            DurableFile.of(file).replace(lines);
        } catch (IOException e) {
            log.warn("cannot write {}", file, e);
        }
    }
}
