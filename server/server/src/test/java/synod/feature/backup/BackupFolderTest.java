package synod.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import synod.kernel.Bytes;
import synod.server.files.TransferException;

final class BackupFolderTest {
    private static final long DAY = 86_400_000L;

    @TempDir
    Path folder;

    private String add(long ensemble, int day) throws Exception {
        String name = new BackupName(ensemble, day, day * DAY).toString();
        Files.createFile(folder.resolve(name));
        return name;
    }

    private List<String> names() throws TransferException {
        return BackupFolder.list(folder).stream()
                .map(entry -> entry.path().getFileName().toString())
                .toList();
    }

    @Test
    void nameHasEnsembleZxidAndTime() {
        BackupName name = new BackupName(0x1f, 0x100000002L, 1_782_144_000_000L);
        assertThat(name).hasToString("synod-000000000000001f-0000000100000002-20260622T160000Z.backup");
        assertThat(Objects.requireNonNull(BackupName.parse(name.toString()))).isEqualTo(name);
        assertThat(BackupName.parse("synod-1f.backup")).isNull();
    }

    /** Item 65: old backups are deleted, but never the last one. */
    @Test
    void newestBackupIsNeverDeleted() throws Exception {
        String other = add(2, 1);
        String first = add(1, 1);
        String second = add(1, 2);
        String third = add(1, 3);
        assertThat(BackupFolder.prune(folder, new BackupName(1, 3, 3 * DAY), 2, 0))
                .containsExactly(folder.resolve(first));
        assertThat(names()).containsExactly(third, second, other);
        BackupFolder.prune(folder, new BackupName(1, 3, 3 * DAY), 9, 100 * DAY);
        assertThat(names()).containsExactly(third, other);
    }

    @Test
    void aClockThatIsAheadOnceDoesNotDeleteAllBackups() throws Exception {
        List<String> before = List.of(add(1, 1), add(1, 2), add(1, 3), add(1, 4), add(1, 5));
        String ahead = add(1, 370);
        BackupFolder.prune(folder, new BackupName(1, 370, 370 * DAY), 9, 340 * DAY);
        assertThat(names()).containsExactly(ahead, before.get(4), before.get(3), before.get(2));
    }

    @Test
    void aBackupFromTheFutureDoesNotDisplaceTheNewOne() throws Exception {
        add(1, 365);
        String taken = add(1, 2);
        BackupFolder.prune(folder, new BackupName(1, 2, 2 * DAY), 1, 0);
        assertThat(names()).containsExactly(taken);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void fullDiskLeavesNoFile() throws Exception {
        Files.createSymbolicLink(folder.resolve("new" + BackupWriter.UNFINISHED), Path.of("/dev/full"));
        try (BackupWriter writer = BackupWriter.open(folder.resolve("new"))) {
            assertThatThrownBy(() -> writer.write(Bytes.wrap(new byte[1]))).hasMessageContaining("free disk space");
        }
        assertThat(folder).isEmptyDirectory();
    }
}
