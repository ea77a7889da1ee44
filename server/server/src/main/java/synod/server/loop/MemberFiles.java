package synod.server.loop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.replica.identity.MemberLines;
import synod.server.files.DurableFile;

/** The file {@code members} in the data folder, which has the server lines of {@link MemberLines}. Any thread may use it. */
public final class MemberFiles implements MemberLines.Store {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final String NAME = "members";

    private final Path folder;
    private final Executor background;
    private volatile Supplier<@Nullable String> currentLines = () -> null;

    MemberFiles(Path folder, Executor background) {
        this.folder = folder;
        this.background = background;
    }

    /** Returns the lines that a data folder has recorded, empty for a server that was alone; null for none. For any thread. */
    public static @Nullable String recordedIn(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        return Files.exists(file) ? Files.readString(file) : null;
    }

    /** Returns true if a standalone server has written the record. It does not fail on a damaged text, which a repair would replace. */
    public static boolean isEmptyIn(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        return Files.exists(file) && Files.size(file) == 0;
    }

    /** See {@link NodeLifecycle#readServerLinesFrom}. Any thread may call it. */
    void readLinesFrom(Supplier<@Nullable String> source) {
        currentLines = source;
    }

    /** Reads the server lines of the configuration; null if that fails. Not for the event loop. */
    @Nullable
    String currentLines() {
        return currentLines.get();
    }

    /** Records server lines durably. After the empty text, any lines count as an edit. */
    public static void recordIn(Path folder, String lines) throws IOException {
        DurableFile.of(folder.resolve(NAME)).replace(lines);
    }

    @Override
    public void record(String atStart, boolean rereads) {
        background.execute(() -> {
            try {
                recordIn(folder, Objects.requireNonNullElse(rereads ? currentLines() : null, atStart));
            } catch (IOException e) {
                // The lines then count as edited after the next start.
                log.warn("cannot write {}", folder.resolve(NAME), e);
            }
        });
    }
}
