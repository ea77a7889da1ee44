package synod.replica.disk;

import java.util.List;
import java.util.function.Supplier;
import synod.journal.DiskFailureException;
import synod.journal.DiskFullException;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.multipaxos.Entry;
import synod.replica.catchup.JournalRead;
import synod.replica.snapshot.SnapshotTransfers;
import synod.snapshot.SnapshotInfo;

/**
 * The steps of writing, reading and fetching snapshots, and their answers to the node. If the disk is full, it deletes the unfinished
 * snapshot and continues. Any other failed write throws {@link DiskFailureException}. All calls block. Not thread-safe.
 */
public final class SnapshotWork {
    /** Receives the problems that the operator must hear of. */
    public interface Problems {
        void onDamaged(String snapshot);

        void onFull(DiskFullException cause);

        void onUnreadable(String reader, DiskFailureException cause);
    }

    private final SnapshotTransfers transfers;
    private final SnapshotEvents events;
    private final Problems problems;
    private final Runnable syncHistory;
    private boolean isWriting;

    /** @param syncHistory makes the history of znodes durable */
    public SnapshotWork(SnapshotTransfers transfers, SnapshotEvents events, Problems problems, Runnable syncHistory) {
        this.syncHistory = syncHistory;
        this.transfers = transfers;
        this.events = events;
        this.problems = problems;
    }

    public void begin(SnapshotInfo info) {
        unlessFull(() -> {
            transfers.readRest().forEach(problems::onDamaged);
            transfers.begin(info);
            isWriting = true;
        });
    }

    /** Answers also for a snapshot that was given up, so that the node reaches its end. */
    public void write(Bytes block) {
        if (isWriting) {
            unlessFull(() -> transfers.write(block));
        }
        events.onBlockWritten();
    }

    public void commit() {
        if (!isWriting || !unlessFull(this::save)) {
            events.onAbandoned();
        }
    }

    private void save() {
        // A start from this snapshot does not record the changes before it again.
        syncHistory.run();
        long slot = transfers.commit();
        isWriting = false;
        events.onSaved(slot, transfers.trimmableBelow());
    }

    /** Deletes the unfinished snapshot, if there is one. */
    public void abort() {
        if (isWriting) {
            isWriting = false;
            transfers.abort();
        }
    }

    public void readChunk(NodeId forPeer, long slot, long offset, int max) {
        SnapshotTransfers.Chunk chunk =
                read("server " + forPeer.value(), slot, () -> transfers.read(forPeer, slot, offset, max));
        events.onChunkRead(forPeer, chunk.slot(), offset, chunk.total(), chunk.bytes());
    }

    /** Returns a part of a snapshot; an empty one if the snapshot does not exist or cannot be read. */
    public SnapshotTransfers.Chunk read(String reader, long slot, long offset, int max) {
        return read(reader, slot, () -> transfers.read(slot, offset, max));
    }

    private SnapshotTransfers.Chunk read(String reader, long slot, Supplier<SnapshotTransfers.Chunk> step) {
        try {
            return step.get();
        } catch (DiskFailureException e) {
            // Do not end the process: the reader can ask again, and this server does not need the file now.
            problems.onUnreadable(reader, e);
            return transfers.withoutBytes(slot);
        }
    }

    /** Reads chosen values from the journal. The answer is empty if the disk fails. */
    public void readJournal(NodeId reader, JournalRead read) {
        List<Entry> entries = List.of();
        try {
            entries = transfers.peerFiles().read(reader, read);
        } catch (DiskFailureException e) {
            problems.onUnreadable("server " + reader.value(), e);
        }
        events.onJournalRead(reader, read.firstSlot(), entries);
    }

    /** Stops keeping the journal and a snapshot for a reader. */
    public void releaseFiles(NodeId reader) {
        transfers.peerFiles().release(reader);
    }

    /** Keeps the file of a snapshot until {@link #release}. Returns its length; 0 if the snapshot no longer exists. */
    public long hold(long slot) {
        return transfers.hold(slot);
    }

    /** Ends one {@link #hold}. */
    public void release(long slot) {
        transfers.release(slot);
    }

    /** With a full disk there is no answer, and the node repeats the fetch later. */
    public void storeChunk(long slot, long offset, long total, Bytes bytes) {
        unlessFull(() -> {
            SnapshotTransfers.Stored stored = transfers.store(slot, offset, total, bytes);
            events.onChunkStored(slot, stored.nextOffset(), stored.complete());
        });
    }

    /** Runs a step on the files. Returns false if the disk is full. */
    public boolean unlessFull(Runnable step) {
        try {
            step.run();
            return true;
        } catch (DiskFullException e) {
            problems.onFull(e);
            abort();
            return false;
        }
    }
}
