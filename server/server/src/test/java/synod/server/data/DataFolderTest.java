package synod.server.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.journal.Journal;
import synod.journal.JournalSettings;
import synod.kernel.NodeId;
import synod.server.disk.FileDisk;

final class DataFolderTest {
    @TempDir
    Path folder;

    private static NodeId server(int number) {
        return NodeId.of(number);
    }

    @Test
    void opensFolderAgainAfterClose() {
        DataFolder.open(folder, folder, server(3)).close();
        try (DataFolder again = DataFolder.open(folder, folder, server(3))) {
            assertThat(again.journal()).isDirectory();
            assertThat(again.snapshots()).isDirectory();
        }
    }

    @Test
    void refusesFolderInUse() {
        try (DataFolder held = DataFolder.open(folder, folder, server(1))) {
            assertThatThrownBy(() -> DataFolder.open(folder, folder, server(1)))
                    .isInstanceOf(DataFolderException.class)
                    .hasMessageContaining(held.root().toString())
                    .hasMessageContaining(
                            "in use by process " + ProcessHandle.current().pid());
        }
    }

    @Test
    void refusesJournalFolderInUse() {
        Path shared = folder.resolve("log");
        try (DataFolder held = DataFolder.open(folder.resolve("a"), shared, server(1))) {
            assertThat(held.journal()).startsWith(shared);
            assertThatThrownBy(() -> DataFolder.open(folder.resolve("b"), shared, server(2)))
                    .hasMessageContaining(shared.toString());
        }
        // The refused attempt has released its own folder.
        DataFolder.open(folder.resolve("b"), folder.resolve("b"), server(2)).close();
    }

    @Test
    void refusesFolderOfAnotherServer() {
        DataFolder.open(folder, folder, server(1)).close();
        assertThatThrownBy(() -> DataFolder.open(folder, folder, server(2)))
                .hasMessageContaining("was written by server 1, but this is server 2");
    }

    @Test
    void refusesOtherFormats() throws IOException {
        DataFolder.open(folder, folder, server(1)).close();
        for (int format : new int[] {DataFolder.FORMAT - 1, DataFolder.FORMAT + 1}) {
            Files.writeString(folder.resolve("synod/format"), "synod data folder\nformat " + format + "\nserver 1\n");
            assertThatThrownBy(() -> DataFolder.open(folder, folder, server(1)))
                    .hasMessageContaining("has format " + format)
                    .hasMessageContaining("Start the release that wrote it");
        }
    }

    @Test
    void serverAloneTakesItsNumberFromTheFolder() {
        DataFolder.open(folder.resolve("member"), folder.resolve("member"), server(3))
                .close();
        try (DataFolder member = DataFolder.open(folder.resolve("member"), folder.resolve("member"), null);
                DataFolder fresh = DataFolder.open(folder.resolve("fresh"), folder.resolve("fresh"), null)) {
            assertThat(member.server()).isEqualTo(server(3));
            assertThat(fresh.server()).isEqualTo(server(1));
        }
    }

    @Test
    void refusesDamagedFormatFile() throws IOException {
        DataFolder.open(folder, folder, server(1)).close();
        Files.writeString(folder.resolve("synod/format"), "");
        assertThatThrownBy(() -> DataFolder.open(folder, folder, server(1))).hasMessageContaining("is damaged");
    }

    @Test
    void refusesApacheDataWithoutSynodFolder() throws IOException {
        Files.createDirectories(folder.resolve("version-2"));
        DataFolder.open(folder.resolve("x"), folder.resolve("x"), server(1)).close();
        Files.writeString(folder.resolve("version-2/log.1"), "x");
        assertThatThrownBy(() -> DataFolder.open(folder, folder, server(1))).hasMessageContaining("Apache ZooKeeper");
        Files.createDirectories(folder.resolve("synod"));
        DataFolder.open(folder, folder, server(1)).close();
    }

    @Test
    void refusesFileAsFolder() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "");
        assertThatThrownBy(() -> DataFolder.open(file, file, server(1)))
                .isInstanceOf(DataFolderException.class)
                .hasMessageContaining(file.toString());
    }

    @Test
    void readsOnlyTheStartOfMyid() throws IOException {
        assertThat(DataFolder.readMyId(folder)).isNull();
        Files.writeString(folder.resolve("myid"), "7\n" + " ".repeat(100_000));
        assertThat(DataFolder.readMyId(folder)).startsWith("7\n").hasSizeLessThan(100);
    }

    @Test
    void seedsOnlyUnusedFolders() throws IOException {
        Path data = folder.resolve("data");
        Path log = folder.resolve("log");
        Path snapshots = DataFolder.forSeed(data, log);
        assertThat(snapshots).isEqualTo(data.resolve("synod/snapshots"));
        assertThatThrownBy(() -> DataFolder.forSeed(data, data)).hasMessageContaining("exists already");
        Files.writeString(snapshots.resolve("image"), "x");
        DataFolder.open(data, log, server(1)).close();
        // After its first start, the folder may have a journal.
        try (FileDisk disk = FileDisk.open(log.resolve("synod/journal"))) {
            Journal.open(disk, JournalSettings.tiny(), (position, entry) -> {})
                    .journal()
                    .close();
        }
        DataFolder.open(data, log, server(1)).close();

        Path fresh = folder.resolve("fresh");
        assertThatThrownBy(() -> DataFolder.forSeed(fresh, log)).hasMessageContaining("exists already");
        Files.writeString(DataFolder.forSeed(fresh, fresh).resolve("snapshot-0000000000000001-0000000000000001"), "x");
        assertThatThrownBy(() -> DataFolder.open(fresh, log, server(1)))
                .isInstanceOf(DataFolderException.class)
                .hasMessageContaining("Set dataLogDir to an empty directory");
        DataFolder.open(fresh, fresh, server(1)).close();
    }
}
