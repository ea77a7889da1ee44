package synod.cli.locks;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.client.Durations;
import synod.cli.client.UsageException;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockOptions;
import synod.client.lock.LockServiceException;
import synod.client.tls.TlsConfigurationException;

/** Implements {@code synod lock}, which runs a command while it holds a lock. */
@Command(
        name = "lock",
        description = "Runs a command while holding a distributed lock.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "The command receives these environment variables:",
            "  SYNOD_LOCK             path of the lock",
            "  SYNOD_LOCK_TOKEN       fencing token; sorts after those of earlier holders",
            "  SYNOD_SEQUENCER        signed proof of the lock. Send it with each",
            "                         request to a resource that can refuse old holders",
            "  SYNOD_FENCE_PATH       znode for a check in each multi of a ZooKeeper client,",
            "  SYNOD_FENCE_VERSION    and its version. Late writes then have no effect",
            "",
            "The command runs in its own process group, and signals are forwarded to it. The",
            "lock is held until every process in the group has exited.",
            "",
            "The command survives a lock service outage of up to 80%% of the lease. Shortly",
            "before the lease expires, the group receives SIGTERM and then SIGKILL; a lock",
            "delay adds a grace period of up to 10 seconds. The same happens if the ensemble",
            "is fenced or becomes a mirror.",
            "",
            "Exit codes: the command's own; 1 the lock is taken, 2 invalid command line, 3",
            "no answer from the lock service, 4 the lock was lost, 5 request refused (for",
            "example, permission denied), 127 the command cannot be started.",
            "",
            "Examples:",
            "  synod lock backup -- ./backup.sh",
            "  synod lock backup pg_dump -h db1 shop",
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
    private static final long MAX_STOP_NANOS = 10_000_000_000L;
    private static final long MIN_STOP_NANOS = 20_000_000;

    /** The last part of the lease, which is reserved for stopping the job. */
    private static final double RESERVE = 0.08;

    private static final long MAX_RESERVE_NANOS = 1_000_000_000;

    @Mixin
    private LockServers servers = new LockServers();

    @Option(
            names = {"--wait", "--timeout"},
            paramLabel = Durations.LABEL,
            converter = Durations.Seconds.class,
            description = "Timeout for acquiring the lock, including outages; 0 tries once. Default: no limit."
                    + Durations.BARE_SECONDS)
    private @Nullable Double waitSeconds;

    @Option(names = "--shared", description = "Takes a shared (read) lock instead of an exclusive one.")
    private boolean isShared;

    @Option(
            names = "--lock-delay",
            paramLabel = Durations.LABEL,
            converter = Durations.Seconds.class,
            defaultValue = "0s",
            description = "Extra wait for the next holder if this host fails, 0s to 60s (${DEFAULT-VALUE}). Use"
                    + " it if the command cannot send the sequencer." + Durations.BARE_SECONDS)
    private double lockDelaySeconds;

    @Option(
            names = "--lease",
            paramLabel = Durations.LABEL,
            converter = Durations.Seconds.class,
            defaultValue = "12s",
            description = "Time until the lock expires if this host fails, 1s to 60s (${DEFAULT-VALUE})."
                    + Durations.BARE_SECONDS)
    private double leaseSeconds = 12;

    @Option(names = "--keep-running", description = "Does not stop the command if the lock is lost.")
    private boolean keepsRunning;

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "Lock name: jobs/report, or /ls/CELL/jobs/report to look up the cell in DNS.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            parameterConsumer = AllRemaining.class,
            description = "Command to run. All remaining arguments are passed to it.")
    private List<String> command = List.of();

    /** Takes all remaining arguments. Picocli's {@code stopAtPositional} would end the options at the name of the lock already. */
    static final class AllRemaining implements IParameterConsumer {
        // Picocli's interface has this type.
        @SuppressWarnings("JdkObsolete")
        @Override
        public void consumeParameters(Stack<String> arguments, ArgSpec parameter, CommandSpec verb) {
            List<String> words = new ArrayList<>();
            while (!arguments.isEmpty()) {
                words.add(arguments.pop());
            }
            parameter.setValue(words);
        }
    }

    // Picocli sets it before call().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private int fail(int code, String message) {
        PrintWriter err = spec.commandLine().getErr();
        err.println("synod: " + message);
        err.flush();
        return code;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (leaseSeconds < 1 || leaseSeconds > 60) {
            return fail(USAGE, "--lease must be 1 to 60 seconds");
        }
        if (waitSeconds != null && (waitSeconds < 0 || waitSeconds.isNaN())) {
            return fail(USAGE, "--wait must not be negative");
        }
        String launcher = System.getenv(LauncherJob.VARIABLE);
        // Java has replaced the bytes that it cannot decode.
        if (name.indexOf('\ufffd') >= 0) {
            return fail(USAGE, "the name of the lock must be UTF-8" + (launcher == null ? ". Set LC_ALL=C.UTF-8" : ""));
        }
        if (launcher == null && String.join("", command).indexOf('\ufffd') >= 0) {
            return fail(
                    USAGE,
                    "an argument is not text in the encoding of the locale. Install Perl, or set LC_ALL=C.UTF-8");
        }
        if (isMissing(command.get(0))) {
            return notStarted(new IOException("No such file or directory"));
        }
        Job job;
        try {
            job = launcher == null ? new ChildJob(command) : new LauncherJob(launcher, command.size(), keepsRunning);
        } catch (IOException e) {
            return notStarted(e);
        }
        int code = LOST;
        try {
            code = lockAndRun(job);
            return code;
        } finally {
            job.onReleased(code);
        }
    }

    /** Returns true if a program surely does not exist. The wait for the lock can be long, and would delay other clients for nothing. */
    private static boolean isMissing(String program) {
        String folders = program.contains("/") ? "" : System.getenv("PATH");
        if (folders == null || File.separatorChar != '/' || (folders + program).indexOf('\ufffd') >= 0) {
            return false;
        }
        try {
            return Stream.of(folders.split(":", -1))
                    .allMatch(folder -> Files.notExists(Path.of(folder).resolve(program)));
        } catch (InvalidPathException e) {
            // The locale cannot express the name. The start shows whether it exists.
            return false;
        }
    }

    private int notStarted(IOException failure) {
        return fail(NOT_STARTED, "cannot start " + command.get(0) + ": " + failure.getMessage());
    }

    private static Duration duration(double seconds) {
        return Duration.ofMillis(Math.round(seconds * 1_000));
    }

    private int lockAndRun(Job job) throws InterruptedException {
        LockAttempt.Result result;
        try {
            LockOptions options = (isShared ? LockOptions.SHARED : LockOptions.EXCLUSIVE.withFence())
                    .withLockDelay(duration(lockDelaySeconds));
            result = new LockAttempt(name, options, waitSeconds == null ? null : duration(waitSeconds))
                    .await(() -> settings(job), servers.connectTimeout(), job.end());
        } catch (IllegalArgumentException | TlsConfigurationException | UsageException e) {
            return fail(USAGE, String.valueOf(e.getMessage()));
        } catch (LockServiceException e) {
            return fail(exitCode(e.reason()), LockText.refusal(e.reason(), e.getMessage()));
        }
        if (result instanceof LockAttempt.Granted granted) {
            try (LockClient client = granted.client()) {
                job.start(granted.variables(), keepsRunning ? null : deadline(client));
                return watch(client, job);
            } catch (IOException e) {
                return notStarted(e);
            }
        }
        if (result instanceof LockAttempt.NotFree refusal) {
            return fail(NOT_FREE, "the lock " + name + " is not free" + refusal.holders());
        }
        return job.end().isDone()
                ? job.end().join()
                : fail(
                        NO_ANSWER,
                        "no answer from the lock service within the time of --wait. Check it with synod status");
    }

    private LockClientSettings settings(Job job) {
        return servers.settings("lock " + name, LockClient.cellOf(name).orElse(null), job.visiblePid())
                .withLease(duration(leaseSeconds))
                .withEarlyRenewal();
    }

    /** Separates the failures that a script can repeat from those that need a person. */
    private static int exitCode(LockServiceException.Reason reason) {
        return switch (reason) {
            case BAD_NAME, BAD_ARGUMENT -> USAGE;
            case NO_LOGIN, NO_PERMISSION, NO_DIRECTORY, OVER_QUOTA, TOO_MANY, OTHER_VERSION, READ_ONLY -> REFUSED;
            default -> NO_ANSWER;
        };
    }

    private long reserveNanos() {
        return keepsRunning ? 0 : Math.min(MAX_RESERVE_NANOS, (long) (leaseSeconds * 1e9 * RESERVE));
    }

    /** Returns the time between SIGTERM and SIGKILL, given the part of it that the lease covers. */
    private long graceNanos(long leasedNanos) {
        return Math.min(MAX_STOP_NANOS, leasedNanos + duration(lockDelaySeconds).toNanos());
    }

    /** The launcher sends SIGTERM a little later than {@link #watch}, so only if this process is paused. Both send SIGKILL at the same time. */
    private Job.Deadline deadline(LockClient client) {
        long reserve = reserveNanos();
        return new Job.Deadline(() -> client.leaseLeft().toNanos() - reserve * 3 / 4, graceNanos(reserve / 4));
    }

    /** Waits for the end of the job. If the lease ends first, the job must have ended before the next holder begins. */
    private int watch(LockClient client, Job job) throws InterruptedException {
        Semaphore changes = new Semaphore(0);
        client.listen(state -> changes.release());
        CompletableFuture<Integer> end = job.end().whenComplete((code, failure) -> changes.release());
        long reserve = reserveNanos();
        long left = client.leaseLeft().toNanos();
        while (left > reserve && !job.end().isDone()) {
            changes.tryAcquire(left - reserve, TimeUnit.NANOSECONDS);
            left = client.leaseLeft().toNanos();
        }
        if (job.end().isDone()) {
            return end.join();
        }
        if (keepsRunning) {
            fail(LOST, "the lock " + name + " may belong to another client now; the command continues");
            return end.join();
        }
        // The message comes last, because a full pipe or a stopped terminal would delay the signals.
        job.stop(graceNanos(Math.max(MIN_STOP_NANOS, left / 2)));
        return fail(LOST, "the lock " + name + " may belong to another client now: the command was stopped");
    }
}
