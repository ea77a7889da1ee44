package synod.replica.log;

import synod.kernel.NodeId;
import synod.kernel.Note;

/** Facts about the way of commands into the log and about the comparison of states. */
public sealed interface LogNote extends Note {
    /** One constant for each record, so that a switch without a default covers every note. */
    enum Kind {
        PEER_IGNORED,
        RENUMBERED,
        LEVEL_RAISED,
        DIVERGED,
        DIGESTS_DIFFER,
        WRITES_WAIT
    }

    /** Returns the constant of this record. */
    Kind kind();

    /** A message of a peer could not be used. */
    record PeerIgnored(NodeId peer, String reason) implements LogNote {
        @Override
        public Kind kind() {
            return Kind.PEER_IGNORED;
        }
    }

    /**
     * Another incarnation of this server has had requests applied. The pending request batches of this one got new numbers.
     *
     * @param counter of the new incarnation
     * @param requestBatches the number of batches that were renumbered
     */
    record Renumbered(int counter, int requestBatches) implements LogNote {
        @Override
        public Kind kind() {
            return Kind.RENUMBERED;
        }
    }

    /**
     * The feature level has changed.
     *
     * @param before 0 if a new ensemble got its first level
     */
    record LevelRaised(int before, int level) implements LogNote {
        @Override
        public Kind kind() {
            return Kind.LEVEL_RAISED;
        }
    }

    /**
     * The memory for the log or for a running snapshot is full. This server takes no commands until its disk has made room.
     *
     * @param logBytes the heap that the log occupies
     */
    record WritesWait(long logBytes) implements LogNote {
        @Override
        public Kind kind() {
            return Kind.WRITES_WAIT;
        }
    }

    /** A majority has another state at this slot than this server, whose state is therefore wrong. */
    record Diverged(long slot, long digest, long majorityDigest, NodeId from) implements LogNote {
        @Override
        public Kind kind() {
            return Kind.DIVERGED;
        }
    }

    /** The state of another server differs from the state of this one at a slot, and no majority shows which one is right. */
    record DigestsDiffer(NodeId peer, long slot, long mine, long theirs) implements LogNote {
        @Override
        public Kind kind() {
            return Kind.DIGESTS_DIFFER;
        }
    }
}
