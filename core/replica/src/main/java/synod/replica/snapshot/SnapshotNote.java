package synod.replica.snapshot;

import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Facts about the snapshots of a server's state. */
public sealed interface SnapshotNote extends Note {
    /**
     * A snapshot is being written.
     *
     * @param zxid of the last change in it
     */
    record SnapshotBegun(long slot, long zxid) implements SnapshotNote {
        @Override
        public LogLine logLine() {
            return LogLine.debug("{}", this);
        }
    }

    /** A snapshot is durable. */
    record SnapshotSaved(long slot) implements SnapshotNote {
        @Override
        public LogLine logLine() {
            return LogLine.info("saved a snapshot of slot {}", slot);
        }
    }

    /** A snapshot was deleted before it was complete, because the disk is full. */
    record SnapshotAbandoned(long slot) implements SnapshotNote {
        @Override
        public LogLine logLine() {
            return LogLine.debug("{}", this);
        }
    }

    /** The peers have forgotten the slots that this server needs, so it fetches a snapshot. */
    record SnapshotFetchBegun(NodeId from) implements SnapshotNote {
        @Override
        public LogLine logLine() {
            return LogLine.debug("{}", this);
        }
    }

    /** A snapshot of {@code length} bytes has arrived and is used from now on. */
    record SnapshotFetched(NodeId from, long slot, long length) implements SnapshotNote {
        @Override
        public LogLine logLine() {
            return LogLine.info("fetched a snapshot of slot {} ({} bytes) from server {}", slot, length, from.value());
        }
    }
}
