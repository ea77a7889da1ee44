package synod.service.zookeeper;

/**
 * The guarantee of a read. With each mode, a session never reads an older state than before, and it sees its own
 * writes.
 */
public enum ReadMode {
    /** This server answers from its state at once, as ZooKeeper does. The state can be behind other servers. */
    LOCAL,
    /**
     * Linearizable. A server asks the leader for the end of the log, and the leader answers while its lease is valid.
     */
    LEASE,
    /** Linearizable without relying on clocks: a quorum confirms each batch of reads. */
    QUORUM
}
