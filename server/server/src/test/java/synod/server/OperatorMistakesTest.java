package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.feature.DataChecks;
import synod.journal.UnusableFormatException;
import synod.replica.log.OtherVotersException;
import synod.replica.log.UnusableStateException;
import synod.server.config.ConfigurationException;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.files.Directories;
import synod.testkit.Await;

/**
 * An operator errs between restarts, on one server or on all. Each server then has every acknowledged write, or refuses and names the
 * cause. After the operator has taken the mistake back, all servers have every write.
 *
 * <p>The seed draws the mistakes, and {@code -Dsynod.operator.seed=N} repeats them. The operator leaves out those that no server can
 * notice, which {@code docs/reference/states.md} lists.
 */
@Tag("full")
@Timeout(600)
final class OperatorMistakesTest {
    private enum Part {
        ROOT,
        JOURNAL_ROOT,
        JOURNAL,
        SNAPSHOTS,
        JOURNAL_FILE,
        SNAPSHOT_FILE,
        ROOT_FILE
    }

    private enum Slip {
        REMOVE,
        EMPTY,
        OLD_COPY,
        FOREIGN,
        OF_NEIGHBOUR,
        EXCHANGE_PARTS,
        ADD_SNAPSHOT,
        EDIT_LOG_KEY,
        EDIT_DATA_KEY,
        EDIT_MYID,
        EDIT_LINES
    }

    private interface Undo {
        void run() throws IOException;
    }

    @TempDir
    Path folder;

    private SplittableRandom random = new SplittableRandom(0);
    private final List<Machine> machines = new ArrayList<>();
    private final List<String> written = new ArrayList<>();
    private final List<String> story = new ArrayList<>();
    private int spares;
    private int refusals;

    static LongStream seeds() {
        Long one = Long.getLong("synod.operator.seed");
        return one != null
                ? LongStream.of(one)
                : LongStream.rangeClosed(1, Math.max(3, Integer.getInteger("synod.seeds", 0) / 50));
    }

    @AfterEach
    void stop() {
        machines.forEach(Machine::close);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyWriteIsThereOrTheServerRefuses(long seed) throws IOException {
        random = new SplittableRandom(seed);
        boolean haveJournalDisks = seed % 2 == 1;
        machines.addAll(Machine.site(folder.resolve("now"), seed % 3 == 0 ? 3 : 1, haveJournalDisks));
        try (Machine foreign = new Machine(folder.resolve("foreign"), 1, haveJournalDisks)) {
            foreign.start().write("/foreign", 30 + random.nextInt(200), 1);
        }
        try {
            work();
            keepCopy("old");
            work();
            for (int round = 0; round < (machines.size() == 1 ? 20 : 6); round++) {
                err();
                if (random.nextBoolean()) {
                    keepCopy("old");
                }
                work();
            }
        } catch (AssertionError | RuntimeException | IOException e) {
            throw new AssertionError("-Dsynod.operator.seed=" + seed + "\n" + String.join("\n", story), e);
        }
        assertThat(refusals).isPositive();
    }

    private void keepCopy(String name) throws IOException {
        Directories.delete(folder.resolve(name));
        Directories.copy(folder.resolve("now"), folder.resolve(name));
    }

    /** Runs all servers, requires all earlier writes, and adds some. Large ones make the journal drop segments. */
    private void work() throws IOException {
        for (Machine machine : machines) {
            machine.start();
        }
        written.addAll(any(machines)
                .write("/n" + written.size() + "-", 1 + random.nextInt(25), random.nextInt(5) == 0 ? 100_000 : 10));
        for (Machine machine : machines) {
            assertThat(machine.find(written)).isEqualTo(written);
            Await.until(machine::votes);
        }
        stop();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void err() throws IOException {
        keepCopy("last");
        List<Machine> victims = random.nextBoolean() ? machines : List.of(any(machines));
        Slip slip = any(List.of(Slip.values()));
        Part part = any(List.of(Part.values()));
        Map<Machine, Undo> undos = new LinkedHashMap<>();
        for (Machine victim : victims) {
            undos.put(victim, make(slip, part, victim, victims.size() == machines.size()));
        }
        for (Machine machine : machines) {
            tryToStart(machine);
        }
        List<Machine> served = new ArrayList<>();
        for (Machine machine : machines) {
            Await.until(() ->
                    machine.refusal != null || !hasQuorum() || (machine.server().isServing() && machine.votes()));
            if (machine.refusal != null) {
                story.add("  " + machine.refusal);
                assertThat(victims).contains(machine);
                assertThat(machine.refusal)
                        .startsWith("DATA_FOLDER: ")
                        .containsAnyOf(machine.home.toString(), "snapshot", "voters");
                refusals++;
            } else if (hasQuorum()) {
                assertThat(machine.find(written)).isEqualTo(written);
                served.add(machine);
            }
        }
        if (!served.isEmpty()) {
            written.addAll(any(served).write("/n" + written.size() + "-", 2, 10));
        }
        stop();
        for (Machine victim : victims) {
            // A server that has accepted its files has gone on with them.
            if (victim.refusal != null) {
                Objects.requireNonNull(undos.get(victim)).run();
            }
        }
    }

    private boolean hasQuorum() {
        return 2 * machines.stream().filter(machine -> machine.refusal == null).count() > machines.size();
    }

    private void tryToStart(Machine machine) throws IOException {
        List<String> before = machine.files();
        try {
            machine.start();
        } catch (DataFolderException e) {
            machine.refusal = "DATA_FOLDER: " + e.getMessage();
            assertThat(machine.files()).isEqualTo(before);
            assertThat(DataChecks.firstProblem(machine.configuration(), Features.ALL.all()))
                    .as("finding of the doctor")
                    .isNotNull();
        } catch (ConfigurationException | UnusableStateException | UnusableFormatException | OtherVotersException e) {
            machine.refusal = "DATA_FOLDER: " + e.getMessage();
        }
    }

    private Undo make(Slip slip, Part part, Machine victim, boolean isOnAll) throws IOException {
        DataPaths paths = victim.paths();
        Path target = place(part, paths, isOnAll);
        // Another version of a single file is damage, which the tests of disk faults cover.
        Path directory =
                Files.isDirectory(target) ? target : place(any(List.of(Part.JOURNAL, Part.SNAPSHOTS)), paths, isOnAll);
        Path relative = victim.home.relativize(directory);
        int number = machines.indexOf(victim) + 1;
        int neighbour = number % 3 + 1;
        story.add(slip + " " + folder.relativize(slip == Slip.REMOVE ? target : directory));
        return switch (slip) {
            case REMOVE -> replace(target, null);
            case EMPTY -> replace(directory, Files.createDirectory(spare()));
            case OLD_COPY -> replace(directory, folder.resolve("old/m" + number).resolve(relative));
            case FOREIGN ->
                replace(
                        partOf(directory, paths),
                        folder.resolve("foreign").resolve(victim.home.relativize(partOf(directory, paths))));
            case OF_NEIGHBOUR ->
                replace(
                        directory,
                        machines.size() == 1
                                ? null
                                : folder.resolve("last/m" + neighbour).resolve(relative));
            case EXCHANGE_PARTS -> {
                exchange(paths.journal(), paths.snapshots());
                yield () -> exchange(paths.journal(), paths.snapshots());
            }
            case ADD_SNAPSHOT -> {
                Path foreign = anyFile(folder.resolve("foreign/data/synod/snapshots"), "snapshot-0.*");
                yield replace(paths.snapshots().resolve(foreign.getFileName()), foreign);
            }
            case EDIT_LOG_KEY ->
                edit(
                        victim,
                        keys -> keys.compute(
                                "dataLogDir",
                                (key, old) ->
                                        old != null && random.nextBoolean() ? null : victim.home.resolve("other")));
            case EDIT_DATA_KEY ->
                edit(
                        victim,
                        keys -> keys.putAll(Map.of(
                                "dataDir", victim.home.resolve("other"), "dataLogDir", paths.journalDirectory())));
            case EDIT_MYID ->
                replace(paths.dataDirectory().resolve("myid"), Files.writeString(spare(), Integer.toString(neighbour)));
            case EDIT_LINES ->
                edit(victim, keys -> {
                    if (random.nextBoolean()) {
                        keys.keySet().removeIf(key -> key.startsWith("server."));
                    } else {
                        keys.computeIfPresent(
                                "server." + number,
                                (key, line) -> line.toString().replace("127.0.0.1", "localhost"));
                    }
                });
        };
    }

    /** Only other servers can notice that all data of a server is gone or old. */
    private Path place(Part part, DataPaths paths, boolean isOnAll) throws IOException {
        return switch (part) {
            case ROOT -> isOnAll ? partOf(paths.root(), paths) : paths.root();
            case JOURNAL_ROOT -> partOf(paths.journalRoot(), paths);
            case JOURNAL -> paths.journal();
            case SNAPSHOTS -> paths.snapshots();
            case JOURNAL_FILE -> anyFile(paths.journal(), ".*");
            case SNAPSHOT_FILE -> anyFile(paths.snapshots(), ".*");
            case ROOT_FILE -> anyFile(paths.root(), ".*");
        };
    }

    /** Returns the journal instead of a directory with all data. */
    private static Path partOf(Path directory, DataPaths paths) {
        return directory.equals(paths.root()) && directory.equals(paths.journalRoot()) ? paths.journal() : directory;
    }

    private Path anyFile(Path directory, String pattern) throws IOException {
        return any(Directories.names(directory).stream()
                .filter(name -> name.matches(pattern))
                .map(directory::resolve)
                .filter(Files::isRegularFile)
                .toList());
    }

    private Path spare() {
        return folder.resolve("spare" + spares++);
    }

    private Undo replace(Path target, @Nullable Path source) throws IOException {
        Path original = Files.exists(target) ? Files.move(target, spare()) : null;
        if (source != null) {
            Directories.copy(source, target);
        }
        return () -> {
            Directories.delete(target);
            if (original != null) {
                Files.move(original, target);
            }
        };
    }

    private void exchange(Path one, Path other) throws IOException {
        Path between = Files.move(one, spare());
        Files.move(other, one);
        Files.move(between, other);
    }

    private static Undo edit(Machine machine, Consumer<Map<String, Object>> change) {
        Map<String, Object> before = new TreeMap<>(machine.keys);
        change.accept(machine.keys);
        return () -> {
            machine.keys.clear();
            machine.keys.putAll(before);
        };
    }
}
