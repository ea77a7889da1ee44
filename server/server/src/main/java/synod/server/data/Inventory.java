package synod.server.data;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalExtent;
import synod.replica.migration.files.ProtocolFiles;
import synod.server.disk.UnchangedDisk;
import synod.server.files.Directories;
import synod.server.files.FactFile;
import synod.snapshot.SnapshotFile;

/**
 * The files that a server had at some moment. Its journal only grows afterwards, so the files must never be behind an inventory.
 *
 * @param journal the identity of the journal
 * @param position the journal was durable up to here
 * @param segments the names of the segments in use
 * @param snapshots the names of the snapshots, oldest first
 * @param isFinal true if the server had stopped
 */
record Inventory(long journal, long position, List<String> segments, List<String> snapshots, boolean isFinal) {
    /** Returns the present inventory; null while there is no journal, or while a switch of the protocol replaces it. */
    static @Nullable Inventory take(DataPaths paths, boolean isFinal) throws IOException {
        // The extent comes first: the segments that it names are durable.
        JournalExtent extent = JournalExtent.read(new UnchangedDisk(paths.journal()));
        List<String> names = Directories.names(paths.journal());
        if (extent == null || ProtocolFiles.isSwitching(names)) {
            return null;
        }
        return new Inventory(
                extent.identity(),
                extent.durable(),
                names.stream().filter(extent::needs).toList(),
                snapshotsIn(paths),
                isFinal);
    }

    static List<String> snapshotsIn(DataPaths paths) throws IOException {
        return Directories.names(paths.snapshots()).stream()
                .filter(name -> SnapshotFile.slotOf(name) >= 0)
                .toList();
    }

    static Inventory of(FactFile facts) {
        return new Inventory(
                facts.number("journal"),
                facts.number("position"),
                facts.words("segments"),
                facts.words("snapshots"),
                facts.flag("stopped"));
    }

    FactFile addTo(FactFile facts) {
        return facts.with("journal", journal)
                .with("position", position)
                .with("segments", String.join(" ", segments))
                .with("snapshots", String.join(" ", snapshots))
                .with("stopped", isFinal);
    }
}
