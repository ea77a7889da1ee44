package synod.cli.members;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.admin.AdminOptions;
import synod.cli.client.Durations;
import synod.cli.output.JsonOption;
import synod.kernel.FeatureLevel;
import synod.server.state.Release;

/** Implements {@code synod upgrade}, which shows and ends a rolling upgrade. */
@Command(
        name = "upgrade",
        description = "Checks and finishes a rolling upgrade, and shows the feature level.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Run synod upgrade check, then install the new release one server at a time. You",
            "can still downgrade at this stage. synod upgrade finish enables the new",
            "features, after which the old release can no longer join. The leader finishes",
            "automatically after synod.upgrade.autoFinishHours (24).",
            "",
            "Exit codes: 0 success, 1 check found a problem or the level cannot rise,",
            "2 invalid command line, 3 a server does not answer.",
            "",
            "Examples:",
            "  synod upgrade check --server db1,db2,db3",
            "  synod upgrade check --config /etc/synod/zoo.cfg",
            "  synod upgrade status",
            "  synod upgrade status --server db1",
            "  synod upgrade finish --auth-file admin.auth"
        })
public final class UpgradeVerb {
    private static final long POLL_MILLIS = 200;

    // Picocli sets it before a subcommand is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private int run(Action action) throws InterruptedException {
        try {
            return action.run();
        } catch (AdminException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e.exitCode();
        }
    }

    private interface Action {
        int run() throws InterruptedException;
    }

    @Command(
            name = "check",
            mixinStandardHelpOptions = true,
            description = "Checks that it is safe to stop a server, and prints the restart order.")
    int check(
            @Option(
                            names = "--admin",
                            split = ",",
                            paramLabel = "HOST:PORT",
                            description =
                                    "Admin ports of all servers. Default: SYNOD_ADMIN, or discovered from --server.")
                    @Nullable
                    List<String> addresses,
            @Option(
                            names = "--config",
                            paramLabel = "ZOO.CFG",
                            description =
                                    "Checks instead that this release starts with the settings of the server on this"
                                            + " machine: this file, its Java, JVM options, JAAS file and key stores.")
                    @Nullable
                    Path config,
            @Option(
                            names = "--java-home",
                            paramLabel = "DIR",
                            description = "With --config: the JAVA_HOME of the server's next start."
                                    + " Default: that of the package or the running server.")
                    @Nullable
                    Path javaHome,
            @Mixin AdminLogin login,
            @Mixin JsonOption json)
            throws InterruptedException {
        return run(() -> {
            if (config == null) {
                if (javaHome != null) {
                    throw new AdminException(AdminException.USAGE, "--java-home needs --config");
                }
                return checkEnsemble(addresses == null ? List.of() : addresses, login, json);
            }
            if (addresses != null || login.ensemble().isGiven()) {
                throw new AdminException(
                        AdminException.USAGE,
                        "--config checks only this machine: use --admin or --server in a separate check");
            }
            if (javaHome != null && !Files.isExecutable(javaHome.resolve("bin/java"))) {
                throw new AdminException(
                        AdminException.USAGE, "--java-home must be a directory with bin/java, unlike " + javaHome);
            }
            SettingsCheck check = new SettingsCheck(config, javaHome, ServerLaunch.Machine.local());
            int code = check.run(json.text());
            json.print(check.json().with("passed", code == 0));
            return code;
        });
    }

    private int checkEnsemble(List<String> addresses, AdminLogin login, JsonOption json) throws InterruptedException {
        Map<String, String> metrics = new LinkedHashMap<>();
        List<AdminClient> clients = new ArrayList<>();
        boolean hasSilentServer = false;
        for (Map.Entry<String, Supplier<AdminClient>> server :
                login.clients(addresses).entrySet()) {
            try {
                AdminClient client = server.getValue().get();
                metrics.put(server.getKey(), client.metrics());
                clients.add(client);
            } catch (AdminException e) {
                if (e.exitCode() != AdminException.NOT_CONNECTED) {
                    throw e;
                }
                // A server is down during each step of an upgrade, and the others still have something to say.
                spec.commandLine().getErr().println("synod: " + e.getMessage());
                hasSilentServer = true;
            }
        }
        if (clients.isEmpty()) {
            return AdminException.NOT_CONNECTED;
        }
        // Each server is asked, so that its client checks its release.
        List<UpgradeStatus> reports = new ArrayList<>();
        for (AdminClient client : clients) {
            reports.add(UpgradeStatus.of(client.run("upgrade")));
        }
        UpgradeStatus status = Collections.max(reports, Comparator.comparingLong(UpgradeStatus::level));
        UpgradeCheck check = new UpgradeCheck(
                metrics,
                status.servers().stream().map(UpgradeStatus.Server::id).toList(),
                Release.current().build(),
                hasSilentServer);
        // The log of ZAB has no level to raise.
        if (status.level() < FeatureLevel.LOWEST_SERVED
                && !clients.getFirst().run("migration").is("protocol", "zab")) {
            check.checkLevel(status.level());
        }
        boolean hasPassed = !hasSilentServer && check.problems().isEmpty();
        json.print(check.json().with("passed", hasPassed), check.lines());
        if (status.isPossible()) {
            json.text().println(status.summary());
        }
        if (hasSilentServer) {
            return AdminException.NOT_CONNECTED;
        }
        return hasPassed ? 0 : AdminException.FAILED;
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = "Prints the feature level and the levels that each server supports.")
    int status(@Mixin AdminOptions options, @Mixin JsonOption json) throws InterruptedException {
        return run(() -> {
            UpgradeStatus status = UpgradeStatus.of(options.client().run("upgrade"));
            List<String> lines = new ArrayList<>(List.of("SERVER  SUPPORTS"));
            for (UpgradeStatus.Server server : status.servers()) {
                String supported = server.supported();
                lines.add("%-8d%s".formatted(server.id(), supported == null ? "not connected" : "level " + supported));
            }
            lines.addAll(List.of("", status.summary()));
            json.print(status.json(), lines);
            return 0;
        });
    }

    @Command(
            name = "finish",
            mixinStandardHelpOptions = true,
            description = "Raises the feature level to the highest one that all servers support.",
            footer = {"", "Needs an operator token; see synod token --help."})
    int finish(
            @Mixin AdminOptions server,
            @Option(
                            names = "--timeout",
                            paramLabel = Durations.LABEL,
                            converter = Durations.WholeSeconds.class,
                            defaultValue = "30s",
                            description = "Maximum time to wait for the new level (${DEFAULT-VALUE})."
                                    + Durations.BARE_SECONDS)
                    int seconds,
            @Mixin JsonOption json)
            throws InterruptedException {
        return run(() -> {
            AdminClient client = server.client();
            UpgradeStatus status = UpgradeStatus.of(client.run("upgrade"));
            if (!status.isPossible()) {
                json.print(status.json(), status.summary());
                return status.isFinished() ? 0 : AdminException.FAILED;
            }
            long next = status.common() == null ? 0 : status.common();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            while (status.level() < next) {
                if (System.nanoTime() - end > 0) {
                    throw new AdminException(
                            AdminException.FAILED,
                            "the level is still " + status.level() + " after " + seconds
                                    + " s. Run \"synod upgrade status\", and try again");
                }
                // The request is lost if the leader changes.
                status = UpgradeStatus.of(client.run("upgrade_finish"));
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
            json.print(status.json(), "The ensemble has feature level " + next + " now.");
            if (!status.isFinished()) {
                spec.commandLine().getErr().println("synod: " + status.summary());
            }
            return 0;
        });
    }
}
