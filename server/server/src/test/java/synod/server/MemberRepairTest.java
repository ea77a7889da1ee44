package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.feature.migration.StoppedFolder;
import synod.journal.JournalExtent;
import synod.replica.identity.StartStep;
import synod.replica.identity.data.Quarantine;
import synod.replica.identity.data.QuarantineVeto;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.data.FileVolumes;
import synod.server.files.Directories;
import synod.server.peers.StartFiles;
import synod.testkit.Await;
import synod.testkit.FourLetters;
import synod.testkit.Ports;
import synod.testkit.ZooCfg;

/** A member with incomplete or old data sets it aside only if the other voters can replace it. */
@Tag("full")
@Timeout(300)
final class MemberRepairTest {

    @TempDir
    Path folder;

    private final List<Machine> machines = new ArrayList<>();
    private final List<String> written = new ArrayList<>();

    @AfterEach
    void stop() {
        machines.forEach(Machine::close);
    }

    private List<Machine> running(String name, int size, int writes) throws IOException {
        List<Machine> site = Machine.site(folder.resolve(name), size, true);
        machines.addAll(site);
        start(site);
        written.addAll(site.get(0).write("/a", writes, 1));
        return site;
    }

    private static void start(List<Machine> site) throws IOException {
        for (Machine machine : site) {
            machine.start();
        }
        for (Machine machine : site) {
            assertThat(machine.serves()).as(() -> machine.refusal).isTrue();
            Await.until(machine::votes);
        }
    }

    private static void repair(Machine machine, Quarantine aside) throws IOException {
        TestSteps.take(StartStep.FIRST, new ServerDirectory(machine.configuration(), aside.volumes()), status -> {});
    }

    private void assertRecovers(Machine machine) throws IOException {
        assertThatThrownBy(machine::start).isInstanceOf(DataFolderException.class);
        repair(machine, machine.paths().quarantine());
        start(List.of(machine));
        assertThat(machine.find(written)).isEqualTo(written);
    }

    private static void assertRefuses(Machine machine, String... parts) throws IOException {
        assertRefuses(machine, machine.paths().quarantine(), parts);
    }

    private static void assertRefuses(Machine machine, Quarantine aside, String... parts) throws IOException {
        List<String> before = machine.files();
        assertThatThrownBy(
                        () -> TestSteps.takeImpatiently(new ServerDirectory(machine.configuration(), aside.volumes())))
                .isInstanceOf(DataFolderException.class)
                .hasMessageContainingAll(parts);
        assertThat(machine.files())
                .containsAll(before)
                .allMatch(line -> before.contains(line) || line.contains("/no-repair "));
    }

    private static void loseJournal(Machine machine) throws IOException {
        machine.close();
        Directories.delete(machine.paths().journalRoot());
    }

    private Path copy(Machine machine) throws IOException {
        machine.close();
        Path copy = Files.createTempDirectory(folder, "copy").resolve("home");
        Directories.copy(machine.home, copy);
        return copy;
    }

    private static void putBack(Path copy, Path place) throws IOException {
        Directories.delete(place);
        Directories.copy(copy, place);
    }

    /** Restarts a member, and makes sure that the others have heard from it. */
    private void restart(Machine machine, List<Machine> site) throws IOException {
        start(List.of(machine));
        byte[] own = Files.readAllBytes(machine.paths().starts());
        String last = latin(own).substring(own.length - 2 * Long.BYTES, own.length - Long.BYTES);
        for (Machine other : site) {
            Path known = other.paths().journalRoot().resolve("starts-of-peers");
            Await.until(() ->
                    other.equals(machine) || latin(Files.readAllBytes(known)).contains(last));
        }
        written.addAll(machine.write("/n" + written.size() + "-", 1, 1));
    }

    private static String latin(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Test
    void eachContainerInTurnLosesItsJournal() throws IOException {
        for (Machine machine : running("site", 3, 60)) {
            loseJournal(machine);
            List<String> snapshots = Directories.names(machine.paths().snapshots());
            assertRecovers(machine);
            assertThat(Directories.names(machine.home.resolve("data/synod-aside/1/synod/snapshots")))
                    .isEqualTo(snapshots);
            written.addAll(machine.write("/n" + written.size() + "-", 2, 1));
        }
    }

    @Test
    void otherLossesHaveTheSameCure() throws Exception {
        Machine machine = running("site", 3, 3).get(2);
        DataPaths paths = machine.paths();
        Path first = copy(machine);

        // A crash between the two renames leaves this.
        Files.createDirectories(machine.home.resolve("log/synod-aside/1"));
        Files.move(
                paths.root(),
                Files.createDirectories(machine.home.resolve("data/synod-aside/1"))
                        .resolve("synod"));
        assertRecovers(machine);
        assertThat(StoppedFolder.read(
                                machine.home.resolve("data/synod-aside/1"), machine.home.resolve("log/synod-aside/1"))
                        .content()
                        .isVoting())
                .as("a copy is a data directory")
                .isTrue();

        // The volume of the journal was missing, and returns.
        machine.close();
        putBack(first.resolve("log/synod"), paths.journalRoot());
        assertRecovers(machine);

        for (Path lost : List.of(paths.snapshots(), paths.journal().resolve(JournalExtent.FILE))) {
            machine.close();
            Directories.delete(lost);
            assertRecovers(machine);
        }
    }

    @Test
    void revertedMachineRecovers() throws IOException {
        List<Machine> site = running("site", 3, 30);
        Machine machine = site.get(1);
        Path copy = copy(machine);
        restart(machine, site);
        machine.close();
        putBack(copy, machine.home);

        start(List.of(machine));

        Await.until(
                () -> machine.votes() && !StartFiles.isOldCopy(machine.paths().starts()));
        assertThat(machine.find(written)).isEqualTo(written);
        assertThat(machine.paths().quarantine().copies()).isZero();
    }

    @Test
    void threeRestoredCopiesContinueWithTheNewest() throws Exception {
        List<Machine> site = running("site", 3, 30);
        List<Path> copies = new ArrayList<>();
        for (Machine machine : site) {
            copies.add(copy(machine));
            restart(machine, site);
        }
        stop();
        for (int i = 0; i < 3; i++) {
            putBack(copies.get(i), site.get(i).home);
        }
        site.get(2).start();
        start(site.subList(0, 2));
        assertThat(site.get(0).find(written)).isEqualTo(written.subList(0, written.size() - 1));
    }

    @Test
    void sameLossOnTwoOfThreeChangesNothing() throws IOException {
        List<Machine> site = running("site", 3, 30);
        loseJournal(site.get(0));
        repair(site.get(0), site.get(0).paths().quarantine());
        loseJournal(site.get(1));
        assertRefuses(site.get(1), "the journal is missing", "synod recover");

        // The first one runs again, and has not recovered.
        site.get(0).start();
        assertRefuses(site.get(1), "the journal is missing", "synod recover");
    }

    @Test
    void leaderAloneIsNotEnough() throws IOException {
        List<Machine> site = running("site", 3, 3);
        Machine machine = site.get(2);
        loseJournal(machine);
        Await.until(
                () -> site.get(0).server().isLeading() || site.get(1).server().isLeading());
        int follower = site.get(0).server().isLeading() ? 2 : 1;
        // The follower votes, but takes this server for a stranger.
        site.get(follower - 1).close();
        site.get(follower - 1).keys.put("server.3", "127.0.0.1:" + Ports.free() + ":3");
        start(site.subList(follower - 1, follower));

        assertRefuses(machine, "too few other servers vote");
    }

    @Test
    void twoOfFiveRecoverTogether() throws IOException {
        List<Machine> two = running("site", 5, 3).subList(0, 2);
        for (Machine machine : two) {
            loseJournal(machine);
        }
        for (Machine machine : two) {
            repair(machine, machine.paths().quarantine());
        }
        start(two);
        assertThat(two.get(0).find(written)).isEqualTo(written);
    }

    @Test
    void dataWithWritesThatTheQuorumLacksStays() throws IOException {
        List<Machine> site = running("site", 3, 3);
        stop();
        List<Path> copies = List.of(copy(site.get(0)), copy(site.get(1)));
        start(site);
        site.get(2).write("/later", 200, 1);
        stop();
        loseJournal(site.get(2));
        for (int i = 0; i < 2; i++) {
            putBack(copies.get(i), site.get(i).home);
        }
        start(site.subList(0, 2));

        Machine machine = site.get(2);
        assertRefuses(machine, "writes that the other servers lack");

        // The others now have more slots, but still not these writes.
        site.get(0).write("/other", 300, 1);
        Path mark = machine.paths().root().resolve("no-repair");
        assertRefuses(machine, "writes that the other servers lack", mark.toString());

        Files.delete(mark);
        assertRecovers(machine);
    }

    @Test
    void dataOfAnotherEnsembleOrPlaceStays() throws IOException {
        List<Machine> site = running("site", 3, 60);
        Machine machine = site.get(2);
        stop();
        Path foreign = copy(machine);
        for (Machine each : site) {
            Directories.delete(each.paths().root());
            Directories.delete(each.paths().journalRoot());
        }
        start(site);
        site.get(0).write("/b", 100, 1);
        Path own = copy(machine);

        for (String lost : List.of("data/synod", "log/synod")) {
            putBack(foreign, machine.home);
            Directories.delete(machine.home.resolve(lost));
            assertRefuses(machine, "another ensemble");
        }

        putBack(own, machine.home);
        machine.keys.put("dataDir", ZooCfg.writeId(machine.home.resolve("staging"), 3));
        assertRefuses(machine, "had another myid, dataDir or dataLogDir");
    }

    @Test
    void stagingCopyGetsNoAnswerFromProduction() throws IOException {
        List<Machine> site = running("site", 3, 3);
        Machine copy = site.get(2);
        loseJournal(copy);
        copy.keys.put("server.3", "127.0.0.1:" + Ports.free() + ":3");

        assertRefuses(copy, "no leader");
        assertThat(site.get(0).find(written)).isEqualTo(written);
    }

    @Test
    void fullDiskAndLinksPreventARepairButManyCopiesDoNot() throws IOException {
        Machine machine = running("site", 3, 3).get(0);
        DataPaths paths = machine.paths();
        loseJournal(machine);
        assertRefuses(machine, new Quarantine(new FileVolumes(paths, path -> 1 << 20)), "has 1 MiB free");

        Path copies = paths.dataDirectory().resolve(Quarantine.NAME);
        Files.writeString(copies, "no directory can be created");
        assertRefuses(machine, "has not quarantined its data");
        Files.delete(copies);

        Files.createSymbolicLink(paths.journalRoot(), Files.createDirectory(folder.resolve("disk")));
        assertThat(paths.quarantine().obstacle()).contains("is a link");
        Files.delete(paths.journalRoot());

        for (int number = 1; number <= 12; number++) {
            Files.createDirectories(copies.resolve(number + "/synod"));
        }
        assertRecovers(machine);
        assertThat(copies.resolve("13/synod")).isDirectory();
    }

    @Test
    void journalOfAStagingCopyStopsNoMember() throws IOException {
        List<Machine> site = running("site", 3, 3);
        stop();
        List<Path> production = List.of(copy(site.get(0)), copy(site.get(1)), copy(site.get(2)));
        // Staging has the same paths, so it runs in the same place.
        start(site);
        site.get(0).close();
        restart(site.get(0), site);
        stop();
        Path staging = copy(site.get(2));
        for (int i = 0; i < 3; i++) {
            putBack(production.get(i), site.get(i).home);
        }
        start(site);
        Machine machine = site.get(2);
        machine.close();
        putBack(staging.resolve("log/synod"), machine.paths().journalRoot());

        try {
            repair(machine, machine.paths().quarantine());
        } catch (DataFolderException refused) {
            // The answer depends on the random numbers of the starts.
            assertThat(refused).hasMessageContaining("has not quarantined its data");
        }

        assertThat(site.subList(0, 2))
                .allSatisfy(member -> assertThat(member.refusal).isNull());
        site.get(0).write("/after", 1, 1);
    }

    @Test
    void repairedVoterIsNotOkUntilItVotes() throws IOException {
        List<Machine> site = running("site", 3, 3);
        Machine machine = site.get(2);
        loseJournal(machine);
        repair(machine, machine.paths().quarantine());
        site.get(1).close();
        machine.keys.put("4lw.commands.whitelist", "ruok");
        int port = machine.start().server().clientPort();
        assertThat(FourLetters.ask(port, "ruok")).doesNotContain("imok");
        Await.until(() -> machine.server().status() != null);
        assertThat(FourLetters.ask(port, "ruok")).doesNotContain("imok");

        site.get(1).start();
        Await.until(() -> "imok".equals(FourLetters.ask(port, "ruok")));
        Await.until(machine::votes);
    }

    @Test
    void wholeDataEndsOnlyTheObjectionOfTheServer() throws IOException {
        Machine machine = running("site", 3, 3).get(2);
        machine.close();
        Path mark = Files.writeString(machine.paths().root().resolve("no-repair"), "a reason");
        repair(machine, machine.paths().quarantine());
        assertThat(mark).exists();
        new QuarantineVeto(new FileVolumes(machine.paths())).keep("a reason", line -> {});
        repair(machine, machine.paths().quarantine());
        assertThat(mark).doesNotExist();
    }
}
