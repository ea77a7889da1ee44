package synod.replica.paxos;

import synod.kernel.NodeId;
import synod.replica.ServerReports;
import synod.replica.ZooKeeperFront;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.ReadBarriers;
import synod.replica.members.MemberChanges;
import synod.replica.snapshot.SnapshotFetch;
import synod.replica.snapshot.SnapshotSchedule;

/** The parts of one server, as {@link ReplicaStart} has connected them. */
record ReplicaParts(
        NodeId self,
        Ports ports,
        PaxosLog log,
        LogApplier applier,
        OutgoingBatches outgoing,
        BatchRouter batches,
        ReadBarriers barriers,
        LeaderContact contact,
        Proposer proposer,
        ZooKeeperFront front,
        ClientSides sides,
        ServingMonitor serving,
        SnapshotSchedule snapshots,
        SnapshotFetch fetch,
        MemberChanges members,
        ServerReports reports,
        Divergence divergence,
        SessionHandover sessions) {}
