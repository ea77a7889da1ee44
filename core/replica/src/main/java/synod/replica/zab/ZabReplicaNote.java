package synod.replica.zab;

import synod.kernel.NodeId;
import synod.kernel.Note;

/** Facts about the connections and the disk of a server that uses ZAB. */
public sealed interface ZabReplicaNote extends Note {
    /** One constant for each record, so that a switch without a default covers every note. */
    enum Kind {
        MALFORMED,
        DATA_LOST,
        LOADED,
        LIMIT_REACHED
    }

    /** Returns the constant of this record. */
    Kind kind();

    /** Another server has sent bytes that do not follow the protocol. The connection is closed. */
    record Malformed(String problem) implements ZabReplicaNote {
        @Override
        public Kind kind() {
            return Kind.MALFORMED;
        }
    }

    /** The limits that another server can reach. */
    enum Limit {
        /** A learner has not read its packets. Its connection is closed. */
        BACKLOG,
        /** Too many requests of a learner wait. A large one is refused. */
        FORWARDED,
        /** Even the small and the refused requests of a learner are too many. Its connection is closed. */
        FORWARDED_HEADERS,
        /** Too many servers that are no members are connected. The newest connection is closed. */
        GUESTS
    }

    /**
     * Another server has reached a limit.
     *
     * @param maximum the limit: in bytes, or for {@link Limit#GUESTS} in connections
     */
    record LimitReached(NodeId server, Limit limit, long maximum) implements ZabReplicaNote {
        @Override
        public Kind kind() {
            return Kind.LIMIT_REACHED;
        }
    }

    /** The disk has lost transactions. This server copies the state of a leader and does not help to elect one before. */
    record DataLost() implements ZabReplicaNote {
        @Override
        public Kind kind() {
            return Kind.DATA_LOST;
        }
    }

    /**
     * This server has read its disk.
     *
     * @param znodes the number of znodes in the snapshot
     * @param lastZxid the last logged transaction; -1 without data
     */
    record Loaded(long snapshotZxid, int znodes, long lastZxid) implements ZabReplicaNote {
        @Override
        public Kind kind() {
            return Kind.LOADED;
        }
    }
}
