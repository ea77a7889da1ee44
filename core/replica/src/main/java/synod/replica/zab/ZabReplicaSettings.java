package synod.replica.zab;

import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.migration.SwitchPort;
import synod.replica.migration.WayBack;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.zab.ZabSettings;

/**
 * The settings of one server that uses ZAB.
 *
 * @param self this server
 * @param membership the ensemble as its configuration file lists it; the same on all servers
 * @param membersVersion the version in the name of the dynamic configuration file; 0 without one
 * @param zab the settings of the protocol
 * @param snapshots the settings of snapshots
 * @param zookeeper the settings of the ZooKeeper service. Its secret is {@link synod.service.zookeeper.session.Sessions#ZOOKEEPER_SECRET}
 * @param maxBytes the maximum length of a transaction, and of the data of a znode in a snapshot
 * @param memory the limits of queues and buffers
 */
public record ZabReplicaSettings(
        NodeId self,
        Membership membership,
        long membersVersion,
        ZabSettings zab,
        SnapshotSettings snapshots,
        ZooKeeperSettings zookeeper,
        int maxBytes,
        ZabMemory memory) {
    /** @throws IllegalArgumentException if this server is no member */
    public ZabReplicaSettings {
        if (!membership.contains(self)) {
            throw new IllegalArgumentException("server " + self.value() + " is not in the configuration");
        }
    }

    /** Returns the way back to these settings, after a switch to Multi-Paxos. */
    public WayBack wayBack(ProtocolSwitch since, SwitchPort port) {
        return new WayBack(since, zab.isReconfigurable() ? null : membership, port);
    }
}
