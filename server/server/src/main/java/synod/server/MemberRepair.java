package synod.server;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.DataChecks;
import synod.journal.DiskFailureException;
import synod.journal.UnusableFormatException;
import synod.replica.log.UnusableStateException;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.data.ApacheBlock;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.data.DataProblem;
import synod.server.data.RepairObjection;
import synod.server.data.SetAside;
import synod.server.files.Directories;
import synod.server.files.TransferException;
import synod.server.loop.settings.NodeConfiguration;
import synod.server.loop.visit.QuorumProbe;
import synod.server.loop.visit.Remains;
import synod.server.process.HostEnvironment;
import synod.server.process.OutageException;

/**
 * Sets incomplete or old data of a member aside before its start, if the other voters can replace it. The member then recovers as after a
 * lost disk. {@code docs/decisions/0077-data-is-bound-and-peers-have-places.md} has the reasons for the conditions.
 *
 * @param patience the time for which the other voters can show a quorum
 */
record MemberRepair(ServerConfiguration configuration, HostEnvironment environment, SetAside aside, Duration patience) {
    private static final Logger log = LoggerFactory.getLogger("synod");

    /** Servers that start together need this time to load their data. The election follows. */
    private static final Duration START = Duration.ofSeconds(15);

    private static final int ELECTIONS = 4;

    MemberRepair(ServerConfiguration configuration, HostEnvironment environment) {
        this(
                configuration,
                environment,
                new SetAside(DataPaths.of(configuration)),
                START.plusMillis((long) ELECTIONS * configuration.timing().electionTimeoutMillis()));
    }

    /**
     * Does nothing unless this is a member that has lost data.
     *
     * @throws DataFolderException if the server must refuse its data
     * @throws IOException if an address is in use
     */
    void run(Features features, StartWait.Display display) throws IOException {
        Ensemble ensemble = configuration.ensemble();
        if (ensemble == null || DataChecks.mayHaveZooKeeperPeers(configuration)) {
            return;
        }
        RepairObjection objection = new RepairObjection(aside.paths());
        DataProblem problem = DataChecks.firstProblem(configuration, features.all());
        if (problem == null) {
            objection.forget();
            return;
        }
        if (!problem.isLoss()) {
            return;
        }
        Remains remains = examine(problem, ensemble);
        StartChecks.ports(configuration, features, environment);
        log.warn("{}. Asking the other voters if they can replace this data", problem.cause());
        display.show(new OutageException("a quorum of the other voters", problem.cause(), false, () -> null));
        try (TlsContexts tls = TlsContexts.open(configuration)) {
            QuorumProbe probe = new QuorumProbe(ensemble, remains);
            String reason = probe.run(configuration, tls.peers(), environment, patience);
            refuse(problem, reason != null && probe.isLasting() ? objection.keep(reason) : reason);
        } finally {
            display.clear();
        }
        move(problem);
    }

    private Remains examine(DataProblem problem, Ensemble ensemble) {
        DataPaths paths = aside.paths();
        try {
            DataFolder.refuseRunning(paths);
            refuse(problem, aside.doubtAboutOwner(ensemble.self()));
            refuse(problem, new RepairObjection(paths).read());
            refuse(problem, apacheFiles(paths));
            refuse(problem, aside.obstacle());
            return Remains.read(paths, NodeConfiguration.journal(configuration));
        } catch (IOException
                | TransferException
                | DiskFailureException
                | UnusableFormatException
                | UnusableStateException e) {
            throw refusal(problem, "it cannot be read (" + e.getMessage() + ")");
        }
    }

    /** Returns the reason why the files of ZooKeeper would stop an empty server, or null. */
    static @Nullable String apacheFiles(DataPaths paths) throws IOException, TransferException {
        Path apache = paths.dataDirectory().resolve("version-2");
        return Directories.names(apache).isEmpty() || ApacheBlock.isIn(paths.dataDirectory())
                ? null
                : "an empty server does not start next to the files of ZooKeeper in " + apache;
    }

    private void move(DataProblem problem) {
        List<Path> places;
        try {
            places = aside.run();
        } catch (IOException e) {
            throw refusal(problem, "the move has failed (" + e + ")");
        }
        log.warn(
                "set the data of this server aside in {}, because the other voters have a quorum and can replace it. This"
                        + " server copies their data, and votes again afterwards. Correct the cause:"
                        + " with {} copies, the server refuses to start instead. If other disks were rolled back, this copy"
                        + " may have writes that the ensemble lacks. {}",
                places,
                SetAside.MAX_COPIES,
                SetAside.ADVICE);
    }

    private static void refuse(DataProblem problem, @Nullable String reason) {
        if (reason != null) {
            throw refusal(problem, reason);
        }
    }

    private static DataFolderException refusal(DataProblem problem, String reason) {
        return new DataFolderException(
                problem.cause() + ". The server has not set this data aside: " + reason + ". " + problem.advice());
    }
}
