package synod.server;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import synod.client.tls.TlsConfigurationException;
import synod.journal.DiskFailureException;
import synod.journal.UnusableFormatException;
import synod.replica.log.OtherVotersException;
import synod.replica.log.UnusableStateException;
import synod.server.config.ConfigurationException;
import synod.server.config.Ensemble;
import synod.server.config.PropertiesText;
import synod.server.config.ServerConfiguration;
import synod.server.config.ZooConfig;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.data.DataProblem;
import synod.server.data.PrivateTmp;
import synod.server.process.ExitCode;
import synod.server.process.FatalExit;
import synod.server.process.HostEnvironment;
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
    private static final int MEMBERS_POLL_MILLIS = 100;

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
        Logs.install();
        Logger log = LoggerFactory.getLogger("synod");
        SystemdReports systemd = new SystemdReports(System.getenv());
        try {
            boolean mayGiveWay = true;
            while (true) {
                mayGiveWay &= serve(arguments, environment, systemd, log, mayGiveWay);
            }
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

    /** Runs a server until it has to start again. Returns false if it has tried in vain to give way. */
    private static boolean serve(
            List<String> arguments, HostEnvironment environment, SystemdReports systemd, Logger log, boolean mayGiveWay)
            throws IOException {
        ServerConfiguration configuration = read(arguments);
        logStart(log, configuration);
        DataPaths paths = DataPaths.of(configuration);
        DataProblem.refuse(PrivateTmp.ofProcess(paths));
        if (new Quarantine(paths).resume()) {
            return true;
        }
        RestartExit exit = new RestartExit(paths, new ProcessEnd(), mayGiveWay);
        Server server = start(arguments, configuration, environment, systemd, exit);
        Runnable forgetSignal = StopSignal.onStop(() -> {
            systemd.onStopping();
            server.stopPolitely();
            log.info("stopped");
            Logs.flush();
        });
        systemd.follow(server::status);
        ZooKeeperStartLines startLines = new ZooKeeperStartLines(log, configuration, server);
        startLines.onListening();
        while (!server.isServing() && !exit.isDue()) {
            pause(SERVING_POLL_MILLIS);
        }
        if (!exit.isDue()) {
            startLines.onServing();
            logServing(log, configuration, server);
        }
        String line = exit.await();
        forgetSignal.run();
        server.abandon();
        log.atLevel(exit.isGivingWay() ? Level.WARN : Level.ERROR).log("starting again: {}", line);
        if (exit.hasDiverged()) {
            new Quarantine(paths).run(line);
        }
        return !exit.isGivingWay() || GivingWay.run(paths);
    }

    /** Starts a server, when the outages that prevent this have ended. */
    static Server start(
            List<String> arguments,
            ServerConfiguration configuration,
            HostEnvironment environment,
            SystemdReports systemd,
            FatalExit exit)
            throws IOException {
        systemd.status("loading the data");
        WaitReports reports = new WaitReports(configuration, systemd);
        Server server = new StartWait(reports, seconds -> pause(1_000 * seconds)).run(() -> {
            new MemberRepair(configuration, environment).run(Features.ALL, reports);
            EmptyVoters.require(configuration, Features.ALL, environment);
            return Server.start(configuration, Features.OF_OWN_PROCESS, exit, environment);
        });
        server.readServerLinesFrom(() -> serverLines(arguments));
        if (configuration.reconfig().isEnabled() && arguments.size() == 1) {
            server.writeMembersTo(Path.of(arguments.get(0)), MEMBERS_POLL_MILLIS);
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
