package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.replica.identity.StartStep;
import synod.replica.identity.data.Quarantine;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.data.DataSurvey;
import synod.server.data.FileVolumes;
import synod.server.files.MigrationMark;
import synod.server.process.ExitCode;
import synod.server.process.FatalExit;
import synod.server.process.NoRestarts;

final class QuarantineTest {
    @TempDir
    Path home;

    private Machine machine;
    private DataPaths paths;

    @BeforeEach
    void createData() throws IOException {
        machine = new Machine(home, 1, true);
        paths = machine.paths();
        Files.writeString(Files.createDirectories(paths.snapshots()).resolve("file"), "snapshot");
        Files.writeString(Files.createDirectories(paths.journal()).resolve("file"), "journal");
    }

    private void assertMoved() throws IOException {
        assertThat(home.resolve("data/synod-aside/1/synod/snapshots/file")).hasContent("snapshot");
        assertThat(home.resolve("log/synod-aside/1/synod/journal/file")).hasContent("journal");
        assertThat(paths.quarantine().copies()).isOne();
        assertThat(DataSurvey.problemOf(paths)).isNull();
        assertThat(paths.quarantine().isInterrupted()).isFalse();
    }

    private void assertRefuses(Quarantine aside, String reason) throws IOException {
        List<String> before = machine.files();
        assertThatThrownBy(() -> TestSteps.take(
                        new StartStep.Quarantine(StartStep.Cause.DIVERGED, "the cause"),
                        new ServerDirectory(machine.configuration(), aside.volumes()),
                        status -> {}))
                .isInstanceOf(DataFolderException.class)
                .hasMessageContainingAll("the cause", reason);
        assertThat(machine.files()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void movesBothDirectoriesAndKeepsTheProtocol(boolean isMigrating) throws IOException {
        if (isMigrating) {
            MigrationMark.write(paths.dataDirectory());
        }
        paths.quarantine().run(null, places -> {});
        assertMoved();
        assertThat(MigrationMark.isIn(paths.dataDirectory())).isEqualTo(isMigrating);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void nextStartFinishesAMoveThatHasBegun(int renames) throws IOException {
        MigrationMark.write(paths.dataDirectory());
        Path blocker = Files.createFile(home.resolve("log/synod-aside"));
        assertThatThrownBy(() -> paths.quarantine().run(null, places -> {})).isInstanceOf(IOException.class);
        Files.delete(blocker);
        Files.createDirectories(blocker.resolve("1"));
        for (Path root : List.of(paths.root(), paths.journalRoot()).subList(0, renames)) {
            Files.move(root, root.resolveSibling("synod-aside/1/synod"));
        }

        paths.quarantine().resume();

        assertThat(MigrationMark.isIn(paths.dataDirectory())).isTrue();
        if (renames == 0) {
            assertThat(paths.quarantine().copies()).isZero();
        } else {
            assertMoved();
        }
    }

    /** The steps are the two renames, and the creation of the new directory. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void crashLeavesNoEmptyServerThatMayBootstrap(int steps) throws IOException {
        Path blocker = Files.createFile(home.resolve("log/synod-aside"));
        assertThatThrownBy(() -> paths.quarantine().runToRejoin(places -> {})).isInstanceOf(IOException.class);
        Files.delete(blocker);
        Files.createDirectories(blocker.resolve("1"));
        for (Path root : List.of(paths.root(), paths.journalRoot()).subList(0, Math.min(2, steps))) {
            Files.move(root, root.resolveSibling("synod-aside/1/synod"));
        }
        if (steps == 3) {
            Files.createDirectory(paths.root());
        }
        paths.quarantine().resume();
        assertMoved();
        assertThat(paths.root().resolve("no-bootstrap")).exists();
    }

    @Test
    void obstaclesChangeNothing() throws IOException {
        assertRefuses(new Quarantine(new FileVolumes(paths, path -> 1 << 20)), "has 1 MiB free");
        Files.createFile(Files.createDirectory(home.resolve("data/version-2")).resolve("snapshot.0"));
        assertRefuses(paths.quarantine(), "files of ZooKeeper");
        Files.createFile(paths.journalRoot().resolve("no-repair"));
        assertRefuses(paths.quarantine(), "no-repair forbids");
    }

    @Test
    void snapshotOfARecoveryMayTakeSpaceThatItsPreviewHasDemanded() throws IOException {
        Files.write(paths.snapshots().resolve("file"), new byte[1 << 20]);
        long free = 0;
        while (withFree(free).objection() != null) {
            free += 1 << 18;
        }

        assertThat(withFree(free - (1 << 20)).objectionAfterConsent()).isNull();
        assertThat(withFree(free - (3 << 20)).objectionAfterConsent()).contains("Free some space");
    }

    private Quarantine withFree(long bytes) {
        return new Quarantine(new FileVolumes(paths, path -> bytes));
    }

    /** Adds a copy with a sparse file of 30 % of the volume. */
    private void addLargeCopy(String directory) throws IOException {
        Path file = Files.createDirectories(home.resolve(directory)).resolve("large");
        try (RandomAccessFile large = new RandomAccessFile(file.toFile(), "rw")) {
            large.setLength(Files.getFileStore(home).getTotalSpace() / 10 * 3);
        }
    }

    @Test
    @Tag("full") // It needs a file system with sparse files.
    void copiesOfBothDirectoriesMayTakeHalfTheirVolume() throws IOException {
        addLargeCopy("data/synod-aside/1/synod");
        assertThat(paths.quarantine().obstacle()).isNull();
        assertThat(new DataPaths(paths.dataDirectory(), paths.dataDirectory())
                        .quarantine()
                        .obstacle())
                .as("without a dataLogDir, the copy counts once")
                .isNull();

        addLargeCopy("log/synod-aside/25/synod");
        assertThat(paths.quarantine().obstacle()).contains("only half the volume");
        assertThat(paths.quarantine().copies()).isEqualTo(2);
    }

    @Test
    void hostWithoutARestartOnlyStops() {
        List<ExitCode> codes = new ArrayList<>();
        FatalExit embedded = (code, line, cause) -> codes.add(code);
        assertThat(new NoRestarts(embedded).stopFor(new StartStep.Quarantine(StartStep.Cause.UNWRITTEN, "the cause")))
                .isFalse();
        new NoRestarts(embedded).stopFor(new StartStep.Quarantine(StartStep.Cause.DIVERGED, "the cause"));
        assertThat(codes).containsExactly(ExitCode.DATA_FOLDER);
    }

    private void interruptRecovery(int renames) throws IOException {
        Path blocker = Files.createFile(home.resolve("log/synod-aside"));
        assertThatThrownBy(() -> paths.quarantine()
                        .run(
                                () -> {
                                    DataPaths staging = paths.staging();
                                    Files.writeString(
                                            Files.createDirectories(staging.snapshots())
                                                    .resolve("file"),
                                            "next");
                                    Files.writeString(
                                            Files.createDirectories(staging.journal())
                                                    .resolve("file"),
                                            "next");
                                },
                                places -> {}))
                .isInstanceOf(IOException.class);
        Files.delete(blocker);
        Files.createDirectories(blocker.resolve("1"));
        for (int step = 0; step < renames; step++) {
            Path root = step % 2 == 0 ? paths.root() : paths.journalRoot();
            Files.move(
                    step < 2 ? root : root.resolveSibling("synod-next/synod"),
                    step < 2 ? root.resolveSibling("synod-aside/1/synod") : root);
        }
    }

    @Test
    void wipeDoesNotCompleteARecoveryThatHadMovedNothing() throws IOException {
        interruptRecovery(0);
        for (Path root : List.of(paths.root(), paths.journalRoot())) {
            Files.move(root, root.resolveSibling("synod.old"));
        }

        paths.quarantine().resume();

        assertThat(paths.root()).doesNotExist();
        assertThat(paths.journalRoot()).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void interruptedRecoveryWaitsForItsLogVolume(int renames) throws IOException {
        interruptRecovery(renames);
        Files.move(home.resolve("log"), home.resolve("unmounted"));
        assertThatThrownBy(() -> paths.quarantine().resume()).hasMessageContaining("mount dataLogDir");
        Files.move(home.resolve("unmounted"), home.resolve("log"));

        paths.quarantine().resume();

        assertThat(paths.snapshots().resolve("file")).hasContent("next");
        assertThat(paths.journal().resolve("file")).hasContent("next");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void crashLeavesEitherAllOldDataOrTheWholeSuccessor(int renames) throws IOException {
        interruptRecovery(renames);

        paths.quarantine().resume();

        assertThat(paths.snapshots().resolve("file")).hasContent(renames == 0 ? "snapshot" : "next");
        assertThat(paths.journal().resolve("file")).hasContent(renames == 0 ? "journal" : "next");
        assertThat(home.resolve("log/synod-next")).doesNotExist();
        if (renames > 0) {
            assertMoved();
        }
    }
}
