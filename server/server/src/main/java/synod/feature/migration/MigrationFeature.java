package synod.feature.migration;

import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.feature.Overview;
import synod.replica.identity.data.DataProblem;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.config.Ensemble;
import synod.server.config.KeyGroup;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataFolder;
import synod.server.data.DataPaths;
import synod.server.files.TransferException;
import synod.server.http.Route;
import synod.server.loop.settings.NodeConfiguration;

/** The move from Apache ZooKeeper and back: its data folders, and the switch of the protocol. */
public final class MigrationFeature implements Feature {
    private final LongSupplier monotonicNanos;

    public MigrationFeature() {
        this(System::nanoTime);
    }

    /** Creates the feature with another clock for the time until a move is final. */
    public MigrationFeature(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
    }

    @Override
    public @Nullable DataProblem checkData(ServerConfiguration configuration) throws IOException {
        ImportSource source = new ImportSource(DataPaths.of(configuration));
        if (source.paths().isHalfRenumbered()) {
            return null;
        }
        try {
            if (FirstImport.isDue(configuration)) {
                return source.beforeImport();
            }
            // A takeover has its own checks, and without one the server refuses these files.
            boolean isOfZooKeeper = configuration.protocol() == ServerProtocol.ZAB
                    || DataFolder.isOfZooKeeperAlone(configuration.dataDirectory());
            DataProblem problem = configuration.ensemble() == null ? source.lossAfterFinalMove() : null;
            return isOfZooKeeper ? null : problem != null ? problem : source.beforeServing();
        } catch (TransferException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Opens the data folder of a server. If the configuration asks for it, this first takes over the data of Apache ZooKeeper.
     * It converts a folder of format 1, and gives that of a standalone server the number in {@code myid}.
     *
     * @throws DataFolderException if the folder must not be used
     */
    public static DataFolder openFolder(ServerConfiguration configuration) {
        RenumberedFiles.run(configuration);
        FirstImport.run(configuration);
        Ensemble ensemble = configuration.ensemble();
        return ensemble != null && configuration.protocol() == ServerProtocol.ZAB
                ? ServerReplacement.open(configuration, ensemble)
                : DataFolder.openAndConvert(
                        configuration.dataDirectory(),
                        configuration.journalDirectory(),
                        ensemble == null ? null : ensemble.self(),
                        new DataFolder.Conversion(
                                ensemble == null ? null : ensemble.list().membership(),
                                () -> NodeConfiguration.journal(configuration)));
    }

    @Override
    public KeyGroup<?> keys() {
        return MigrationKeys.GROUP;
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        MigrationCommands commands = new MigrationCommands(context.configuration(), context.node());
        boolean hasSasl = context.security().logins() != null;
        context.overview()
                .offer(
                        Overview.Fact.MIGRATION,
                        () -> commands.report(hasSasl, context.report().failedLogins()));
        return new OpenFeature() {
            @Override
            public void onStarted() {
                new ImportSource(DataPaths.of(context.configuration())).onServed();
                new FinalMove(context, commands::isFinished, monotonicNanos).start();
                if (context.configuration().protocol() == ServerProtocol.ZAB) {
                    new MigrationFolder(context, commands).start();
                }
            }

            @Override
            public List<Route> routes(AdminPort port) {
                return commands.all();
            }
        };
    }
}
