package synod.server.data;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import synod.server.files.TransferException;

/** The mark that keeps Apache ZooKeeper from starting on a folder that Synod has taken over. It replaces the current epoch. */
public final class ApacheBlock {
    /** The text of the mark. Apache ZooKeeper prints it in its error. */
    public static final String TEXT = "Replaced by Synod. To return to Apache ZooKeeper, run: synod migrate export";

    private ApacheBlock() {}

    /** Returns true if a {@code dataDir} has the mark. */
    public static boolean isIn(Path dataDirectory) throws TransferException {
        Path file = dataDirectory.resolve("version-2").resolve("currentEpoch");
        try {
            return Files.exists(file)
                    && Files.readString(file, StandardCharsets.ISO_8859_1)
                            .strip()
                            .equals(TEXT);
        } catch (IOException e) {
            throw new TransferException(file + " cannot be read: " + e);
        }
    }
}
