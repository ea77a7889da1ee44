package synod.replica;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.LevelRange;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.members.ServerLine;
import synod.members.ServerList;
import synod.replica.members.MemberChanges;
import synod.replica.migration.Switcher;
import synod.replica.wire.quorum.ElectionMessage;
import synod.service.flow.Admission;
import synod.service.zookeeper.ClientMeter;
import synod.service.zookeeper.SaslStep;
import synod.service.zookeeper.WriteLimit;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Identity;

/**
 * One server without its threads, sockets and files, as the event loop sees it. The messages of other servers are inputs of
 * the implementations. A batch of inputs begins with {@link #advance} and ends with {@link #endOfBatch}. Single-threaded.
 */
public interface Node {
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

    /** All records that were persisted up to this position of the journal are durable. */
    void onDurable(long position);

    /**
     * A client has connected.
     *
     * @param address a literal without a port
     * @param proved the identities that the client proved before its first request, such as a TLS certificate
     */
    void onClientConnected(long connection, Bytes address, List<Identity> proved);

    /** A client has sent a frame, here without its length. The array is given away. */
    void onClientFrame(long connection, Bytes frame);

    /** A client has sent a frame that waited too long before it came here: an operation is refused in its turn. */
    void onLateClientFrame(long connection, Bytes frame);

    /** A login token of a client was checked, as {@link synod.replica.log.ClientPort#logIn} asked. */
    void onSaslStep(long connection, SaslStep step);

    /** Refuses some writes of this server's clients from now on, or none. The disk or the audit log may have no room. */
    void limitWrites(WriteLimit limit);

    /** A connection takes bytes again, see {@link synod.replica.log.ReplyBacklog#isWritable}. */
    void onClientWritable(long connection);

    /** The connection of a client is gone. */
    void onClientGone(long connection);

    /**
     * Asks for a snapshot of the present state, or of a later one. {@link
     * synod.replica.snapshot.SnapshotNote.SnapshotSaved} reports it.
     */
    void onSnapshotWanted();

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

    /** Disconnects clients of ZooKeeper until at most this many are left, before a clean stop. */
    void keepClients(int connections);

    /** Registers the receiver of events for metrics. */
    void measureWith(ClientMeter meter);

    /** Returns the present status. */
    Status status();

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

    /** Returns the admission of requests; null if this server passes on every request at once. */
    default @Nullable Admission admission() {
        return null;
    }

    /** Returns the reports of the servers about their disks; null if the protocol has none. */
    default @Nullable ServerReports reports() {
        return null;
    }

    /** Returns the feature level of the applied state; 0 if there is none yet. */
    int featureLevel();

    /** Returns the random number of this server's ensemble; 0 before it is formed, or if it has none. */
    long ensembleId();

    /** Returns the position up to which everything is applied. */
    long appliedSlot();

    /** Returns the znodes, for checks. They must not be changed. */
    Tree tree();

    /** Returns the sessions, for checks. They must not be changed. */
    Sessions sessions();

    /** Returns the newest members that this server knows. */
    Membership membership();

    /** Returns the changes of the members that this server was asked for; null if the protocol cannot change them. */
    default @Nullable MemberChanges members() {
        return null;
    }

    /** Returns the feature levels that the linked peers support. */
    default SortedMap<NodeId, LevelRange> linkedLevels() {
        return Collections.emptySortedMap();
    }

    /** Asks the leader to raise the feature level, if the protocol has feature levels. */
    default void finishUpgrade() {}

    /** Returns the switch to the other protocol. */
    Switcher switcher();

    /** A message has arrived at the election port. */
    void onElectionMessage(NodeId from, ElectionMessage message);

    /** Returns the addresses of a member; null for another server. */
    default @Nullable ServerLine lineOf(NodeId server) {
        return ServerList.of(membership()).find(server);
    }
}
