package synod.sim.world;

import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.Membership;
import synod.kernel.Note;
import synod.replica.Node;
import synod.replica.ReplicaSettings;
import synod.replica.Services;
import synod.replica.log.Durability;
import synod.replica.log.ReplyBacklog;
import synod.replica.migration.ProtocolEnd;
import synod.replica.paxos.PaxosReplica;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;
import synod.sim.host.HostLimits;
import synod.sim.host.ServerProtocols;
import synod.sim.host.SimServer;

/**
 * One thing that happens in a {@link World} besides its faults: the clients of a feature or an operator, with the checks of their
 * results. A check throws {@link ViolationException}. A workload must not assume that it is the only one in its world.
 */
public interface Workload {

    /** The world has its nodes and clients, but none of them has started. */
    default void onCreated(World world) {}

    /** Returns the part of this workload that runs in a mirror of its world, or null. */
    default @Nullable Workload atMirror() {
        return null;
    }

    /** Returns the length of the longest value that this workload writes. Some limits may be exceeded by one write. */
    default int longestValueBytes() {
        return 0;
    }

    /** Returns true if the members of the ensemble change. */
    default boolean changesMembers() {
        return false;
    }

    /** Returns true if the ensemble begins with ZAB. It then has local reads. */
    default boolean migrates() {
        return false;
    }

    /** Returns true if the first members have server lines. */
    default boolean listsServers() {
        return migrates();
    }

    /** Returns the slot of the snapshot with which this workload seeds all nodes, or 0. */
    default long seededSlot() {
        return 0;
    }

    /** Returns true if this workload starts a node for the first time, in {@link #onStarted(World)}. */
    default boolean startsLater(SimServer node) {
        return false;
    }

    /** Returns the faults of the world. */
    default FaultPlan faults(FaultPlan drawn) {
        return drawn;
    }

    /** Returns the protocols of a node that starts with these settings. */
    default ServerProtocols protocols(ReplicaSettings settings, ServerProtocols usual) {
        return usual;
    }

    /** Returns the settings with which a node starts now. */
    default ReplicaSettings settings(SimServer node, ReplicaSettings settings) {
        return settings;
    }

    /** Returns the settings of the journal of a node that starts now. */
    default JournalSettings journal(SimServer node, JournalSettings usual) {
        return usual;
    }

    /** Returns the limits of the client port and the disk of a node that starts now. */
    default HostLimits limits(SimServer node, HostLimits usual) {
        return usual;
    }

    /** Returns the services of a node that starts with these settings. */
    default Services services(ReplicaSettings settings, Services services) {
        return services;
    }

    /**
     * A node's release refuses to work with the feature level of the ensemble. The node has stopped and will start again.
     *
     * @return true if this workload has installed an older release there
     */
    default boolean expectsRefusal(SimServer node) {
        return false;
    }

    /** Returns the port for mirrors of a node that starts now, or null. */
    default @Nullable MirrorPort mirrors(SimServer node) {
        return null;
    }

    /** Returns the unread replies of a node that starts now. */
    default ReplyBacklog backlog(SimServer node) {
        return ReplyBacklog.NONE;
    }

    /** Returns true if the ensemble must know this owner of ephemerals. */
    default boolean needsSession(PaxosReplica replica, long owner) {
        return true;
    }

    /** A node whose disk has no faults cannot load some of its snapshots. */
    default void onDamagedSnapshots(SimServer node, String findings) {}

    /** A node has loaded its data. Its journal ends at this position. */
    default void onStarted(SimServer node, long position) {}

    /** A node with Multi-Paxos has given the next record to its journal. */
    default void onPersist(SimServer node) {}

    /** The journal of a node with Multi-Paxos is durable up to a position. */
    default void onForced(SimServer node, long position) {}

    /** Returns the value of {@code synod.durability} for one start of a node. */
    default Durability.Mode durability(SimServer node, Durability.Mode usual) {
        return usual;
    }

    /** A node with Multi-Paxos has loaded its state, and has applied no command to it. */
    default void onLoaded(SimServer node, ZooKeeperState state) {}

    /** A node makes its history of znodes durable. */
    default void syncHistory(SimServer node) {}

    /** The disks show that other members are chosen in the log of a node. No client has got a reply after that slot yet. */
    default void onMembersChosen(SimServer node, Membership members) {}

    /** A node with Multi-Paxos has ended a batch of inputs. */
    default void onTurn(SimServer node, PaxosReplica replica) {}

    /** A node with either protocol has ended a batch of inputs. */
    default void onState(SimServer node, Node running) {}

    /** A node with either protocol is about to give a record to its journal. */
    default void onRecord(SimServer node, JournalRecord entry) {}

    /** After a rollback, a node has given up this disk. It will start with an empty one. */
    default void onQuarantined(SimServer node, SimDisk disk) {}

    /** After a rollback, a node has stopped because its peers know a later disk of it. It will start again. */
    default void onOutdated(SimServer node) {}

    /** A node has reported an event to its operator. */
    default void onNote(SimServer node, Note note) {}

    /** A node tells a peer that its journal has the switch to ZAB. */
    default void onSwitchStored(SimServer node) {}

    /** A node leaves its protocol. */
    default void onLeft(SimServer node, ProtocolEnd end) {}

    /** The process of a node has ended. */
    default void onEnded(SimServer node, CrashStyle style) {}

    /** The nodes have started for the first time, and no client has. The workload may run the world. */
    default void onStarted(World world) {}

    /** The ensemble has formed, and only its first clients have begun. The workload may run the world. */
    default void beforeFaults(World world) {}

    /** The ensemble has formed, and faults begin. */
    default void onFormed(World world) {}

    /** No more faults happen, and the network is whole. The workload stops everything that can keep others from finishing. */
    default void onFaultsEnded(World world) {}

    /** Runs the world until this workload has finished. It must leave an ensemble that takes writes, with its first members. */
    default void onHealed(World world) {}

    /** The run ends without {@link #onFinished}, because its faults have left no quorum. */
    default void onQuorumLost(World world) {}

    /** The run is over. */
    default void onFinished(World world) {}

    /** Returns true if a limit that this workload has set may delay the requests of a client now. */
    default boolean delays(SimClient client) {
        return false;
    }
}
