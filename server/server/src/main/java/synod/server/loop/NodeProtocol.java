package synod.server.loop;

import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.kernel.Health;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.identity.ServerIdentity;
import synod.replica.members.MemberSettings;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.disk.JournalThread;
import synod.server.disk.SnapshotThread;
import synod.server.peers.ServerLinks;
import synod.service.zookeeper.commands.ZooKeeperState;

/** The parts of a node that depend on the protocol between the servers. */
interface NodeProtocol {
    /** Returns the event loop's side of the node. */
    NodeLoop<?> loop();

    /** Returns the name of the protocol. */
    ServerProtocol kind();

    /** Returns the settings, with the members that the protocol began with. */
    NodeSettings settings();

    /** Sets the host of mirrors, if the protocol has them. Call it before {@link #install}. */
    default void connect(MirrorInputs.Host mirrors) {}

    /** Returns the connections to other servers; null if this server is the whole ensemble. */
    @Nullable
    ServerLinks links();

    /** Tells that the next {@link #open} finds files that a switch has just written for a disk that it names. */
    default void expectNewFiles() {}

    /** Returns true if a switch has brought this server to Multi-Paxos. */
    default boolean knowsSwitch() {
        return false;
    }

    /**
     * Opens the files and reads the data. Not for the event loop.
     *
     * @param lines the server lines of the configuration
     * @param whenLoaded sees the state before the journal is replayed, if the protocol keeps a history
     */
    ReplicaFiles open(MemberSettings lines, JournalSettings journal, Consumer<ZooKeeperState> whenLoaded);

    /** Creates the node from the data that {@link #open} has read. For the event loop only. */
    void install(ReplicaFiles files, JournalThread journal, SnapshotThread snapshots);

    /**
     * Begins to accept and to open connections to other servers. Not for the event loop.
     *
     * @throws IOException if the port is in use
     */
    void startLinks() throws IOException;

    /** Closes the connections to other servers for good. Not for the event loop. */
    void stopLinks();

    /**
     * Sets the addresses of the other members. For the event loop only. Has no effect if the protocol finds its members itself.
     */
    default void setMembers(SortedMap<NodeId, HostPort> others) {}

    /**
     * Returns the progress of the connected servers, for a server that wants to stop. For the event loop only.
     *
     * @param health what the log knows of them; nothing with ZAB
     */
    default List<Health.Peer> askProgress(Health health) {
        return health.peers();
    }

    /** Returns null for a standalone server, and with ZAB. For the event loop only. */
    default @Nullable ServerIdentity identity() {
        return null;
    }

    /** Returns the connected servers. For the event loop only. */
    List<NodeId> linked();

    /** Returns the servers without a connection. For the event loop only. */
    List<NodeId> missing();
}
