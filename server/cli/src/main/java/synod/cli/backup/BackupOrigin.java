package synod.cli.backup;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import synod.feature.backup.BackupName;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.journal.UnusableFormatException;
import synod.replica.snapshot.SnapshotHeader;
import synod.replica.wire.peer.ClusterId;
import synod.server.disk.FileDisk;
import synod.snapshot.DamagedSnapshotException;
import synod.snapshot.SnapshotFile;

/**
 * The ensemble that has written a backup. Its first block tells it, or else its name.
 *
 * @param ensemble the id of the log; null for the result of an import or a recovery, and for a renamed backup of the first feature levels
 * @param cluster outlasts forced recoveries and protocol switches, which give the log a new id
 * @param isReadable false if the first block cannot be read, so that the cluster is only a guess
 */
record BackupOrigin(Path file, @Nullable Long ensemble, ClusterId cluster, boolean isReadable) {
    static BackupOrigin of(Path file) {
        try (DiskFile content = FileDisk.readOnly(file)) {
            SnapshotHeader header = SnapshotHeader.orAnonymous(
                    SnapshotFile.describe(content, file.toString()).header());
            return header.ensembleId() == 0
                    ? byName(file, true)
                    : new BackupOrigin(file, header.ensembleId(), header.cluster(), true);
        } catch (DamagedSnapshotException | UnusableFormatException | DiskFailureException e) {
            // The reader of the whole file reports the reason.
            return byName(file, false);
        }
    }

    private static BackupOrigin byName(Path file, boolean isReadable) {
        BackupName name = BackupName.parse(String.valueOf(file.getFileName()));
        return name == null
                ? new BackupOrigin(file, null, ClusterId.UNKNOWN, isReadable)
                : new BackupOrigin(file, name.ensemble(), ClusterId.first(name.ensemble()), isReadable);
    }
}
