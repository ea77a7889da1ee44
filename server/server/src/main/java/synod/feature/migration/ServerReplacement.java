package synod.feature.migration;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.journal.UnusableFormatException;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.NodeStorage;
import synod.replica.ReplicaSettings;
import synod.replica.log.UnusableStateException;
import synod.replica.migration.files.ProtocolFiles;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.replica.zab.ZabData;
import synod.replica.zab.ZabStart;
import synod.server.config.ConfigurationException;
import synod.server.config.Ensemble;
import synod.server.config.PropertiesText;
import synod.server.config.ReleaseDefaults;
import synod.server.config.ServerConfiguration;
import synod.server.config.ZooConfig;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.disk.FileDisk;
import synod.server.files.MigrationMark;
import synod.server.files.TransferException;
import synod.server.loop.settings.NodeConfiguration;
import synod.server.loop.settings.ZabConfiguration;
import synod.server.net.Sockets;
import synod.server.peers.PeerSecurity;

/**
 * Passes the data of one member from Apache ZooKeeper to Synod, and back. The member keeps its snapshot, its whole log and
 * its epochs. With less, a write that only this member and the leader have acknowledged could be lost.
 */
public final class ServerReplacement {
    private static final Logger log = LoggerFactory.getLogger("synod");

    private ServerReplacement() {}

    /**
     * Checks that Synod can use a configuration of Apache ZooKeeper with {@code synod.protocol=zab}. Nothing is changed.
     *
     * @param parser knows the keys of all features
     * @param server the number of the server, for a file whose {@code myid} is on another machine
     * @return the warnings
     */
    public static List<String> check(ZooConfig parser, Path file, NodeId server) throws TransferException {
        ServerConfiguration configuration = read(parser, file, Integer.toString(server.value()));
        List<String> warnings = warningsOf(configuration);
        if (configuration.sessions().local()) {
            warnings.add("local sessions end with their server and at each election, as in ZooKeeper, and also at the"
                    + " switch. Sessions that have created an ephemeral znode stay");
        }
        return warnings;
    }

    /** Returns the warnings about the settings of a member or a standalone server of Apache ZooKeeper. */
    public static List<String> warningsOf(ServerConfiguration configuration) {
        List<String> warnings = new ArrayList<>(configuration.warnings());
        if (configuration.admin() != null && !configuration.rootAclGuardsSnapshots()) {
            warnings.add("the HTTP command snapshot will need a token or the super user. If a backup job relies on the"
                    + " ACL of the root instead, set admin.snapshot.enabled=true");
        }
        return warnings;
    }

    /**
     * Reads a configuration of Apache ZooKeeper as if it had {@code synod.protocol=zab}.
     *
     * @param assumedId the number of the server if there is no file {@code myid}; null to require the file
     */
    public static ServerConfiguration read(ZooConfig parser, Path file, @Nullable String assumedId)
            throws TransferException {
        try {
            String text = PropertiesText.read(file);
            // The other properties belong to this command, and a server would refuse them.
            SortedMap<String, String> properties = ZooConfig.systemProperties();
            properties.keySet().removeIf(name -> name.startsWith("synod.") && !name.equals(ReleaseDefaults.NAME));
            boolean hasProtocol = text.lines().anyMatch(line -> line.strip().matches("synod\\.protocol\\s*=\\s*zab"));
            return parser.parse(
                    hasProtocol ? text : text + "\nsynod.protocol=zab", file.toString(), properties, folder -> {
                        String myid = DataFolder.readMyId(folder);
                        return myid == null ? assumedId : myid;
                    });
        } catch (ConfigurationException | DataFolderException e) {
            throw new TransferException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new TransferException(file + " cannot be read: " + e);
        }
    }

    /**
     * Opens the folder of a server with {@code synod.protocol=zab}. If Apache ZooKeeper has used it last, this takes over its
     * data. A crash before the end leaves the folder to Apache ZooKeeper, and the next start begins again.
     *
     * @throws DataFolderException if the data cannot be used; Apache ZooKeeper can then still start on them
     */
    static DataFolder open(ServerConfiguration configuration, Ensemble ensemble) {
        VoterFolder apache = new VoterFolder(configuration.dataDirectory(), configuration.journalDirectory());
        try {
            return apache.belongsToApache()
                    ? takeOver(apache, configuration, ensemble)
                    : open(configuration, ensemble, folder -> keepApacheOut(apache));
        } catch (TransferException | IOException | DiskFailureException e) {
            throw new DataFolderException(
                    "cannot take over the data of Apache ZooKeeper, which are unchanged: " + e.getMessage());
        }
    }

    private interface Preparation {
        void run(DataFolder folder) throws TransferException, IOException;
    }

    private static DataFolder open(ServerConfiguration configuration, Ensemble ensemble, Preparation preparation)
            throws TransferException, IOException {
        DataFolder folder = DataFolder.openBesideApache(
                configuration.dataDirectory(), configuration.journalDirectory(), ensemble.self());
        try {
            preparation.run(folder);
            folder.markExchange(false);
            return folder;
        } catch (TransferException | IOException | DiskFailureException e) {
            folder.close();
            throw e;
        }
    }

    private static void keepApacheOut(VoterFolder apache) throws TransferException, IOException {
        if (!apache.isBlocked()) {
            if (apache.hasSnapshots()) {
                throw new TransferException("they belong to a standalone server. Use synod snapshot import");
            }
            // Apache ZooKeeper would start with no data here, and vote.
            apache.block();
        }
    }

    private static DataFolder takeOver(VoterFolder apache, ServerConfiguration configuration, Ensemble ensemble)
            throws TransferException, IOException {
        // Apache ZooKeeper does not lock its folder, but it always listens on this port.
        try (ServerSocket election = new ServerSocket()) {
            try {
                election.bind(Sockets.resolve(new HostPort(
                        ensemble.listenForPeers().host(), ensemble.own().electionPort())));
            } catch (IOException e) {
                throw new TransferException(
                        "the election port is not free (" + e.getMessage() + "). Stop that server first");
            }
            RunningZooKeeper.refuse(DataPaths.of(configuration));
            // Read first, so that a refusal leaves no folder of Synod behind.
            MissingLog.check(apache.dataDirectory(), apache.logDirectory(), log::warn);
            // The other voters have the writes that a cut log lacks. A single one has nobody to ask.
            boolean isOnlyVoter = ensemble.list().membership().voters().stream()
                    .allMatch(voter -> voter.id().equals(ensemble.self()));
            ZabData data = apache.read(
                    isOnlyVoter ? configuration.get(MigrationKeys.GROUP).onLoss() : LossPolicy.ACCEPT, log::warn);
            return open(configuration, ensemble, folder -> {
                write(data, folder, configuration);
                MigrationMark.write(configuration.dataDirectory());
                apache.block();
                log.info(
                        "took over the data of Apache ZooKeeper: {}. It cannot start on this directory any more",
                        summary(data));
            });
        }
    }

    private static void write(ZabData data, DataFolder folder, ServerConfiguration configuration)
            throws TransferException, IOException {
        if (folder.hasOwnData()) {
            throw new TransferException(
                    folder.root()
                            + " has data too. Move away the older one of the directories synod and version-2, also in dataLogDir");
        }
        folder.markExchange(true);
        folder.setAside();
        try (FileDisk journal = FileDisk.open(folder.journal());
                FileDisk snapshots = FileDisk.open(folder.snapshots())) {
            data.write(
                    journal,
                    snapshots,
                    NodeConfiguration.journal(configuration).withIdentity(new SecureRandom().nextLong()));
        }
    }

    /**
     * Gives the data of a stopped server to Apache ZooKeeper, in the same folders.
     *
     * @param parser knows the keys of all features
     * @param file the configuration of the server
     * @return a description of the data
     */
    public static String export(ZooConfig parser, Path file) throws TransferException {
        ServerConfiguration configuration = read(parser, file, null);
        Ensemble ensemble = Objects.requireNonNull(configuration.ensemble());
        VoterFolder apache = new VoterFolder(configuration.dataDirectory(), configuration.journalDirectory());
        if (!apache.isBlocked()) {
            throw new TransferException(
                    "Synod has not used " + configuration.dataDirectory() + " last: there is nothing to export");
        }
        try (DataFolder folder = DataFolder.openBesideApache(
                configuration.dataDirectory(), configuration.journalDirectory(), ensemble.self())) {
            ZabData data = data(folder, configuration, ensemble);
            folder.markExchange(true);
            apache.write(data);
            MigrationMark.delete(configuration.dataDirectory());
            folder.setAside();
            folder.markExchange(false);
            return summary(data);
        } catch (DataFolderException | UnusableFormatException | UnusableStateException | DiskFailureException e) {
            throw new TransferException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new TransferException("the files cannot be written: " + e);
        }
    }

    private static ZabData data(DataFolder folder, ServerConfiguration configuration, Ensemble ensemble)
            throws TransferException {
        try (FileDisk journal = FileDisk.open(folder.journal());
                FileDisk snapshots = FileDisk.open(folder.snapshots())) {
            ProtocolSwitch last = new ProtocolFiles(journal, snapshots).recover();
            if (last != null && last.to() == ServerProtocol.PAXOS) {
                throw new TransferException(
                        "this server uses Multi-Paxos. Start it, and run synod migrate switch --to zab first");
            }
            ReplicaSettings common = ReplicaSettings.defaults(
                    ensemble.self(),
                    ensemble.list().membership(),
                    configuration.timing().tickMillis());
            ZabStart reader = new ZabStart(
                    ZabConfiguration.of(configuration, common, PeerSecurity.none())
                            .replica(),
                    last);
            NodeStorage storage =
                    NodeStorage.open(journal, snapshots, NodeConfiguration.journal(configuration), reader);
            try {
                return reader.data(storage.opened());
            } finally {
                storage.journal().close();
            }
        }
    }

    private static String summary(ZabData data) {
        return "a snapshot and " + data.log().size() + " later transactions up to zxid 0x"
                + Long.toHexString(data.lastZxid()) + ", epoch " + data.currentEpoch();
    }
}
