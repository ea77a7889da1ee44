package synod.feature.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.replica.migration.files.ZooKeeperImport;
import synod.server.files.TransferException;

final class SeedCommandTest {
    @TempDir
    Path folder;

    @Test
    void backupOfANewerReleaseChangesNothing() throws Exception {
        Path file = folder.resolve("backup");
        new SavedState(ZooKeeperImport.empty().log().finish(0), "test").writeBackup(file);
        // Raise the version in the first block, and give the block a right checksum.
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).putInt(24, 99);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), 0, 12);
        checksum.update(new byte[4]);
        checksum.update(bytes.array(), 16, bytes.getInt(4));
        Files.write(file, bytes.putInt(12, (int) checksum.getValue()).array());

        Path data = folder.resolve("data");
        assertThatThrownBy(() -> SeedCommand.seed(file, data, data))
                .isInstanceOf(SeedCommand.SeedException.class)
                .hasMessageContainingAll(file.toString(), "newer release", "use that release");
        assertThatThrownBy(() -> SavedState.read(file, null))
                .isInstanceOf(TransferException.class)
                .hasMessageContainingAll(file.toString(), "newer release", "use that release");
        assertThat(data).doesNotExist();
    }

    @Test
    void dataOfZooKeeperNeedsAnImport() throws Exception {
        new SavedState(ZooKeeperImport.empty().log().finish(0), "test").writeZooKeeper(folder, null);

        Path data = folder.resolve("data");
        for (Path from : new Path[] {folder, folder.resolve("version-2/snapshot.0")}) {
            assertThatThrownBy(() -> SeedCommand.seed(from, data, data)).hasMessageContaining("synod snapshot import");
        }
    }
}
