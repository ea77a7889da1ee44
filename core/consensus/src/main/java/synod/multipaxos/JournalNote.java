package synod.multipaxos;

import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Orders to a host that {@linkplain Hosting#readsJournal reads its journal}. */
public sealed interface JournalNote extends Note {
    /**
     * Asks for the chosen values of delivered or recorded slots. The host answers each order with one {@link Event.JournalRead}.
     *
     * @param reader a peer, or this replica after its start
     * @param maxBytes the size of the answer; one value always fits
     * @param isFirst true if this begins a transfer to a peer. The host answers without values if its snapshot is the shorter way
     */
    record Read(NodeId reader, long firstSlot, long lastSlot, long maxBytes, boolean isFirst) implements JournalNote {
        @Override
        public LogLine logLine() {
            return LogLine.NONE;
        }
    }

    /** A peer needs a snapshot, and the newest one of this replica is too old for it. */
    record SnapshotWanted(NodeId peer, long slot) implements JournalNote {
        @Override
        public LogLine logLine() {
            return LogLine.error(
                            "cannot read slot {} from the journal for server {}: taking a snapshot for it. Check the disk",
                            slot,
                            peer.value())
                    .limited();
        }
    }
}
