package synod.feature;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFailureException;
import synod.journal.UnusableFormatException;
import synod.replica.Capability;
import synod.replica.identity.StoredData;
import synod.replica.identity.data.DataProblem;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataPaths;

/** The checks of the data that the start of a server and {@code synod doctor} share. */
public final class DataChecks {
    private DataChecks() {}

    /** Returns the reason why a server would refuse its data, or null. It only reads, and the server may be running. */
    public static @Nullable DataProblem firstProblem(ServerConfiguration configuration, List<Feature> features) {
        DataPaths paths = DataPaths.of(configuration);
        try {
            DataProblem problem = StoredData.firstProblem(new ConfiguredData(configuration));
            for (Feature feature : features) {
                problem = problem == null ? feature.checkData(configuration) : problem;
            }
            return problem;
        } catch (AccessDeniedException e) {
            return new DataProblem("no permission to read " + e.getFile(), "Grant it to the user of the server");
        } catch (IOException | DiskFailureException | UnusableFormatException e) {
            return new DataProblem(
                    "the data in " + paths.dataDirectory() + " cannot be read", String.valueOf(e.getMessage()));
        }
    }

    /** Returns true during a move from Apache ZooKeeper. Such a server neither repairs nor renumbers its data. */
    public static boolean mayHaveZooKeeperPeers(ServerConfiguration configuration) {
        return Capability.of(configuration.protocol()).contains(Capability.ZOOKEEPER_PEERS);
    }
}
