package synod.feature.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.files.TransferException;

/**
 * Import of ZooKeeper's data at the first start of a server alone ({@code synod.import=auto}). The servers of an ensemble can
 * have different data, so they start with ZAB instead, or from one common backup.
 *
 * <p>Only a standalone server imports. The directories of an ensemble end at different zxids, and agreeing on the newest one is the
 * election and the synchronization of ZAB. So members start with {@code synod.protocol=zab} instead.
 */
final class FirstImport {
    private static final Logger log = LoggerFactory.getLogger("synod");

    private FirstImport() {}

    /** Returns true if the next start would import the data. */
    static boolean isDue(ServerConfiguration configuration) throws IOException {
        return configuration.get(MigrationKeys.GROUP).imports()
                && configuration.ensemble() == null
                && DataFolder.isOfZooKeeperAlone(configuration.dataDirectory());
    }

    /**
     * Imports the data if the configuration allows it and the server was never started.
     *
     * @throws DataFolderException if the data cannot be used; nothing was changed then
     */
    static void run(ServerConfiguration configuration) {
        Path data = configuration.dataDirectory();
        Path journal = configuration.journalDirectory();

        Path backup = data.resolve("synod-import.backup");
        try {
            if (!isDue(configuration)) {
                return;
            }
            SavedState saved = SavedState.load(
                    data, journal, configuration.get(MigrationKeys.GROUP).onLoss(), log::warn);
            Files.deleteIfExists(backup);
            saved.writeBackup(backup);
            DataFolder.deleteUnfinishedSeed(data);
            SeedCommand.seed(backup, data, journal);
            Files.delete(backup);
            // A server on another machine or in another container shows only by its writes.
            DataFolderException.refuse(new ImportSource(DataPaths.of(configuration)).beforeServing());
            log.info(
                    "imported the data of ZooKeeper: {} znodes from {}. Its files are not used any more",
                    saved.state().tree().nodeCount(),
                    saved.source());
        } catch (TransferException | SeedCommand.SeedException | IOException e) {
            throw new DataFolderException("cannot import the data of ZooKeeper: " + e.getMessage());
        }
    }
}
