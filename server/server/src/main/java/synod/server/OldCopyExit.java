package synod.server;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import synod.server.data.DataPaths;
import synod.server.peers.StartHistory;
import synod.server.process.ExitCode;
import synod.server.process.FatalExit;

/**
 * Ends the process after each fatal error but one. If a peer has revealed the data as an old copy, the server starts again in this process,
 * because a supervisor does not repeat a start after that exit code. The new start repairs or refuses the data.
 */
final class OldCopyExit implements FatalExit {
    private final Path starts;
    private final FatalExit process;
    private final CompletableFuture<String> line = new CompletableFuture<>();

    OldCopyExit(DataPaths paths, FatalExit process) {
        this.starts = paths.starts();
        this.process = process;
    }

    @Override
    public void stop(ExitCode code, String text, @Nullable Throwable cause) {
        // Without the mark on the disk, the next start would run on the copy again.
        if (code == ExitCode.DATA_FOLDER && StartHistory.isOldCopy(starts)) {
            line.complete(text);
        } else {
            process.stop(code, text, cause);
        }
    }

    boolean isRevealed() {
        return line.isDone();
    }

    /** Waits until the data is revealed as an old copy, and returns the line about it. */
    String await() {
        return line.join();
    }
}
