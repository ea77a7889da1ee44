package synod.cli.locks;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The command of {@code synod lock}, with the processes that it starts. */
interface Job {
    /** Returns the process that users see as {@code synod lock}, and to which they send signals. */
    long visiblePid();

    /**
     * The time at which another process stops the job, in case this one is paused.
     *
     * @param leftNanos returns the time until SIGTERM, which grows with each renewal of the lease; for any thread
     * @param graceNanos the time between SIGTERM and SIGKILL
     */
    record Deadline(LongSupplier leftNanos, long graceNanos) {}

    /**
     * Starts the command with these further variables.
     *
     * @param deadline null if the command may outlive its lock
     * @throws IOException if that is impossible; the message is for the user
     */
    void start(Map<String, String> variables, @Nullable Deadline deadline) throws IOException;

    /** Returns the exit code of this process, when the job needs no lock any more. A signal can cause that before the start. */
    CompletableFuture<Integer> end();

    /** Sends SIGTERM to all processes, and SIGKILL after this time. Returns when they have ended. */
    void stop(long graceNanos) throws InterruptedException;

    /** Reports that the lock is released, and that this process ends with this code. */
    void onReleased(int exitCode);
}
