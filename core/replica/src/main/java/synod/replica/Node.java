package synod.replica;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.LevelRange;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.log.ClientSide;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.migration.Switcher;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.quorum.ElectionMessage;
import synod.service.mirror.tasks.MirrorTasks;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;

/**
 * One server without its threads, sockets and files, as the event loop sees it. The messages of other servers are inputs of
 * the implementations. A batch of inputs begins with {@link #advance} and ends with {@link #endOfBatch}. Single-threaded.
 *
 * <p>A method that needs a {@link Capability} throws {@link UnsupportedOperationException} on a node without it.
 */
public interface Node {
    /** Returns what this node can do beyond the ZooKeeper service. The result never changes. */
    Set<Capability> capabilities();

    /** Returns true if this node has the capability. */
    default boolean supports(Capability capability) {
        return capabilities().contains(capability);
    }

    /** Returns the ZooKeeper service, which takes the inputs of the client port. */
    ZooKeeperFront front();

    /**
     * Begins a batch of inputs.
     *
     * @param newNow monotonic nanoseconds; never less than before
     * @param newWallMillis milliseconds since 1970 on this server's clock; may jump
     */
    void advance(long newNow, long newWallMillis);

    /**
     * Time has passed. Due at {@link #deadline}, harmless at any other time.
     *
     * @param coin 64 random bits, drawn for this tick alone
     */
    void onTick(long coin);

    /**
     * Lets periodic work that is nearly due share this batch of inputs, which saves a wake-up of its own.
     *
     * @return true if {@link #onTick} has become due
     */
    default boolean advanceTimers() {
        return false;
    }

    /** All records that were persisted up to this position of the journal are durable. */
    void onDurable(long position);

    /**
     * Asks for a snapshot of the present state, or of a later one. {@link
     * synod.replica.snapshot.SnapshotNote.SnapshotSaved} reports it.
     */
    void onSnapshotWanted();

    /**
     * Runs an action when a quorum has confirmed that the state has every write that was acknowledged before now. Without a quorum it
     * waits, so the caller must limit its calls. Needs {@link Capability#SERVICES}.
     */
    default void sync(Runnable then) {
        throw Capability.SERVICES.missing();
    }

    /** The kernel has the records of the journal up to this position. A host without early votes need not report it. */
    default void onWritten(long position) {}

    /** The next record of the journal waits for space. The host repeats this until there is some. */
    void onJournalFull();

    /** The disk has taken a block of the snapshot that is being written. */
    void onSnapshotBlockWritten();

    /** The snapshot of this slot is durable. */
    void onSnapshotSaved(long slot);

    /** The snapshot that was being written was deleted, because the disk is full. Another one is taken later. */
    void onSnapshotAbandoned();

    /**
     * Ends a batch of inputs: requests go to the leader or into the log, and answers leave.
     *
     * @param freshNow monotonic nanoseconds, read after the inputs of this batch had arrived
     */
    void endOfBatch(long freshNow);

    /** Returns the time at which {@link #onTick} is due, on the clock of {@link #advance}; the past if work is left. */
    long deadline();

    /** Prepares a clean stop: gives leadership to another server, if this one leads, and takes no new clients. */
    void handOver();

    /** Returns true if the other servers do not need this one any more. */
    boolean isHandedOver();

    /** Returns the present status. */
    Status status();

    /** Returns {@link Status#serving} without an allocation. */
    boolean isServing();

    /** @param freshNow monotonic nanoseconds, read now, because the process may have been paused since the last batch */
    Freshness freshness(long freshNow);

    /** Returns further figures for the operator. */
    ReplicaStats figures();

    /**
     * Reports that everything of the last batch was written to the sockets, so that this server knows how long its work takes.
     *
     * @param freshNow monotonic nanoseconds, read after the writes
     */
    default void endOfTurn(long freshNow) {
        // Only the admission of requests needs it.
    }

    /** Returns the reports of the servers about their disks. Needs {@link Capability#PEER_REPORTS}. */
    default ServerReports reports() {
        throw Capability.PEER_REPORTS.missing();
    }

    /** Returns the client side of the service with this id. Needs {@link Capability#SERVICES}. */
    default ClientSide clientSide(int service) {
        throw Capability.SERVICES.missing();
    }

    /** Returns the tasks of mirrors. Needs {@link Capability#SERVICES}, and a host with a port for them. */
    default MirrorTasks mirrors() {
        throw Capability.SERVICES.missing();
    }

    /** Returns the feature level of the applied state; 0 if there is none yet. */
    int featureLevel();

    /** Returns the random number of this server's ensemble; 0 before it is formed, or if it has none. */
    long ensembleId();

    /** Returns the cluster of this server. With ZAB, it is unknown unless this server has switched at feature level 5 or later. */
    ClusterId cluster();

    /** Returns the position up to which everything is applied. */
    long appliedSlot();

    /** Returns the znodes, for checks. They must not be changed. */
    default Tree tree() {
        return front().state().tree();
    }

    /** Returns the sessions, for checks. They must not be changed. */
    default Sessions sessions() {
        return front().state().sessions();
    }

    /** Returns the newest members that this server knows. */
    Membership membership();

    /** Returns the changes of the members that this server was asked for. Needs {@link Capability#STORED_MEMBERS}. */
    default MemberChanges members() {
        throw Capability.STORED_MEMBERS.missing();
    }

    /** Returns the feature levels that the linked peers support; none without {@link Capability#STORED_MEMBERS}. */
    default SortedMap<NodeId, LevelRange> linkedLevels() {
        return Collections.emptySortedMap();
    }

    /** Asks the leader to raise the feature level. Has no effect without {@link Capability#STORED_MEMBERS}. */
    default void finishUpgrade() {}

    /** Returns the switch to the other protocol. */
    Switcher switcher();

    /** A message has arrived at the election port. */
    void onElectionMessage(NodeId from, ElectionMessage message);

    /** Returns the addresses of a member; null for another server. */
    default @Nullable ServerLine lineOf(NodeId server) {
        return ServerList.of(membership()).find(server);
    }

    /** Returns the members and listed servers whose history contradicts that of this server, in ascending order. */
    default List<NodeId> divergedPeers() {
        return List.of();
    }
}
