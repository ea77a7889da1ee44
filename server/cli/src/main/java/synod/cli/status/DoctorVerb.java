package synod.cli.status;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.LocalEnsemble;
import synod.cli.client.ServerOption;
import synod.cli.client.UsageException;
import synod.cli.service.PackageLayout;
import synod.client.Servers;
import synod.client.internal.text.TypedText;
import synod.feature.doctor.AvailabilityChecks;
import synod.feature.doctor.CheckArea;
import synod.feature.doctor.DoctorCommand;
import synod.feature.doctor.DoctorReport;
import synod.feature.doctor.EnsembleChecks.DoctorAnswer;
import synod.feature.doctor.FindingKind;
import synod.feature.doctor.LocalMachine;
import synod.kernel.HostPort;
import synod.replica.members.list.ServerLine;
import synod.server.Features;
import synod.server.config.AdminSettings;
import synod.server.json.Json;
import synod.server.json.JsonReader;
import synod.server.process.ClassArchive;

/** Implements {@code synod doctor}, which finds mistakes in the set-up of servers. */
@Command(
        name = "doctor",
        description = "Diagnoses outages and misconfiguration, and suggests fixes.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Run it on a server's machine as the user that runs the server, before the first",
            "start, or at any time later. It changes nothing. With --server or --ensemble,",
            "and while synod ensemble runs, it asks the running servers instead. One",
            "address is enough: the command finds the other members.",
            "",
            "Exit codes: 0 no findings, 1 warnings, 2 errors such as quorum loss, or invalid",
            "command line.",
            "",
            "Examples:",
            "  synod doctor /etc/synod/zoo.cfg",
            "  synod doctor --server db1,db2,db3",
            "  kubectl get sts,svc -l app=zk -o json | synod doctor --kubernetes -"
        })
public final class DoctorVerb implements Callable<Integer> {
    private static final List<String> USUAL_FILES =
            List.of("zoo.cfg", "conf/zoo.cfg", "/etc/synod/zoo.cfg", "/conf/zoo.cfg");

    // Picocli sets it before call().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "ZOO.CFG",
            description = "Configuration of the server on this machine. Without options, the default is zoo.cfg,"
                    + " conf/zoo.cfg, /etc/synod/zoo.cfg or /conf/zoo.cfg.")
    private @Nullable Path file;

    @Option(
            names = "--ensemble",
            arity = "0..1",
            split = ",",
            paramLabel = "HOST[:PORT]",
            description =
                    "Asks running servers at their admin ports (8080), and compares them. Without a value: the servers of --server.")
    private List<String> servers = new ArrayList<>();

    @Mixin
    private AdminLogin login = new AdminLogin();

    @Option(
            names = "--kubernetes",
            paramLabel = "FILE",
            description = "Checks StatefulSets and Services in JSON. The name - reads the standard input.")
    private @Nullable String objects;

    @Option(names = "--json", description = "Prints the findings as JSON.")
    private boolean isJson;

    /** The reach of the history of each running server, in milliseconds. */
    private final Map<String, Long> histories = new LinkedHashMap<>();

    @Override
    public Integer call() throws InterruptedException {
        ClassArchive.problem().ifPresent(problem -> spec.commandLine().getErr().println("synod: " + problem));
        List<String> subjects = new ArrayList<>();
        DoctorReport report = DoctorReport.EMPTY;
        try {
            boolean asksServers = asksServers();
            DoctorReport ofObjects = objects == null ? DoctorReport.EMPTY : kubernetes(objects);
            if (file != null || (!asksServers && objects == null)) {
                Path found = file == null ? usualFile() : file;
                subjects.add(found == null ? "the built-in configuration (no zoo.cfg found)" : found.toString());
                report = DoctorCommand.check(
                        Features.ALL.parser(), Features.ALL.all(), found, javaOptions(found), new LocalMachine());
                if (!asksServers && report.checked().contains(CheckArea.PORTS)) {
                    report = report.plus(availability(found));
                }
            }
            if (asksServers) {
                report = report.plus(withoutIntended(ensemble(subjects)));
            }
            if (objects != null) {
                subjects.add("the Kubernetes objects");
                report = report.plus(ofObjects);
            }
        } catch (AdminException | UsageException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return AdminException.USAGE;
        }
        String text = isJson
                ? Json.compact(report.fields())
                : DoctorText.of(String.join(" and ", subjects), report, histories);
        spec.commandLine().getOut().println(text);
        return report.exitCode();
    }

    /** The service of the package has its options in a file. */
    private static List<String> javaOptions(@Nullable Path config) {
        String options = System.getenv().getOrDefault("SYNOD_OPTS", "");
        try {
            return options.isEmpty()
                            && config != null
                            && config.toAbsolutePath().equals(PackageLayout.CONFIG)
                    ? PackageLayout.javaOptions()
                    : List.of(options.split("\\s+", -1));
        } catch (IOException e) {
            throw new UsageException("cannot read the options of synod.service: " + e);
        }
    }

    private boolean asksServers() {
        ServerOption named = login.ensemble();
        if (named.isGiven() || spec.commandLine().getParseResult().hasMatchedOption("--ensemble")) {
            return true;
        }
        return file == null
                && objects == null
                && (named.localEnsemble().isPresent() || (named.isNamed() && usualFile() == null));
    }

    private List<String> adminPorts() {
        return servers.stream()
                .filter(server -> !server.isEmpty())
                .map(server -> server.matches(".*:[0-9]+") ? server : server + ":" + AdminSettings.DEFAULT_PORT)
                .toList();
    }

    /** The servers of {@code synod ensemble} are meant to share a machine, and to let its programs do everything. */
    private DoctorReport withoutIntended(DoctorReport report) {
        List<String> ports = adminPorts();
        LocalEnsemble own = (ports.isEmpty() ? login.ensemble().localEnsemble() : LocalEnsemble.withAdmin(ports.get(0)))
                .orElse(null);
        if (own == null) {
            return report;
        }
        return new DoctorReport(
                report.checked(),
                report.findings().stream()
                        .filter(finding -> finding.kind() != FindingKind.SHARED_HOST)
                        .filter(finding -> finding.kind() != FindingKind.OPEN_ROOT || !own.isLoopback())
                        .toList());
    }

    private static @Nullable Path usualFile() {
        return USUAL_FILES.stream()
                .map(Path::of)
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
    }

    /** @param subjects receives the names of the servers that have answered */
    private DoctorReport ensemble(List<String> subjects) throws InterruptedException {
        DoctorOfMembers members = new DoctorOfMembers(login);
        DoctorReport report = members.check(login.clients(adminPorts()));
        for (DoctorAnswer answer : members.answers()) {
            long reach = answer.fact("history_reach_millis").number(-1);
            if (reach >= 0) {
                histories.put(answer.address(), reach);
            }
        }
        if (!members.answers().isEmpty()) {
            subjects.add(members.answers().stream().map(DoctorAnswer::address).collect(Collectors.joining(", ")));
        }
        return report;
    }

    /** A correct file says nothing about the quorum, so this asks the server if it runs. */
    private DoctorReport availability(@Nullable Path config) {
        String failure;
        try {
            HostPort port =
                    DoctorCommand.runningAt(Features.ALL.parser(), config, javaOptions(config), new LocalMachine());
            if (port == null) {
                return DoctorReport.EMPTY;
            }
            String host = port.host().isEmpty() || ServerLine.isEverywhere(port.host()) ? "localhost" : port.host();
            ServerStatus status = ServerStatus.ask(
                    new Servers.Address(host, port.port()),
                    login.transport(),
                    login.ensemble().replyMillis(ConnectionOptions.REPLY_TIMEOUT_MILLIS));
            if (status.outage() != null || status.remark().isEmpty()) {
                return AvailabilityChecks.of(status.outage());
            }
            failure = status.remark();
        } catch (IOException e) {
            failure = String.valueOf(e.getMessage());
        }
        return new DoctorReport(
                List.of(),
                List.of(FindingKind.NOT_CHECKED.of(
                        "The server is running, but did not confirm that it accepts writes: " + failure + ".",
                        "Run synod doctor --ensemble.")));
    }

    private DoctorReport kubernetes(String name) {
        try {
            byte[] json = name.equals("-") ? System.in.readAllBytes() : Files.readAllBytes(Path.of(name));
            return KubernetesChecks.of(
                    JsonReader.parse(TypedText.decode(name.equals("-") ? "the standard input" : name, json)),
                    DoctorCommand.stopPatienceMillis(file));
        } catch (NoSuchFileException e) {
            throw new AdminException(AdminException.USAGE, "there is no file " + name);
        } catch (IOException e) {
            throw new AdminException(AdminException.USAGE, "cannot read " + name + ": " + e);
        } catch (IllegalArgumentException e) {
            throw new AdminException(
                    AdminException.USAGE,
                    "--kubernetes needs the output of \"kubectl get statefulsets,services -o json\": "
                            + e.getMessage());
        }
    }
}
