package synod.feature.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.journal.JournalSettings;

/** Tests the check for room before a switch of the protocol. */
class MigrationCommandsTest {
    private static final long TREE = 100L << 20;
    private static final long FILES = TREE + 2L * JournalSettings.defaults().segmentBytes();
    private static final List<Path> FOLDERS = List.of(Path.of("data"), Path.of("log"));

    @Test
    void switchNeedsMemoryForASecondTree() {
        assertThat(MigrationCommands.shortage(TREE, 3 * TREE, FOLDERS, folder -> FILES))
                .isNull();
        assertThat(MigrationCommands.shortage(TREE, 3 * TREE - 1, FOLDERS, folder -> FILES))
                .contains("300 MiB", "-Xmx");
    }

    @Test
    void switchNeedsRoomInEachFolder() {
        for (Path full : FOLDERS) {
            assertThat(MigrationCommands.shortage(
                            TREE, 3 * TREE, FOLDERS, folder -> folder.equals(full) ? FILES - 1 : FILES))
                    .endsWith("of free space in " + full);
        }
    }
}
