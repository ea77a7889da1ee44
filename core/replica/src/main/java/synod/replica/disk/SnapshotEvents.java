package synod.replica.disk;

import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.multipaxos.Entry;

/** Events of the snapshot thread. It calls these methods itself; an implementation passes them to the event loop. */
public interface SnapshotEvents {
    /** Reports that a block has been written. */
    void onBlockWritten();

    /**
     * Reports that a snapshot is durable.
     *
     * @param slot the last slot in the snapshot
     * @param trimBelow a restart does not need the journal below this position
     */
    void onSaved(long slot, long trimBelow);

    /** Reports that a snapshot was deleted before it was complete, because the disk is full. */
    void onAbandoned();

    /** Reports a part of a snapshot; {@code total} is 0 if the snapshot no longer exists. */
    void onChunkRead(NodeId forPeer, long slot, long offset, long total, Bytes bytes);

    /** Reports the end of {@link SnapshotWork#storeChunk}: the next offset to fetch. */
    void onChunkStored(long slot, long nextOffset, boolean isComplete);

    /** Reports the end of {@link SnapshotWork#readJournal}. Only a node with Multi-Paxos orders it. */
    default void onJournalRead(NodeId reader, long firstSlot, List<Entry> entries) {
        throw new UnsupportedOperationException("this node does not read its journal");
    }
}
