package synod.cli.locks;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.client.Durations;
import synod.cli.client.UsageException;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockOptions;
import synod.client.lock.LockServiceException;
import synod.client.tls.TlsConfigurationException;

/** Implements {@code synod lock}, which runs a command while it holds a lock. */
@Command(
        name = "lock",
        description = "Runs a command while it holds a lock.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "The command gets these variables:",
            "  SYNOD_LOCK             path of the lock",
            "  SYNOD_LOCK_TOKEN       text that sorts after those of all former holders",
            "  SYNOD_SEQUENCER        signed proof of the lock. Send it with each",
            "                         request to a resource that can refuse old holders",
            "  SYNOD_FENCE_PATH       znode for a check in each multi of a ZooKeeper client,",
            "  SYNOD_FENCE_VERSION    and its version. Late writes then have no effect",
            "",
            "If the connection to the lock service is lost for longer than the lease,",
            "another client can get the lock. The command then gets SIGTERM, and SIGKILL",
            "after the lock delay, but after 10 seconds at the latest. The same happens if",
            "the ensemble is fenced or becomes a mirror.",
            "",
            "Exit codes: that of the command; 1 the lock is not free, 2 invalid command",
            "line, 3 no answer from the lock service, 4 the lock was lost, 5 the lock",
            "service refuses, as without permission, 127 the command cannot be started.",
            "",
            "Examples:",
            "  synod lock backup -- ./backup.sh",
            "  synod lock --wait 0 jobs/report -- python3 report.py",
            "  synod lock --shared config -- ./read-config.sh",
            "  synod lock --server db1,db2,db3 jobs/report -- make report"
        })
public final class LockVerb implements Callable<Integer> {
    private static final int NOT_FREE = 1;
    private static final int USAGE = 2;
    private static final int NO_ANSWER = 3;
    private static final int LOST = 4;
    private static final int REFUSED = 5;
    private static final int NOT_STARTED = 127;
    private static final long STOP_MILLIS = 10_000;
    private static final long MIN_STOP_MILLIS = 20;

    @Mixin
    private LockServers servers = new LockServers();

    @Option(
            names = "--wait",
            paramLabel = Durations.LABEL,
            converter = Durations.Seconds.class,
            description =
                    "Maximum time to wait for the lock; 0 to try once. Default: no limit." + Durations.BARE_SECONDS)
    private @Nullable Double waitSeconds;

    @Option(names = "--shared", description = "Shares the lock with other commands that also use --shared.")
    private boolean isShared;

    @Option(
            names = "--lock-delay",
            paramLabel = Durations.LABEL,
            converter = Durations.Seconds.class,
            defaultValue = "0s",
            description =
                    "Time that others must wait if this machine fails, 0s to 60s (${DEFAULT-VALUE}). Use it if the"
                            + " command cannot send the sequencer." + Durations.BARE_SECONDS)
    private double lockDelaySeconds;

    @Option(
            names = "--lease",
            paramLabel = Durations.LABEL,
            converter = Durations.Seconds.class,
            defaultValue = "12s",
            description = "Time after which others get the lock if this machine fails, 1s to 60s (${DEFAULT-VALUE})."
                    + Durations.BARE_SECONDS)
    private double leaseSeconds = 12;

    @Option(names = "--keep-running", description = "Does not stop the command if the lock is lost.")
    private boolean keepsRunning;

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Name of the lock: jobs/report, or /ls/CELL/jobs/report to find the cell in DNS.")
    private String name = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND", description = "Command with its arguments.")
    private List<String> command = List.of();

    // Picocli sets it before call().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private volatile boolean isLost;

    private int fail(int code, String message) {
        PrintWriter err = spec.commandLine().getErr();
        err.println("synod: " + message);
        err.flush();
        return code;
    }

    @Override
    public Integer call() throws InterruptedException {
        List<String> words = spec.root().commandLine().getParseResult().originalArgs();
        if (!words.subList(words.size() - command.size(), words.size()).equals(command)) {
            // In "lock a backup --shared", the option is probably meant for the command.
            return fail(USAGE, "put -- before the command, and the options of the lock before the --");
        }
        LockClientSettings settings;
        LockOptions options;
        try {
            options = (isShared ? LockOptions.SHARED : LockOptions.EXCLUSIVE)
                    .withLockDelay(Duration.ofMillis(Math.round(lockDelaySeconds * 1_000)))
                    .withFence();
            settings = servers.settings("lock " + name, LockClient.cellOf(name).orElse(null))
                    .withLease(Duration.ofMillis(Math.round(leaseSeconds * 1_000)));
        } catch (IllegalArgumentException | TlsConfigurationException | UsageException e) {
            return fail(USAGE, String.valueOf(e.getMessage()));
        }
        if (leaseSeconds < 1 || leaseSeconds > 60) {
            return fail(USAGE, "--lease must be 1 to 60 seconds");
        }
        if (waitSeconds != null && (waitSeconds < 0 || waitSeconds.isNaN())) {
            return fail(USAGE, "--wait must not be negative");
        }
        Duration limit = waitSeconds == null ? null : Duration.ofMillis((long) (waitSeconds * 1_000));
        try (LockClient client = LockClient.connect(settings)) {
            Optional<HeldLock> lock = client.acquire(name, options, limit);
            return lock.isEmpty()
                    ? fail(NOT_FREE, "the lock " + name + " is not free" + reason(client))
                    : run(client, lock.get());
        } catch (LockServiceException e) {
            return fail(exitCode(e.reason()), String.valueOf(e.getMessage()));
        }
    }

    private String reason(LockClient client) throws InterruptedException {
        String holders = LockText.holders(client.locks(), client.path(name));
        return holders.isEmpty()
                ? ", but has no holder now. After a switch, a promotion or a restore, former leases must end first"
                : holders;
    }

    /** Separates the failures that a script can repeat from those that need a person. */
    private static int exitCode(LockServiceException.Reason reason) {
        return switch (reason) {
            case BAD_NAME, BAD_ARGUMENT -> USAGE;
            case NO_LOGIN, NO_PERMISSION, NO_DIRECTORY, OVER_QUOTA, TOO_MANY, OTHER_VERSION, READ_ONLY -> REFUSED;
            default -> NO_ANSWER;
        };
    }

    private int run(LockClient client, HeldLock lock) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put("SYNOD_LOCK", lock.path());
        builder.environment().put("SYNOD_LOCK_TOKEN", lock.token().toString());
        builder.environment().put("SYNOD_SEQUENCER", lock.sequencer());
        lock.fence().ifPresent(fence -> {
            builder.environment().put("SYNOD_FENCE_PATH", fence.path());
            builder.environment().put("SYNOD_FENCE_VERSION", Integer.toString(fence.version()));
        });
        Process process;
        try {
            process = builder.start();
        } catch (IOException e) {
            return fail(NOT_STARTED, "cannot start " + command.get(0) + ": " + e.getMessage());
        }
        // After Ctrl-C or SIGTERM, the lock must stay held until the command has ended.
        Thread stop = new Thread(
                () -> {
                    stop(process, STOP_MILLIS);
                    client.close();
                },
                "synod-lock-stop");
        Runtime.getRuntime().addShutdownHook(stop);
        client.listen(state -> onState(state, process));
        if (client.state() != LockClient.State.SAFE) {
            onState(client.state(), process);
        }
        int code = process.waitFor();
        synchronized (this) {
            // This waits until the other processes of a stopped command have ended too.
            removeHook(stop);
            return isLost && !keepsRunning ? LOST : code;
        }
    }

    private static void removeHook(Thread stop) {
        try {
            Runtime.getRuntime().removeShutdownHook(stop);
        } catch (IllegalStateException e) {
            // This process is ending, and the hook has stopped the command.
        }
    }

    private void onState(LockClient.State state, Process process) {
        if (state == LockClient.State.SAFE || state == LockClient.State.CLOSED || isLost) {
            return;
        }
        isLost = true;
        if (keepsRunning) {
            fail(LOST, "the lock " + name + " may belong to another client now; the command continues");
        } else {
            fail(LOST, "the lock " + name + " may belong to another client now: stopping the command");
            // The command must have ended when the next holder begins.
            stop(process, Math.min(STOP_MILLIS, MIN_STOP_MILLIS + Math.round(lockDelaySeconds * 1_000)));
        }
    }

    private synchronized void stop(Process process, long millis) {
        // A shell does not pass the signal on to the programs that it has started.
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        all.forEach(ProcessHandle::destroy);
        CompletableFuture.allOf(all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, millis, TimeUnit.MILLISECONDS)
                .join();
        all.forEach(ProcessHandle::destroyForcibly);
    }
}
