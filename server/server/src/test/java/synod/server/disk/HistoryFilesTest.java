package synod.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of the files that a server keeps for its history. */
final class HistoryFilesTest {
    private static final int LENGTH = 100;
    private static final long JOURNAL = 7;

    @TempDir
    Path folder;

    private long spareBytes = Long.MAX_VALUE;

    @BeforeEach
    void createFolders() throws IOException {
        Files.createDirectory(folder.resolve("journal"));
        Files.createDirectory(folder.resolve("snapshots"));
    }

    private HistoryFiles open(int maxFiles) {
        HistoryFiles history = new HistoryFiles(
                folder.resolve("journal"),
                folder.resolve("snapshots"),
                Duration.ofHours(24).toMillis(),
                (long) maxFiles * LENGTH,
                () -> spareBytes);
        history.begin(JOURNAL);
        return history;
    }

    private static String segment(int position) {
        return "journal-%016x".formatted(position);
    }

    private static String snapshot(int position) {
        return "snapshot-%016x-%016x".formatted(position, position);
    }

    private Path inUse(String name) {
        return folder.resolve(name.startsWith("journal") ? "journal" : "snapshots")
                .resolve(name);
    }

    /** Writes a snapshot and a segment for each age. They have the positions from 1 on, and their position as content. */
    private void write(int... hoursAgo) throws IOException {
        for (int position = 1; position <= hoursAgo.length; position++) {
            byte[] content = new byte[LENGTH];
            Arrays.fill(content, (byte) position);
            FileTime time = FileTime.from(Instant.now().minus(Duration.ofHours(hoursAgo[position - 1])));
            for (String name : List.of(snapshot(position), segment(position))) {
                Files.setLastModifiedTime(Files.write(inUse(name), content), time);
            }
        }
    }

    private void retire(HistoryFiles history, int... positions) {
        for (int position : positions) {
            assertThat(history.keep(inUse(snapshot(position)), null)).isTrue();
            assertThat(history.keep(inUse(segment(position)), null)).isTrue();
        }
    }

    private List<String> kept() throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("history"))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> String.valueOf(file.getFileName()))
                    .toList();
        }
    }

    @Test
    void historyBeginsAtTheLastSnapshotBeforeTheKeptTime() throws IOException {
        write(40, 30, 20, 10, 0);
        retire(open(100), 1, 2, 3);

        assertThat(kept()).containsExactlyInAnyOrder(snapshot(2), segment(2), snapshot(3), segment(3));
    }

    @Test
    void filesOfAnIdleServerExpireToo() throws IOException {
        write(20, 10, 0);
        HistoryFiles history = open(100);
        retire(history, 1);
        history.prune();
        assertThat(kept()).hasSize(2);

        Files.setLastModifiedTime(
                inUse(snapshot(2)), FileTime.from(Instant.now().minus(Duration.ofHours(25))));
        history.prune();

        assertThat(kept()).isEmpty();
        assertThat(history.snapshots().names()).containsExactly(snapshot(2), snapshot(3));
        assertThat(history.journal().names()).containsExactly(segment(2), segment(3));
    }

    @Test
    void fullHistoryGivesItsOldestFilesBackForReuse() throws IOException {
        write(20, 15, 10, 5, 0);
        HistoryFiles history = open(4);
        try (FileDisk journal = FileDisk.open(folder.resolve("journal"));
                FileDisk snapshots = FileDisk.open(folder.resolve("snapshots"))) {
            journal.retireTo(history);
            snapshots.retireTo(history);
            for (int position = 1; position <= 3; position++) {
                assertThat(snapshots.retire(snapshot(position), "again")).isEqualTo(position == 3);
                assertThat(journal.retire(segment(position), "again")).isEqualTo(position == 3);
            }
        }

        assertThat(kept()).containsExactlyInAnyOrder(snapshot(2), segment(2), snapshot(3), segment(3));
        for (String again : List.of("journal/again", "snapshots/again")) {
            assertThat(Files.readAllBytes(folder.resolve(again)))
                    .hasSize(LENGTH)
                    .containsOnly(1);
        }
    }

    /** The journal trusts the length of a reused segment. */
    @Test
    void segmentOfAnotherLengthIsNotReused() throws IOException {
        write(20, 10, 0);
        Files.write(inUse(segment(1)), new byte[LENGTH / 2]);
        HistoryFiles history = open(1);
        assertThat(history.keep(inUse(segment(1)), null)).isTrue();

        assertThat(history.keep(inUse(segment(2)), folder.resolve("again"))).isTrue();

        assertThat(kept()).containsExactly(segment(2));
        assertThat(folder.resolve("again")).doesNotExist();
    }

    @Test
    void historyShrinksToAQuarterOfTheSpareSpace() throws IOException {
        write(20, 15, 10, 5, 0);
        HistoryFiles history = open(100);
        retire(history, 1, 2, 3);

        spareBytes = 4 * 2 * LENGTH;
        history.prune();
        assertThat(kept()).containsExactlyInAnyOrder(snapshot(3), segment(3));

        spareBytes = -1;
        history.prune();
        assertThat(kept()).isEmpty();
    }

    /** A slow download of a backup holds its snapshot, while newer ones come and go. */
    @Test
    void heldSnapshotDoesNotSuspendTheLimits() throws IOException {
        write(20, 15, 10, 5, 0);
        HistoryFiles history = open(2);
        assertThat(history.keep(inUse(segment(1)), null)).isTrue();
        retire(history, 2, 3);
        assertThat(kept()).containsExactlyInAnyOrder(snapshot(3), segment(3));

        spareBytes = 0;
        history.prune();

        assertThat(kept()).isEmpty();
        assertThat(inUse(snapshot(1))).exists();
    }

    @Test
    void restartKeepsTheHistoryAndANewJournalDeletesIt() throws IOException {
        write(20, 10, 0);
        retire(open(100), 1);
        HistoryFiles restarted = open(100);
        assertThat(kept()).hasSize(2);

        restarted.begin(JOURNAL + 1);

        assertThat(kept()).isEmpty();
    }

    @Test
    void protocolWithoutAHistoryKeepsNothing() throws IOException {
        write(20, 10, 0);
        HistoryFiles history = open(100);
        retire(history, 1);

        history.begin(null);

        assertThat(history.keep(inUse(segment(2)), null)).isFalse();
        assertThat(kept()).isEmpty();
    }

    @Test
    void olderCopyOfTheJournalDeletesTheHistory() throws IOException {
        write(20, 15, 10, 5, 0);
        retire(open(100), 1, 2, 3);
        for (int position : List.of(4, 5)) {
            Files.move(inUse(segment(position)), inUse(segment(position - 3)));
        }

        HistoryFiles restarted = open(100);

        assertThat(kept()).isEmpty();
        assertThat(restarted.journal().names()).containsExactly(segment(1), segment(2));
    }

    /** A server deletes its snapshots if its state differs from that of the others. The kept ones can be wrong too. */
    @Test
    void discardedSnapshotsTakeTheHistoryWithThem() throws IOException {
        write(20, 10);
        HistoryFiles history = open(100);
        retire(history, 1);
        Files.delete(inUse(snapshot(2)));

        history.begin(JOURNAL);

        assertThat(kept()).isEmpty();
    }
}
