package synod.replica;

import java.util.Objects;
import synod.kernel.Membership;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;
import synod.kernel.NodeId;
import synod.multipaxos.PaxosSettings;
import synod.replica.log.LogSettings;
import synod.replica.log.UpgradeSettings;
import synod.replica.members.ListedServers;
import synod.replica.members.MemberSettings;
import synod.replica.members.list.ServerList;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.service.flow.load.FlowSettings;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.zab.ZabMembers;

/**
 * The settings of one server's replica.
 *
 * @param self this server
 * @param membership the ensemble as its configuration file lists it; the same on all servers
 * @param leaderlessNanos after this time without a leader, a server takes no new clients
 * @param paxos the settings of the protocol that orders the log
 * @param log the settings of the way into the log
 * @param upgrade the settings of feature levels
 * @param snapshots the settings of snapshots
 * @param members the settings of member changes
 * @param zookeeper the settings of the ZooKeeper service
 * @param flow the settings for the admission of requests
 */
public record ReplicaSettings(
        NodeId self,
        Membership membership,
        long leaderlessNanos,
        PaxosSettings paxos,
        LogSettings log,
        UpgradeSettings upgrade,
        SnapshotSettings snapshots,
        MemberSettings members,
        ZooKeeperSettings zookeeper,
        FlowSettings flow) {
    private static final long MILLISECOND = 1_000_000L;
    private static final long MIN_LOG_BYTES = 4L << 20;

    /** @throws IllegalArgumentException if a value is out of range or two contradict each other */
    public ReplicaSettings {
        Objects.requireNonNull(self);
        if (!membership.contains(self)) {
            throw new IllegalArgumentException("server " + self.value() + " is not in the configuration");
        }
        LogSettings.positive("leaderlessNanos", leaderlessNanos);
    }

    /**
     * Returns the usual interval of an idle leader's heartbeats: a third of the election timeout. A follower counts the silence from
     * the last heartbeat, so a long interval would shorten the pause that it tolerates. A fifteenth of that pause is the limit.
     * The result has the unit of the arguments.
     */
    public static long usualIdleHeartbeat(long heartbeat, long electionTimeout, long silence) {
        return Math.max(heartbeat, Math.min(electionTimeout / 3, silence / 15));
    }

    /** Returns the settings of a server without other configuration; {@code tickMillis} is ZooKeeper's tickTime. */
    public static ReplicaSettings defaults(NodeId self, Membership membership, int tickMillis) {
        return new ReplicaSettings(
                self,
                membership,
                3_000 * MILLISECOND,
                PaxosSettings.defaults(),
                LogSettings.DEFAULTS,
                UpgradeSettings.DEFAULTS,
                SnapshotSettings.DEFAULTS,
                MemberSettings.DEFAULTS,
                ZooKeeperSettings.defaults(tickMillis),
                FlowSettings.DEFAULTS);
    }

    /** Returns limits so small that tests reach them. */
    public static ReplicaSettings tiny(NodeId self, Membership membership) {
        return new ReplicaSettings(
                self,
                membership,
                1_200 * MILLISECOND,
                PaxosSettings.tiny(),
                LogSettings.TINY,
                UpgradeSettings.DEFAULTS,
                SnapshotSettings.TINY,
                MemberSettings.TINY,
                ZooKeeperSettings.tiny(),
                FlowSettings.TINY);
    }

    /** Returns the same settings with another ZooKeeper service. */
    public ReplicaSettings withZooKeeper(ZooKeeperSettings other) {
        return with(members, upgrade, other, flow);
    }

    /** Returns the same settings with others for member changes. */
    public ReplicaSettings withMembers(MemberSettings other) {
        return with(other, upgrade, zookeeper, flow);
    }

    /** Returns the same settings with other feature levels, such as those of another release. */
    public ReplicaSettings withUpgrade(UpgradeSettings other) {
        return with(members, other, zookeeper, flow);
    }

    /** Returns the same settings with another admission of requests. */
    public ReplicaSettings withFlow(FlowSettings other) {
        return with(members, upgrade, zookeeper, other);
    }

    /** Returns the same settings with a log that is full after a few commands, so that tests see them wait. */
    public ReplicaSettings withTinyLog() {
        PaxosSettings small = paxos.withSizes(paxos.windowBytes(), paxos.retainedBytes(), 6_144);
        return new ReplicaSettings(
                self, membership, leaderlessNanos, small, log, upgrade, snapshots, members, zookeeper, flow);
    }

    /** Returns the same settings with sizes of the log and of snapshots that fit their shares of this memory. */
    public ReplicaSettings withLogMemory(MemoryBudget memory) {
        long logBytes = Math.max(memory.bytes(MemoryShare.LOG), MIN_LOG_BYTES);
        int waitingBytes = (int) Math.min(logBytes / 8 * 3, 1 << 30);
        return new ReplicaSettings(
                self,
                membership,
                leaderlessNanos,
                paxos.withMemory(logBytes - waitingBytes),
                log.withWaitingBytes(waitingBytes),
                upgrade,
                snapshots.withMemory(memory.bytes(MemoryShare.SNAPSHOTS)),
                members,
                zookeeper,
                flow);
    }

    /** Returns the same settings with other first members. */
    public ReplicaSettings withMembership(Membership other) {
        return new ReplicaSettings(
                self, other, leaderlessNanos, paxos, log, upgrade, snapshots, members, zookeeper, flow);
    }

    /** Returns the settings after a switch from ZAB. If that has changed the members, the file may be out of date. */
    public ReplicaSettings after(ProtocolSwitch change) {
        ZabMembers first = change.members();
        if (first.version() > 0 && first.membership().contains(self)) {
            return withMembership(first.membership());
        }
        // The file may list this server as 0.0.0.0, which clients must not find in /zookeeper/config.
        ListedServers inSwitch = new ListedServers();
        inSwitch.put(self, ServerList.of(first.membership()));
        ServerList listed = ServerList.of(membership);
        ServerList named = inSwitch.named(listed);
        return named.equals(listed)
                ? this
                : withMembership(new Membership(
                        membership.voters(), membership.observers(), membership.quorums(), named.addresses()));
    }

    private ReplicaSettings with(
            MemberSettings newMembers,
            UpgradeSettings newUpgrade,
            ZooKeeperSettings newZookeeper,
            FlowSettings newFlow) {
        return new ReplicaSettings(
                self,
                membership,
                leaderlessNanos,
                paxos,
                log,
                newUpgrade,
                snapshots,
                newMembers,
                newZookeeper,
                newFlow);
    }

    /** Returns how long a leader may not hear this server before this server takes no new clients and renews the link. On a long link,
     * a new leader hears nothing for a round trip, and a new link would end its leadership.
     */
    public long unheardNanos() {
        return Math.min(leaderlessNanos, 3 * zookeeper.tickNanos() / 2);
    }
}
