package synod.feature.migration;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.ConfiguredData;
import synod.journal.DiskFailureException;
import synod.kernel.NodeId;
import synod.replica.StoppedServer;
import synod.replica.identity.NewTimeline;
import synod.replica.identity.Renumbering;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.data.FileVolumes;
import synod.server.disk.FileDisk;
import synod.server.files.DataModes;
import synod.server.files.DurableFile;
import synod.server.files.TransferException;
import synod.server.loop.MemberFiles;
import synod.server.loop.settings.NodeConfiguration;
import synod.server.process.LoopScheduler;

/** The real files of a {@link Renumbering}. */
final class RenumberedFiles implements Renumbering.Transfer {
    private static final Logger log = LoggerFactory.getLogger("synod");

    private final ServerConfiguration configuration;
    private final DataPaths paths;
    private final NodeId self;
    private @Nullable StoppedFolder stopped;

    private RenumberedFiles(ServerConfiguration configuration, NodeId self) {
        this.configuration = configuration;
        this.paths = DataPaths.of(configuration);
        this.self = self;
    }

    /** @throws DataFolderException if the number must change, and cannot */
    static void run(ServerConfiguration configuration) {
        ConfiguredData data = new ConfiguredData(configuration);
        RenumberedFiles files = new RenumberedFiles(configuration, data.self());
        try {
            DataFolderException.refuse(
                    new Renumbering(data, new FileVolumes(files.paths), files, line -> LoopScheduler.write(log, line))
                            .run());
        } catch (IOException | DiskFailureException e) {
            throw new DataFolderException("cannot give the data of this standalone server the number in myid: "
                    + e.getMessage() + ". No data is lost, and the next start tries again");
        }
    }

    @Override
    public StoppedServer read() throws IOException {
        DataFolder.refuseRunning(paths);
        try {
            stopped = StoppedFolder.read(paths.dataDirectory(), paths.journalDirectory());
            return stopped.content();
        } catch (TransferException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void save() throws IOException {
        StoppedFolder old = Objects.requireNonNull(stopped);
        // The seed loads the state again, and the heap may not hold it twice.
        stopped = null;
        try {
            SavedState.writeState(old.content()::renumber, paths.renumberedState());
        } catch (TransferException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void restore() throws IOException {
        try {
            SeedCommand.seed(paths.renumberedState(), paths.dataDirectory(), paths.journalDirectory());
        } catch (SeedCommand.SeedException e) {
            throw new IOException(e.getMessage(), e);
        }
        try (FileDisk disk = FileDisk.open(DataModes.createDirectory(paths.journal()))) {
            NewTimeline.formAlone(
                    self, disk, NodeConfiguration.journal(configuration), new SecureRandom().nextLong() | 1);
        }
        DurableFile.sync(paths.journalRoot());
        DurableFile.sync(paths.journalDirectory());
        MemberFiles.recordIn(paths.root(), "");
        DurableFile.sync(paths.dataDirectory());
        DataFolder.complete(paths, self);
    }
}
