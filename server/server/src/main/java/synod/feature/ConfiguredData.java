package synod.feature;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.identity.StoredData;
import synod.replica.identity.data.DataProblem;
import synod.replica.identity.data.Ownership;
import synod.replica.members.list.ServerList;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataFolder;
import synod.server.data.DataPaths;
import synod.server.data.DataSurvey;

/** Reads the facts of the data at the paths of a configuration. */
public class ConfiguredData implements StoredData {
    protected final ServerConfiguration configuration;
    protected final DataPaths paths;

    public ConfiguredData(ServerConfiguration configuration) {
        this.configuration = configuration;
        this.paths = DataPaths.of(configuration);
    }

    @Override
    public NodeId self() {
        Ensemble ensemble = configuration.ensemble();
        return ensemble == null ? DataFolder.ALONE : ensemble.self();
    }

    @Override
    public ServerList lines() {
        Ensemble ensemble = configuration.ensemble();
        return ensemble == null ? ServerList.EMPTY : ensemble.list();
    }

    @Override
    public boolean mayHaveZooKeeperPeers() {
        return DataChecks.mayHaveZooKeeperPeers(configuration);
    }

    @Override
    public @Nullable DataProblem brokenPart() throws IOException {
        return DataSurvey.problemOf(paths);
    }

    @Override
    public Ownership ownership() throws IOException {
        return DataFolder.ownership(paths);
    }
}
