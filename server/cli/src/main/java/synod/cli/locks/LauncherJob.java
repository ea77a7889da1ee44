package synod.cli.locks;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.FileReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A job that the launcher has prepared in its own process group; see {@code bin/lock-job.pl}.
 *
 * <p>{@link #VARIABLE} has the ids of the launcher and of the job, and the descriptors of two pipes. The job starts when it has read
 * a grant: the number of words in the command and the variables, each followed by a zero byte, and another zero byte. The launcher
 * writes {@code ended} when the command has ended, or {@code left} if its group still has members. It then waits until this process
 * exits or writes {@code detached}. It takes an exit code other than 0 from this process, and otherwise that of the command.
 */
final class LauncherJob implements Job {
    static final String VARIABLE = "SYNOD_LOCK_LAUNCHER";

    /** Processes that end together with the command need a moment. The lock should be free when the launcher returns. */
    private static final long DETACH_NANOS = 500_000_000;

    private static final long DETACHED_POLL_MILLIS = 100;

    private final long launcher;
    private final long pid;
    private final int words;
    private final ProcessGroup group;
    private final BufferedReader fromLauncher;
    private final OutputStream toJob;
    private final CompletableFuture<Integer> end = new CompletableFuture<>();
    private volatile boolean isStopping;

    /**
     * @param description the value of {@link #VARIABLE}
     * @param words the length of the command, which is at the end of the launcher's arguments
     */
    LauncherJob(String description, int words, boolean keepsRunning) throws IOException {
        String[] numbers = description.split(" ", -1);
        this.launcher = Long.parseLong(numbers[0]);
        this.pid = Long.parseLong(numbers[1]);
        this.words = words;
        this.fromLauncher = new BufferedReader(new FileReader("/dev/fd/" + numbers[2], StandardCharsets.US_ASCII));
        this.toJob = new FileOutputStream("/dev/fd/" + numbers[3]);
        this.group = new ProcessGroup(pid, !keepsRunning);
        Thread thread = new Thread(this::watch, "synod-lock-job");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public long visiblePid() {
        return launcher;
    }

    @Override
    public void start(Map<String, String> variables) throws IOException {
        StringBuilder grant = new StringBuilder(words + "\0");
        variables.forEach((name, value) -> grant.append(name + "=" + value + "\0"));
        toJob.write(grant.append('\0').toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public CompletableFuture<Integer> end() {
        return end;
    }

    private void watch() {
        try {
            String line = fromLauncher.readLine();
            if (line == null) {
                // The launcher could not forward its signal.
                stop(0);
            } else if (line.equals("left")) {
                awaitGroup();
            }
            end.complete(0);
        } catch (IOException | InterruptedException | RuntimeException e) {
            end.completeExceptionally(e);
        }
    }

    /** As with flock, the caller continues, and the lock stays until the processes in the background have ended. */
    private void awaitGroup() throws InterruptedException {
        ProcessTree.awaitEnd(group::isRunning, DETACH_NANOS);
        if (!isStopping && group.isRunning()) {
            // The caller may read these streams to their end.
            System.out.close();
            System.err.close();
            try {
                toJob.write("detached\n".getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                // The launcher was killed, so it does not wait any more.
            }
        }
        while (group.isRunning()) {
            TimeUnit.MILLISECONDS.sleep(DETACHED_POLL_MILLIS);
        }
    }

    @Override
    public void stop(long graceNanos) throws InterruptedException {
        long start = System.nanoTime();
        isStopping = true;
        // Programs such as timeout give their children another group.
        ProcessTree others = ProcessHandle.of(pid)
                .map(command -> ProcessTree.of(command).outside(pid))
                .orElse(new ProcessTree(List.of()));
        if (graceNanos > 0) {
            group.signal("TERM");
            others.terminate();
            ProcessTree.awaitEnd(
                    () -> group.isRunning() || others.isRunning(), graceNanos - (System.nanoTime() - start));
        }
        group.signal("KILL");
        others.kill();
        ProcessTree.awaitEnd(() -> group.isRunning() || others.isRunning(), Long.MAX_VALUE);
    }

    @Override
    public void onReleased(int exitCode) {
        group.forget();
    }
}
