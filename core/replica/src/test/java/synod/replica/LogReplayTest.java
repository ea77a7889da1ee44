package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import synod.journal.Disk;
import synod.journal.DiskFile;
import synod.journal.JournalScan;
import synod.kernel.Bytes;
import synod.service.zookeeper.commands.ChangeTracer;
import synod.service.zookeeper.commands.ZnodeChange;
import synod.tree.Paths;

/** Tests of the memory limit of a replay. */
final class LogReplayTest {
    /** A folder that notes which files are opened. */
    private record WatchedFolder(Disk disk, List<String> opened) implements LogReplay.Folder {
        @Override
        public List<String> names() {
            return disk.list();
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
        AtomicLong maxBytes = new AtomicLong(Long.MAX_VALUE);
        LogReplay replay = new LogReplay(journal, journal, slots, bytes -> bytes <= maxBytes.get());
        // The index has 12 bytes for each slot.
        maxBytes.set(4_000 + 12L * slots);
        disk.delete(segments.get(0));
        journal.opened.clear();
        ChangeTracer.Receiver none = new ChangeTracer.Receiver() {
            @Override
            public void onChange(ZnodeChange change) {
                throw new AssertionError(change);
            }

            @Override
            public void onHidden(Bytes path) {
                throw new AssertionError(path);
            }
        };
        ChangeTracer.Scope all = new ChangeTracer.Scope(Paths.ROOT, true, acl -> true);
        assertThat(replay.run(new LogReplay.Base(0, null), 0, all, none)).isFalse();
        assertThat(journal.opened).containsExactly(segments.get(1));
    }
}
