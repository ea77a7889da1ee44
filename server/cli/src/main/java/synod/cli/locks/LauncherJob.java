package synod.cli.locks;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.FileReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A job that the launcher has prepared in its own process group; see {@code bin/lock-job.pl}.
 *
 * <p>{@link #VARIABLE} has the ids of the launcher and of the job, and the descriptors of two pipes. The launcher writes lines:
 *
 * <ul>
 *   <li>{@code lease} asks for the {@link Deadline}. The launcher counts the answer from its question, so a pause of this process at any
 *       point can only make the job stop earlier.
 *   <li>{@code ended} when the command has ended, or {@code left} if its group still has members. The launcher then waits until this
 *       process exits or detaches. It takes an exit code other than 0 from this process, and otherwise that of the command.
 * </ul>
 *
 * <p>This process writes messages. Each field ends with a zero byte, and each message with another one.
 *
 * <ul>
 *   <li>{@code grant}, the milliseconds between SIGTERM and SIGKILL or {@code never}, the number of words in the command, and the
 *       variables. The job starts with the first answer that leaves it time.
 *   <li>{@code lease} and the milliseconds until SIGTERM.
 *   <li>{@code stopping} before this process signals the job, so that the job gets no second SIGTERM.
 *   <li>{@code detached}: the launcher exits, and leaves a child that asks in its place.
 * </ul>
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
    private final OutputStream toLauncher;
    private final CompletableFuture<Integer> end = new CompletableFuture<>();
    private volatile LongSupplier leftNanos = () -> 0;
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
        this.toLauncher = new FileOutputStream("/dev/fd/" + numbers[3]);
        this.group = new ProcessGroup(pid, !keepsRunning);
        inBackground(this::answerLauncher);
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    /** Runs work on a thread of its own. The job needs no lock any more when it returns. */
    private void inBackground(Work work) {
        Thread.ofPlatform().name("synod-lock-job").daemon().start(() -> {
            try {
                work.run();
                end.complete(0);
            } catch (IOException | InterruptedException | RuntimeException e) {
                end.completeExceptionally(e);
            }
        });
    }

    @Override
    public long visiblePid() {
        return launcher;
    }

    @Override
    public void start(Map<String, String> variables, @Nullable Deadline deadline) throws IOException {
        if (deadline != null) {
            leftNanos = deadline.leftNanos();
        }
        List<String> grant = new ArrayList<>(
                List.of("grant", deadline == null ? "never" : millis(deadline.graceNanos()), Integer.toString(words)));
        variables.forEach((name, value) -> grant.add(name + "=" + value));
        send(grant);
    }

    private static String millis(long nanos) {
        return Long.toString(TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    private synchronized void send(List<String> fields) throws IOException {
        toLauncher.write((String.join("\0", fields) + "\0\0").getBytes(StandardCharsets.UTF_8));
    }

    private void tell(String... fields) {
        try {
            send(List.of(fields));
        } catch (IOException e) {
            // The launcher was killed. The end of its own pipe reports that.
        }
    }

    @Override
    public CompletableFuture<Integer> end() {
        return end;
    }

    private void answerLauncher() throws IOException, InterruptedException {
        for (String line = fromLauncher.readLine(); line != null; line = fromLauncher.readLine()) {
            switch (line) {
                case "lease" -> tell("lease", millis(leftNanos.getAsLong()));
                case "left" -> inBackground(this::awaitGroup);
                case "ended" -> end.complete(0);
                default -> throw new IOException("the launcher has sent " + line);
            }
        }
        if (!end.isDone()) {
            // The launcher could not forward its signal.
            stop(0);
        }
    }

    /** As with flock, the caller continues, and the lock stays until the processes in the background have ended. */
    private void awaitGroup() throws InterruptedException {
        ProcessTree.awaitEnd(group::isRunning, DETACH_NANOS);
        if (!isStopping && group.isRunning()) {
            // The caller may read these streams to their end.
            System.out.close();
            System.err.close();
            tell("detached");
        }
        while (group.isRunning()) {
            TimeUnit.MILLISECONDS.sleep(DETACHED_POLL_MILLIS);
        }
    }

    @Override
    public void stop(long graceNanos) throws InterruptedException {
        long start = System.nanoTime();
        isStopping = true;
        tell("stopping");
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
