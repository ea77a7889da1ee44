package synod.cli.migration;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import synod.cli.client.ConnectionOptions;
import synod.cli.output.HumanText;
import synod.cli.status.ServerStatus;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.feature.migration.LiveServer;
import synod.feature.migration.RollingReplacement;
import synod.feature.migration.StoppedException;
import synod.journal.JournalSettings;
import synod.kernel.JsonPart;
import synod.server.Features;

/** The checks before a takeover stops a server. They print their findings, change nothing, and throw at a problem. */
final class TakeoverCheck {
    private static final long MIB = 1 << 20;

    /** The size of a znode without its path and data. */
    private static final long ZNODE_BYTES = 100;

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
        JsonPart facts = rehearse(apache, options, seconds);
        ServiceControl service = MachineOptions.service(
                control, machine.folder(), Path.of(facts.at("data_dir").text()), seconds);
        if (service instanceof SystemdService systemd) {
            systemd.check(apache, isUnitNamed);
        }
        out.println(service.plan());
        facts.at("warnings").texts().forEach(warning -> out.println("Warning: " + warning));
        if (options.hasAgents()) {
            out.println("Warning: Synod has no JMX and loads no agents. Let your monitoring read /metrics or mntr");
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

    private static JsonPart rehearse(ApacheProcess apache, JavaOptions options, int seconds)
            throws IOException, InterruptedException {
        Path temporary = Files.createTempDirectory("synod-takeover");
        TakeoverFolder trial = new TakeoverFolder(temporary);
        try {
            Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
            trial.install(apache, options, System.getenv());
            return Preparation.through(trial, apache.config(), true, seconds);
        } finally {
            trial.clear();
            Files.delete(temporary);
        }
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
        RollingReplacement.Member member;
        try {
            member = new RollingReplacement(new OptionsAccess(connection, servers()), Features.ALL.parser(), out)
                    .checkMember(id);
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
        checkRoom(own);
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

    /** Checks the room for the switch too, which needs a second copy of the data. */
    private void checkRoom(LiveServer own) {
        Map<String, String> figures = ServerStatus.ask(
                        own.address(), connection.transport(), connection.replyTimeoutMillis())
                .figures();
        // The size of the data is known only if the whitelist has mntr.
        long counted = ZNODE_BYTES * Long.parseLong(figures.getOrDefault("Node count", "0"))
                + Long.parseLong(figures.getOrDefault("zk_approximate_data_size", "0"));
        long tree = Math.max(counted, facts.number("snapshot_bytes"));
        // The data may fill 31.5 % of the heap.
        long heap = tree * 10 / 3;
        if (facts.number("heap_bytes") < heap) {
            throw new StoppedException("about " + HumanText.size(tree) + " of data need a larger heap than "
                    + HumanText.size(facts.number("heap_bytes")) + ": add --heap " + (heap * 5 / 4 / MIB + 1) + "m");
        }
        long disk = 3 * tree + 2L * JournalSettings.defaults().segmentBytes();
        if (facts.number("free_bytes") < disk) {
            throw new StoppedException(
                    "the move needs " + HumanText.size(disk) + " of free space in dataDir and dataLogDir,"
                            + " and one of them has " + HumanText.size(facts.number("free_bytes")));
        }
    }
}
