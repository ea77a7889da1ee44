package synod.server.loop;

import org.jspecify.annotations.Nullable;
import synod.server.disk.JournalThread;
import synod.server.disk.SnapshotThread;

/**
 * The state of a {@link NodeLifecycle}. It is replaced as a whole, so that every thread sees parts that belong together.
 *
 * @param protocol the present protocol, with its loop and its links
 * @param disks the open files; null while they are closed or read
 */
record NodeState(
        Phase phase, NodeProtocol protocol, @Nullable Disks disks) {
    /** The steps in the life of a node. */
    enum Phase {
        /** The node was not started. */
        NEW,
        /** The data is read from the disk: at the start, at the request of the node, or after a switch. */
        LOADING,
        /** The node is installed on the event loop. */
        RUNNING,
        /** The files of the next protocol are written. The old node only answers its last clients. */
        SWITCHING,
        /** The node has ended for good. */
        STOPPED;

        boolean mayFollow(Phase last) {
            return switch (this) {
                case NEW -> false;
                case LOADING -> last == NEW || last == RUNNING || last == SWITCHING;
                case RUNNING -> last == LOADING;
                case SWITCHING -> last == RUNNING;
                case STOPPED -> true;
            };
        }
    }

    /** The open files of a node, and the threads that write them. */
    record Disks(ReplicaFiles files, JournalThread journal, SnapshotThread snapshots) {
        /** Writes the remaining records, ends the threads and unlocks the folders. Not for the event loop. */
        void close(boolean discardSnapshots) {
            journal.close();
            snapshots.close();
            if (discardSnapshots) {
                files.discardSnapshots();
            }
            files.close();
        }
    }

    /** @throws IllegalStateException if the phase cannot follow the present one */
    NodeState in(Phase next) {
        if (!next.mayFollow(phase)) {
            throw new IllegalStateException("a node cannot go from " + phase + " to " + next);
        }
        return new NodeState(next, protocol, disks);
    }

    NodeState withProtocol(NodeProtocol next) {
        return new NodeState(phase, next, disks);
    }

    NodeState withDisks(@Nullable Disks open) {
        return new NodeState(phase, protocol, open);
    }

    NodeLoop<?> loop() {
        return protocol.loop();
    }
}
