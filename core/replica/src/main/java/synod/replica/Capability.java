package synod.replica;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import synod.replica.wire.quorum.ServerProtocol;

/** Something that a server can do with only one of the protocols. ZAB is a bridge for migrations, and gets no further service. */
public enum Capability {
    /**
     * The server has Synod's additions to ZooKeeper: locks, the outcomes of transactions, tokens, mirrors, the history of znodes, flow
     * control, backups and linearizable reads.
     */
    SERVICES,

    /** The log has the members and their feature level, so requests of operators can change both. */
    STORED_MEMBERS,

    /** Each server is linked to all others, and knows their progress and the state of their disks. */
    PEER_REPORTS,

    /** The server can form an ensemble with servers of Apache ZooKeeper, and take over their files. Only ZAB has this. */
    ZOOKEEPER_PEERS;

    private static final Set<Capability> OF_ZAB = Collections.unmodifiableSet(EnumSet.of(ZOOKEEPER_PEERS));
    private static final Set<Capability> OF_PAXOS =
            Collections.unmodifiableSet(EnumSet.complementOf(EnumSet.of(ZOOKEEPER_PEERS)));

    /** Returns the capabilities of a node with this protocol. */
    public static Set<Capability> of(ServerProtocol protocol) {
        return switch (protocol) {
            case PAXOS -> OF_PAXOS;
            case ZAB -> OF_ZAB;
        };
    }

    /** Returns the exception for a caller that has not asked {@link Node#supports}. */
    UnsupportedOperationException missing() {
        return new UnsupportedOperationException("this node does not have the capability " + name());
    }
}
