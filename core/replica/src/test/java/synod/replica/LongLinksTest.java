package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.MemoryDisk;
import synod.kernel.Membership;
import synod.multipaxos.Message;
import synod.replica.catchup.CatchUpNote;
import synod.replica.log.LogNote;
import synod.replica.log.OrderedLog;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.wire.peer.PeerMessage;
import synod.service.flow.load.FlowSettings;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.wire.zookeeper.OpCode;

/** Tests transfers over long and slow links while clients write, with the sizes of a server with 256 MB. */
@Tag("full")
final class LongLinksTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final String VALUE = "v".repeat(20_000);
    private static final int TEN_MEGABITS = 1_250;

    private final Ensemble ensemble = new Ensemble(
            Membership.ofVoters(1, 2, 3), tiny -> ZooKeeperSettings.defaults(2_000), FlowSettings.DEFAULTS.with(false));

    private TestClient start(int dataBytes) {
        RealSizes.restart(ensemble, 256 << 20, settings -> settings);
        TestClient writer = TestClient.connect(ensemble, ensemble.leader(), 40_000);
        writer.create("/n", "", 0);
        for (int i = 0; i < dataBytes / (10 * VALUE.length()); i++) {
            assertThat(writer.create("/" + i, VALUE.repeat(10), 0).error()).isZero();
        }
        return writer;
    }

    /** Returns a stopped follower that needs a snapshot. */
    private Ensemble.Node emptyFollower() {
        Ensemble.Node empty = ensemble.follower();
        empty.crash();
        empty.disk = new MemoryDisk();
        RealSizes.takeSnapshots(ensemble);
        ensemble.run(500);
        return empty;
    }

    /** Returns a follower that is 40 ms away, and has just started. It lacks this many megabytes of the journal. */
    private Ensemble.Node returningFollower(TestClient writer, int megabytes) {
        ensemble.keepsJournals = true;
        Ensemble.Node away = ensemble.follower();
        away.crash();
        for (int i = 0; i < 10 * megabytes; i++) {
            assertThat(writer.create("/" + i, VALUE.repeat(5), 0).error()).isZero();
        }
        ensemble.run(100);
        ensemble.delayMillis = 20;
        away.start();
        return away;
    }

    /** Writes at a steady rate until the condition is true, for at most two minutes. Returns the milliseconds. */
    private int writeUntil(TestClient writer, int bytesPerMilli, int snapshotMillis, BooleanSupplier condition) {
        int millis = 0;
        for (int credit = 0; !condition.getAsBoolean() && millis < 120_000; millis++) {
            for (credit += bytesPerMilli; credit >= VALUE.length(); credit -= VALUE.length()) {
                writer.send(OpCode.SET_DATA, TestClient.setBody("/n", VALUE, -1));
            }
            if (millis % snapshotMillis == snapshotMillis - 1) {
                RealSizes.takeSnapshots(ensemble);
            }
            ensemble.run(1);
        }
        assertThat(writer.closed).isFalse();
        return millis;
    }

    /** ZooKeeper serves after 18 s in the first case. */
    @ParameterizedTest
    @CsvSource({"150, 1000", "40, 2700"})
    void aFarVoterFetchesSixtyMegabytesUnderLoad(int roundTripMillis, int bytesPerMilli) {
        TestClient writer = start(60_000_000);
        Ensemble.Node far = emptyFollower();
        ensemble.delayMillis = roundTripMillis / 2;
        far.start();

        assertThat(writeUntil(writer, bytesPerMilli, 8_000, () -> far.status().serving()))
                .isLessThan(10_000);
    }

    /** Such a server delays each answer like a queue, but a smaller window does not help it. */
    @Test
    void aServerThatGetsLittleProcessorTimeCatchesUp() {
        TestClient writer = start(0);
        Ensemble.Node busy = returningFollower(writer, 20);
        SplittableRandom random = new SplittableRandom(1);

        assertThat(writeUntil(writer, 0, Integer.MAX_VALUE, () -> {
                    if (ensemble.now() >= busy.pausedUntil && random.nextInt(40) == 0) {
                        busy.pausedUntil = ensemble.now() + random.nextInt(300) * MILLISECOND;
                    }
                    return busy.status().serving();
                }))
                .isLessThan(2_500);
    }

    @Test
    void aTransferThatWaitsForFsyncsCausesNoWarning() {
        TestClient writer = start(0);
        Ensemble.Node back = returningFollower(writer, 20);

        writeUntil(writer, 0, Integer.MAX_VALUE, () -> {
            if (ensemble.now() > back.diskStalledUntil) {
                back.diskStalledUntil = ensemble.now() + 100 * MILLISECOND;
            }
            return back.status().serving();
        });

        assertThat(back.replica().log().memoryWaits()).isPositive();
        assertThat(back.notes).noneMatch(LogNote.WritesWait.class::isInstance);
    }

    @Test
    void aSourceWhoseDiskAnswersLateFillsTheWindow() {
        TestClient writer = start(0);
        Ensemble.Node back = returningFollower(writer, 40);

        assertThat(writeUntil(writer, 0, Integer.MAX_VALUE, () -> {
                    ensemble.all().forEach(node -> node.areSnapshotsStalled = ensemble.now() / MILLISECOND % 15 != 0);
                    return back.status().serving();
                }))
                .isLessThan(800);
    }

    @Test
    void aSourceKeepsTheSnapshotInTransitAndTheJournalAfterIt() {
        TestClient writer = start(3_000_000);
        Ensemble.Node slow = emptyFollower();
        ensemble.bytesPerMilli = TEN_MEGABITS;
        slow.start();

        assertThat(writeUntil(writer, 500, 700, () -> slow.status().serving())).isLessThan(10_000);
        assertThat(slow.notes)
                .filteredOn(SnapshotNote.SnapshotFetchBegun.class::isInstance)
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransferFillsASlowLinkAndHardlyDelaysHeartbeats(boolean needsSnapshot) {
        TestClient writer = start(needsSnapshot ? 6_000_000 : 0);
        Ensemble.Node slow = needsSnapshot ? emptyFollower() : ensemble.follower();
        if (!needsSnapshot) {
            slow.crash();
            writeUntil(writer, 10_000, Integer.MAX_VALUE, () -> writer.answers.size() >= 300);
            // The leader is the only source.
            ensemble.run(100);
            ensemble.follower().crash();
        }
        ensemble.delayMillis = 20;
        ensemble.bytesPerMilli = TEN_MEGABITS;
        slow.start();

        assertThat(writeUntil(writer, 0, Integer.MAX_VALUE, () -> slow.status().serving()))
                .isLessThan(7_000);
        assertThat(ensemble.longestHeartbeatWaitNanos).isLessThan(200 * MILLISECOND);
    }

    /** A voter answers the heartbeats behind a large proposal at once, and the proposal only after its fsync. */
    @ParameterizedTest
    @ValueSource(ints = {40, 150})
    void aLargeProposalCrossesASlowLinkOnce(int fsyncMillis) {
        TestClient writer = start(0);
        ensemble.delayMillis = 15;
        ensemble.bytesPerMilli = TEN_MEGABITS;
        String large = VALUE.repeat(25);

        for (int millis = 0; millis < 10_000; millis++) {
            if (millis % 1_003 == 0) {
                writer.send(OpCode.SET_DATA, TestClient.setBody("/n", large, -1));
            }
            for (Ensemble.Node node : ensemble.all()) {
                OrderedLog log = node.replica().log();
                if (log.durableUpTo() == log.persistedUpTo()) {
                    node.diskStalledUntil = ensemble.now() + fsyncMillis * MILLISECOND;
                }
            }
            ensemble.run(1);
        }

        assertThat(writer.answers).hasSize(10);
        assertThat(ensemble.sentBytes).isLessThan(21L * large.length());
    }

    @Test
    void aLeaderHoldsBackTheProposalsThatALaggardWouldDrop() {
        TestClient writer = start(0);
        Ensemble.Node slow = ensemble.follower();
        slow.crash();
        writeUntil(writer, 10_000, Integer.MAX_VALUE, () -> writer.answers.size() >= 200);
        ensemble.lost = message ->
                message instanceof PeerMessage.Paxos paxos && paxos.message() instanceof Message.LearnRequest;
        ensemble.bytesPerMilli = 1_000_000;
        slow.start();

        writeUntil(writer, 5_000, Integer.MAX_VALUE, () -> writer.answers.size() >= 1_000);

        assertThat(ensemble.sentBytes)
                .as("all values for one follower, and a few for the other")
                .isLessThan(1_100L * VALUE.length());
        ensemble.lost = message -> false;
        assertThat(writeUntil(
                        writer, 1_000, Integer.MAX_VALUE, () -> slow.status().serving()))
                .isLessThan(3_000);
    }

    @Test
    void aWriteOnALongLinkTakesOneRoundTripWhileOthersAreInFlight() {
        TestClient writer = start(0);
        ensemble.delayMillis = 75;

        for (int millis = 0; millis < 1_000; millis++) {
            writer.send(OpCode.SET_DATA, TestClient.setBody("/n", "x", -1));
            ensemble.run(1);
            assertThat(writer.answers.size()).isGreaterThan(millis - 170);
        }
    }

    @Test
    void aServerThatGetsNoSlotsReportsTheReason() {
        TestClient writer = start(0);
        Ensemble.Node late = ensemble.follower();
        late.crash();
        writer.set("/n", VALUE, -1);
        ensemble.run(100);
        ensemble.lost =
                message -> message instanceof PeerMessage.Paxos paxos && paxos.message() instanceof Message.Learned;
        late.start();

        ensemble.run(31_000);

        assertThat(stalls(late)).containsExactly(CatchUpNote.Reason.SOURCE);
        assertThat(stalls(ensemble.leader())).isEmpty();
    }

    private static List<CatchUpNote.Reason> stalls(Ensemble.Node node) {
        return node.notes.stream()
                .filter(CatchUpNote.Stalled.class::isInstance)
                .map(note -> ((CatchUpNote.Stalled) note).reason())
                .toList();
    }

    @Test
    void suddenRoundTripOfTwoSecondsBreaksNoLink() {
        TestClient writer = start(0);
        ensemble.delayMillis = 1_000;
        for (int i = 0; i < 5; i++) {
            assertThat(writer.set("/n", "", -1).error()).isZero();
        }
        assertThat(ensemble.all()).allMatch(node -> node.relinked.isEmpty());
    }
}
