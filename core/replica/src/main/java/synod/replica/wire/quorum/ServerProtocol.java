package synod.replica.wire.quorum;

/** Values of {@code synod.protocol}. */
public enum ServerProtocol {
    /** Synod's own protocol, Multi-Paxos. */
    PAXOS,
    /** ZAB, the protocol of Apache ZooKeeper. Servers of both products can be in one ensemble. */
    ZAB
}
