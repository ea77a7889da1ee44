package synod.replica.snapshot;

import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.snapshot.SnapshotInfo;

/** The snapshot files of this server. Every answer arrives as an input of its own. */
public interface SnapshotPort {
    /** Begins to write a snapshot. There is never more than one at a time. */
    void beginSnapshot(SnapshotInfo info);

    /**
     * Adds a block to the snapshot. The answer is {@code PaxosReplica.onSnapshotBlockWritten}; the bytes do not change before it.
     * Blocks are answered in order.
     */
    void writeSnapshot(Bytes block);

    /**
     * Completes the snapshot: makes it durable, deletes old ones, and trims the journal below the oldest that is kept. The
     * answer is {@code PaxosReplica.onSnapshotSaved}, or {@code PaxosReplica.onSnapshotAbandoned} if the disk is full.
     */
    void commitSnapshot();

    /** Deletes the snapshot that is being written. */
    void abortSnapshot();

    /**
     * Reads a piece of a snapshot file for a peer. The answer is {@code PaxosReplica.onSnapshotChunkRead}.
     *
     * @param slot of the snapshot, or 0 for the newest
     * @param offset in the file, in bytes
     * @param max the maximum length, in bytes
     */
    void readSnapshotChunk(NodeId forPeer, long slot, long offset, int max);

    /**
     * Stores a piece of a snapshot that is being fetched. The answer is {@code PaxosReplica.onSnapshotChunkStored}. A complete
     * snapshot is checked and becomes the newest before that answer.
     *
     * @param total the length of the file, in bytes
     */
    void storeSnapshotChunk(long slot, long offset, long total, Bytes bytes);

    /**
     * Closes this replica and restores another one from the disk in its place: a snapshot was fetched, or the state is wrong.
     * All persisted records become durable first. The connections of clients are closed.
     *
     * @param discardSnapshots true if the snapshots on this disk may be wrong, too
     */
    void reopen(boolean discardSnapshots);

    /**
     * Records that the state was wrong at a slot. Each later replica of this disk copies the state and compares it before it serves. The
     * record is durable before {@link #reopen} discards anything.
     *
     * @param slot 0 if the state is right again
     */
    void markWrongState(long slot);
}
