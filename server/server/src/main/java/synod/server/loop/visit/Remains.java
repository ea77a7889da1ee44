package synod.server.loop.visit;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.multipaxos.Record;
import synod.replica.log.UnusableStateException;
import synod.replica.snapshot.StateLoader;
import synod.replica.wire.peer.RecordCodec;
import synod.server.data.DataPaths;
import synod.server.disk.UnchangedDisk;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;

/** The facts that incomplete or old data still has about its ensemble. Reading them changes no file. */
public final class Remains {
    private List<SnapshotInfo> snapshots = List.of();
    private long ensembleOfJournal;
    private long chosenSlot;

    private Remains() {}

    /**
     * Reads the journal, and the headers of the snapshots.
     *
     * @throws UnusableStateException if ZAB or another release has written them
     * @throws synod.journal.UnusableFormatException if the files have a newer format, or belong to several journals
     * @throws synod.journal.DiskFailureException if a disk fails
     */
    public static Remains read(DataPaths paths, JournalSettings settings) throws IOException {
        Remains remains = new Remains();
        if (Files.isDirectory(paths.snapshots())) {
            remains.snapshots = SnapshotStore.openUnread(new UnchangedDisk(paths.snapshots()))
                    .kept();
        }
        for (SnapshotInfo snapshot : remains.snapshots) {
            remains.chosenSlot = Math.max(remains.chosenSlot, header(snapshot).slot());
        }
        if (paths.hasJournal()) {
            Journal.open(new UnchangedDisk(paths.journal()), settings, (position, entry) -> remains.onRecord(entry))
                    .journal()
                    .close();
        }
        return remains;
    }

    private static StateLoader header(SnapshotInfo snapshot) {
        StateLoader loader = new StateLoader(FeatureLevel.SUPPORTED, List.of());
        loader.begin(snapshot);
        return loader;
    }

    private void onRecord(JournalRecord entry) {
        Record decoded;
        try {
            decoded = RecordCodec.decode(entry.kind(), entry.slot(), entry.round(), entry.node(), entry.body());
        } catch (MalformedBytesException e) {
            throw new UnusableStateException("ZAB or another release has written the journal");
        }
        if (decoded instanceof Record.Identified identified) {
            ensembleOfJournal = identified.identity().ensembleId();
        } else if (decoded instanceof Record.ChosenUpTo chosen) {
            chosenSlot = Math.max(chosenSlot, chosen.slot());
        }
    }

    /** Returns true if no part names another ensemble. */
    public boolean fitEnsemble(long ensembleId) {
        try {
            snapshots.forEach(snapshot -> header(snapshot).refuseOtherEnsemble(Set.of(ensembleId)));
        } catch (UnusableStateException otherEnsemble) {
            return false;
        }
        return ensembleOfJournal == 0 || ensembleOfJournal == ensembleId;
    }

    /** Returns the highest slot that is known to be chosen. */
    public long chosenSlot() {
        return chosenSlot;
    }
}
