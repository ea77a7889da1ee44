package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.journal.Disk;
import synod.journal.DiskFile;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.Bytes;
import synod.kernel.HierarchicalQuorums;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.VoterList;
import synod.replica.log.OtherVotersException;
import synod.replica.log.UnusableStateException;
import synod.replica.paxos.Detachment;
import synod.replica.paxos.ReplicaStart;
import synod.replica.snapshot.SnapshotNote;
import synod.snapshot.SnapshotFile;

/** Tests that a server refuses to start if its settings and its disk name different voters. */
class RecordedVotersTest {
    private static final Membership THREE = Membership.ofVoters(1, 2, 3);
    private static final NodeId SELF = NodeId.of(3);

    private final Ensemble ensemble = Ensemble.of(1, 2, 3);
    private final Ensemble.Node node = ensemble.node(3);

    @BeforeEach
    void form() {
        ensemble.runUntilServing();
    }

    private static void open(Disk journal, Disk snapshots, Membership configuration) {
        ReplicaStart loader = new ReplicaStart(ReplicaSettings.tiny(SELF, configuration));
        NodeStorage.open(journal, snapshots, JournalSettings.tiny(), loader);
    }

    /** The disk knows the voters. An edited configuration alone changes nothing. */
    private void assertKeepsVoters() {
        Membership grouped =
                new Membership(THREE.voters(), List.of(), new HierarchicalQuorums(List.of(1, 1, 3), List.of(1, 1, 1)));
        for (Membership other : List.of(Membership.ofVoters(2, 3), Membership.ofVoters(1, 2, 3, 4), grouped)) {
            node.settings = ReplicaSettings.tiny(SELF, other);
            node.start();
            ensemble.runUntilServing();
            assertThat(VoterList.of(node.replica().membership())).isEqualTo(VoterList.of(THREE));
            node.crash();
        }
        assertThatThrownBy(() -> open(node.disk, node.disk, Membership.ofVoters(3)))
                .isInstanceOf(OtherVotersException.class)
                .hasMessageContaining("belongs to the voters 1, 2, 3, but the configuration has no other server");
    }

    @Test
    void aFormedVoterKeepsItsVoters() {
        node.crash();
        assertKeepsVoters();
    }

    @Test
    void theSnapshotRemembersThemWhenTheJournalIsLost() {
        node.replica().onSnapshotWanted();
        ensemble.runUntil("saved", () -> node.notes.stream().anyMatch(SnapshotNote.SnapshotSaved.class::isInstance));
        node.crash();
        node.disk.list().stream().filter(name -> name.startsWith("journal-")).forEach(node.disk::delete);
        assertKeepsVoters();
    }

    /** A wrong list can be corrected until all voters have been started once. */
    @Test
    void nothingIsRecordedBeforeTheEnsembleIsFormed() {
        Ensemble waiting = Ensemble.of(1, 2, 3);
        waiting.lost = message -> true;
        waiting.run(1_000);
        Ensemble.Node voter = waiting.node(3);
        voter.crash();
        assertThatCode(() -> open(voter.disk, voter.disk, Membership.ofVoters(2, 3)))
                .doesNotThrowAnyException();
    }

    @Test
    void aDetachedVoterGoesOnAloneWithEverythingItAccepted() {
        node.isSnapshotDiskFull = true;
        TestClient writer = TestClient.connect(ensemble, ensemble.leader(), 4_000);
        for (int i = 0; i < 50; i++) {
            assertThat(writer.create("/n" + i, "", 0).error()).isZero();
        }
        ensemble.run(500);
        int znodes = node.status().znodes();
        Bytes withStat = writer.get("/n49", false).body();
        node.crash();
        StoppedServer before = StoppedServer.read(SELF, node.disk, node.disk, JournalSettings.tiny(), Bytes.EMPTY);
        try (Detachment detachment = Detachment.open(node.disk, JournalSettings.tiny(), SELF)) {
            assertThat(detachment.voters()).hasToString("1, 2, 3");
            assertThat(detachment.lastAccepted()).isPositive();
            detachment.detach(before, node.disk);
        }
        Ensemble alone = Ensemble.of(3);
        alone.node(3).crash();
        alone.node(3).disk = node.disk;
        // The configuration may still list the lost servers.
        alone.node(3).settings = ReplicaSettings.tiny(SELF, THREE);
        alone.node(3).start();
        alone.runUntilServing();
        assertThat(alone.node(3).status().znodes()).isEqualTo(znodes);
        TestClient next = TestClient.connect(alone, alone.node(3), 4_000);
        assertThat(next.get("/n49", false).body()).isEqualTo(withStat);
        assertThat(next.create("/next", "", 0).error()).isZero();
    }

    private void detach() {
        StoppedServer before = StoppedServer.read(SELF, node.disk, node.disk, JournalSettings.tiny(), Bytes.EMPTY);
        try (Detachment detachment = Detachment.open(node.disk, JournalSettings.tiny(), SELF)) {
            detachment.detach(before, node.disk);
        }
    }

    /** The voter had fetched the snapshot, so its journal ends before it. */
    @Test
    void aVoterThatIsBehindItsDamagedSnapshotIsDetachedOnlyWithoutThatFile() {
        node.crash();
        ensemble.run(5_000);
        Ensemble.Node leader = ensemble.leader();
        assertThat(TestClient.connect(ensemble, leader, 4_000)
                        .create("/later", "", 0)
                        .error())
                .isZero();
        leader.replica().onSnapshotWanted();
        ensemble.run(500);
        String name = leader.disk.list().stream()
                .max(Comparator.comparingLong(SnapshotFile::slotOf))
                .orElseThrow();
        try (DiskFile file = node.disk.open(name)) {
            file.write(0, ByteBuffer.wrap(leader.disk.bytes(name), 0, leader.disk.bytes(name).length / 2));
        }

        assertThatThrownBy(this::detach)
                .isInstanceOf(UnusableStateException.class)
                .hasMessageContainingAll(name, "move that file out");
        assertThatThrownBy(() -> open(node.disk, node.disk, Membership.ofVoters(3)))
                .isInstanceOf(OtherVotersException.class);

        node.disk.delete(name);
        detach();

        assertThatCode(() -> open(node.disk, node.disk, Membership.ofVoters(3))).doesNotThrowAnyException();
    }

    @Test
    void onlyAVoterOfSeveralIsDetached() {
        Ensemble alone = Ensemble.of(3);
        alone.runUntilServing();
        alone.node(3).crash();
        for (Disk disk : List.of(alone.node(3).disk, new MemoryDisk())) {
            assertThatThrownBy(() -> Detachment.open(disk, JournalSettings.tiny(), SELF))
                    .isInstanceOf(UnusableStateException.class)
                    .hasMessageContaining("not the data directory of a voter");
        }
    }
}
