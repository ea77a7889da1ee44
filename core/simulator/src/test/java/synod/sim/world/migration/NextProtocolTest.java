package synod.sim.world.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.journal.JournalExtent;
import synod.journal.JournalSettings;
import synod.kernel.FeatureLevel;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.NodeNumbers;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.files.NextProtocol;
import synod.replica.migration.files.ProtocolFiles;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.sim.disk.Chance;
import synod.sim.disk.SimDisk;
import synod.zab.ZabMembers;
import synod.zab.Zxid;

/** A server takes a folder without a journal for a loss of its data, so no switch may leave one. */
final class NextProtocolTest {
    private static final NodeId SELF = NodeId.of(1);

    private final SimDisk disk = new SimDisk(Chance.of(new SplittableRandom(1)));

    @Test
    void startWithoutAnInterruptedSwitchWaitsForOneFsync() {
        List<String> calls = new ArrayList<>();
        disk.probe(calls::add);

        new ProtocolFiles(disk, disk).recover();

        assertThat(calls).filteredOn(call -> call.contains("sync")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"PAXOS, false", "PAXOS, true", "ZAB, false", "ZAB, true"})
    void switchWithoutTheStateLeavesAJournal(ServerProtocol to, boolean isNamed) {
        ZabMembers members = new ZabMembers(0, Membership.ofVoters(1));
        ProtocolSwitch change =
                new ProtocolSwitch(Zxid.of(3, 7), to, members, NodeNumbers.NONE.with(SELF, 11), FeatureLevel.FIRST);

        NextProtocol.write(
                SELF, new ProtocolEnd(change, null, isNamed), new ProtocolFiles(disk, disk), JournalSettings.tiny());

        JournalExtent extent = JournalExtent.read(disk);
        assertThat(extent).isNotNull();
        assertThat(disk.list())
                .contains(JournalExtent.segmentAt(Objects.requireNonNull(extent).newest()));
    }
}
