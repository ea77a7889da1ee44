package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.multipaxos.Entry;
import synod.multipaxos.Message;
import synod.multipaxos.Value;
import synod.paxos.Ballot;
import synod.replica.log.Incarnation;
import synod.replica.log.LogApplier;
import synod.replica.log.RequestBatch;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.RecoveryPlan;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.wire.peer.PeerMessage;
import synod.service.capacity.CapacityService;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockCommandCodec;
import synod.service.zookeeper.tree.Znode;
import synod.snapshot.SnapshotFile;
import synod.tree.Paths;

/** States that leave one ensemble for another one. */
final class CarriedStateTest {
    private static final String CONFIG = "/zookeeper/config";

    private static StoppedServer read(Ensemble.Node node) {
        node.crash();
        return StoppedServer.read(node.id, node.disk, node.disk, JournalSettings.tiny(), Bytes.EMPTY);
    }

    private static Ensemble withObserverThatGetsNoSlot() {
        Ensemble ensemble = new Ensemble(
                ServerList.parse("server.1=a:1:2\nserver.2=b:1:2:observer\n").membership(), settings -> settings);
        ensemble.lost = message -> message instanceof PeerMessage.Paxos paxos
                && (paxos.message() instanceof Message.Accept || paxos.message() instanceof Message.LearnRequest);
        ensemble.run(2_000);
        return ensemble;
    }

    /** Clients such as Curator connect to the servers that they read there. */
    @Test
    void standaloneServerDoesNotShowTheServersOfItsSeed() {
        Ensemble old = new Ensemble(
                ServerList.parse("server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2\n")
                        .membership(),
                settings -> settings);
        old.runUntilServing();
        Ensemble.Node source = old.node(1);
        source.replica().onSnapshotWanted();
        old.runUntil("saved", () -> source.notes.stream().anyMatch(SnapshotNote.SnapshotSaved.class::isInstance));
        String backup = source.disk.list().stream()
                .filter(name -> SnapshotFile.slotOf(name) > 0)
                .findFirst()
                .orElseThrow();

        Ensemble alone = Ensemble.of(1);
        Ensemble.Node seeded = alone.node(1);
        seeded.crash();
        seeded.disk = new MemoryDisk();
        EnsembleSeed.plant(source.disk.open(backup), backup, seeded.disk, EnsembleSeed.Options.DEFAULT);
        seeded.start();
        alone.runUntilServing();

        assertThat(TestClient.data(TestClient.connect(alone, seeded, 4_000).get(CONFIG, false)))
                .doesNotContain("server.");
    }

    /** The advice for a log without a feature level would be to delete the data. */
    @Test
    void recoveryNamesTheLostBeginningOfTheLog() throws Exception {
        Ensemble ensemble = withObserverThatGetsNoSlot();
        ensemble.lost = message ->
                message instanceof PeerMessage.Paxos paxos && paxos.message() instanceof Message.LearnRequest;
        TestClient.connect(ensemble, ensemble.node(1), 4_000).create("/late", "", 0);
        ensemble.run(100);

        StoppedServer observer = read(ensemble.node(2));
        RecoveryPlan plan = RecoveryPlan.of(List.of(Objects.requireNonNull(RecoveryPlan.Disk.of(2, observer))));

        assertThatThrownBy(() -> observer.recover(plan.decided()))
                .hasMessageContaining("lack the beginning of the log");
    }

    @Test
    void recoveryWithoutAnySlotGivesASeedThatAJournalCannotReplace() throws Exception {
        Ensemble ensemble = withObserverThatGetsNoSlot();

        StoppedServer observer = read(ensemble.node(2));
        RecoveryPlan plan = RecoveryPlan.of(List.of(Objects.requireNonNull(RecoveryPlan.Disk.of(2, observer))));

        assertThat(observer.lastAccepted()).isZero();
        assertThat(observer.recover(plan.decided()).appliedSlot()).isOne();
    }

    /** Only the single voter itself has every slot up to its last one. */
    @Test
    void observerOfASingleVoterIsRecoveredDespiteAGap() throws Exception {
        Ensemble ensemble = new Ensemble(
                ServerList.parse("server.1=a:1:2\nserver.2=b:1:2:observer\n").membership(), settings -> settings);
        ensemble.runUntilServing();
        TestClient writer = TestClient.connect(ensemble, ensemble.node(1), 4_000);
        writer.create("/kept", "", 0);
        ensemble.run(500);
        ensemble.lost = message -> true;
        writer.create("/missed", "", 0);
        ensemble.run(10);
        ensemble.lost = message ->
                message instanceof PeerMessage.Paxos paxos && paxos.message() instanceof Message.LearnRequest;
        writer.create("/later", "", 0);
        ensemble.run(100);

        StoppedServer observer = read(ensemble.node(2));
        RecoveryPlan plan = RecoveryPlan.of(List.of(Objects.requireNonNull(RecoveryPlan.Disk.of(2, observer))));
        observer.recover(plan.decided());

        assertThat(plan.holes()).isNotEmpty();
        assertThat(observer.zookeeper().tree().find(Paths.of("/kept"), new Znode()))
                .isTrue();
        // The lost servers may have seen a switch to another site and back.
        assertThat(observer.zookeeper().zxid() >>> 32).isGreaterThan(2 << 16);
    }

    /** The disk has missed the election in a slot, and still has an earlier proposal there. So the log has no gap. */
    @Test
    void recoveryPassesAStaleValueInThePlaceOfAnElection() {
        Ensemble ensemble = Ensemble.of(1);
        ensemble.runUntilServing();
        StoppedServer server = read(ensemble.node(1));
        long chosen = server.chosenUpTo();

        LogApplier recovered = server.recover(staleValueAndLockCommand(chosen + 1));

        assertThat(recovered.appliedSlot()).isEqualTo(chosen + 2);
    }

    @Test
    void recoveryNamesABeginningThatAStaleValueHides() {
        StoppedServer observer = read(withObserverThatGetsNoSlot().node(2));

        assertThatThrownBy(() -> observer.recover(staleValueAndLockCommand(1)))
                .hasMessageContaining("lack the beginning of the log");
    }

    @Test
    void recoveryPassesAStaleValueInThePlaceOfARaise() {
        StoppedServer observer = read(withObserverThatGetsNoSlot().node(2));
        ByteWriter capacity = new ByteWriter(12);
        capacity.writeInt(3);
        capacity.writeLong(1 << 20);
        SortedMap<Long, Entry> log = staleValueAndCommand(2, CapacityService.ID, capacity);
        log.put(1L, new Entry(1, new Ballot(1, 1), new Value.Command(LogApplier.raise(FeatureLevel.FIRST))));

        LogApplier recovered = observer.recover(log);

        assertThat(recovered.appliedSlot()).isEqualTo(3);
        assertThat(recovered.featureLevel()).isEqualTo(FeatureLevel.FIRST);
    }

    /** Returns a proposal of the first leader, and after it a command that the second one has admitted. */
    private static SortedMap<Long, Entry> staleValueAndLockCommand(long slot) {
        ByteWriter lock = new ByteWriter(64);
        LockCommandCodec.write(lock, 2, new LockCommand.SetStretch(1));
        return staleValueAndCommand(slot, LockService.ID, lock);
    }

    private static SortedMap<Long, Entry> staleValueAndCommand(long slot, int service, ByteWriter content) {
        ByteWriter request = new ByteWriter(64);
        request.writeByte(service);
        request.writeSized(content.toBytes());
        ByteWriter command = new ByteWriter(64);
        LogApplier.beginBatches(command, 1);
        new RequestBatch(NodeId.of(3), new Incarnation(1, 1), 1, 1, request.toBytes()).encode(command);
        return new TreeMap<>(Map.of(
                slot,
                new Entry(slot, new Ballot(1, 1), Value.NO_OP),
                slot + 1,
                new Entry(slot + 1, new Ballot(2, 3), new Value.Command(command.toBytes()))));
    }
}
