package synod.replica;

import java.util.List;
import java.util.Optional;
import synod.journal.Disk;
import synod.journal.Journal;
import synod.journal.JournalReader;
import synod.journal.JournalSettings;
import synod.journal.OpenedJournal;
import synod.replica.snapshot.SnapshotTransfers;
import synod.snapshot.DamagedSnapshotException;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;

/**
 * The opened journal and snapshots of one server. All calls block. In the production server, the journal belongs to one
 * thread and the snapshots to another.
 *
 * @param opened the journal and its damage
 * @param snapshots the snapshots
 * @param damagedSnapshots the snapshots that cannot be used, with the reasons
 */
public record NodeStorage(OpenedJournal opened, SnapshotTransfers snapshots, List<String> damagedSnapshots) {
    /** Copies the list. */
    public NodeStorage {
        damagedSnapshots = List.copyOf(damagedSnapshots);
    }

    /**
     * Opens a server's disk. The newest good snapshot and all records of the journal go into {@code start}, which can
     * then start the replica.
     *
     * @param journalDisk the disk of the journal
     * @param snapshotDisk the disk of the snapshots; may be the same
     * @throws synod.journal.UnusableFormatException if files have a newer format
     * @throws synod.journal.DiskFailureException if a disk fails
     * @throws synod.replica.log.UnusableStateException if another version wrote the data
     * @throws synod.replica.log.OtherVotersException if the settings have one server, and the disk voted with others
     */
    public static NodeStorage open(
            Disk journalDisk, Disk snapshotDisk, JournalSettings journalSettings, DiskReader start) {
        SnapshotStore store = SnapshotStore.openUnread(snapshotDisk);
        start.wrongState(store.wrongSlot());
        Optional<SnapshotInfo> newest = store.newest();
        while (newest.isPresent()) {
            start.snapshot(newest.get());
            try {
                store.read(newest.get(), start::block);
                break;
            } catch (DamagedSnapshotException wentBad) {
                // The store has marked this snapshot as damaged and now offers the one before it.
                start.abandonSnapshot();
                newest = store.newest();
            }
        }
        OpenedJournal opened = Journal.open(journalDisk, journalSettings, start::record);
        start.checkMembers();
        return new NodeStorage(
                opened,
                new SnapshotTransfers(
                        store, new JournalReader(journalDisk, opened.journal().identity())),
                store.damaged());
    }

    /** Returns the journal. */
    public Journal journal() {
        return opened.journal();
    }
}
