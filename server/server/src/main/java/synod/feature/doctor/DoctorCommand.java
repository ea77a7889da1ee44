package synod.feature.doctor;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.feature.DataChecks;
import synod.feature.Feature;
import synod.journal.DiskFailureException;
import synod.kernel.HostPort;
import synod.replica.Capability;
import synod.replica.identity.data.DataProblem;
import synod.replica.members.list.ServerList;
import synod.server.config.ConfigurationException;
import synod.server.config.Ensemble;
import synod.server.config.KnownKeys;
import synod.server.config.OwnPort;
import synod.server.config.PortClashes;
import synod.server.config.PropertiesText;
import synod.server.config.ServerConfiguration;
import synod.server.config.Timing;
import synod.server.config.ZooConfig;
import synod.server.data.ApacheBlock;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.data.DiskSpace;
import synod.server.data.ServiceMark;
import synod.server.data.Volume;
import synod.server.files.TransferException;
import synod.server.process.DataSize;
import synod.server.security.TlsSettings;

/** Checks of a configuration file and of this machine, from outside the process of the server. */
public final class DoctorCommand {
    /** The heap that {@code bin/synod} gives to a server. The script knows the limit of a container. */
    private static final long DEFAULT_HEAP_BYTES = Long.getLong("synod.defaultHeapMiB", 1_024) << 20;

    private static final Pattern HEAP = Pattern.compile("-Xmx([0-9]{1,12})([kKmMgG]?)");

    private DoctorCommand() {}

    /**
     * Checks a server, which may be running.
     *
     * @param parser knows the keys of all features
     * @param features add their checks of the data
     * @param file its configuration; null for the built-in one
     * @param javaOptions the options with which the server would start
     */
    public static DoctorReport check(
            ZooConfig parser,
            List<Feature> features,
            @Nullable Path file,
            List<String> javaOptions,
            CheckedMachine machine) {
        String text;
        try {
            text = file == null ? ZooConfig.ALONE : PropertiesText.read(file);
        } catch (IOException e) {
            return unreadable(file, e);
        }
        return check(parser, features, text, javaOptions, machine, ServiceMark.ofConfiguration(file));
    }

    /** Returns a client port of the server with this configuration; null unless it runs. Call it only if {@link #check} has checked the ports. */
    public static @Nullable HostPort runningAt(
            ZooConfig parser, @Nullable Path file, List<String> javaOptions, CheckedMachine machine)
            throws IOException {
        String text = file == null ? ZooConfig.ALONE : PropertiesText.read(file);
        ServerConfiguration configuration = parser.parse(text, "", properties(javaOptions), DataFolder::readMyId);
        if (!process(configuration.dataDirectory(), javaOptions, machine).isRunning()) {
            return null;
        }
        HostPort plain = configuration.gateway().address();
        return plain != null || configuration.clientTls() == null
                ? plain
                : configuration.clientTls().address();
    }

    private static DoctorReport unreadable(@Nullable Path file, IOException e) {
        String reason = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
        String problem = e instanceof NoSuchFileException
                ? "There is no file " + file + "."
                : file + " cannot be read: " + reason + ".";
        return new DoctorReport(
                List.of(),
                List.of(FindingKind.INVALID_CONFIGURATION.of(
                        problem, "Name the zoo.cfg of the server. conf/zoo_sample.cfg is an example.")));
    }

    public static DoctorReport check(
            ZooConfig parser, List<Feature> features, String text, List<String> javaOptions, CheckedMachine machine) {
        return check(parser, features, text, javaOptions, machine, ServiceMark.ofConfiguration(null));
    }

    private static DoctorReport check(
            ZooConfig parser,
            List<Feature> features,
            String text,
            List<String> javaOptions,
            CheckedMachine machine,
            ServiceMark mark) {
        SortedMap<String, String> lines = new TreeMap<>();
        ServerConfiguration configuration;
        try {
            // A misspelled key of a secret is no longer recognised as one.
            KnownKeys known = parser.knownKeys();
            PropertiesText.parse(text).forEach(entry -> {
                boolean isSecret = KnownKeys.isSecret(entry.key() + " " + known.nearest(entry.key()));
                lines.put(entry.key(), isSecret ? "SECRET" : entry.value());
            });
            configuration = parser.parse(text, "", properties(javaOptions), DataFolder::readMyId);
            DataPaths.of(configuration).requireDirectories();
        } catch (ConfigurationException e) {
            String message = String.valueOf(e.getMessage()).replaceFirst("^:\\s+", "");
            return ConfigurationChecks.ofRefused(List.of(message.split("\n {2}", -1)), lines, machine);
        } catch (DataFolderException e) {
            boolean isDirectory = DataPaths.obstacle("dataDir", Path.of(lines.getOrDefault("dataDir", ""))) == null
                    && DataPaths.obstacle("dataLogDir", Path.of(lines.getOrDefault("dataLogDir", ""))) == null;
            DoctorFinding finding = isDirectory
                    ? FindingKind.FOLDER_NOT_WRITABLE.of(
                            "The user " + machine.user() + " cannot read myid in dataDir " + lines.get("dataDir") + ".",
                            "Run this check as the user of the server, and give the directory to that user.")
                    : FindingKind.FOLDER_NOT_WRITABLE.of(
                            e.getMessage() + ".", "Name a directory, or remove what is in its place.");
            return new DoctorReport(List.of(CheckArea.FOLDERS), List.of(finding));
        }
        List<String> clashes = PortClashes.of(configuration);
        if (!clashes.isEmpty()) {
            return ConfigurationChecks.ofRefused(clashes, lines, machine);
        }
        ProcessState process = process(configuration.dataDirectory(), javaOptions, machine);
        return Doctor.examine(setup(configuration, ServerList.EMPTY, features), process, machine, true)
                .report()
                .plus(new DoctorReport(List.of(), ofService(mark, configuration)));
    }

    private static List<DoctorFinding> ofService(ServiceMark mark, ServerConfiguration configuration) {
        try {
            DataProblem problem = mark.check(configuration);
            return problem == null ? List.of() : List.of(FolderChecks.finding(FindingKind.DATA_NOT_WHOLE, problem));
        } catch (IOException | DiskFailureException e) {
            return List.of(FindingKind.FOLDER_NOT_WRITABLE.of(
                    "The data of synod.service cannot be examined: " + e.getMessage() + ".",
                    "Run this check as root."));
        }
    }

    private static SortedMap<String, String> properties(List<String> javaOptions) {
        SortedMap<String, String> properties = new TreeMap<>();
        for (String option : javaOptions) {
            if (option.startsWith("-D")) {
                String[] parts = option.substring(2).split("=", 2);
                properties.put(parts[0], parts.length == 2 ? parts[1] : "");
            }
        }
        return properties;
    }

    /** Finds the server by the process id in its lock file. Do not call it in the server: it would lose its lock. */
    private static ProcessState process(Path dataDirectory, List<String> javaOptions, CheckedMachine machine) {
        String pid = machine.systemFile(dataDirectory.resolve("synod/lock").toString())
                .strip();
        String command = pid.matches("[0-9]{1,9}") ? machine.systemFile("/proc/" + pid + "/cmdline") : "";
        boolean isRunning = command.matches("(?s).*\0synod\\.[\\w.]+(\0.*)?");
        List<String> options = isRunning ? List.of(command.split("\0", -1)) : javaOptions;
        // This process has the options of the server, so Java has already computed the share.
        boolean isShare = javaOptions.stream().anyMatch(option -> option.startsWith("-XX:MaxRAMPercentage="));
        long heap = isShare ? Runtime.getRuntime().maxMemory() : DEFAULT_HEAP_BYTES;
        for (String option : options) {
            Matcher size = HEAP.matcher(option);
            if (size.matches()) {
                int unit = List.of("", "k", "m", "g").indexOf(size.group(2).toLowerCase(Locale.ROOT));
                heap = Long.parseLong(size.group(1)) << (10 * unit);
            }
        }
        return new ProcessState(isRunning ? Long.parseLong(pid) : 0, heap, ProcessState.ServerLoad.UNKNOWN);
    }

    /** Returns {@code synod.stop.patienceMillis} of a file; the default without a valid line. */
    public static long stopPatienceMillis(@Nullable Path file) {
        long millis = Timing.DEFAULT_STOP_PATIENCE_MILLIS;
        try {
            for (PropertiesText.Entry entry : PropertiesText.parse(file == null ? "" : PropertiesText.read(file))) {
                if (entry.key().equals("synod.stop.patienceMillis")
                        && entry.value().matches("[0-9]{1,10}")) {
                    millis = Long.parseLong(entry.value());
                }
            }
            return millis;
        } catch (IOException | ConfigurationException e) {
            // The check of the file reports this.
            return millis;
        }
    }

    /**
     * Describes a configuration for the checks. It reads the data folder.
     *
     * @param members the members of the running ensemble, which can be newer than the file; empty if they are unknown
     */
    public static ServerSetup setup(ServerConfiguration configuration, ServerList members, List<Feature> features) {
        SortedMap<String, String> settings = new TreeMap<>();
        for (String line : configuration.effective()) {
            settings.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
        }
        Ensemble ensemble = configuration.ensemble();
        long snapshot = DiskSpace.largestFile(configuration.dataDirectory().resolve("synod/snapshots"));
        long recorded =
                DataSize.read(configuration.dataDirectory().resolve("synod").resolve(DataSize.FILE));
        Volume.Pair volumes = Volume.Pair.measure(configuration);
        TlsSettings ofAdmin = configuration.adminTls() == null
                ? null
                : configuration.adminTls().settings();
        return new ServerSetup(
                settings,
                configuration.warnings(),
                configuration.givenKeys(),
                ensemble == null ? ServerList.EMPTY : members.servers().isEmpty() ? ensemble.list() : members,
                ensemble == null ? null : ensemble.own(),
                new ServerSetup.Storage(
                        configuration.dataDirectory(),
                        configuration.journalDirectory(),
                        refusesZooKeeperData(configuration),
                        DataChecks.firstProblem(configuration, features),
                        Math.max(snapshot, recorded),
                        Math.min(
                                volumes.snapshots().reserveBytes(snapshot),
                                volumes.journal().reserveBytes(snapshot)),
                        size -> (size == volumes.snapshots().size() ? volumes.snapshots() : volumes.journal())
                                .lowBytes(snapshot)),
                hasZooKeeperPeers(configuration),
                OwnPort.allOf(configuration),
                configuration.clientTls() == null
                        ? null
                        : configuration.clientTls().settings(),
                configuration.quorumTls() == null
                        ? ofAdmin
                        : configuration.quorumTls().settings());
    }

    private static boolean hasZooKeeperPeers(ServerConfiguration configuration) {
        return Capability.of(configuration.protocol()).contains(Capability.ZOOKEEPER_PEERS);
    }

    private static boolean refusesZooKeeperData(ServerConfiguration configuration) {
        Path data = configuration.dataDirectory();
        boolean usesIt = configuration.ensemble() == null
                ? configuration.effective().contains("synod.import=auto")
                : hasZooKeeperPeers(configuration);
        try {
            return !usesIt && DataFolder.isOfZooKeeperAlone(data) && !ApacheBlock.isIn(data);
        } catch (IOException | TransferException e) {
            // The server also refuses files that it cannot read.
            return Files.isDirectory(data.resolve("version-2"));
        }
    }
}
