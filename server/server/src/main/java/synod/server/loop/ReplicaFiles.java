package synod.server.loop;

import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.Disk;
import synod.journal.Finding;
import synod.journal.Journal;
import synod.journal.JournalSettings;
import synod.journal.LostRecords;
import synod.journal.OpenedJournal;
import synod.replica.DiskReader;
import synod.replica.NodeStorage;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.files.NextProtocol;
import synod.replica.migration.files.ProtocolFiles;
import synod.replica.snapshot.SnapshotTransfers;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.server.disk.FileDisk;
import synod.server.disk.WrongData;
import synod.snapshot.WrongStateMark;

/** Open files of one node. Reading them can take long, so it must not happen on the event loop. */
final class ReplicaFiles implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("disk");

    private final FileDisk journalDisk;
    private final FileDisk snapshotDisk;
    private final NodeStorage storage;

    private final NodeSettings settings;
    private final LoadTimes loaded;

    /**
     * The steps of reading the files.
     *
     * @param snapshotEnded monotonic nanoseconds
     * @param records the number of records in the journal
     */
    record LoadTimes(long snapshotNanos, long snapshotEnded, long records) {}

    private ReplicaFiles(
            NodeSettings settings, FileDisk journalDisk, FileDisk snapshotDisk, NodeStorage storage, LoadTimes loaded) {
        this.journalDisk = journalDisk;
        this.snapshotDisk = snapshotDisk;
        this.storage = storage;
        this.settings = settings;
        this.loaded = loaded;
    }

    /**
     * Opens both folders and reads the data.
     *
     * @param loader receives the data
     * @throws synod.journal.DiskFailureException if a disk fails
     * @throws synod.journal.UnusableFormatException if a newer release wrote the files
     * @throws synod.replica.log.UnusableStateException if the stored state cannot be used
     */
    static ReplicaFiles open(NodeSettings settings, JournalSettings journal, DiskReader loader) {
        FileDisk journalDisk = FileDisk.open(settings.journalFolder(), true);
        try {
            FileDisk snapshotDisk = FileDisk.open(settings.snapshotFolder(), false);
            try {

                UnaryOperator<Disk> disks = settings.environment().disks();
                TimedReader timed = new TimedReader(loader);
                NodeStorage storage =
                        NodeStorage.open(disks.apply(journalDisk), disks.apply(snapshotDisk), journal, timed);
                for (String damaged : storage.damagedSnapshots()) {
                    log.error("ignored a damaged snapshot: {}", damaged);
                }
                for (Finding finding : storage.opened().findings()) {
                    logFinding(finding);
                }
                return new ReplicaFiles(settings, journalDisk, snapshotDisk, storage, timed.times());
            } catch (RuntimeException e) {
                snapshotDisk.close();
                throw e;
            }
        } catch (RuntimeException e) {
            journalDisk.close();
            throw e;
        }
    }

    /** Returns the last switch of the protocol, and completes it if it was interrupted; null if there was none. */
    static @Nullable ProtocolSwitch lastSwitch(NodeSettings settings) {
        try (FileDisk journalDisk = FileDisk.open(settings.journalFolder());
                FileDisk snapshotDisk = FileDisk.open(settings.snapshotFolder())) {
            return new ProtocolFiles(journalDisk, snapshotDisk).recover();
        }
    }

    /** Replaces the closed files by those of the next protocol. */
    static void switchProtocol(NodeSettings settings, JournalSettings journal, ProtocolEnd end) {
        try (FileDisk journalDisk = FileDisk.open(settings.journalFolder());
                FileDisk snapshotDisk = FileDisk.open(settings.snapshotFolder())) {
            UnaryOperator<Disk> disks = settings.environment().disks();
            NextProtocol.write(
                    settings.replica().self(),
                    end,
                    new ProtocolFiles(disks.apply(journalDisk), disks.apply(snapshotDisk)),
                    journal);
        }
    }

    private static void logFinding(Finding finding) {
        if (finding instanceof Finding.TornTail torn) {
            log.info(
                    "removed unfinished records from the end of {} (byte {}, record {}): they were never acknowledged",
                    torn.file(),
                    torn.offset(),
                    torn.position());
        } else if (finding instanceof Finding.Mended mended) {
            log.warn("repaired {}: {}", mended.file(), mended.what());
        } else {
            log.error("DAMAGED JOURNAL: {}. This server copies what is lost from the other servers", text(finding));
        }
    }

    private static String text(Finding finding) {
        if (finding instanceof LostRecords.Body body) {
            return "record " + body.position() + " for slot " + body.slot() + " is unreadable";
        }
        return finding instanceof LostRecords.Unknown unknown
                ? "records " + unknown.position() + " to " + unknown.lastPosition() + " are unreadable: "
                        + unknown.reason()
                : finding.toString();
    }

    LoadTimes loaded() {
        return loaded;
    }

    Journal journal() {
        return storage.journal();
    }

    SnapshotTransfers snapshots() {
        return storage.snapshots();
    }

    OpenedJournal opened() {
        return storage.opened();
    }

    /** Takes every snapshot away, because the state in them is wrong. If a repair has to begin again, the first evidence stays. */
    void discardSnapshots() {
        if (!snapshots().isWrongAgain()) {
            new WrongData(settings.eventsFolder()).keep(settings.snapshotFolder(), settings.journalFolder());
        }
        snapshotDisk.list().stream()
                .filter(name -> !WrongStateMark.isMark(name))
                .forEach(snapshotDisk::delete);
        snapshotDisk.fsyncDirectory();
    }

    /** Unlocks the folders. The journal thread closes the journal itself. */
    @Override
    public void close() {
        snapshotDisk.close();
        journalDisk.close();
    }
}
