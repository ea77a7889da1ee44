package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.replica.snapshot.SnapshotNote;
import synod.service.flow.AdmissionNote;
import synod.service.flow.load.LoadSignal;
import synod.service.flow.load.OverloadStep;
import synod.wire.zookeeper.OpCode;

/** The signals that move the overload step, and the delay of snapshots. The names begin with the numbers of the rules. */
class LoadSignalsTest extends AdmissionFixture {
    private static final long MILLISECOND = 1_000_000L;

    private <T> List<T> notes(Class<T> type) {
        return server.notes.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Checks that only this signal has raised the step, and that the step falls again without load. */
    private void assertRoseAndFalls(LoadSignal signal) {
        assertThat(notes(AdmissionNote.StepChanged.class))
                .isNotEmpty()
                .extracting(AdmissionNote.StepChanged::signal)
                .containsOnly(signal);
        ensemble.runUntil("the step is 0", () -> admission().step() == OverloadStep.NORMAL);
    }

    private TestClient sendWrites(int count) {
        operator.create("/a", "", 0);
        // The server learns its usual latency.
        pass(1_000);
        TestClient writer = TestClient.connect(ensemble, server, 8_000);
        for (int i = 0; i < count; i++) {
            writer.send(OpCode.SET_DATA, TestClient.setBody("/a", "", -1));
        }
        return writer;
    }

    @Test
    void r78_requestsThatWaitAndAFullHeapAreNoLoad() {
        admission().onHostLoad(LoadSignal.MEMORY, 1.2);
        admission().onHostLoad(LoadSignal.HEAP, 1.1);
        pass(20_000);
        assertThat(admission().stats().load(LoadSignal.MEMORY)).isGreaterThan(1);
        assertThat(notes(AdmissionNote.StepChanged.class)).isEmpty();
    }

    @Test
    void r78_longFullTurnsAloneMoveTheStep() {
        TestClient reader = TestClient.connect(ensemble, server, 8_000);
        for (int i = 0; i < 1_000; i++) {
            sendReads(reader, 8);
            ensemble.run(1);
            server.replica().endOfTurn(ensemble.now() + 75 * MILLISECOND);
            ensemble.run(9);
        }
        assertThat(admission().step()).isEqualTo(OverloadStep.STRETCH);
        assertRoseAndFalls(LoadSignal.LOOP);
    }

    @Test
    void r78_aStalledJournalAloneMovesTheStep() {
        TestClient writer = sendWrites(100);
        server.diskStalledUntil = ensemble.now() + 5_000 * MILLISECOND;
        pass(4_800, writer);
        assertRoseAndFalls(LoadSignal.JOURNAL);
    }

    /** Each write needs many measurements. The age of the journal's records stays below its threshold. */
    @Test
    void r78_slowWritesAloneMoveTheStep() {
        TestClient writer = sendWrites(100);
        for (int i = 0; i < 10; i++) {
            server.diskStalledUntil = ensemble.now() + 600 * MILLISECOND;
            pass(600, writer);
        }
        assertRoseAndFalls(LoadSignal.COMMIT);
    }

    @Test
    @Tag("full")
    void r79_aSnapshotWaitsInStepOneForAtMostFiveMinutes() {
        operator.create("/a", "", 0);
        admission().forceSteps(OverloadStep.STRETCH, OverloadStep.STRETCH, 10 * MINUTE);
        for (int i = 0; i < 40; i++) {
            operator.set("/a", "", -1);
        }
        ensemble.run(299_000);
        assertThat(notes(SnapshotNote.SnapshotBegun.class)).isEmpty();
        ensemble.run(1_000);
        assertThat(notes(SnapshotNote.SnapshotBegun.class)).hasSize(1);
    }

    @Test
    void r82_aSignalThatCannotBeMeasuredCountsAsNoLoadAndIsReportedOnce() {
        for (int i = 0; i < 3; i++) {
            admission().onHostLoad(LoadSignal.HEAP, Double.NaN);
            pass(1_000);
        }
        assertThat(admission().stats().load(LoadSignal.HEAP)).isZero();
        assertThat(notes(AdmissionNote.SignalMissing.class))
                .containsExactly(new AdmissionNote.SignalMissing(LoadSignal.HEAP));
    }
}
