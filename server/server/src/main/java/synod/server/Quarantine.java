package synod.server;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.data.RepairObjection;
import synod.server.data.SetAside;
import synod.server.files.DurableFile;
import synod.server.files.MigrationMark;
import synod.server.files.TransferException;

/**
 * Moves all data of a stopped server to {@code synod-aside} after its node has diverged from a working quorum. The node has made that
 * decision, so only the conditions of this machine are left to check.
 *
 * <p>An intent file lets the next start finish the move after a crash. {@link MemberRepair} would refuse the remaining journal if it is
 * longer than the quorum's log, and does not run during a migration.
 */
@SuppressWarnings("try") // The lock is only held.
record Quarantine(SetAside aside) {
    private static final Logger log = LoggerFactory.getLogger("synod");

    /** The content of the intent file if the empty server needs the {@link MigrationMark}, which moves with the data. */
    private static final String MIGRATING = "migration\n";

    Quarantine(DataPaths paths) {
        this(new SetAside(paths));
    }

    private Path intent() {
        return aside.paths().dataDirectory().resolve("synod-quarantine");
    }

    /**
     * Moves the data.
     *
     * @param cause the node's description of the divergence
     * @throws DataFolderException if the data must stay, or cannot be moved
     */
    void run(String cause) {
        try {
            String obstacle = obstacle();
            if (obstacle != null) {
                throw new DataFolderException(cause + ". The server has not quarantined its data: " + obstacle
                        + ". The data is unchanged, and may have the only copy of acknowledged writes. To rejoin the ensemble, remove"
                        + " that obstacle and start the server again");
            }
            try (Closeable lock = aside.lock()) {
                DurableFile.of(intent())
                        .replace(MigrationMark.isIn(aside.paths().dataDirectory()) ? MIGRATING : "");
                report(aside.run());
                finish();
            }
        } catch (IOException | TransferException e) {
            throw failure(e);
        }
    }

    private @Nullable String obstacle() throws IOException, TransferException {
        String obstacle = new RepairObjection(aside.paths()).read();
        obstacle = obstacle == null ? MemberRepair.apacheFiles(aside.paths()) : obstacle;
        return obstacle == null ? aside.obstacle() : obstacle;
    }

    /**
     * Finishes an interrupted move. If nothing has moved yet, the data stays, and the node decides again.
     *
     * @return true if there was one. The configuration must then be read again, because it depends on the {@link MigrationMark}
     */
    boolean resume() {
        if (!Files.exists(intent())) {
            return false;
        }
        try (Closeable lock = aside.lock()) {
            DataPaths paths = aside.paths();
            if (Files.notExists(paths.root())) {
                aside.run();
                report(List.of(paths.dataDirectory().resolve(SetAside.NAME)));
            }
            finish();
            return true;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void finish() throws IOException {
        Path dataDirectory = aside.paths().dataDirectory();
        if (Files.readString(intent()).equals(MIGRATING)) {
            MigrationMark.write(dataDirectory);
        }
        Files.delete(intent());
        DurableFile.sync(dataDirectory);
    }

    private static void report(List<Path> places) {
        log.error(
                "quarantined the data of this server in {}, because it has diverged from a working quorum. This server copies the"
                        + " quorum's data and rejoins. The quarantined data may have the only copy of acknowledged writes. {}",
                places,
                SetAside.ADVICE);
    }

    private DataFolderException failure(Exception e) {
        return new DataFolderException(
                "cannot quarantine the diverged data in " + aside.paths().root() + ": " + e
                        + ". Nothing was deleted. Correct the cause, and start the server again");
    }
}
