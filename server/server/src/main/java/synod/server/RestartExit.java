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
 * because a supervisor does not repeat a start after that exit code. The new start repairs or refuses the data. A server that gives
 * way or has diverged starts again too.
 */
final class RestartExit implements FatalExit {
    private final Path starts;
    private final FatalExit process;
    private final CompletableFuture<String> line = new CompletableFuture<>();

    private final boolean mayGiveWay;
    private volatile boolean isGivingWay;
    private volatile boolean hasDiverged;

    /** @param mayGiveWay false if the last attempt of this process has failed */
    RestartExit(DataPaths paths, FatalExit process, boolean mayGiveWay) {
        this.mayGiveWay = mayGiveWay;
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

    @Override
    public boolean giveWay(String text) {
        if (mayGiveWay && !line.isDone()) {
            isGivingWay = true;
            line.complete(text);
        }
        return isGivingWay;
    }

    @Override
    public void quarantine(String text) {
        if (!line.isDone()) {
            hasDiverged = true;
            line.complete(text);
        }
    }

    boolean hasDiverged() {
        return hasDiverged;
    }

    boolean isGivingWay() {
        return isGivingWay;
    }

    boolean isDue() {
        return line.isDone();
    }

    /** Waits until the server has to start again, and returns the reason. */
    String await() {
        return line.join();
    }
}
