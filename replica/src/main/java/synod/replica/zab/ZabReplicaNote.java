package synod.replica.zab;

import synod.kernel.Note;

/** Facts about the connections and the disk of a server that uses ZAB. */
public sealed interface ZabReplicaNote extends Note {
    /** One constant for each record, so that a switch without a default covers every note. */
    enum Kind {
        MALFORMED,
        DATA_LOST,
        LOADED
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
