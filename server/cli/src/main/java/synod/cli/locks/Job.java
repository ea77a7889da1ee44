package synod.cli.locks;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The command of {@code synod lock}, with the processes that it starts. */
interface Job {
    /** Returns the process that users see as {@code synod lock}, and to which they send signals. */
    long visiblePid();

    /**
     * Starts the command with these further variables.
     *
     * @throws IOException if that is impossible; the message is for the user
     */
    void start(Map<String, String> variables) throws IOException;

    /** Returns the exit code of this process, when the job needs no lock any more. A signal can cause that before the start. */
    CompletableFuture<Integer> end();

    /** Sends SIGTERM to all processes, and SIGKILL after this time. Returns when they have ended. */
    void stop(long graceNanos) throws InterruptedException;

    /** Reports that the lock is released, and that this process ends with this code. */
    void onReleased(int exitCode);
}
