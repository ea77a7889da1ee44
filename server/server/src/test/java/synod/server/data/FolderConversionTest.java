package synod.server.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.feature.migration.SeedCommand;
import synod.feature.migration.StoppedFolder;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.Value;
import synod.replica.EnsembleSeed;
import synod.replica.StoppedServer;
import synod.replica.wire.peer.RecordCodec;
import synod.server.disk.FileDisk;
import synod.server.files.TransferException;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.tree.Tree;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;
import synod.snapshot.Writer;

/**
 * Converts a recorded folder of format 1. After its snapshot, the journal has writes for which the present rules have other
 * results: access lists with a null id, and znodes below {@code /synod}.
 */
class FolderConversionTest {
    private static final NodeId SERVER = NodeId.of(2);
    private static final DataFolder.Conversion THREE = conversion(1, 2, 3);

    @TempDir
    Path folder;

    private static DataFolder.Conversion conversion(int... voters) {
        return new DataFolder.Conversion(Membership.ofVoters(voters), JournalSettings::tiny);
    }

    private static List<String[]> recorded(String kind) throws IOException {
        try (InputStream in = Objects.requireNonNull(FolderConversionTest.class.getResourceAsStream("format-1.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .map(line -> (line + " ").split(" ", -1))
                    .filter(words -> words[0].equals(kind))
                    .toList();
        }
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    /** Writes the folder, with a dataLogDir of its own. */
    private static void write(Path home, boolean hasSnapshot) throws IOException {
        try (FileDisk disk = FileDisk.open(home.resolve("log/synod/journal"));
                Journal journal = Journal.open(disk, JournalSettings.tiny(), (position, entry) -> {})
                        .journal()) {
            for (String[] words : recorded("record")) {
                journal.append(new JournalRecord(
                        Integer.parseInt(words[1]),
                        Long.parseLong(words[2]),
                        Long.parseLong(words[3]),
                        Integer.parseInt(words[4]),
                        bytes(words[5])));
            }
        }
        try (FileDisk disk = FileDisk.open(home.resolve("data/synod/snapshots"))) {
            if (hasSnapshot) {
                String[] head = recorded("snapshot").get(0);
                Writer writer =
                        SnapshotStore.open(disk).begin(SnapshotInfo.of(Long.parseLong(head[1]), 1, bytes(head[2])));
                recorded("block").forEach(words -> writer.write(bytes(words[1])));
                writer.commit();
            }
        }
        DataFolder.writeFormat(home.resolve("data/synod"), "format 1", SERVER);
    }

    private static void start(Path home, DataFolder.Conversion conversion) {
        DataFolder.openAndConvert(home.resolve("data"), home.resolve("log"), SERVER, conversion)
                .close();
    }

    private static StoppedServer read(Path home) throws TransferException {
        return StoppedFolder.read(home.resolve("data"), home.resolve("log")).content();
    }

    private static void assertWhole(Path home) throws IOException, TransferException {
        StoppedServer server = read(home);
        assertThat(server.isVoting()).isTrue();
        server.apply(server.undecided());
        // The old release had no other service.
        long digest = new ZooKeeperCommands(server.zookeeper()).digest();
        assertThat(Long.toHexString(digest)).isEqualTo(recorded("digest").get(0)[1]);
    }

    private static Map<String, String> contents(Path files) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> list = Files.list(files)) {
            for (Path file : list.toList()) {
                contents.put(file.getFileName().toString(), HexFormat.of().formatHex(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    private static List<String[]> records(int kind) throws IOException {
        return recorded("record").stream()
                .filter(words -> Integer.parseInt(words[1]) == kind)
                .toList();
    }

    /** Damages the body of a record, and returns its slot. */
    private long damage(String[] words) throws IOException {
        Path journal = folder.resolve("log/synod/journal");
        for (Map.Entry<String, String> file : contents(journal).entrySet()) {
            String damaged = file.getValue().replace(words[5], "f".repeat(words[5].length()));
            Files.write(journal.resolve(file.getKey()), HexFormat.of().parseHex(damaged));
        }
        return Long.parseLong(words[2]);
    }

    /** The servers of an ensemble have snapshots of different slots, so both ways must lead to the same state. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leadsToTheStateOfTheOldRelease(boolean hasSnapshot) throws Exception {
        write(folder, hasSnapshot);
        start(folder, THREE);
        assertWhole(folder);
    }

    @Test
    void valuesKeepTheirBallotsAndStayUndecided() throws Exception {
        write(folder, false);
        start(folder, THREE);
        TreeMap<Long, String> ballots = new TreeMap<>();
        records(RecordCodec.ACCEPTED)
                .forEach(words -> ballots.put(Long.parseLong(words[2]), words[3] + "." + words[4]));
        long chosen = Long.parseLong(records(RecordCodec.CHOSEN_UP_TO).get(0)[2]);
        Map<Long, String> undecided = new TreeMap<>();
        read(folder)
                .undecided()
                .forEach((slot, entry) -> undecided.put(slot, entry.ballot().toString()));
        assertThat(undecided).isNotEmpty().isEqualTo(ballots.tailMap(chosen, false));
    }

    @Test
    void survivesCrashAfterEachStepAndKeepsTheOldFiles() throws Exception {
        for (int done = 0, all = 1; done <= all; done++) {
            Path home = folder.resolve("after-" + done);
            write(home, true);
            Path root = home.resolve("data/synod");
            Path journal = home.resolve("log/synod/journal");
            Map<String, String> oldJournal = contents(journal);
            Map<String, String> oldSnapshots = contents(root.resolve("snapshots"));
            // What a crash in the first step leaves.
            Files.writeString(
                    Files.createDirectory(Path.of(journal + ".new")).resolve("journal-0000000000000001"), "torn");
            List<FolderConversion.Step> steps =
                    new FolderConversion(root, journal, root.resolve("snapshots"), SERVER).steps("format 1", THREE);
            all = steps.size();
            for (FolderConversion.Step step : steps.subList(0, done)) {
                step.run();
            }
            start(home, THREE);
            assertWhole(home);
            assertThat(root.resolve("format")).content().contains("\nformat 3\n");
            assertThat(contents(Path.of(journal + ".format-1"))).isEqualTo(oldJournal);
            assertThat(contents(root.resolve("snapshots.format-1"))).isEqualTo(oldSnapshots);
        }
    }

    @Test
    void damagedValueStaysKnownAsDamaged() throws Exception {
        write(folder, true);
        List<String[]> accepted = records(RecordCodec.ACCEPTED);
        long slot = damage(accepted.get(accepted.size() - 1));
        start(folder, THREE);
        assertThat(Objects.requireNonNull(read(folder).undecided().get(slot)).value())
                .isEqualTo(Value.DAMAGED);
    }

    @Test
    void serverThatLostOtherRecordsDoesNotVote() throws Exception {
        write(folder, true);
        damage(records(RecordCodec.IDENTIFIED).get(0));
        start(folder, THREE);
        assertThat(read(folder).isVoting()).isFalse();
    }

    @Test
    void refusesOtherVotersAndChangesNothing() throws Exception {
        write(folder, false);
        assertThatThrownBy(() -> start(folder, conversion(1, 2, 4)))
                .hasMessageContaining("formed with the voters [1, 2, 3]");
        assertThat(folder.resolve("log/synod/journal.new")).doesNotExist();
        start(folder, THREE);
        assertWhole(folder);
    }

    @Test
    void refusesMissingJournal() throws Exception {
        write(folder, true);
        Path data = folder.resolve("data");
        assertThatThrownBy(() -> DataFolder.openAndConvert(data, data, SERVER, THREE))
                .hasMessageContaining("Check dataDir and dataLogDir");
        start(folder, THREE);
        assertWhole(folder);
    }

    @Test
    void toolsAskForOneStart() throws Exception {
        write(folder, true);
        assertThatThrownBy(() -> read(folder)).hasMessageContaining("Start its server once");
        assertThatThrownBy(() -> DataFolder.open(folder.resolve("data"), folder.resolve("log"), null))
                .hasMessageContaining("Start its server once");
    }

    @Test
    void seedReadsTheSnapshot() throws Exception {
        write(folder, true);
        Path snapshots = folder.resolve("data/synod/snapshots");
        String name = contents(snapshots).keySet().stream()
                .filter(file -> file.startsWith("snapshot-"))
                .findFirst()
                .orElseThrow();
        Path seeded = folder.resolve("seeded");
        EnsembleSeed seed = SeedCommand.seed(snapshots.resolve(name), seeded, seeded);
        assertThat(seed.znodes()).as("the reserved znodes, /a and /e").isEqualTo(new Tree().nodeCount() + 2);
        assertThat(seed.sessions()).isEqualTo(1);

        Path again = folder.resolve("again");
        assertThat(SeedCommand.seed(seeded.resolve("synod/snapshots").resolve(name), again, again))
                .isEqualTo(seed);
    }
}
