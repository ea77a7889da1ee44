package synod.replica.identity;

import java.util.List;
import synod.journal.Disk;
import synod.journal.Journal;
import synod.journal.JournalSettings;
import synod.kernel.ByteWriter;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.Lineage;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.Record;
import synod.multipaxos.ReplicaIdentity;
import synod.multipaxos.VoterList;
import synod.paxos.Ballot;
import synod.replica.StoppedServer;
import synod.replica.identity.data.Previewed;
import synod.replica.log.LogApplier;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.JournalEntries;
import synod.replica.paxos.PaxosReplica;
import synod.replica.snapshot.NewState;
import synod.replica.snapshot.SnapshotHeader;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.peer.ValueCodec;
import synod.snapshot.SnapshotStore;

/**
 * The first files of a timeline that a forced recovery starts. The survivor is the only voter of a new log, and all other members are its
 * observers, so empty servers copy the data as any new member does. The server lines already have the final roles. Until the voters agree
 * with them, no server has clients. {@code docs/internals/decisions/0082-a-recovery-starts-a-timeline.md} has the reasons.
 */
public final class NewTimeline {
    private final ClusterId cluster;
    private final LogApplier state;
    private final ChosenMembership first;
    private final ReplicaIdentity identity;
    private final Previewed previewed;

    /** @throws synod.replica.log.UnusableStateException if the survivor has lost a chosen value */
    NewTimeline(NodeId self, StoppedServer survivor, StartStep.Recover recovery, long diskId) {
        ServerList members = recovery.members();
        List<NodeId> others = List.copyOf(MemberLines.othersIn(members, self).keySet());
        Membership alone =
                new Membership(List.of(new Member(self, 0)), others, new MajorityQuorums(1), members.addresses());
        NodeNumbers disks = NodeNumbers.NONE.with(self, diskId);
        this.previewed = recovery.previewed();
        this.cluster = survivor.cluster().afterRecovery(survivor.ensembleId());
        this.state = survivor.recoverWithoutSessions(recovery.keptSlot(), recovery.awaitsMirrors(), diskId);
        state.changeMembership(state.appliedSlot() + 1, alone);
        this.first =
                new ChosenMembership(state.appliedSlot(), new Ballot(1, self.value()), alone, disks, NodeNumbers.NONE);
        this.identity = new ReplicaIdentity(diskId, List.of(), disks, alone.quorums(), first, NodeNumbers.NONE, true);
    }

    ClusterId cluster() {
        return cluster;
    }

    /** Returns the content of {@link Previewed#FILE}. */
    public String previewedText() {
        return previewed.text();
    }

    /** Writes the files durably to empty disks. */
    public void write(Disk journalDisk, Disk snapshots, JournalSettings settings) {
        ByteWriter logState = new ByteWriter(256);
        ValueCodec.encodeChosen(first, logState);
        NewState.write(
                state,
                new SnapshotHeader(first.membership(), logState.toBytes(), identity.ensembleId(), cluster),
                SnapshotStore.open(snapshots));
        writeJournal(
                journalDisk,
                settings.withIdentity(identity.diskId()),
                new Record.Identified(identity),
                new Record.ChosenUpTo(first.slot(), first.slot()),
                // The survivor elects itself at once. Without a lineage, a restored copy would repeat that ballot.
                new Record.Adopted(Lineage.EMPTY, List.of()));
    }

    /** Returns true if data may continue under another number, because its server has all of it and was the only voter. */
    public static boolean mayRenumber(StoppedServer data, NodeId writer) {
        VoterList voters = data.voters();
        return voters != null && voters.voters().equals(List.of(writer)) && data.isVoting();
    }

    /** Writes the journal of a seeded server that is a cluster of its own. Without it, the server would wait for all voters in its lines. */
    public static void formAlone(NodeId self, Disk journalDisk, JournalSettings settings, long diskId) {
        NodeNumbers disks = NodeNumbers.NONE.with(self, diskId);
        writeJournal(
                journalDisk,
                settings.withIdentity(diskId),
                new Record.Identified(
                        new ReplicaIdentity(diskId, List.of(), disks, new MajorityQuorums(1), NodeNumbers.NONE, true)));
    }

    private static void writeJournal(Disk disk, JournalSettings settings, Record... records) {
        try (Journal journal =
                Journal.open(disk, settings, (position, entry) -> {}).journal()) {
            for (Record entry : records) {
                journal.append(JournalEntries.of(entry));
            }
            journal.fsync();
        }
    }

    /** Returns true until a quorum of the members has the data and its votes. */
    static boolean awaitsVoters(PaxosReplica node) {
        Membership members = node.membership();
        return members.voters().size() == 1
                && node.log().cluster().isRecovered()
                && !ServerList.of(members)
                        .voters()
                        .equals(List.of(members.voters().get(0).id()));
    }

    /** Proposes the final roles. The log refuses them until a quorum has caught up. */
    static void promoteVoters(PaxosReplica node) {
        ServerList stored = ServerList.of(node.membership());
        ServerList file =
                node.members().listedBy(node.membership().voters().get(0).id());
        // After this change, addresses that were edited during the wait would count as outdated.
        boolean hasMoved =
                file != null && node.members().isFileNew() && file.voters().equals(stored.voters());
        node.changeMembershipWithQuorum((file != null && hasMoved ? file : stored).membership());
    }
}
