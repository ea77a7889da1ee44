package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.feature.DataChecks;
import synod.feature.migration.SavedState;
import synod.feature.migration.StoppedFolder;
import synod.replica.identity.StartStep;
import synod.replica.identity.Startup;
import synod.server.data.DataPaths;
import synod.server.files.Directories;
import synod.testkit.Await;
import synod.testkit.FourLetters;
import synod.testkit.Ports;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;

/** A standalone server has a number that Synod has chosen. With its first server lines, it takes that of {@code myid}. */
@Tag("full")
@Timeout(300)
final class RenumberingTest {
    @TempDir
    Path folder;

    private final List<Machine> site = new ArrayList<>();

    @AfterEach
    void stop() {
        site.forEach(Machine::close);
    }

    private Machine standalone(int number, boolean hasJournalDisk) throws IOException {
        for (int each = 1; each <= 3; each++) {
            site.add(new Machine(folder.resolve("m" + each), each, hasJournalDisk));
        }
        return site.get(number - 1).start();
    }

    @ParameterizedTest
    @CsvSource({"3, false, 30", "2, true, 3"})
    void standaloneServerGrowsUnderItsMyId(int number, boolean hasJournalDisk, int writes) throws IOException {
        Machine first = standalone(number, hasJournalDisk);
        List<String> written = new ArrayList<>(first.write("/a", writes, 1));
        stop();
        Machine.giveAddresses(site);
        assertThat(DataChecks.firstProblem(first.configuration(), Features.ALL.all()))
                .isNull();

        for (Machine machine : site) {
            if (!machine.equals(first)) {
                machine.start();
            }
        }
        awaitEmptyPeers(first);
        first.start();
        for (Machine machine : site) {
            Await.until(machine::votes);
        }
        written.addAll(first.write("/b", 3, 1));
        first.close();

        assertThat(site.get(0).find(written)).isEqualTo(written);
        assertThat(first.start().find(written)).isEqualTo(written);
    }

    private static void awaitEmptyPeers(Machine machine) throws IOException {
        TestSteps.take(StartStep.FIRST, new ServerDirectory(machine.configuration()), status -> {});
    }

    /** Returns the end of the probe, as soon as it waits for this reason. */
    private static CompletableFuture<Void> waitsBecause(Machine machine, String reason) throws IOException {
        ServerDirectory data = new ServerDirectory(machine.configuration());
        AtomicReference<String> shown = new AtomicReference<>("");
        CompletableFuture<Void> end = CompletableFuture.runAsync(
                () -> TestSteps.take(StartStep.FIRST, data, status -> shown.set(status.reason())));
        Await.until(() -> String.valueOf(shown.get()).contains(reason));
        return end;
    }

    @Test
    void answersRuokWhileItWaitsAndThenFreesThePort() throws IOException {
        Machine third = standalone(3, false);
        third.write("/a", 1, 1);
        stop();
        Machine.giveAddresses(site);
        int port = Ports.free();
        third.keys.put("clientPort", Integer.toString(port));
        third.keys.put("4lw.commands.whitelist", "ruok");
        WaitReports reports = new WaitReports(third.configuration(), new SystemdReports(Map.of()));

        StartStep step =
                new Startup(line -> {}, () -> 1).take(StartStep.FIRST, new ServerDirectory(third.configuration()));
        reports.show(((StartStep.Ask) step).probe());
        try {
            assertThat(FourLetters.ask(port, "ruok")).isEqualTo("imok");
            assertThat(FourLetters.ask(port, "srvr")).contains("not currently serving");
            assertThat(FourLetters.ask(port, "port")).contains("state=probing");
            assertThat(FourLetters.ask(port, "mntr")).isEmpty();
        } finally {
            reports.clear();
        }

        assertThat(third.start().server().clientPort()).isEqualTo(port);
    }

    @Test
    void secondServerWithDataWaits() throws IOException {
        Machine third = standalone(3, false);
        third.write("/a", 1, 1);
        site.get(0).start().write("/b", 1, 1);
        stop();
        Machine.giveAddresses(site);
        site.get(0).start();
        site.get(1).start();
        List<String> before = third.files();

        CompletableFuture<Void> end = waitsBecause(third, "have data: server 1");
        assertThat(third.files()).isEqualTo(before);
        stop();
        for (Machine other : site.subList(0, 2)) {
            Directories.delete(other.paths().root());
            other.start();
        }
        end.join();
        third.keys.put("server.3", third.keys.get("server.3") + ":observer");
        assertThatThrownBy(third::start).hasMessageContaining("was written by server 1");
    }

    @Test
    void noRepairKeepsTheFilesInPlace() throws IOException {
        Machine third = standalone(3, false);
        List<String> written = third.write("/a", 1, 1);
        stop();
        Machine.giveAddresses(site);
        Path veto = Files.createFile(third.paths().root().resolve("no-repair"));

        assertThatThrownBy(third::start).hasMessageContaining("no-repair forbids");

        Files.delete(veto);
        assertThat(third.start().find(written)).isEqualTo(written);
    }

    @Test
    void clientKeepsItsSession() throws IOException {
        Machine first = standalone(3, false);
        first.serves();
        ByteBuffer granted;
        try (Wire wire = new Wire(first.server().clientPort())) {
            wire.sendFrame(Wire.greeting(Integer.MAX_VALUE));
            granted = ByteBuffer.wrap(wire.receiveFrame());
            ServersTestCase.write(wire, "/a", "");
            stop();
        }
        Machine.giveAddresses(site);
        first.start().serves();

        try (Wire wire = new Wire(first.server().clientPort())) {
            // The id and the password follow the timeout in both messages.
            wire.sendFrame(ByteBuffer.wrap(Wire.greeting(Integer.MAX_VALUE))
                    .put(16, granted.array(), 8, 28)
                    .array());
            assertThat(ByteBuffer.wrap(wire.receiveFrame()).getLong(8)).isEqualTo(granted.getLong(8));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "2, true", "3, true", "0, false", "2, false"})
    void interruptedChangeIsFinishedWithOrWithoutTheLines(int steps, boolean hasLines) throws Exception {
        Machine first = standalone(3, true);
        List<String> written = first.write("/a", 3, 1);
        stop();
        DataPaths paths = first.paths();
        StoppedFolder stopped = StoppedFolder.read(paths.dataDirectory(), paths.journalDirectory());
        Path state = paths.dataDirectory().resolve("synod-renumber.backup");
        SavedState.writeRecovered(stopped, stopped.content().undecidedWithoutGap(), state);
        List<Path> moved = List.of(paths.root(), paths.journalRoot());
        for (Path root : moved.subList(0, Math.min(2, steps))) {
            Files.move(
                    root,
                    Files.createDirectories(root.resolveSibling("synod-aside/1"))
                            .resolve("synod"));
        }
        if (steps == 3) {
            Files.createDirectories(paths.snapshots());
        }
        if (hasLines) {
            Machine.giveAddresses(site);
            if (steps == 1) {
                CompletableFuture<Void> end = waitsBecause(first, "Not connected: server 1, server 2");
                site.get(0).start();
                site.get(1).start();
                end.join();
            }
        }

        assertThat(first.start().find(written)).isEqualTo(written);
        assertThat(state).doesNotExist();
    }

    @Test
    void numberOfAMemberStays() throws IOException {
        site.addAll(Machine.site(folder, 3, false));
        for (Machine machine : site) {
            machine.start();
        }
        site.get(0).write("/a", 1, 1);
        stop();
        Machine first = site.get(0);
        ZooCfg.writeId(first.paths().dataDirectory(), 3);
        assertThatThrownBy(first::start).hasMessageContaining("was written by server 1");

        // A server that has grown on a full disk could not record its lines.
        Files.writeString(first.paths().root().resolve("members"), "");
        List<String> before = first.files();
        assertThatThrownBy(first::start).hasMessageContaining("was written by server 1");
        assertThat(first.files()).containsAll(before);
    }
}
