package synod.server;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.tls.TlsConfigurationException;
import synod.journal.DiskFailureException;
import synod.journal.UnusableFormatException;
import synod.replica.identity.Probe;
import synod.replica.identity.StartStep;
import synod.replica.identity.Startup;
import synod.replica.identity.Supervisor;
import synod.replica.log.OtherVotersException;
import synod.replica.log.UnusableStateException;
import synod.server.config.ConfigurationException;
import synod.server.config.Ensemble;
import synod.server.config.PortClashes;
import synod.server.config.PropertiesText;
import synod.server.config.ServerConfiguration;
import synod.server.config.ZooConfig;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.data.PrivateTmp;
import synod.server.process.ClassArchive;
import synod.server.process.ExitCode;
import synod.server.process.HostEnvironment;
import synod.server.process.JdkPreload;
import synod.server.process.LoopScheduler;
import synod.server.process.StopSignal;
import synod.server.security.SaslConfigurationException;
import synod.server.state.Release;

/**
 * Entry point of a server process. Without arguments, the server runs alone on port 2181 and stores its data in
 * {@code ./synod-data}. One argument is the path of a {@code zoo.cfg}. More arguments are
 * {@code port dataDir [tickTime] [maxClientCnxns]}. The process runs in the foreground until it is stopped, and ends
 * with an {@link ExitCode}.
 */
public final class Main {

    private static final int SERVING_POLL_MILLIS = 20;
    private static final int MEMBERS_INTERVAL_MILLIS = 100;

    private Main() {}

    /** Runs a server. */
    public static void main(String[] args) {
        int code = run(List.of(args));
        if (code != ExitCode.CLEAN.code()) {
            System.exit(code);
        }
    }

    /**
     * Runs a server until the process is stopped; then this method does not return.
     *
     * @return the exit code if the server cannot start
     */
    public static int run(List<String> arguments) {
        return run(arguments, HostEnvironment.real());
    }

    /** Runs a server with other disks or another clock, for tests. */
    public static int run(List<String> arguments, HostEnvironment environment) {
        Libraries.settle();
        JdkPreload.begin();
        Logs.install();
        Logger log = LoggerFactory.getLogger("synod");
        SystemdReports systemd = new SystemdReports(System.getenv());
        try {
            return failed(
                    log,
                    systemd,
                    ExitCode.DATA_FOLDER,
                    new DataFolderException(takeSteps(arguments, environment, systemd, log)));
        } catch (ConfigurationException
                | OtherVotersException
                | TlsConfigurationException
                | SaslConfigurationException e) {
            return failed(log, systemd, ExitCode.CONFIGURATION, e);
        } catch (DataFolderException | UnusableFormatException | UnusableStateException e) {
            return failed(log, systemd, ExitCode.DATA_FOLDER, e);
        } catch (DiskFailureException e) {
            return failed(log, systemd, ExitCode.DISK, e);
        } catch (IOException e) {
            return failed(log, systemd, ExitCode.ADDRESS, e);
        } catch (RuntimeException e) {
            log.error("cannot start the server: unexpected error. Report it with this log", e);
            Logs.flush();
            return ExitCode.UNEXPECTED.code();
        }
    }

    /** Carries out the steps that {@link Startup} and the node decide. Returns only if they refuse the data, with the reason. */
    private static String takeSteps(
            List<String> arguments, HostEnvironment environment, SystemdReports systemd, Logger log)
            throws IOException {
        Startup startup = newStartup(log);
        ServerConfiguration configuration = readForStart(arguments, log);
        StartStep step = StartStep.FIRST;
        while (true) {
            step = startup.take(step, new ServerDirectory(configuration));
            if (step instanceof StartStep.Refuse) {
                return step.reason();
            } else if (step instanceof StartStep.Ask ask) {
                step = ask(ask.probe(), configuration, environment, systemd);
            } else if (step instanceof StartStep.Run) {
                CompletableFuture<StartStep> next = new CompletableFuture<>();
                serve(
                        start(arguments, configuration, environment, systemd, startup.supervise(next::complete)),
                        configuration,
                        systemd,
                        log,
                        next);
                step = next.join();
                log.warn("starting again: {}", step.reason());
            }
            if (step instanceof StartStep.Inspect) {
                // The configuration depends on files that move with the data.
                configuration = readForStart(arguments, log);
            }
        }
    }

    static Startup newStartup(Logger log) {
        return new Startup(line -> LoopScheduler.write(log, line), new SecureRandom()::nextLong);
    }

    private static ServerConfiguration readForStart(List<String> arguments, Logger log) throws IOException {
        ServerConfiguration configuration = read(arguments);
        Ensemble ensemble = configuration.ensemble();
        if (ensemble != null) {
            Logs.identify(ensemble.self().value());
        }
        logStart(log, configuration);
        List<String> clashes = PortClashes.of(configuration);
        if (!clashes.isEmpty()) {
            throw new ConfigurationException(String.join("; ", clashes));
        }
        DataPaths.of(configuration).requireDirectories();
        DataFolderException.refuse(PrivateTmp.ofProcess(DataPaths.of(configuration)));
        Server.checkSettings(configuration);
        return configuration;
    }

    private static StartStep ask(
            Probe probe, ServerConfiguration configuration, HostEnvironment environment, SystemdReports systemd)
            throws IOException {
        WaitReports reports = new WaitReports(configuration, systemd);
        return new StartWait(reports, seconds -> pause(1_000 * seconds)).run(() -> {
            StartChecks.ports(configuration, Features.ALL, environment);
            try {
                return ProbeRun.run(probe, configuration, environment, reports.show(probe));
            } finally {
                reports.clear();
            }
        });
    }

    /** Lets a server run until there is a next step, and closes it. */
    private static void serve(
            Server server,
            ServerConfiguration configuration,
            SystemdReports systemd,
            Logger log,
            CompletableFuture<StartStep> next) {
        Runnable forgetSignal = StopSignal.onStop(() -> {
            log.info("shutting down, because the process has received SIGTERM or another signal to end");
            systemd.onStopping();
            server.stopPolitely();
            log.info("stopped");
            Logs.flush();
        });
        systemd.follow(server::status);
        ZooKeeperStartLines startLines = new ZooKeeperStartLines(log, configuration, server);
        startLines.onListening();
        while (!server.isServing() && !next.isDone()) {
            pause(SERVING_POLL_MILLIS);
        }
        if (!next.isDone()) {
            startLines.onServing();
            logServing(log, configuration, server);
        }
        next.join();
        forgetSignal.run();
        systemd.onRestarting();
        server.abandon();
    }

    /** Starts a server, when the outages that prevent this have ended. */
    static Server start(
            List<String> arguments,
            ServerConfiguration configuration,
            HostEnvironment environment,
            SystemdReports systemd,
            Supervisor supervisor)
            throws IOException {
        systemd.status("loading the data");
        WaitReports reports = new WaitReports(configuration, systemd);
        Server server = new StartWait(reports, seconds -> pause(1_000 * seconds))
                .run(() -> Server.startInspected(
                        configuration, Features.OF_OWN_PROCESS, new ProcessEnd(), supervisor, environment));
        server.readServerLinesFrom(() -> serverLines(arguments));
        if (configuration.reconfig().isEnabled() && arguments.size() == 1) {
            server.writeMembersTo(Path.of(arguments.get(0)), MEMBERS_INTERVAL_MILLIS);
        }
        return server;
    }

    /** Reads the server lines again. Returns null if the configuration is not valid at the moment. */
    private static @Nullable String serverLines(List<String> arguments) {
        try {
            Ensemble ensemble = read(arguments).ensemble();
            return ensemble == null ? "" : ensemble.list().text();
        } catch (ConfigurationException e) {
            LoggerFactory.getLogger("synod")
                    .info("the configuration has changed, and this server could not start with it: {}", e.getMessage());
            return null;
        }
    }

    private static int failed(Logger log, SystemdReports systemd, ExitCode code, Exception problem) {
        systemd.status("not started: " + problem.getMessage());
        log.error("not started: {}", problem.getMessage());
        Logs.flush();
        return code.code();
    }

    static ServerConfiguration read(List<String> arguments) {
        SortedMap<String, String> properties = ZooConfig.systemProperties();
        if (arguments.isEmpty()) {
            return Features.ALL
                    .parser()
                    .parse(ZooConfig.ALONE, "built-in configuration", properties, DataFolder::readMyId);
        }
        if (arguments.size() > 1) {
            return Features.ALL.parser().positional(arguments, properties);
        }
        Path file = Path.of(arguments.get(0));
        try {
            return Features.ALL
                    .parser()
                    .parse(PropertiesText.read(file), file.toString(), properties, DataFolder::readMyId);
        } catch (NoSuchFileException e) {
            throw new ConfigurationException("there is no file " + file.toAbsolutePath());
        } catch (IOException e) {
            throw new ConfigurationException(file.toAbsolutePath() + " cannot be read: " + e);
        }
    }

    static void logStart(Logger log, ServerConfiguration configuration) {
        Release release = Release.current();
        log.info(
                "synod {} on Java {}, process {}",
                release.build(),
                Runtime.version(),
                ProcessHandle.current().pid());
        ClassArchive.problem().ifPresent(log::info);
        for (String warning : configuration.warnings()) {
            log.warn("{}", warning);
        }
        log.info("settings that differ from their defaults: {}", String.join(" ", configuration.changed()));
    }

    private static void pause(int millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            throw new IllegalStateException("nothing interrupts the main thread", e);
        }
    }

    /** Logs that clients are served for the first time. */
    private static void logServing(Logger log, ServerConfiguration configuration, Server server) {
        Ensemble ensemble = configuration.ensemble();
        log.info(
                "ready: serving clients at {}, {}",
                server.listensAt(),
                ensemble == null ? "standalone" : place(ensemble));
    }

    private static String place(Ensemble ensemble) {
        int number = ensemble.self().value();
        int servers = ensemble.list().servers().size();
        return "as server " + number + (number <= servers ? " of " + servers : "");
    }
}
