package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.feature.migration.MigrationFeature;
import synod.feature.migration.SavedState;
import synod.feature.migration.StoppedFolder;
import synod.feature.migration.VoterFolder;
import synod.replica.StoppedServer;
import synod.server.data.ApacheLeftovers;
import synod.server.files.Directories;
import synod.testkit.Await;

/** When a move is final, the files of ZooKeeper leave the place where backup jobs read them. */
@Tag("full")
@Timeout(120)
final class ZooKeeperLeftoversTest {
    @TempDir
    Path folder;

    private Machine machine;
    private Path version;
    private Path logs;
    private Path old;

    @BeforeEach
    void importData() throws Exception {
        try (Machine source = new Machine(folder.resolve("source"), 1, false)) {
            source.start().write("/a", 3, 1);
        }
        machine = new Machine(folder.resolve("m"), 1, true);
        StoppedServer stopped =
                StoppedFolder.read(folder.resolve("source/data"), null).content();
        stopped.apply(new TreeMap<>());
        new SavedState(stopped.zookeeper(), "test")
                .writeZooKeeper(machine.paths().dataDirectory(), null);
        version = machine.paths().dataDirectory().resolve("version-2");
        logs = Files.createDirectories(machine.paths().journalDirectory().resolve("version-2"));
        old = version.resolveSibling("old-zookeeper-files");
        machine.keys.put("synod.import", "auto");
        machine.start().write("/own", 1, 1);
        machine.close();
    }

    @AfterEach
    void stop() {
        machine.close();
    }

    private void startDaysLater() throws IOException {
        AtomicLong nanos = new AtomicLong();
        startDaysLater(() -> nanos.addAndGet(TimeUnit.HOURS.toNanos(1)));
    }

    private void startDaysLater(LongSupplier nanos) throws IOException {
        Files.setLastModifiedTime(version.resolveSibling("synod-import"), FileTime.fromMillis(1));
        machine.features = new Features(Features.ALL.all().stream()
                .map(feature -> feature instanceof MigrationFeature ? new MigrationFeature(nanos) : feature)
                .toList());
        machine.start();
    }

    /** Waits until ZooKeeper cannot start on either directory, and stops the server. */
    private void awaitFinal() throws IOException {
        Await.until(() -> Files.isRegularFile(version) && Files.isRegularFile(logs));
        machine.close();
        for (Path block : List.of(version, logs)) {
            assertThat(Files.getPosixFilePermissions(block))
                    .contains(PosixFilePermission.OWNER_READ, PosixFilePermission.GROUP_READ);
            assertThat(Files.size(block)).isPositive();
        }
    }

    @Test
    void importIsFinalAfterADay() throws IOException {
        assertThat(version).as("the way back").isNotEmptyDirectory();
        List<String> files = Directories.names(version);

        startDaysLater();
        awaitFinal();

        assertThat(Directories.names(old)).isEqualTo(files);
        assertThat(machine.start().find(List.of("/a0", "/own0"))).hasSize(2);
    }

    @Test
    void lostDataAndReturnedFilesAreNoticedAfterwards() throws IOException {
        startDaysLater();
        awaitFinal();

        Files.delete(version);
        Directories.copy(old, version);
        assertThatThrownBy(machine::start).hasMessageContaining("Apache ZooKeeper has writes");
        Directories.delete(version);
        Directories.delete(machine.paths().root());
        Directories.delete(machine.paths().journalRoot());
        assertThatThrownBy(machine::start).hasMessageContaining("with all later writes is missing");

        Files.delete(version.resolveSibling("synod-import"));
        Files.move(old, version);
        Files.delete(logs);
        Files.move(logs.resolveSibling("old-zookeeper-files"), logs);
        assertThat(machine.start().find(List.of("/a0", "/own0"))).containsExactly("/a0");
    }

    @Test
    void finishedTakeoverKeepsOnlyTheBlock() throws Exception {
        VoterFolder apache =
                new VoterFolder(machine.paths().dataDirectory(), machine.paths().journalDirectory());
        apache.block();
        Files.writeString(logs.resolve("log.1"), "");

        machine.start();
        Await.until(() -> !apache.hasSnapshots() && Files.notExists(logs.resolve("log.1")));

        assertThat(apache.isBlocked()).isTrue();
        assertThat(old).isDirectoryContaining("glob:**/snapshot.*");
        assertThat(logs.resolveSibling("old-zookeeper-files/log.1")).exists();
    }

    @Test
    void nextStartAddsTheFilesThatACrashHasPrevented() throws IOException {
        Files.move(version, old);
        Files.move(logs, logs.resolveSibling("old-zookeeper-files"));
        machine.start();
        awaitFinal();
    }

    @Test
    void unreadableFilesOfAnEarlierReleaseBecomeReadable() throws IOException {
        startDaysLater();
        awaitFinal();
        Directories.delete(old);
        Files.setPosixFilePermissions(version, Set.of());
        Files.setPosixFilePermissions(logs, Set.of());

        machine.start();

        awaitFinal();
    }

    @Test
    void exportsKnowTheFileInPlaceOfTheDirectory() throws Exception {
        SavedState state = SavedState.read(machine.paths().dataDirectory(), null);
        startDaysLater();
        awaitFinal();
        assertThatThrownBy(() -> state.writeZooKeeper(machine.paths().dataDirectory(), null))
                .hasMessageContaining("also in dataLogDir");

        // A server with ZAB needs the directories for its way back.
        VoterFolder apache =
                new VoterFolder(machine.paths().dataDirectory(), machine.paths().journalDirectory());
        apache.block();
        assertThat(apache.isBlocked()).isTrue();
        assertThat(logs).doesNotExist();
    }

    @Test
    void takenNameInEitherDirectoryMovesNothing() throws IOException {
        for (Path taken : List.of(old, logs.resolveSibling("old-zookeeper-files"))) {
            Files.createDirectory(taken);
            assertThatThrownBy(new ApacheLeftovers(machine.paths())::retireDirectories)
                    .hasMessageContaining("exists already");
            assertThat(version).isDirectory();
            assertThat(logs).isDirectory();
            Files.delete(taken);
        }
    }

    @Test
    void nextStartRetiresTheLogsAfterTheSnapshots() throws IOException {
        Files.move(version, old);
        machine.start();
        awaitFinal();
    }

    @Test
    void restoredFilesAreNotImportedAfterALoss() throws IOException {
        startDaysLater();
        awaitFinal();
        machine.start().close();
        for (Path block : List.of(version, logs)) {
            Files.delete(block);
            Files.move(block.resolveSibling("old-zookeeper-files"), block);
        }
        Directories.delete(machine.paths().root());
        Directories.delete(machine.paths().journalRoot());

        assertThatThrownBy(machine::start).hasMessageContainingAll("with all later writes is missing", "synod-import");
    }

    @Test
    void oldImportIsFinalOnlyAfterAnHourOfService() throws IOException {
        AtomicLong minutes = new AtomicLong();
        AtomicLong readings = new AtomicLong();
        startDaysLater(() -> {
            readings.incrementAndGet();
            return TimeUnit.MINUTES.toNanos(minutes.get());
        });
        machine.serves();
        for (long minute : new long[] {0, 59}) {
            minutes.set(minute);
            long before = readings.get();
            Await.until(() -> readings.get() >= before + 3 || !Files.isDirectory(version));
            assertThat(version).isDirectory();
        }
        minutes.set(61);
        awaitFinal();
    }
}
