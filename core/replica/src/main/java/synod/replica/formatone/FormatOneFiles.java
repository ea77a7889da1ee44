package synod.replica.formatone;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.OpenedJournal;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.log.UnusableStateException;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;
import synod.snapshot.Writer;

/**
 * The files of a server with format 1. Opening them repairs what a crash has left, as the start of a server does.
 *
 * @param journal the disk of the journal
 * @param snapshots the disk of the snapshots
 */
public record FormatOneFiles(Disk journal, Disk snapshots) {

    /**
     * Writes the newest good snapshot and the journal durably to two empty disks. It blocks, and keeps no state in memory.
     *
     * @param configured the members that the configuration lists
     * @throws UnusableStateException if the files do not have format 1, or do not fit the configuration
     * @throws synod.journal.DiskFailureException if a disk fails, or is full
     */
    public void convert(
            NodeId self, Membership configured, JournalSettings settings, Disk toJournal, Disk toSnapshots) {
        SnapshotStore store = SnapshotStore.open(snapshots);
        SnapshotInfo snapshot = store.newest().orElse(null);
        Membership members = members(snapshot, configured);
        long slot = snapshot == null ? 0 : snapshot.slot();
        try (Journal to =
                Journal.open(toJournal, settings, FormatOneFiles::refuseRecord).journal()) {
            FormatOneJournal records = new FormatOneJournal(
                    to, self, members, slot, !store.damaged().isEmpty());
            OpenedJournal opened = Journal.open(journal, settings, records);
            try (Journal from = opened.journal()) {
                if (snapshot == null
                        && from.firstPosition() > 1
                        && members.voters().size() == 1) {
                    throw new UnusableStateException(
                            "the journal begins at record " + from.firstPosition()
                                    + " and there is no good snapshot of what came before; restore the data directory from a backup");
                }
            }
            records.finish(opened.damage());
        }
        if (snapshot != null) {
            Writer writer = SnapshotStore.open(toSnapshots).begin(FormatOneSnapshot.convert(snapshot));
            FormatOneSnapshot blocks = new FormatOneSnapshot(writer::write);
            store.read(snapshot, blocks);
            blocks.finish();
            writer.commit();
        }
    }

    /** As in format 1, the members of a snapshot override those of the configuration. */
    private static Membership members(@Nullable SnapshotInfo snapshot, Membership configured) {
        return Objects.requireNonNullElse(snapshot == null ? null : FormatOneSnapshot.members(snapshot), configured);
    }

    private static void refuseRecord(long position, JournalRecord entry) {
        throw new IllegalArgumentException("the disk for the new journal is not empty");
    }
}
