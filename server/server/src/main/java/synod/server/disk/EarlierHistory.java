package synod.server.disk;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFile;
import synod.journal.JournalScan;
import synod.kernel.Bytes;
import synod.replica.LogReplay;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.history.HistoryBlock;
import synod.service.zookeeper.history.HistoryLog;
import synod.service.zookeeper.history.HistoryRecorder;
import synod.service.zookeeper.history.HistorySink;
import synod.service.zookeeper.history.Reach;
import synod.snapshot.SnapshotFile;

/**
 * Converts the history of earlier releases, which kept old segments and snapshots in {@code history/JOURNAL}. It runs before the server
 * loads its state, so the heap has room for the tree of a replay.
 *
 * <p>Each replay leads from one snapshot to the next, and ends with a checkpoint. The next state must match that checkpoint, as at any
 * start. So a wrong or failed replay is a gap.
 */
final class EarlierHistory implements HistorySink {
    private static final Logger log = LoggerFactory.getLogger("disk");

    /** The files of one kind, both those in use and the kept ones. */
    private record Found(Map<String, File> files) implements LogReplay.Folder {
        static Found nextTo(Path folder, Predicate<String> isOfKind) {
            Map<String, File> files = new TreeMap<>();
            Stream.concat(HistoryFiles.earlierFoldersNextTo(folder), Stream.of(folder.toFile()))
                    .flatMap(HistoryFiles::filesIn)
                    .filter(file -> isOfKind.test(file.getName()))
                    .forEach(file -> files.put(file.getName(), file));
            return new Found(files);
        }

        @Override
        public List<String> names() {
            return List.copyOf(files.keySet());
        }

        @Override
        public DiskFile read(String name) {
            return FileDisk.readOnly(Objects.requireNonNull(files.get(name)).toPath());
        }
    }

    private final HistoryLog history;
    private final long nowMillis;

    EarlierHistory(HistoryLog history, long nowMillis) {
        this.history = history;
        this.nowMillis = nowMillis;
    }

    /** Records all changes up to the newest snapshot. The start of the server records the rest. */
    void convert(Path journalFolder, Path snapshotFolder, Bytes serverLines) {
        history.openWithoutJournal(nowMillis);
        Found journal = Found.nextTo(journalFolder, JournalScan::isSegment);
        Found snapshots = Found.nextTo(snapshotFolder, name -> SnapshotFile.slotOf(name) >= 0);
        List<LogReplay.Base> bases = LogReplay.bases(journal, snapshots);
        if (bases.size() > 1) {
            log.info("converting the history of znodes, once: replaying {} journal files", journal.files.size());
        }
        long heapBytes = Runtime.getRuntime().maxMemory() / 3 * 2;
        for (int i = 0; i + 1 < bases.size(); i++) {
            LogReplay.Base base = bases.get(i);
            File snapshot = base.snapshot() == null ? null : snapshots.files.get(base.snapshot());
            long baseMillis = snapshot == null ? nowMillis : Math.min(nowMillis, snapshot.lastModified());
            LogReplay replay = new LogReplay(
                    journal, snapshots, base, bases.get(i + 1).slot(), serverLines, bytes -> bytes <= heapBytes);
            try {
                ZooKeeperState end = replay.run(state -> state.recordWith(
                        new HistoryRecorder(state.tree(), this, history.reach().zxid(), HistoryRecorder.BLOCK_BYTES),
                        baseMillis));
                if (end == null) {
                    warn(base, replay.isTooLarge() ? "the tree is too large for the heap" : "the journal lacks a slot");
                } else {
                    Objects.requireNonNull(end.recorder()).checkpoint(end.zxid());
                }
            } catch (RuntimeException e) {
                // No start needs these files, so nothing in them may keep the server from starting.
                warn(base, e.toString());
            }
        }
    }

    private static void warn(LogReplay.Base base, String reason) {
        log.warn("cannot convert the history of znodes after slot {}, so it begins later: {}", base.slot(), reason);
    }

    @Override
    public void resume(long zxid, long digest, long baseMillis) {
        history.resume(zxid, digest, baseMillis);
    }

    @Override
    public boolean append(HistoryBlock block) {
        history.append(block, nowMillis);
        return true;
    }

    @Override
    public void restart(Reach reach) {
        history.restart(reach);
    }
}
