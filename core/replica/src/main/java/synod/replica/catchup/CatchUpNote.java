package synod.replica.catchup;

import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Facts about chosen values that have left the memory. */
public sealed interface CatchUpNote extends Note {
    /** A peer lacks slots from this one on, and gets them from the journal. */
    record ServedFromJournal(NodeId peer, long slot) implements CatchUpNote {
        @Override
        public LogLine logLine() {
            return LogLine.info("server {} is behind: sending it the journal from slot {}", peer.value(), slot)
                    .limitedPer(peer.toString());
        }
    }

    /** A peer needs a snapshot, and the newest one of this server is too old for it. */
    record SnapshotWanted(NodeId peer, long slot) implements CatchUpNote {
        @Override
        public LogLine logLine() {
            return LogLine.error(
                            "cannot read slot {} from the journal for server {}: taking a snapshot for it. Check the disk",
                            slot,
                            peer.value())
                    .limited();
        }
    }

    /** This server cannot read a chosen value that it needs after its start. */
    record Unreadable(long slot) implements CatchUpNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                            "cannot read slot {} from the journal: another server has to supply it. Without one, restore a backup",
                            slot)
                    .limited();
        }
    }
}
