package synod.cli.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.client.internal.text.TypedText;

/** Stops and starts the products with the operator's commands. Without commands for Synod, it runs Synod as a daemon. */
final class CommandService implements ServiceControl {
    static final String STOP_APACHE = "--stop-apache";
    static final String START_APACHE = "--start-apache";
    static final String START_SYNOD = "--start-synod";
    static final String STOP_SYNOD = "--stop-synod";

    private static final long POLL_MILLIS = 20;

    private final Map<String, String> commands;
    private final TakeoverFolder folder;
    private final Path dataDirectory;
    private final int seconds;
    private final ProcessTable processes = ProcessTable.OF_MACHINE;
    private @Nullable Process daemon;
    private long logPosition;

    /** True from the operator's command for the start until Synod has locked its folder. */
    private boolean isExpected;

    /** @param seconds the maximum time for one command */
    CommandService(Map<String, String> commands, TakeoverFolder folder, Path dataDirectory, int seconds) {
        this.commands = commands;
        this.folder = folder;
        this.dataDirectory = dataDirectory;
        this.seconds = seconds;
    }

    private Path log() {
        return folder.path().resolve("synod.log");
    }

    @Override
    public String plan() {
        return commands.containsKey(START_SYNOD)
                ? "Synod starts with your command, which must run " + folder.script() + "."
                : "Synod runs in the background, and logs to " + log()
                        + ". After a crash or a boot, your machine must run " + folder.script()
                        + " in place of Apache ZooKeeper.";
    }

    @Override
    public void stopApache() throws IOException, InterruptedException {
        run(STOP_APACHE);
    }

    @Override
    public void startApache() throws IOException, InterruptedException {
        run(START_APACHE);
    }

    @Override
    public void startSynod() throws IOException, InterruptedException {
        if (commands.containsKey(START_SYNOD)) {
            run(START_SYNOD);
            isExpected = true;
            return;
        }
        logPosition = ProgramRun.size(log());
        // In its own session, the server does not end with the operator's terminal.
        List<String> command = new ArrayList<>(List.of("setsid"));
        command.addAll(folder.command());
        daemon = ProgramRun.start(new ProcessBuilder(command), log());
    }

    @Override
    public void stopSynod() throws IOException, InterruptedException {
        Long pid = synodPid();
        if (commands.containsKey(STOP_SYNOD)) {
            stopWithCommand(pid);
        } else if (pid != null) {
            ProcessHandle.of(pid).ifPresent(ProcessHandle::destroy);
        }
        isExpected = false;
        if (pid != null) {
            awaitEnd(processes, pid, seconds);
        }
    }

    private void stopWithCommand(@Nullable Long pid) throws IOException, InterruptedException {
        try {
            run(STOP_SYNOD);
        } catch (StoppedException e) {
            // Many commands fail if there is nothing to stop. They must run anyway, or a supervisor starts Synod again.
            if (pid != null) {
                throw e;
            }
        }
    }

    /** @throws StoppedException if the process still runs after this time */
    static void awaitEnd(ProcessTable processes, long pid, int seconds) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (processes.isRunning(pid)) {
            if (System.nanoTime() - deadline > 0) {
                throw new StoppedException("process " + pid + " still runs " + seconds + " s after its stop");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    @Override
    public boolean isSynodRunning() throws IOException {
        boolean isFound = synodPid() != null;
        isExpected &= !isFound;
        return isFound || isExpected;
    }

    private @Nullable Long synodPid() throws IOException {
        if (daemon != null && daemon.isAlive()) {
            return daemon.pid();
        }
        Path lock = dataDirectory.resolve("synod").resolve("lock");
        String pid = Files.exists(lock) ? TypedText.read(lock).strip() : "";
        // The id in the file can be old, and belong to another program now.
        return pid.matches("[0-9]{1,9}")
                        && processes.command(Long.parseLong(pid)).contains("@" + folder.options())
                ? Long.valueOf(pid)
                : null;
    }

    @Override
    public String synodLog() throws IOException {
        if (daemon == null) {
            return "See its log";
        }
        return ProgramRun.textAfter(log(), logPosition)
                .lines()
                .filter(line -> line.contains("ERROR"))
                .limit(3)
                .map(line -> "\n  " + line)
                .collect(Collectors.joining("", "See " + log(), ""));
    }

    private void run(String option) throws IOException, InterruptedException {
        ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", Objects.requireNonNull(commands.get(option)));
        shell.environment().put("SYNOD_RUN", folder.script().toString());
        ProgramRun.output(
                "the command of " + option, shell, seconds, folder.path().resolve("commands.log"));
    }
}
