package synod.replica.zab;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.SnapshotSection;
import synod.replica.wire.quorum.SnapshotStreamWriter;
import synod.replica.wire.quorum.ZabRecordCodec;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;
import synod.snapshot.Writer;
import synod.zab.Record;
import synod.zab.Transaction;

/**
 * Everything that a stopped server with ZAB must remember, independent of the format of its files.
 *
 * @param snapshot the state before the log, which may contain changes of the log already; null for the empty state
 * @param log the transactions after the snapshot. The last ones may not be committed
 */
public record ZabData(@Nullable ZooKeeperState snapshot, List<Transaction> log, long acceptedEpoch, long currentEpoch) {
    private static final int SLICE = 10_000;

    /** Returns the last logged transaction. */
    public long lastZxid() {
        if (!log.isEmpty()) {
            return log.get(log.size() - 1).zxid();
        }
        return snapshot == null ? 0 : snapshot.zxid();
    }

    /**
     * Writes Synod's files to empty disks, and makes them durable.
     *
     * @throws synod.journal.DiskFailureException if a disk fails, or is full
     */
    public void write(Disk journalDisk, Disk snapshotDisk, JournalSettings settings) {
        if (snapshot != null) {
            // Synod's own format cannot contain changes after its zxid.
            boolean isFuzzy = snapshot.tree().newestZxid() > snapshot.tree().lastZxid();
            Bytes header = new ZabSnapshotHeader(
                            isFuzzy ? ZabSnapshotHeader.Format.IMPORTED : ZabSnapshotHeader.Format.OWN, snapshot.zxid())
                    .encode();
            Writer writer = SnapshotStore.open(snapshotDisk).begin(SnapshotInfo.of(1, 2, header));
            if (isFuzzy) {
                SnapshotStreamWriter.write(snapshot.sessions(), snapshot.tree(), writer::write);
            } else {
                SnapshotSection section = new ZooKeeperCommands(snapshot).snapshot();
                boolean isComplete = false;
                while (!isComplete) {
                    isComplete = section.write(SLICE, writer::write);
                }
            }
            writer.commit();
        }
        try (Journal journal =
                Journal.open(journalDisk, settings, (position, entry) -> {}).journal()) {
            if (snapshot != null) {
                // Without this record before the snapshot's position, the journal alone would look like a complete
                // history.
                journal.append(new JournalRecord(ZabStorage.INSTALLED, 0, 0, 0, Bytes.EMPTY));
            }
            append(journal, new Record.AcceptedEpoch(acceptedEpoch));
            append(journal, new Record.CurrentEpoch(currentEpoch));
            log.forEach(transaction -> append(journal, new Record.Appended(transaction)));
            journal.fsync();
        }
    }

    private static void append(Journal journal, Record entry) {
        journal.append(new JournalRecord(
                ZabRecordCodec.kind(entry), ZabRecordCodec.number(entry), 0, 0, ZabRecordCodec.body(entry)));
    }
}
