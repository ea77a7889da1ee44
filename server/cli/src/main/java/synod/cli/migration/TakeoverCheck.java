package synod.cli.migration;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.cli.client.ConnectionOptions;
import synod.cli.output.HumanText;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.feature.migration.LiveServer;
import synod.feature.migration.SwitchPause;
import synod.journal.JournalSettings;
import synod.kernel.JsonPart;
import synod.server.Features;
import synod.server.config.PropertiesText;
import synod.server.config.ReleaseDefaults;
import synod.server.state.EnsembleUse;

/** The checks before a takeover stops a server. They print their findings, change nothing, and throw at a problem. */
final class TakeoverCheck {
    private final ApacheProcess apache;
    private final ConnectionOptions connection;
    private final PrintWriter out;
    private final Map<String, String> control;
    private final JsonPart facts;

    private TakeoverCheck(
            ApacheProcess apache,
            ConnectionOptions connection,
            PrintWriter out,
            Map<String, String> control,
            JsonPart facts) {
        this.apache = apache;
        this.connection = connection;
        this.out = out;
        this.control = control;
        this.facts = facts;
    }

    /** Runs the checks that concern only this machine. */
    static TakeoverCheck ofMachine(
            ApacheProcess apache, MachineOptions machine, ConnectionOptions connection, int seconds, PrintWriter out)
            throws IOException, InterruptedException {
        Map<String, String> control = machine.control(Map.of());
        JavaOptions options = machine.javaOptions(apache);
        out.println("Apache ZooKeeper runs as process " + apache.pid() + " with " + apache.config() + ".");
        out.println("Java options for Synod: " + options.keptNames());
        if (!options.dropped().isEmpty()) {
            out.println("Left out: " + String.join(" ", options.dropped()));
        }
        boolean isUnitNamed = control.containsKey(MachineOptions.UNIT);
        if (!isUnitNamed && !control.containsKey(CommandService.STOP_APACHE)) {
            if (apache.unit() == null) {
                throw new StoppedException("process " + apache.pid() + " is no service of systemd. Give the commands"
                        + " that stop and start it with --stop-apache and --start-apache");
            }
            control.put(MachineOptions.UNIT, apache.unit());
        }
        JsonPart facts = Preparation.tryMember(apache, options, seconds);
        ServiceControl service = MachineOptions.service(
                control, machine.folder(), Path.of(facts.at("data_dir").text()), seconds);
        if (service instanceof SystemdService systemd) {
            systemd.check(apache, isUnitNamed);
        }
        out.println(service.plan());
        facts.at("load_findings").texts().forEach(out::println);
        facts.at("warnings").texts().forEach(warning -> out.println("Warning: " + warning));
        if (options.dropsAgents()) {
            out.println("Warning: Synod gets only the agents in -javaagent, not those in -agentlib and -agentpath");
        }
        if (losesAuditFile(options, PropertiesText.read(apache.config()))) {
            out.println("Warning: Synod does not get ZooKeeper's configuration of the log, so the audit lines go to its"
                    + " standard output. For a file, set synod.audit.file in " + apache.config());
        }
        Instant started = ProcessHandle.of(apache.pid())
                .flatMap(process -> process.info().startInstant())
                .orElse(Instant.MAX.minusSeconds(60));
        // Apache ZooKeeper itself can rewrite the file at its start.
        if (Files.getLastModifiedTime(apache.config()).toInstant().isAfter(started.plusSeconds(60))) {
            out.println(
                    "Warning: " + apache.config() + " has changed since that server started. Synod uses the new text");
        }
        out.println();
        return new TakeoverCheck(apache, connection, out, control, facts);
    }

    /** Returns true if the server has an audit log, and its configuration names no file for Synod. */
    static boolean losesAuditFile(JavaOptions options, String config) {
        Map<String, String> keys = new HashMap<>();
        PropertiesText.parse(config)
                .forEach(entry -> keys.put(entry.key(), entry.value().strip()));
        boolean isAudited = "true".equalsIgnoreCase(keys.get("audit.enable"))
                || options.properties().stream().anyMatch("-Dzookeeper.audit.enable=true"::equalsIgnoreCase);
        return isAudited && keys.getOrDefault("synod.audit.file", "").isEmpty();
    }

    /** Returns false if the memory was too small to load the files of the server. */
    boolean hasLoadedFiles() {
        return facts.flag("is_loaded");
    }

    /** Returns the client ports of all members. */
    Servers servers() {
        if (connection.namesServers()) {
            return connection.servers();
        }
        String servers = facts.textOrNull(connection.usesTls() ? "tls_servers" : "servers");
        if (servers == null) {
            throw new StoppedException(
                    connection.usesTls()
                            ? "the server has no port with TLS: leave out the TLS options"
                            : "the server accepts only TLS: add --tls-trust, and --tls-key if clients need a certificate");
        }
        return Servers.parse(servers);
    }

    /** Runs the checks that need the other servers, and returns the record of the takeover. */
    TakeoverRecord ofEnsemble() throws IOException, InterruptedException {
        int id = (int) facts.number("id");
        RollingReplacement replacement =
                new RollingReplacement(new OptionsAccess(connection, servers()), Features.ALL.parser(), out);
        RollingReplacement.Member member;
        try {
            member = replacement.checkMember(id, false);
        } catch (NotConnectedException e) {
            throw new NotConnectedException(e.getMessage() + ". All members must serve before one of them stops"
                    + (connection.namesServers() ? "" : ". If they have other client ports, name them with --server"));
        }
        LiveServer own = member.server();
        if (own.isSynod()) {
            throw new StoppedException(
                    own.address() + " runs Synod, so these are not the servers of process " + apache.pid());
        }
        if (member.offersSasl() && !facts.flag("has_sasl")) {
            throw new StoppedException(
                    "the server offers SASL, and Synod would not: clients that log in would lose their"
                            + " sessions. Name the JAAS file with java.security.auth.login.config in "
                            + apache.config());
        }
        checkDefaults(own);
        checkRoom(replacement, member);
        if (own.role().equals("leader") && member.others().stream().anyMatch(other -> !other.isSynod())) {
            out.println("Warning: this server leads. If you take it last, the ensemble needs only one election");
        }
        return new TakeoverRecord(
                apache.config(),
                Path.of(facts.at("data_dir").text()),
                id,
                own.address(),
                servers(),
                new TakeoverRecord.Needs(connection.usesTls(), member.offersSasl()),
                control,
                false);
    }

    /** The options lack the defaults of a release that the jars do not show, so the operator has to set them. */
    private void checkDefaults(LiveServer own) {
        String unknown = ", and the jars of process " + apache.pid() + " do not show this release. Add ";
        if (ReleaseDefaults.areNewIn(own.version()) && !facts.flag("names_defaults")) {
            throw new StoppedException(own.product() + " has no admin port by default" + unknown + ReleaseDefaults.NAME
                    + "=" + ReleaseDefaults.NEW + " to " + apache.config());
        }
        if (ReleaseDefaults.refusesDigestIn(own.version())
                && facts.flag("has_sasl")
                && !facts.flag("names_fips_mode")) {
            throw new StoppedException(own.product() + " refuses DIGEST-MD5 by default" + unknown
                    + ReleaseDefaults.FIPS_MODE + "=true to " + apache.config() + ", or =false to allow it");
        }
    }

    /** Checks the room for the switch too, which needs a second copy of the data. */
    private void checkRoom(RollingReplacement replacement, RollingReplacement.Member member) {
        List<LiveServer> all = new ArrayList<>(member.others());
        // A server without mntr does not report the length of its data, but its snapshot shows it.
        Map<String, Long> figures = new HashMap<>(member.server().figures());
        figures.putIfAbsent("approximate_data_size", facts.number("snapshot_bytes"));
        figures.put("snapshot_bytes", facts.number("snapshot_bytes"));
        all.add(member.server().withFigures(figures));
        int frameBytes = (int) facts.number("frame_bytes");
        replacement.checkUse(all, frameBytes);
        SwitchPause pause = SwitchPause.of(all);
        List<String> lines = hasLoadedFiles()
                ? pause.against(facts.number("shortest_session_ms"))
                : pause.againstMinimum(facts.number("min_session_ms"));
        lines.forEach(out::println);

        EnsembleUse use = LiveServer.useOf(all);
        long tree = use.treeBytes();
        List<String> above = use.above(Preparation.limits(facts));
        if (!above.isEmpty() || facts.number("heap_bytes") < use.switchBytes()) {
            long heap = use.advisedHeapMiB(frameBytes);
            throw new StoppedException((above.isEmpty()
                            ? "the switch needs room for two copies of about " + HumanText.size(tree) + " of data"
                            : "Synod would refuse " + String.join(" and ", above) + " of this ensemble")
                    + ", with a heap of " + HumanText.size(facts.number("heap_bytes")) + ": add --heap " + heap
                    + "m, and raise the keys synod.memory.* if you have set any");
        }
        // The data may fill a quarter of the space that the journal leaves.
        long disk = 4 * tree + 2L * JournalSettings.defaults().segmentBytes();
        if (facts.number("free_bytes") < disk) {
            throw new StoppedException(
                    "the migration needs " + HumanText.size(disk) + " of free space in dataDir and dataLogDir,"
                            + " and one of them has " + HumanText.size(facts.number("free_bytes")));
        }
    }
}
