package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.journal.Disk;
import synod.journal.DiskFile;
import synod.journal.JournalScan;
import synod.kernel.Bytes;

/** Tests of the memory limit of a replay. */
final class LogReplayTest {
    /** A folder that notes which files are opened. */
    private record WatchedFolder(Disk disk, List<String> opened) implements LogReplay.Folder {
        @Override
        public List<String> names() {
            // The oldest segment is gone after the first scan.
            return opened.isEmpty()
                    ? disk.list()
                    : disk.list().stream()
                            .filter(name -> !name.equals(opened.get(0)))
                            .toList();
        }

        @Override
        public DiskFile read(String name) {
            opened.add(name);
            return disk.open(name);
        }
    }

    @Test
    void givesUpIfTheOldestSegmentIsGoneAfterTheFirstScan() throws IOException {
        Disk disk = ReplayTest.read(ReplayTest.RECORDINGS.resolve("level-1"));
        int slots = ReplayTest.replay(ReplayTest.read(ReplayTest.RECORDINGS.resolve("level-1")))
                .size();
        List<String> segments =
                disk.list().stream().filter(JournalScan::isSegment).toList();
        WatchedFolder journal = new WatchedFolder(disk, new ArrayList<>());
        // The index has 12 bytes for each slot.
        LogReplay replay = new LogReplay(
                journal,
                journal,
                new LogReplay.Base(0, null),
                slots,
                Bytes.EMPTY,
                bytes -> journal.opened.isEmpty() || bytes <= 4_000 + 12L * slots);
        assertThat(replay.run(state -> {})).isNull();
        assertThat(replay.isTooLarge()).isTrue();
        assertThat(journal.opened.subList(segments.size(), journal.opened.size()))
                .containsExactly(segments.get(1));
    }
}
