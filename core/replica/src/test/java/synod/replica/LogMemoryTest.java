package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.DiskFile;
import synod.replica.log.CloseReason;
import synod.replica.log.LogNote;
import synod.replica.log.OrderedLog;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.wire.peer.PeerMessage;
import synod.wire.zookeeper.OpCode;

/** Tests that the log stays within its memory if a disk is slow or full, and that only writes wait for it. */
@Tag("full")
final class LogMemoryTest {
    private static final String VALUE = "v".repeat(500);

    /** The open values and the unsaved ones may each exceed their limit by a message. */
    private static final int SPARE_BYTES = 2 * (VALUE.length() + 200);

    private final Ensemble ensemble = Ensemble.of(1, 2, 3);

    private TestClient writer() {
        return writer(ReplicaSettings::withTinyLog);
    }

    private TestClient writer(UnaryOperator<ReplicaSettings> change) {
        for (Ensemble.Node node : ensemble.all()) {
            node.crash();
            node.settings = change.apply(node.settings);
            node.start();
        }
        ensemble.runUntilServing();
        TestClient writer = TestClient.connect(ensemble, ensemble.leader(), 8_000);
        writer.create("/n", "", 0);
        return writer;
    }

    /** Writes until a write has no answer for half a second. Returns false if that does not happen. */
    private boolean writeUntilOneWaits(TestClient writer) {
        for (int i = 0; i < 100; i++) {
            writer.send(OpCode.SET_DATA, TestClient.setBody("/n", VALUE, -1));
            for (int millis = 0; millis < 500 && writer.answers.isEmpty(); millis++) {
                ensemble.run(1);
                requireLimits();
            }
            if (writer.answers.isEmpty()) {
                return true;
            }
            writer.answers.clear();
        }
        return false;
    }

    private void requireLimits() {
        for (Ensemble.Node node : ensemble.all()) {
            OrderedLog log = node.replica().log();
            assertThat(log.memory().bytes()).isLessThanOrEqualTo(log.memory().maxBytes() + SPARE_BYTES);
            assertThat(log.persistedUpTo() - log.durableUpTo())
                    .as("records that wait for the disk")
                    .isLessThan(50);
        }
    }

    @Test
    void writesWaitForASlowSnapshotWhileReadsAndElectionsContinue() {
        TestClient writer = writer();
        TestClient reader = TestClient.connect(ensemble, ensemble.follower(), 8_000);
        ensemble.all().forEach(node -> node.areSnapshotsStalled = true);
        assertThat(writeUntilOneWaits(writer)).isTrue();
        Ensemble.Node first = ensemble.leader();
        assertThat(first.notes).anyMatch(LogNote.WritesWait.class::isInstance);

        first.handOver();
        ensemble.run(1_000);
        assertThat(ensemble.leader()).isNotSameAs(first);
        assertThat(reader.sync().error()).isZero();
        assertThat(TestClient.data(reader.get("/n", false))).isEqualTo(VALUE);

        ensemble.all().forEach(node -> node.areSnapshotsStalled = false);
        assertThat(writer.await().error()).isZero();
    }

    @Test
    void anAbandonedSnapshotIsTriedAgainAfterAPause() {
        TestClient writer = writer();
        ensemble.all().forEach(node -> node.isSnapshotDiskFull = true);
        assertThat(writeUntilOneWaits(writer)).isTrue();
        List<?> notes = ensemble.leader().notes;
        notes.clear();
        ensemble.run(2_000);
        assertThat(notes)
                .filteredOn(SnapshotNote.SnapshotBegun.class::isInstance)
                .hasSizeLessThanOrEqualTo(1);

        ensemble.all().forEach(node -> node.isSnapshotDiskFull = false);
        assertThat(writer.await().error()).isZero();
    }

    @Test
    void leaderWithoutSpaceForASnapshotHandsOver() {
        TestClient writer = writer();
        Ensemble.Node full = ensemble.leader();
        full.isSnapshotDiskFull = true;
        assertThat(writeUntilOneWaits(writer)).isTrue();

        ensemble.run(7_000);

        assertThat(ensemble.leader()).isNotSameAs(full);
        assertThat(TestClient.connect(ensemble, ensemble.leader(), 4_000)
                        .create("/later", "", 0)
                        .error())
                .isZero();
    }

    @Test
    void writesWaitOnceForAFollowerThatHasStoppedAndItCatchesUpLater() {
        TestClient writer = writer();
        Ensemble.Node slow = ensemble.follower();
        slow.areSnapshotsStalled = true;
        assertThat(writeUntilOneWaits(writer)).isTrue();
        assertThat(writer.await().error()).isZero();
        assertThat(writeUntilOneWaits(writer)).isFalse();
        assertThat(slow.status().appliedSlot()).isLessThan(50);

        slow.areSnapshotsStalled = false;
        requireCatchUp(slow);
    }

    @Test
    void aFollowerThatPausesUnderLargeWritesNeedsNoSnapshot() {
        TestClient writer = writer(LogMemoryTest::withWholeLogRetained);
        Ensemble.Node slow = ensemble.follower();
        slow.areSnapshotsStalled = true;
        assertThat(writeUntilOneWaits(writer)).isTrue();

        slow.areSnapshotsStalled = false;
        assertThat(writer.await().error()).isZero();
        requireCatchUp(slow);
        assertThat(slow.notes).noneMatch(SnapshotNote.SnapshotFetchBegun.class::isInstance);
    }

    @Test
    void aFollowerWithASlowJournalQueuesALimitedNumberOfRecords() {
        TestClient writer = writer();
        Ensemble.Node slow = ensemble.follower();
        slow.diskStalledUntil = Long.MAX_VALUE;

        assertThat(writeUntilOneWaits(writer))
                .as("the leader waits once for it")
                .isTrue();
        assertThat(writer.await().error()).isZero();
        assertThat(writeUntilOneWaits(writer)).isFalse();

        slow.diskStalledUntil = 0;
        requireCatchUp(slow);
    }

    @Test
    void aFollowerThatNeedsASnapshotSendsItsClientsAwayAtOnce() {
        TestClient writer = writer();
        Ensemble.Node slow = ensemble.follower();
        TestClient client = TestClient.connect(ensemble, slow, 8_000);
        ensemble.lost = PeerMessage.SnapshotChunk.class::isInstance;
        slow.diskStalledUntil = Long.MAX_VALUE;
        for (int i = 0; i < 100; i++) {
            assertThat(writer.set("/n", VALUE, -1).error()).isZero();
        }
        slow.diskStalledUntil = 0;
        ensemble.runUntil(
                "it fetches a snapshot",
                () -> slow.notes.stream().anyMatch(SnapshotNote.SnapshotFetchBegun.class::isInstance));
        assertThat(client.reason).isEqualTo(CloseReason.NOT_SERVING);

        ensemble.lost = message -> false;
        ensemble.runUntilServing();
        assertThat(TestClient.resume(ensemble, slow, 8_000, client.session, client.password)
                        .isConnected())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedSnapshotThatAFollowerNeedsIsReplaced(boolean isCutShort) {
        TestClient writer = writer();
        Ensemble.Node slow = ensemble.follower();
        ensemble.lost = PeerMessage.SnapshotChunk.class::isInstance;
        slow.diskStalledUntil = Long.MAX_VALUE;
        for (int i = 0; i < 100; i++) {
            assertThat(writer.set("/n", VALUE, -1).error()).isZero();
        }
        ensemble.run(100);
        ensemble.all().stream().filter(node -> node != slow).forEach(node -> damageSnapshots(node, isCutShort));

        slow.diskStalledUntil = 0;
        ensemble.lost = message -> false;
        requireCatchUp(slow);
        assertThat(slow.notes).anyMatch(SnapshotNote.SnapshotFetched.class::isInstance);
    }

    private static void damageSnapshots(Ensemble.Node node, boolean isCutShort) {
        for (String name : node.disk.list()) {
            if (name.startsWith("snapshot-")) {
                try (DiskFile file = node.disk.open(name)) {
                    if (isCutShort) {
                        file.truncate(file.size() / 2);
                    } else {
                        file.write(file.size() / 2, ByteBuffer.wrap(new byte[] {1, 2, 3}));
                    }
                }
            }
        }
    }

    /** A real server retains as much for its peers as may be unsaved. */
    private static ReplicaSettings withWholeLogRetained(ReplicaSettings settings) {
        return new ReplicaSettings(
                settings.self(),
                settings.membership(),
                settings.leaderlessNanos(),
                settings.paxos().withSizes(settings.paxos().windowBytes(), 6_144, 6_144),
                settings.log(),
                settings.upgrade(),
                settings.snapshots(),
                settings.members(),
                settings.zookeeper(),
                settings.flow());
    }

    private void requireCatchUp(Ensemble.Node node) {
        long slot = ensemble.leader().status().appliedSlot();
        ensemble.runUntil("it catches up", () -> node.status().appliedSlot() >= slot);
        requireLimits();
    }
}
