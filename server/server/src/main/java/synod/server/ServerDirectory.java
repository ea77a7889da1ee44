package synod.server;

import java.io.IOException;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;
import synod.feature.ConfiguredData;
import synod.feature.DataChecks;
import synod.feature.migration.StoppedFolder;
import synod.replica.StoppedServer;
import synod.replica.identity.DataDirectory;
import synod.replica.identity.NewTimeline;
import synod.replica.identity.data.DataProblem;
import synod.replica.identity.data.DataVolumes;
import synod.replica.identity.data.Previewed;
import synod.replica.identity.data.Remains;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataFolder;
import synod.server.data.DataPaths;
import synod.server.data.DiskSpace;
import synod.server.data.FileVolumes;
import synod.server.disk.FileDisk;
import synod.server.disk.UnchangedDisk;
import synod.server.files.TransferException;
import synod.server.loop.MemberFiles;
import synod.server.loop.settings.NodeConfiguration;

/** The real files behind the decisions of {@link synod.replica.identity.Startup}. */
final class ServerDirectory extends ConfiguredData implements DataDirectory {
    private final DataVolumes volumes;

    ServerDirectory(ServerConfiguration configuration) {
        this(configuration, new FileVolumes(DataPaths.of(configuration)));
    }

    ServerDirectory(ServerConfiguration configuration, DataVolumes volumes) {
        super(configuration);
        this.volumes = volumes;
    }

    ServerConfiguration configuration() {
        return configuration;
    }

    @Override
    public long electionTimeoutMillis() {
        return configuration.timing().electionTimeoutMillis();
    }

    @Override
    public @Nullable DataProblem problem() {
        return DataChecks.firstProblem(configuration, Features.ALL.all());
    }

    @Override
    public DataVolumes volumes() {
        return volumes;
    }

    @Override
    public void refuseRunning() throws IOException {
        DataFolder.refuseRunning(paths);
    }

    @Override
    public long largestSnapshotBytes() throws IOException {
        return DiskSpace.largestFile(paths.snapshots());
    }

    @Override
    public Remains remains() throws IOException {
        return Remains.read(
                paths.hasJournal() ? new UnchangedDisk(paths.journal()) : null,
                Files.isDirectory(paths.snapshots()) ? new UnchangedDisk(paths.snapshots()) : null,
                NodeConfiguration.journal(configuration));
    }

    @Override
    public StoppedServer read() throws IOException {
        try {
            return StoppedFolder.read(configuration.dataDirectory(), configuration.journalDirectory())
                    .content();
        } catch (TransferException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void stage(NewTimeline timeline) throws IOException {
        DataPaths to = paths.staging();
        try (FileDisk journal = FileDisk.open(to.journal());
                FileDisk snapshots = FileDisk.open(to.snapshots())) {
            timeline.write(journal, snapshots, NodeConfiguration.journal(configuration));
        }
        MemberFiles.recordIn(to.root(), lines().text());
        new FileVolumes(to).write(Previewed.FILE, timeline.previewedText());
        DataFolder.complete(to, self());
    }
}
