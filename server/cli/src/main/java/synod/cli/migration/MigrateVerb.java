package synod.cli.migration;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminException;
import synod.cli.admin.Consent;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.Durations;
import synod.cli.client.UsageException;
import synod.cli.output.JsonOption;
import synod.client.LoginFailedException;
import synod.client.NotConnectedException;
import synod.client.ServerErrorException;
import synod.feature.migration.ServerReplacement;
import synod.feature.migration.SwitchPause;
import synod.kernel.JsonPart;
import synod.server.Features;
import synod.server.api.JsonObject;
import synod.server.files.TransferException;
import synod.server.json.Json;

/** Implements {@code synod migrate}, which moves a running ensemble from Apache ZooKeeper to Synod, and back. */
@Command(
        name = "migrate",
        description = "Migrates a live ensemble from Apache ZooKeeper to Synod, or rolls back.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Clients keep their sessions. They reconnect when their server is replaced, on",
            "failover, and at the protocol switch. Every command is safe to rerun.",
            "",
            "Exit codes: 0 success, 1 refused, or servers differ, 2 invalid command line,",
            "3 a server does not answer.",
            "",
            "Examples, in this order:",
            "  synod migrate check         on one machine",
            "  synod migrate takeover      on each machine",
            "  synod migrate switch        on the leader's machine",
            "  synod migrate finish        on one machine",
            "  synod migrate adopt         on each machine, with the Debian package",
            "",
            "Rollback, until finish:",
            "  synod migrate switch --to zab",
            "  synod migrate takeover --back"
        })
public final class MigrateVerb {
    private static final String CONFIG = "A server's zoo.cfg. Repeat the option if the files differ.";
    private static final String NEEDS_ADMIN = "Remote use needs an admin token; see synod token --help.";
    private static final int TAKEOVER_SECONDS = 600;
    private static final String EFFECTS_OF_FINISH = """
            After this step, Apache ZooKeeper can get the data back only with a stop, and all sessions end then.
            Mirrors become available.""";
    private static final String PAXOS = "paxos";
    private static final String ZAB = "zab";

    // Picocli sets it before a subcommand is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    /** The message of the last failure. */
    private @Nullable String failure;

    private interface Action {
        void run() throws IOException, InterruptedException, TransferException;
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private static RollingReplacement replacement(ConnectionOptions servers, PrintWriter out) {
        return new RollingReplacement(new OptionsAccess(servers, servers.servers()), Features.ALL.parser(), out);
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
        } catch (TransferException | StoppedException | ServerErrorException | LoginFailedException e) {
            return fail(e, AdminException.FAILED);
        }
    }

    private interface Check {
        void run(PrintWriter out) throws IOException, InterruptedException, TransferException;
    }

    /** Runs a check that reports in sentences. Those of a finding begin with its kind. */
    private int verdict(JsonOption json, Check check) throws InterruptedException {
        StringWriter report = new StringWriter();
        int code = run(() -> check.run(json.isGiven() ? new PrintWriter(report) : out()));
        json.print(JsonObject.of("passed", code == 0)
                .with("error", failure)
                .with("problems", findings(report, "Problem: "))
                .with("warnings", findings(report, "Warning: ")));
        return code;
    }

    private static List<String> findings(StringWriter report, String kind) {
        return report.toString()
                .lines()
                .filter(line -> line.startsWith(kind))
                .map(line -> line.substring(kind.length()))
                .toList();
    }

    private int fail(Exception reason, int code) {
        failure = reason.getMessage();
        spec.commandLine().getErr().println("synod: " + reason.getMessage());
        return code;
    }

    @Command(
            name = "check",
            description = "Reports incompatibilities and prints the migration plan. Changes nothing.",
            mixinStandardHelpOptions = true,
            abbreviateSynopsis = true,
            footer = {
                "",
                "Without --config, it runs takeover's preflight checks on this host. With",
                "--config, it checks the servers in --server remotely."
            })
    int check(
            @Mixin ConnectionOptions servers,
            @Option(names = "--config", paramLabel = "FILE", description = CONFIG) @Nullable List<Path> files,
            @Mixin MachineOptions machine,
            @Mixin JsonOption json)
            throws InterruptedException {
        return verdict(json, out -> {
            if (files == null) {
                new Takeover(machine, servers, new ReplacementStep.Limits(TAKEOVER_SECONDS, 0, 0), out).forward(true);
            } else {
                replacement(servers, out).check(files, false, machine.heapMiB());
            }
        });
    }

    @Command(
            name = "takeover",
            description = "Replaces this host's running ZooKeeper, reusing its files and options.",
            mixinStandardHelpOptions = true,
            abbreviateSynopsis = true,
            footer = {
                "",
                "After preflight checks, it starts Synod, compares all servers, and monitors the",
                "clients. If a step fails, it rolls back to ZooKeeper. Run it as root. Without",
                "--server, it reads the member list from zoo.cfg.",
                "",
                "Examples:",
                "  synod migrate takeover",
                "  synod migrate takeover --stop-apache ./stop.sh --start-apache ./start.sh",
                "  synod migrate takeover --back"
            })
    int takeover(
            @Mixin ConnectionOptions servers,
            @Mixin MachineOptions machine,
            @Mixin StepOptions step,
            @Option(names = "--back", description = "Rolls back to Apache ZooKeeper.") boolean isBack,
            @Option(names = "--dry-run", description = "Only runs the checks.") boolean isDryRun,
            @Option(
                            names = "--wait",
                            paramLabel = Durations.LABEL,
                            converter = Durations.WholeSeconds.class,
                            defaultValue = TAKEOVER_SECONDS + "s",
                            description =
                                    "Timeout for stopping, starting, or waiting for another host's takeover (${DEFAULT-VALUE})."
                                            + Durations.BARE_SECONDS)
                    int seconds)
            throws InterruptedException {
        return run(() -> {
            Takeover takeover = new Takeover(machine, servers, step.limits(seconds), out());
            if (isBack) {
                takeover.back(isDryRun);
            } else {
                takeover.forward(isDryRun);
            }
        });
    }

    @Command(
            name = "adopt",
            description = "Moves this machine's server into synod.service and Synod's own directories.",
            mixinStandardHelpOptions = true,
            abbreviateSynopsis = true,
            footer = {
                "",
                "Run it as root, either after finish or on a running standalone ZooKeeper. It",
                "requires the Debian package. Afterwards you can uninstall ZooKeeper."
            })
    int adopt(
            @Mixin ConnectionOptions servers,
            @Option(names = "--state-dir", paramLabel = "DIR", description = TakeoverFolder.DESCRIPTION) @Nullable
                    Path stateDirectory,
            @Option(names = "--dry-run", description = "Only prints the plan.") boolean isDryRun,
            @Option(
                            names = "--wait",
                            paramLabel = Durations.LABEL,
                            converter = Durations.WholeSeconds.class,
                            defaultValue = TAKEOVER_SECONDS + "s",
                            description =
                                    "Timeout for stopping, copying, starting, or waiting for another host (${DEFAULT-VALUE})."
                                            + Durations.BARE_SECONDS)
                    int seconds)
            throws InterruptedException {
        return run(() -> new Adoption(TakeoverFolder.of(stateDirectory), servers, seconds, out()).run(isDryRun));
    }

    @Command(
            name = "prepare",
            hidden = true,
            description = "Internal step of takeover and adopt, run as the server's user.",
            mixinStandardHelpOptions = true)
    int prepare(
            @Option(names = "--dry-run", description = "Does not mark the data directory.") boolean isDryRun,
            @Option(names = "--standalone", description = "Only checks the settings of a standalone server.")
                    boolean isStandalone,
            @Parameters(paramLabel = "FILE", description = "The zoo.cfg of the server.") Path file)
            throws InterruptedException {
        return run(() -> out().println(Json.compact(
                isStandalone ? Preparation.runStandalone(file) : Preparation.run(file, isDryRun))));
    }

    @Command(
            name = "replace",
            description = "Replaces the servers one at a time, comparing their data after each.",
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
            @Option(names = "--back", description = "Rolls back to Apache ZooKeeper.") boolean isBack,
            @Option(
                            names = "--exec",
                            paramLabel = "COMMAND",
                            description =
                                    "Shell command that replaces one server, identified by SYNOD_HOST and SYNOD_ID.")
                    @Nullable
                    String command,
            @Mixin StepOptions step,
            @Option(
                            names = "--wait",
                            paramLabel = Durations.LABEL,
                            converter = Durations.WholeSeconds.class,
                            defaultValue = "1800s",
                            description = "Timeout per server (${DEFAULT-VALUE})." + Durations.BARE_SECONDS)
                    int seconds)
            throws InterruptedException {
        return run(() -> {
            if (files == null && !isBack) {
                throw new AdminException(
                        AdminException.USAGE,
                        "name the zoo.cfg of a server with --config: running servers do not show all their settings");
            }
            RollingReplacement replacement = replacement(servers, out());
            replacement.check(files == null ? List.of() : files, isBack, OptionalLong.empty());
            replacement.run(isBack, command, step.limits(seconds));
        });
    }

    @Command(
            name = "compare",
            description = "Compares the data, Stat, ACL and children of each znode on all servers.",
            mixinStandardHelpOptions = true,
            abbreviateSynopsis = true)
    int compare(@Mixin ConnectionOptions servers, @Mixin JsonOption json) throws InterruptedException {
        return verdict(json, out -> replacement(servers, out).compare());
    }

    @Command(
            name = "status",
            description = "Shows each Synod server's protocol, and whether it is ready to switch.",
            mixinStandardHelpOptions = true)
    int status(@Mixin SwitchOptions servers, @Mixin JsonOption json) throws InterruptedException {
        List<String> addresses = new ArrayList<>();
        List<SwitchOptions.Report> leaders = new ArrayList<>();
        int code = run(() -> addresses.addAll(servers.addresses()));
        for (String address : addresses) {
            code = Math.max(code, run(() -> {
                SwitchOptions.Report report;
                try {
                    report = servers.ask(address);
                } catch (AdminException e) {
                    json.print(JsonObject.of("server", address).with("error", e.getMessage()));
                    throw e;
                }
                json.print(report.json(), statusLine(report));
                if (report.isLeader()) {
                    leaders.add(report);
                }
                report.requireRoom();
            }));
        }
        leaders.forEach(leader -> printPause(leader, json.text()));
        return code;
    }

    private static String statusLine(SwitchOptions.Report report) {
        JsonPart fields = report.fields();
        String state = fields.flag("is_serving") ? "serves" : "does not serve";
        if (report.isLeader() && report.commands() == null) {
            state = "leads";
        } else if (report.isLeader()) {
            String obstacle = fields.textOrNull("obstacle");
            state = obstacle == null ? "leads, and can switch" : "leads, and cannot switch: " + obstacle;
            if (obstacle == null && randomPasswords(fields) != null) {
                state += " after it has waited for " + randomPasswords(fields);
            }
        }
        return "%s  server %s  %-5s  %s"
                .formatted(report.address(), fields.shown("id"), fields.shown("protocol"), state);
    }

    @Command(
            name = "switch",
            description = "Switches an ensemble of Synod servers from ZAB to Multi-Paxos, or back.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Writes pause while each server saves and reloads a snapshot. This needs memory",
                "and disk space for a second copy of the data. synod migrate status shows the",
                "expected pause. The command refuses if that reaches a session's timeout.",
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
                            paramLabel = "LIST",
                            defaultValue = "",
                            description =
                                    "Gives up what ZAB lacks, separated by commas: locks (the lock service's state), tokens"
                                            + " (the replicated ones), inheritance (of ACLs).")
                    String drop,
            @Option(
                            names = "--accept-pause",
                            description = "Switches although clients can lose their locks in the pause.")
                    boolean acceptsPause)
            throws InterruptedException {
        return run(() -> {
            if (!List.of(PAXOS, ZAB).contains(to) || !drop.matches("((locks|tokens)(,(locks|tokens))?)?")) {
                throw new AdminException(
                        AdminException.USAGE, "--to must be paxos or zab, and --drop accepts only locks and tokens");
            }
            List<SwitchOptions.Report> all = servers.askAll();
            // This command decides about the pause, because a session that opens later must not stop its repeated
            // request.
            Map<String, String> request = Map.of("to", to, "drop", drop, "accept_pause", "true");
            if (all.stream().noneMatch(report -> report.fields().is("protocol", to))) {
                all.forEach(SwitchOptions.Report::requireRoom);
                printPause(leaderOf(all), out());
                if (!acceptsPause) {
                    requireShortPause(leaderOf(all).fields());
                }
                JsonPart answer = leaderOf(all).run("migration_switch", request);
                String obstacle = answer.textOrNull("obstacle");
                if (answer.flag("is_obstacle_brief")) {
                    out().println("Waiting: " + obstacle + ".");
                } else if (obstacle != null) {
                    throw new AdminException(AdminException.FAILED, "no switch: " + obstacle);
                }
                if (randomPasswords(answer) != null) {
                    out().println(
                                    "Waiting for " + randomPasswords(answer)
                                            + ". Their clients reconnect twice, and get those of ZooKeeper. A session without a client must expire.");
                }
            }
            servers.awaitAll(report -> report.servesWith(to), "migration_switch", request);
            out().println(
                            to.equals(ZAB)
                                    ? "All servers use ZAB. To return to Apache ZooKeeper, on each machine: synod migrate takeover --back"
                                    : "All servers use Multi-Paxos. Rollback is possible until: synod migrate finish");
        });
    }

    @Command(
            name = "finish",
            description = "Finalizes the migration, after which a live rollback is impossible.",
            mixinStandardHelpOptions = true,
            footer = {"", NEEDS_ADMIN})
    int finish(@Mixin SwitchOptions servers, @Mixin Consent consent) throws InterruptedException {
        return run(() -> {
            List<SwitchOptions.Report> all = servers.askAll();
            for (SwitchOptions.Report report : all) {
                if (!report.servesWith(PAXOS)) {
                    throw new AdminException(
                            AdminException.FAILED,
                            report.address() + " does not serve with Multi-Paxos: run synod migrate switch first");
                }
            }
            if (all.stream().noneMatch(report -> report.fields().flag("is_finished"))) {
                if (servers.isLocal() && all.stream().noneMatch(SwitchOptions.Report::isLocal)) {
                    throw new AdminException(
                            AdminException.USAGE, "the server on this machine takes no part in this move");
                }
                out().println(EFFECTS_OF_FINISH);
                if (!consent.ask(out())) {
                    out().println("All " + all.size() + " servers are ready. Nothing was changed.");
                    return;
                }
            }
            servers.awaitAll(report -> report.fields().flag("is_finished"), "migration_finish", Map.of());
            out().println("The migration is finished. If you have added synod.protocol=zab to any file, remove it.");
        });
    }

    @Command(
            name = "export",
            description = "Converts a stopped server's data back to ZooKeeper's format, in place.",
            mixinStandardHelpOptions = true)
    int export(@Parameters(paramLabel = "FILE", description = "The zoo.cfg of the server.") Path file)
            throws InterruptedException {
        return run(() -> out().println("Wrote " + ServerReplacement.export(Features.ALL.parser(), file)
                + ". Start Apache ZooKeeper now."));
    }

    private static void printPause(SwitchOptions.Report leader, PrintWriter out) {
        JsonPart fields = leader.fields();
        if (fields.has("expected_pause_ms")) {
            new SwitchPause(fields.number("expected_pause_ms"))
                    .against(fields.number("shortest_session_ms"))
                    .forEach(out::println);
        }
    }

    private static void requireShortPause(JsonPart leader) {
        SwitchPause pause = new SwitchPause(leader.at("expected_pause_ms").number(0));
        if (pause.outlasts(leader.at("shortest_session_ms").number(0))) {
            throw new AdminException(AdminException.FAILED, "no switch: " + pause.refusal("--accept-pause"));
        }
    }

    /** Describes the sessions for which a switch to ZAB waits; null if there are none. */
    private static @Nullable String randomPasswords(JsonPart status) {
        return status.has("random_passwords") && !status.is("random_passwords", "0")
                ? "the sessions with random passwords (" + status.shown("random_passwords") + ")"
                : null;
    }

    private static SwitchOptions.Report leaderOf(List<SwitchOptions.Report> all) {
        return all.stream()
                .filter(SwitchOptions.Report::isLeader)
                .findFirst()
                .orElseThrow(() ->
                        new AdminException(AdminException.FAILED, "no server leads: see synod status, and try again"));
    }
}
