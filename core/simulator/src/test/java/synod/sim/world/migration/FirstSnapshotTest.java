package synod.sim.world.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.FeatureLevel;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.Record;
import synod.replica.NodeStorage;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.files.NextProtocol;
import synod.replica.migration.files.ProtocolFiles;
import synod.replica.paxos.JournalEntries;
import synod.replica.snapshot.NewState;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.replica.zab.ZabData;
import synod.replica.zab.ZabMemory;
import synod.replica.zab.ZabReplicaSettings;
import synod.replica.zab.ZabStart;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;
import synod.sim.disk.Chance;
import synod.sim.disk.SimDisk;
import synod.zab.ZabMembers;
import synod.zab.ZabSettings;
import synod.zab.Zxid;

/** A new folder begins with a snapshot and an almost empty journal. Its server must notice if it lacks this snapshot. */
final class FirstSnapshotTest {

    private static final NodeId SELF = NodeId.of(1);
    private static final Membership MEMBERS = Membership.ofVoters(1, 2, 3);
    private static final long ZXID = Zxid.of(3, 7);

    private final SimDisk disk = new SimDisk(Chance.of(new SplittableRandom(1)));

    private static ZooKeeperState state() {
        return new ZooKeeperState(new Tree(), new Sessions(Sessions.ZOOKEEPER_SECRET), 0, 0).copyForSwitch(ZXID);
    }

    private ZabData readZab() {
        ZabReplicaSettings settings = new ZabReplicaSettings(
                SELF,
                MEMBERS,
                0,
                ZabSettings.tiny(),
                SnapshotSettings.TINY,
                ZooKeeperSettings.tiny(),
                1 << 20,
                ZabMemory.TINY);
        ZabStart start = new ZabStart(settings, null);
        NodeStorage storage = NodeStorage.open(disk, disk, JournalSettings.tiny(), start);
        Journal journal = storage.journal();
        try (journal) {
            return start.data(storage.opened());
        }
    }

    @Test
    void serverWithZabHasLostItsDataWithoutIt() {
        new ZabData(state(), List.of(), 3, 3).write(disk, disk, JournalSettings.tiny());
        assertThat(readZab().lastZxid()).isEqualTo(ZXID);

        disk.list().stream().filter(name -> name.startsWith("snapshot-")).forEach(disk::remove);

        assertThatThrownBy(this::readZab).hasMessageContaining("lost data");
    }

    /** With this record, the core promises nothing for the slot until it has the snapshot. */
    @Test
    void journalAfterASwitchToPaxosStatesThatItsSlotIsChosen() {
        NodeNumbers diskIds =
                NodeNumbers.NONE.with(SELF, 11).with(NodeId.of(2), 12).with(NodeId.of(3), 13);
        ProtocolSwitch change =
                new ProtocolSwitch(ZXID, ServerProtocol.PAXOS, new ZabMembers(0, MEMBERS), diskIds, FeatureLevel.FIRST);
        NextProtocol.write(
                SELF, new ProtocolEnd(change, null, true), new ProtocolFiles(disk, disk), JournalSettings.tiny());

        List<JournalRecord> records = new ArrayList<>();
        Journal.open(disk, JournalSettings.tiny(), (position, entry) -> records.add(entry))
                .journal()
                .close();

        assertThat(records).contains(JournalEntries.of(new Record.ChosenUpTo(NewState.SLOT, NewState.SLOT)));
    }
}
