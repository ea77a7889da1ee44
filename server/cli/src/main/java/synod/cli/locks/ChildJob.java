package synod.cli.locks;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A job that Java starts itself, on a machine without Perl. It has no process group of its own, and only the three standard
 * descriptors. SIGHUP and SIGINT reach it as SIGTERM. No other process watches it, so it keeps running while Java is paused.
 */
final class ChildJob implements Job {
    private final List<String> command;
    private final CompletableFuture<Integer> end = new CompletableFuture<>();
    private final CompletableFuture<Integer> released = new CompletableFuture<>();
    private @Nullable Process process;

    /** The processes that have got SIGTERM. The lock stays until they have ended too. */
    private volatile ProcessTree signalled = new ProcessTree(List.of());

    ChildJob(List<String> command) {
        this.command = command;
    }

    @Override
    public long visiblePid() {
        return ProcessHandle.current().pid();
    }

    @Override
    public synchronized void start(Map<String, String> variables, @Nullable Deadline deadline) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().putAll(variables);
        Runtime.getRuntime().addShutdownHook(new Thread(this::onSignal, "synod-lock-stop"));
        process = builder.start();
        Process started = process;
        Thread thread = new Thread(() -> watch(started), "synod-lock-job");
        thread.setDaemon(true);
        thread.start();
    }

    private void watch(Process started) {
        try {
            int code = started.waitFor();
            ProcessTree.awaitEnd(() -> signalled.isRunning(), Long.MAX_VALUE);
            end.complete(code);
        } catch (InterruptedException e) {
            end.completeExceptionally(e);
        }
    }

    @Override
    public CompletableFuture<Integer> end() {
        return end;
    }

    /** A shell does not pass a signal on to the programs that it has started. */
    private synchronized void terminate() {
        if (process != null) {
            signalled = new ProcessTree(Stream.of(signalled, ProcessTree.of(process.toHandle()))
                    .flatMap(tree -> tree.all().stream())
                    .toList());
            signalled.terminate();
        }
    }

    /** Java ends when this hook returns, so it waits for the command and for the release. */
    private void onSignal() {
        if (!released.isDone()) {
            terminate();
            Runtime.getRuntime().halt(released.join());
        }
    }

    @Override
    public void stop(long graceNanos) throws InterruptedException {
        terminate();
        ProcessTree.awaitEnd(signalled::isRunning, graceNanos);
        signalled.kill();
        ProcessTree.awaitEnd(signalled::isRunning, Long.MAX_VALUE);
    }

    @Override
    public void onReleased(int exitCode) {
        released.complete(exitCode);
    }
}
