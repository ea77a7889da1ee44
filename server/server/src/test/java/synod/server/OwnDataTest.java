package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import synod.feature.migration.SavedState;
import synod.feature.migration.SeedCommand;
import synod.feature.migration.StoppedFolder;
import synod.journal.JournalExtent;
import synod.replica.EnsembleSeed;
import synod.replica.StoppedServer;
import synod.server.data.DataPaths;
import synod.server.data.JournalMove;
import synod.server.files.Directories;
import synod.testkit.Await;
import synod.testkit.Ports;
import synod.testkit.Wire;

/** A server serves its own data, whole, or does not start. {@link OperatorMistakesTest} has the random cases. */
@Tag("full")
@Timeout(300)
final class OwnDataTest {
    @TempDir
    Path folder;

    private final List<Machine> machines = new ArrayList<>();

    @AfterEach
    void stop() {
        machines.forEach(Machine::close);
    }

    private List<Machine> site(String name, int size) throws IOException {
        List<Machine> site = Machine.site(folder.resolve(name), size, false);
        machines.addAll(site);
        return site;
    }

    private Machine alone(String name) throws IOException {
        return site(name, 1).get(0);
    }

    private static List<String> run(Machine machine, String prefix) throws IOException {
        try (machine) {
            return machine.start().write(prefix, 30, 1);
        }
    }

    private static void assertRefuses(Machine machine, String... parts) throws IOException {
        List<String> before = machine.files();
        assertThatThrownBy(machine::start).hasMessageContainingAll(parts);
        assertThat(machine.files()).isEqualTo(before);
    }

    /** Leaves the files that an earlier release has. */
    private static void unbind(DataPaths paths) throws IOException {
        for (Path part : List.of(paths.root(), paths.journal(), paths.snapshots())) {
            Files.deleteIfExists(part.resolve("binding"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newDataLogDirNeedsTheMoveOfTheJournal(boolean isBound) throws IOException {
        Machine machine = alone("a");
        List<String> paths = run(machine, "/a");
        DataPaths before = machine.paths();
        if (!isBound) {
            unbind(before);
        }
        Path kept = Path.of("history", "1f", JournalExtent.segmentAt(1));
        Files.createDirectories(before.root().resolve("history/1f"));
        Files.writeString(before.root().resolve(kept), "old");
        machine.keys.put("dataLogDir", machine.home.resolve("fast"));
        assertRefuses(machine, "It is in " + before.journal(), "synod journal move");
        assertThatThrownBy(() -> JournalMove.run(machine.paths(), null)).hasMessageContaining("mount its volume");

        Files.createDirectories(machine.paths().journalRoot().resolve("journal.moving/left-by-a-crash"));
        assertThat(JournalMove.run(machine.paths(), null)).startsWith("moved");
        assertThat(JournalMove.run(machine.paths(), null)).endsWith("already");
        assertThat(machine.paths().journalRoot().resolve(kept)).hasContent("old");
        assertThat(before.journal()).doesNotExist();
        assertThat(machine.start().find(paths)).isEqualTo(paths);
        machine.close();

        machine.keys.remove("dataLogDir");
        assertRefuses(machine, "It is in " + machine.home.resolve("fast"));
        JournalMove.run(machine.paths(), null);
        assertThat(machine.start().find(paths)).isEqualTo(paths);
    }

    /** Returns a stopped server with a new {@code dataLogDir}. */
    private Machine beforeAMove() throws IOException {
        Machine machine = alone("a");
        run(machine, "/a");
        machine.keys.put("dataLogDir", machine.home.resolve("fast"));
        Files.createDirectories(machine.paths().journalRoot());
        return machine;
    }

    @Test
    void moveOffAFullDiskLeavesNoJournalBehind() throws IOException {
        Machine machine = beforeAMove();
        Files.createDirectory(machine.paths().root().resolve("binding.new"));

        assertThatThrownBy(() -> JournalMove.run(machine.paths(), null)).isInstanceOf(IOException.class);
        run(machine, "/b");
        machine.keys.remove("dataLogDir");

        assertRefuses(machine, "the journal is missing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"journal.moving", "journal"})
    void interruptedMoveIsFinished(String copy) throws IOException {
        Machine machine = beforeAMove();
        Path root = machine.paths().root();
        Directories.copy(root.resolve("journal"), machine.paths().journalRoot().resolve(copy));
        Path leaving = Files.move(root.resolve("journal"), root.resolve("journal.leaving"));
        machine.keys.remove("dataLogDir");
        assertRefuses(machine, "Its move was interrupted");
        machine.keys.put("dataLogDir", machine.home.resolve("fast"));

        assertThat(JournalMove.run(machine.paths(), null)).startsWith("moved");

        assertThat(leaving).doesNotExist();
        assertThat(machine.start().find(List.of("/a29"))).hasSize(1);
    }

    @Test
    void copyOfTheJournalIsServedOnlyWhenTheOriginalIsOutdated() throws IOException {
        Machine machine = beforeAMove();
        Path root = machine.paths().root();
        Directories.copy(root.resolve("journal"), machine.paths().journal());
        Path obstacle = Files.createDirectory(root.resolve("binding.new"));

        assertThatThrownBy(machine::start).hasMessageContaining("Free some space");
        Files.delete(obstacle);
        run(machine, "/b");
        machine.keys.remove("dataLogDir");

        assertRefuses(machine, "is an old copy");
        assertThatThrownBy(() -> JournalMove.run(machine.paths(), null))
                .hasMessageContaining("there is another journal");
    }

    @Test
    void journalThatWasCopiedDuringTheLastRunIsOld() throws IOException {
        Machine machine = alone("a");
        DataPaths paths = machine.paths();
        machine.start().write("/a", 1, 1);
        Await.until(() -> Files.exists(paths.snapshots().resolve("binding")));
        Directories.copy(paths.journal(), folder.resolve("copy"));
        machine.write("/b", 1, 1);
        machine.close();
        Directories.delete(paths.journal());
        Files.move(folder.resolve("copy"), paths.journal());
        assertRefuses(machine, "is an old copy");

        unbind(paths);
        assertThat(machine.start().find(List.of("/a0", "/b0")))
                .as("after the operator has accepted the loss")
                .containsExactly("/a0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"binding.new", "journal/binding.new", "snapshots/binding.new"})
    void interruptedStampsStopNoStart(String draft) throws IOException {
        Machine machine = alone("a");
        run(machine, "/a");
        Path obstacle = Files.createDirectory(machine.paths().root().resolve(draft));
        run(machine, "/b");
        run(machine, "/c");
        Files.delete(obstacle);
        run(machine, "/d");
        assertThat(machine.start().find(List.of("/a0", "/b0", "/c0", "/d0"))).hasSize(4);
    }

    @Test
    void snapshotOfAnotherEnsembleIsRefusedAlsoWithoutABinding() throws IOException {
        Machine machine = alone("a");
        Machine other = alone("b");
        run(machine, "/a");
        run(other, "/b");
        Directories.delete(machine.paths().snapshots());
        Files.move(other.paths().snapshots(), machine.paths().snapshots());
        unbind(machine.paths());
        assertThatThrownBy(machine::start).hasMessageContaining("belongs to another ensemble");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void serverStopsWhenItsDirectoryDisappears(boolean isWriting) throws IOException {
        Machine machine = alone("a");
        List<String> paths = machine.start().write("/a", 3, 1);
        try (Wire wire = ServersTestCase.session(machine.server())) {
            Files.move(machine.paths().root(), folder.resolve("away"));
            if (isWriting) {
                wire.sendFrame(ServersTestCase.create("/late", ""));
            }
            Await.until(() -> machine.refusal != null);
            assertThat(machine.refusal).startsWith("DATA_FOLDER").contains("while the server ran");
            machine.close();
            assertThat(wire.rest()).as("answer to the write").isEmpty();
        }
        assertRefuses(machine, "disappeared while the server ran");
        Files.move(folder.resolve("away"), machine.paths().root());
        assertThat(machine.start().find(paths)).isEqualTo(paths);
    }

    /** Gives a machine the files of a ZooKeeper server with the data of another machine. */
    private void writeZooKeeper(Machine source, Machine to) throws Exception {
        StoppedServer stopped =
                StoppedFolder.read(source.paths().dataDirectory(), null).content();
        stopped.apply(new TreeMap<>());
        new SavedState(stopped.zookeeper(), "test").writeZooKeeper(folder.resolve("export"), null);
        Path version = to.paths().dataDirectory().resolve("version-2");
        Directories.delete(version);
        Files.move(folder.resolve("export/version-2"), version);
        to.keys.put("synod.import", "auto");
    }

    @Test
    void importWaitsForThePortsAndEndsWithItsSource() throws Exception {
        Machine source = alone("zookeeper");
        Machine machine = alone("a");
        run(source, "/a");
        writeZooKeeper(source, machine);
        try (ServerSocket taken = Ports.listen()) {
            machine.keys.put("clientPort", taken.getLocalPort());
            assertRefuses(machine, "cannot listen for clients");
        }
        machine.keys.put("clientPort", 0);
        run(machine, "/own");

        Files.move(machine.paths().root(), folder.resolve("away"));
        assertRefuses(machine, "has imported the data of ZooKeeper before");
        Files.move(folder.resolve("away"), machine.paths().root());
        run(source, "/b");
        writeZooKeeper(source, machine);
        assertRefuses(machine, "Apache ZooKeeper has writes");
        Files.move(machine.paths().root(), folder.resolve("away"));
        assertThat(machine.start().find(List.of("/a0", "/b0", "/own0"))).containsExactly("/a0", "/b0");
    }

    private static void start(List<Machine> site) throws IOException {
        for (Machine machine : site) {
            machine.start();
        }
        for (Machine machine : site) {
            assertThat(machine.serves()).as(() -> machine.refusal).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void serverOfAnotherSiteTakesNoMembersPlace(boolean isCopy) throws IOException {
        List<Machine> production = site("production", 3);
        start(production);
        production.get(0).write("/a", 3, 1);
        stop();
        if (isCopy) {
            Directories.copy(folder.resolve("production"), folder.resolve("staging"));
        }
        List<Machine> staging = site("staging", 3);
        if (isCopy) {
            start(staging);
            staging.get(2).write("/staging", 3, 1);
            stop();
        }
        for (String key : List.of("server.1", "server.2")) {
            staging.get(2)
                    .keys
                    .put(key, Objects.requireNonNull(production.get(0).keys.get(key)));
        }
        start(production.subList(0, 2));
        Logger logger = (Logger) LoggerFactory.getLogger("peers");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            Machine stray = staging.get(2).start();
            Await.until(() -> stray.server().isServing()
                    || machines.stream().anyMatch(machine -> machine.refusal != null)
                    || lines.list.toString().contains("names itself server 3"));
            assertThat(stray.server().isServing()).isFalse();
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
        assertThat(machines).allSatisfy(machine -> assertThat(machine.refusal).isNull());
        assertThat(production.get(2).start().find(List.of("/a0", "/staging0"))).containsExactly("/a0");
    }

    @Test
    void seedMakesACopyAnEnsembleOfItsOwn() throws Exception {
        List<Machine> production = site("production", 3);
        start(production);
        List<String> paths = production.get(0).write("/a", 30, 1);
        stop();
        Path copy = production.get(0).paths().dataDirectory();
        List<Machine> staging = site("staging", 3);
        for (Machine machine : staging) {
            SeedCommand.seed(
                    StoppedFolder.read(copy, null),
                    machine.paths().dataDirectory(),
                    machine.paths().journalDirectory(),
                    EnsembleSeed.Options.DEFAULT);
        }
        start(staging);
        assertThat(staging.get(2).find(paths)).isEqualTo(paths);
        stop();
        assertThat(StoppedFolder.read(staging.get(0).paths().dataDirectory(), null)
                        .content()
                        .ensembleId())
                .isNotIn(0L, StoppedFolder.read(copy, null).content().ensembleId());
    }
}
