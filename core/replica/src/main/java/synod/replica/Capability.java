package synod.replica;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import synod.replica.wire.quorum.ServerProtocol;

/** Something that a server can do with only one of the protocols. ZAB is a bridge for migrations, and gets no further service. */
public enum Capability {
    /** The log carries other services than ZooKeeper's, such as locks and the outcomes of transactions. */
    SERVICES,

    /** The ensemble can be a mirror, or the source of mirrors and of the change stream. */
    MIRRORS,

    /** The journal can be replayed, to find earlier changes of znodes. */
    HISTORY,

    /** Requests wait or are refused at a limit of the operator, and during an overload. */
    FLOW_CONTROL,

    /** A snapshot can be downloaded as a backup. */
    SNAPSHOT_DOWNLOAD,

    /** The server takes requests of operators to change the members. */
    MEMBER_REQUESTS,

    /** The log has the members, so they do not depend on the configuration files. */
    STORED_MEMBERS,

    /** The servers tell each other about their disks. */
    DISK_REPORTS,

    /** Each server is linked to all others, and knows their progress. */
    PEER_PROGRESS,

    /** The feature level can rise. */
    UPGRADES,

    /** Reads can wait for all writes that were complete before them. */
    LINEARIZABLE_READS,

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
