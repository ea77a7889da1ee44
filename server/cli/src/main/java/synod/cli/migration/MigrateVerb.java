package synod.cli.migration;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.Durations;
import synod.cli.client.UsageException;
import synod.client.LoginFailedException;
import synod.client.NotConnectedException;
import synod.client.ServerErrorException;
import synod.feature.migration.RollingReplacement;
import synod.feature.migration.ServerReplacement;
import synod.server.Features;
import synod.server.files.TransferException;

/** Implements {@code synod migrate}, which moves a running ensemble from Apache ZooKeeper to Synod, and back. */
@Command(
        name = "migrate",
        description = "Moves a running ensemble from Apache ZooKeeper to Synod, and back.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Clients keep their sessions. They reconnect when their server is replaced, when",
            "the leader changes, and at the switch. You can repeat each command.",
            "",
            "Exit codes: 0 success, 1 refused, or servers differ, 2 invalid command line,",
            "3 a server does not answer.",
            "",
            "Examples, in this order:",
            "  export SYNOD_SERVER=a:2181,b:2181,c:2181",
            "  synod migrate check --config zoo.cfg",
            "  synod migrate replace --config zoo.cfg",
            "  synod migrate switch --auth-file admin.auth",
            "  synod migrate finish --auth-file admin.auth",
            "",
            "The way back, until finish:",
            "  synod migrate switch --to zab --auth-file FILE",
            "  synod migrate replace --back"
        })
public final class MigrateVerb {
    private static final String CONFIG = "The zoo.cfg of a server. Repeat it for files that differ.";
    private static final String NEEDS_ADMIN = "You need a login with the role admin, see synod token --help.";
    private static final String PAXOS = "paxos";
    private static final String ZAB = "zab";

    // Picocli sets it before a subcommand is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private interface Action {
        void run() throws IOException, InterruptedException, TransferException;
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private RollingReplacement replacement(ConnectionOptions servers) {
        return new RollingReplacement(
                new OptionsAccess(servers),
                (config, id) -> ServerReplacement.check(Features.ALL.parser(), config, id),
                out());
    }

    private int run(Action action) throws InterruptedException {
        try {
            action.run();
            return 0;
        } catch (AdminException e) {
            return fail(e, e.exitCode());
        } catch (NotConnectedException e) {
            return fail(e, AdminException.NOT_CONNECTED);
        } catch (UsageException | IOException e) {
            return fail(e, AdminException.USAGE);
        } catch (TransferException
                | RollingReplacement.StoppedException
                | ServerErrorException
                | LoginFailedException e) {
            return fail(e, AdminException.FAILED);
        }
    }

    private int fail(Exception reason, int code) {
        spec.commandLine().getErr().println("synod: " + reason.getMessage());
        return code;
    }

    @Command(
            name = "check",
            description = "Lists what would not work, and prints the plan. Changes nothing.",
            mixinStandardHelpOptions = true,
            abbreviateSynopsis = true)
    int check(
            @Mixin ConnectionOptions servers,
            @Option(names = "--config", required = true, paramLabel = "FILE", description = CONFIG) List<Path> files)
            throws InterruptedException {
        return run(() -> replacement(servers).check(files, false));
    }

    @Command(
            name = "replace",
            description = "Replaces one server after the other, and compares all servers after each step.",
            mixinStandardHelpOptions = true,
            abbreviateSynopsis = true,
            footer = {
                "",
                "Without --exec, it prints the steps for each server and waits for you.",
                "",
                "Example:",
                "  synod migrate replace --config zoo.cfg --exec 'ssh $SYNOD_HOST ./to-synod.sh'"
            })
    int replace(
            @Mixin ConnectionOptions servers,
            @Option(names = "--config", paramLabel = "FILE", description = CONFIG) @Nullable List<Path> files,
            @Option(names = "--back", description = "Returns to Apache ZooKeeper.") boolean isBack,
            @Option(
                            names = "--exec",
                            paramLabel = "COMMAND",
                            description = "Shell command that replaces one server. It gets SYNOD_HOST and SYNOD_ID.")
                    @Nullable
                    String command,
            @Option(
                            names = "--wait",
                            paramLabel = Durations.LABEL,
                            converter = Durations.WholeSeconds.class,
                            defaultValue = "1800s",
                            description = "Maximum time for one server (${DEFAULT-VALUE})." + Durations.BARE_SECONDS)
                    int seconds)
            throws InterruptedException {
        return run(() -> {
            if (files == null && !isBack) {
                throw new AdminException(
                        AdminException.USAGE,
                        "name the zoo.cfg of a server with --config: running servers do not show all their settings");
            }
            RollingReplacement replacement = replacement(servers);
            replacement.check(files == null ? List.of() : files, isBack);
            replacement.run(isBack, command, seconds);
        });
    }

    @Command(
            name = "compare",
            description = "Compares the data, Stat, access list and children of each znode on all servers.",
            mixinStandardHelpOptions = true,
            abbreviateSynopsis = true)
    int compare(@Mixin ConnectionOptions servers) throws InterruptedException {
        return run(() -> replacement(servers).compare());
    }

    @Command(
            name = "status",
            description = "Prints the protocol of each Synod server, and tells if a switch is possible.",
            mixinStandardHelpOptions = true)
    int status(@Mixin SwitchOptions servers) throws InterruptedException {
        List<String> addresses = new ArrayList<>();
        int code = run(() -> addresses.addAll(servers.addresses()));
        for (String address : addresses) {
            code = Math.max(code, run(() -> {
                SwitchOptions.Report report = servers.ask(address);
                String state = report.fields().flag("is_serving") ? "serves" : "does not serve";
                if (report.isLeader()) {
                    String obstacle = report.fields().textOrNull("obstacle");
                    state = obstacle == null ? "leads, and can switch" : "leads, and cannot switch: " + obstacle;
                }
                out().printf(
                                "%s  server %s  %-5s  %s%n",
                                address,
                                report.fields().shown("id"),
                                report.fields().shown("protocol"),
                                state);
                report.requireRoom();
            }));
        }
        return code;
    }

    @Command(
            name = "switch",
            description = "Switches an ensemble of Synod servers from ZAB to Multi-Paxos, or back.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Writes wait while each server writes a snapshot and loads it. It needs memory",
                "and disk space for a second copy of the data.",
                NEEDS_ADMIN
            })
    int switchProtocol(
            @Mixin SwitchOptions servers,
            @Option(
                            names = "--to",
                            paramLabel = "PROTOCOL",
                            defaultValue = PAXOS,
                            description = "paxos or zab (${DEFAULT-VALUE}).")
                    String to,
            @Option(
                            names = "--drop",
                            paramLabel = "locks",
                            defaultValue = "",
                            description = "Deletes the state of the lock service, which ZAB cannot hold.")
                    String drop)
            throws InterruptedException {
        return run(() -> {
            if (!List.of(PAXOS, ZAB).contains(to) || !List.of("", "locks").contains(drop)) {
                throw new AdminException(
                        AdminException.USAGE, "--to must be paxos or zab, and --drop accepts only locks");
            }
            List<SwitchOptions.Report> all = servers.askAll();
            Map<String, String> request = Map.of("to", to, "drop", drop);
            if (all.stream().noneMatch(report -> report.fields().is("protocol", to))) {
                all.forEach(SwitchOptions.Report::requireRoom);
                String obstacle = leaderOf(all).run("migration_switch", request).textOrNull("obstacle");
                if (obstacle != null) {
                    throw new AdminException(AdminException.FAILED, "no switch: " + obstacle);
                }
            }
            servers.awaitAll(report -> report.servesWith(to), "migration_switch", request);
            out().println(
                            to.equals(ZAB)
                                    ? "All servers use ZAB. To return to Apache ZooKeeper: synod migrate replace --back"
                                    : "All servers use Multi-Paxos. Keep synod.protocol=zab in their files until you run synod migrate finish.");
        });
    }

    @Command(
            name = "finish",
            description = "Gives up the way back. Apache ZooKeeper cannot continue later sessions.",
            mixinStandardHelpOptions = true,
            footer = {"", NEEDS_ADMIN})
    int finish(@Mixin SwitchOptions servers) throws InterruptedException {
        return run(() -> {
            List<SwitchOptions.Report> all = servers.askAll();
            for (SwitchOptions.Report report : all) {
                if (!report.servesWith(PAXOS)) {
                    throw new AdminException(
                            AdminException.FAILED,
                            report.address() + " does not serve with Multi-Paxos: run synod migrate switch first");
                }
            }

            servers.awaitAll(report -> report.fields().flag("is_finished"), "migration_finish", Map.of());
            out().println(
                            "The migration is finished. Remove synod.protocol=zab from the files; it takes effect at the next restart.");
        });
    }

    @Command(
            name = "export",
            description = "Gives the data of a stopped server back to Apache ZooKeeper, in the same folders.",
            mixinStandardHelpOptions = true)
    int export(@Parameters(paramLabel = "FILE", description = "The zoo.cfg of the server.") Path file)
            throws InterruptedException {
        return run(() -> out().println("Wrote " + ServerReplacement.export(Features.ALL.parser(), file)
                + ". Start Apache ZooKeeper now."));
    }

    private static AdminClient leaderOf(List<SwitchOptions.Report> all) {
        return all.stream()
                .filter(SwitchOptions.Report::isLeader)
                .map(SwitchOptions.Report::client)
                .findFirst()
                .orElseThrow(() ->
                        new AdminException(AdminException.FAILED, "no server leads: see synod status, and try again"));
    }
}
