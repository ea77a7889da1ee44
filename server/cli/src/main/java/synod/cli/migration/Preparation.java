package synod.cli.migration;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.client.Servers;
import synod.client.tls.TlsConfigurationException;
import synod.feature.migration.ServerReplacement;
import synod.feature.migration.TrialLoad;
import synod.feature.migration.VoterFolder;
import synod.kernel.HostPort;
import synod.kernel.JsonPart;
import synod.replica.members.list.ServerLine;
import synod.replica.zab.ZabMemory;
import synod.server.Features;
import synod.server.Server;
import synod.server.config.ConfigurationException;
import synod.server.config.Ensemble;
import synod.server.config.PropertiesText;
import synod.server.config.ReleaseDefaults;
import synod.server.config.ServerConfiguration;
import synod.server.config.ZooConfig;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.files.MigrationMark;
import synod.server.files.TransferException;
import synod.server.json.JsonReader;
import synod.server.security.ClientPortTls;
import synod.server.security.SaslConfigurationException;
import synod.service.zookeeper.ClientLimits;

/**
 * The part of a takeover or an adoption that runs in a process of its own, with the user, the working directory and the Java options of the
 * future server. Only there do relative paths, the rights of files, key stores and logins behave as they will for the server.
 */
final class Preparation {
    private Preparation() {}

    /** Runs {@link #run} in such a process, and marks the data folder. */
    static void mark(TakeoverFolder folder, Path config, int seconds) throws IOException, InterruptedException {
        through(folder, config, "--dry-run=false", seconds);
    }

    /** Runs {@link #run} in such a process without any change, and returns its result. */
    static JsonPart tryMember(ApacheProcess apache, JavaOptions options, int seconds)
            throws IOException, InterruptedException {
        return trial(apache, options, "--dry-run", seconds);
    }

    /** Runs {@link #runStandalone} in such a process, and returns its warnings. */
    static List<String> tryStandalone(ApacheProcess apache, int seconds) throws IOException, InterruptedException {
        return trial(apache, apache.options(), "--standalone", seconds)
                .at("warnings")
                .texts();
    }

    private static JsonPart trial(ApacheProcess apache, JavaOptions options, String mode, int seconds)
            throws IOException, InterruptedException {
        Path temporary = Files.createTempDirectory("synod-takeover");
        TakeoverFolder trial = new TakeoverFolder(temporary);
        try {
            Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
            trial.install(apache, options, System.getenv());
            return through(trial, apache.config(), mode, seconds);
        } finally {
            trial.clear();
            Files.delete(temporary);
        }
    }

    private static JsonPart through(TakeoverFolder folder, Path config, String mode, int seconds)
            throws IOException, InterruptedException {
        List<String> command = folder.command("migrate", "prepare", mode, config.toString());
        return ProgramRun.output("the trial start of Synod", new ProcessBuilder(command), seconds)
                .lines()
                .filter(line -> line.startsWith("{"))
                .map(line -> new JsonPart(JsonReader.parse(line)))
                .findFirst()
                .orElseThrow(() -> new StoppedException("the trial start of Synod has printed no result"));
    }

    /**
     * Checks that Synod can start in place of Apache ZooKeeper, and returns the facts about the server.
     *
     * @param isDryRun false to also mark the folder, so that the next start of Synod takes it over
     */
    static Map<String, @Nullable Object> run(Path config, boolean isDryRun) throws IOException, TransferException {
        ServerConfiguration configuration = ServerReplacement.read(Features.ALL.parser(), config, null);
        if (PropertiesText.parse(PropertiesText.read(config)).stream()
                .anyMatch(entry ->
                        entry.key().equals("synod.protocol") && !entry.value().equalsIgnoreCase("zab"))) {
            throw new TransferException(config + " sets synod.protocol: remove that line");
        }
        Map<String, @Nullable Object> facts = new LinkedHashMap<>();
        try {
            facts.put("has_sasl", Server.rehearse(configuration));
        } catch (ConfigurationException | TlsConfigurationException | SaslConfigurationException e) {
            throw new TransferException(String.valueOf(e.getMessage()));
        }
        Path data = configuration.dataDirectory();
        Path journal = configuration.journalDirectory();
        checkFolders(data, journal);
        Ensemble ensemble = Objects.requireNonNull(configuration.ensemble());
        ClientPortTls tls = configuration.clientTls();
        HostPort plain = configuration.gateway().address();
        facts.put("id", ensemble.self().value());
        facts.put("names_defaults", configuration.givenKeys().contains(ReleaseDefaults.NAME));
        facts.put("names_fips_mode", configuration.givenKeys().contains(ReleaseDefaults.FIPS_MODE));
        facts.put("data_dir", data.toString());
        facts.put("servers", servers(ensemble, plain, true));
        boolean hasSecurePort = tls != null && tls.address() != null;
        facts.put(
                "tls_servers",
                tls == null ? null : servers(ensemble, hasSecurePort ? tls.address() : plain, !hasSecurePort));
        facts.put("heap_bytes", Runtime.getRuntime().maxMemory());
        facts.put("frame_bytes", configuration.gateway().maxFrameBytes());
        facts.put("limits", fields(ZabMemory.clientLimits(configuration.memory(), configuration.limits())));
        facts.put(
                "free_bytes",
                Math.min(data.toFile().getUsableSpace(), journal.toFile().getUsableSpace()));
        facts.put("snapshot_bytes", newestSnapshotBytes(data));
        facts.put("warnings", ServerReplacement.check(Features.ALL.parser(), config, ensemble.self()));
        if (isDryRun) {
            TrialLoad load = TrialLoad.of(new VoterFolder(data, journal), SpareMemory.bytes());
            facts.put("is_loaded", load.isLoaded());
            facts.put("load_findings", load.lines());
            facts.put("shortest_session_ms", load.shortestSessionMillis());
            facts.put("min_session_ms", configuration.timing().minSessionMillis());
        } else {
            MigrationMark.write(data);
        }
        return facts;
    }

    /** Checks that Synod accepts the settings of a standalone Apache ZooKeeper, and returns its warnings about them. */
    static Map<String, @Nullable Object> runStandalone(Path config) throws IOException, TransferException {
        try {
            ServerConfiguration configuration = Features.ALL
                    .parser()
                    .parse(
                            PropertiesText.read(config),
                            config.toString(),
                            ZooConfig.systemProperties(),
                            DataFolder::readMyId);
            Server.rehearse(configuration);
            return Map.of("warnings", ServerReplacement.warningsOf(configuration));
        } catch (ConfigurationException
                | DataFolderException
                | TlsConfigurationException
                | SaslConfigurationException e) {
            throw new TransferException(String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, Long> fields(ClientLimits limits) {
        return Map.of(
                "state", limits.stateBytes(),
                "replies", limits.replyBytes(),
                "watches", limits.watchBytes(),
                "loans", limits.loans().maxBytes(),
                "connections", limits.loans().connectionBytes(),
                "max_connections", limits.loans().maxConnectionBytes());
    }

    /** Returns the limits that the server will have, without those at which requests only wait. */
    static ClientLimits limits(JsonPart facts) {
        JsonPart limits = facts.at("limits");
        long none = ClientLimits.UNLIMITED;
        return new ClientLimits(
                limits.number("state"),
                limits.number("replies"),
                none,
                limits.number("watches"),
                none,
                none,
                new ClientLimits.Loans(
                        limits.number("loans"), limits.number("connections"), limits.number("max_connections")));
    }

    private static void checkFolders(Path data, Path journal) throws IOException, TransferException {
        if (!new VoterFolder(data, journal).belongsToApache()) {
            throw new TransferException(data + " has no data of a member of Apache ZooKeeper");
        }
        for (Path folder : List.of(data, journal)) {
            for (Path each : List.of(folder, folder.resolve("version-2"), folder.resolve("synod"))) {
                if (Files.exists(each) && !Files.isWritable(each)) {
                    throw new TransferException(
                            "the user " + System.getProperty("user.name") + " cannot write to " + each);
                }
            }
        }
        boolean hasData = !files(data.resolve("synod/snapshots")).isEmpty()
                || !files(journal.resolve("synod/journal")).isEmpty();
        // An interrupted takeover or export has left that file, and data that the next start replaces.
        if (hasData && !Files.exists(data.resolve("synod/exchange"))) {
            throw new TransferException(
                    data.resolve("synod") + " has data of an earlier Synod: move it away, also in dataLogDir");
        }
    }

    private static List<File> files(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(Path::toFile).toList();
        }
    }

    private static long newestSnapshotBytes(Path data) throws IOException {
        return files(data.resolve("version-2")).stream()
                .filter(file -> file.getName().startsWith("snapshot."))
                .max(Comparator.comparingLong(File::lastModified))
                .map(File::length)
                .orElse(0L);
    }

    /**
     * Returns the likely client ports of all members; null without a port. A member has the port of this server unless its line
     * names one.
     *
     * @param isPlain false for the port that has only TLS
     */
    static @Nullable String servers(Ensemble ensemble, @Nullable HostPort own, boolean isPlain) {
        if (own == null) {
            return null;
        }
        return ensemble.list().servers().stream()
                .map(line -> {
                    HostPort named = isPlain ? line.clientAddress() : line.secureAddress();
                    HostPort listed =
                            line.id().equals(ensemble.self()) ? own : named == null ? line.clientAddress() : named;
                    String host = listed == null || ServerLine.isEverywhere(listed.host())
                            ? line.peerAddress().host()
                            : listed.host();
                    int port = listed != null && named != null ? listed.port() : own.port();
                    return new Servers.Address(ServerLine.isEverywhere(host) ? "127.0.0.1" : host, port).toString();
                })
                .collect(Collectors.joining(","));
    }
}
