package synod.server.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the approximate memory of the data in a file. The journal and the snapshots show it only after a complete load, which is too
 * late to judge a heap. The file serves only for advice, so it needs no fsync.
 */
public final class DataSize {
    /** The name of the file, next to the folder of the snapshots. */
    public static final String FILE = "size";

    private static final Logger log = LoggerFactory.getLogger("disk");

    /** Less data fits into every heap. */
    private static final long MIN_BYTES = 8 << 20;

    private final Path file;
    private final Executor background;
    private long recordedBytes = -1;
    private volatile boolean isFailing;

    public DataSize(Path file, Executor background) {
        this.file = file;
        this.background = background;
    }

    /** Returns the bytes that a file records; 0 if it is missing or unreadable. */
    public static long read(Path file) {
        try {
            return Long.parseLong(Files.readString(file).strip());
        } catch (IOException | NumberFormatException e) {
            // Small data has no file, and a crash can leave an empty one.
            return 0;
        }
    }

    /** Takes the present memory of the data. The file has up to an eighth more, so that it changes rarely. */
    public void onData(long bytes) {
        boolean isCurrent =
                bytes < MIN_BYTES ? recordedBytes == 0 : bytes <= recordedBytes && recordedBytes <= bytes + bytes / 8;
        if (!isCurrent) {
            long rounded = bytes < MIN_BYTES ? 0 : bytes + bytes / 32;
            recordedBytes = rounded;
            background.execute(() -> write(rounded));
        }
    }

    private void write(long bytes) {
        try {
            if (bytes == 0) {
                Files.deleteIfExists(file);
            } else {
                Files.writeString(file, bytes + "\n");
            }
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                log.info("cannot record the size of the data for synod doctor: {}", e.toString());
            }
            isFailing = true;
        }
    }
}
