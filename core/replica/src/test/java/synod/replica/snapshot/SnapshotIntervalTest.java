package synod.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

class SnapshotIntervalTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int MIB = 1 << 20;

    private static SnapshotInterval afterSnapshot(int snapCount, int snapshotBytes) {
        SnapshotInterval interval = new SnapshotInterval(SnapshotSettings.DEFAULTS.withRequests(snapCount), 0, 0);
        interval.onBegun(0, 0);
        interval.onWritten(snapshotBytes);
        return interval;
    }

    /** Returns the length of the log that arrives during a snapshot of 400 MiB, with znodes of 100 bytes. */
    private static long logDuringSnapshot(int loggedPerTurn, IntConsumer slices) {
        SnapshotInterval interval = afterSnapshot(100_000, 0);
        BooleanSupplier isRunning = () -> interval.snapshotBytes() < 400 * MIB;
        long logged = 0;
        while (isRunning.getAsBoolean()) {
            interval.onApplied(loggedPerTurn);
            logged += loggedPerTurn;
            interval.writeSlices(1, isRunning, slices.andThen(items -> interval.onWritten(100 * items)));
        }
        return logged;
    }

    @Test
    void aSnapshotOutrunsABusyLog() {
        for (int loggedPerTurn : new int[] {10_000, 50_000, 300_000}) {
            assertThat(logDuringSnapshot(loggedPerTurn, items -> {})).isLessThan(105L * MIB);
        }
    }

    @Test
    void aSnapshotKeepsItsShortSlicesUnderALightLoad() {
        Set<Integer> sizes = new TreeSet<>();
        logDuringSnapshot(5_000, sizes::add);
        assertThat(sizes).containsExactly(SnapshotSettings.DEFAULTS.sliceItems());
    }

    @Test
    void aSmallTreeNeedsTheRequestsAndASecond() {
        SnapshotInterval interval = afterSnapshot(100_000, MIB);
        interval.onApplied(10 * MIB);
        assertThat(interval.isOver(SECOND, 49_999, false)).isFalse();
        assertThat(interval.isOver(SECOND - 1, 50_000, false)).isFalse();
        assertThat(interval.isOver(SECOND, 50_000, true)).isFalse();
        assertThat(interval.isOver(SECOND, 50_000, false)).isTrue();
    }

    @Test
    void aLargeTreeWaitsForALogOfAnEighthOfItsLength() {
        SnapshotInterval interval = afterSnapshot(100_000, 800 * MIB);
        interval.onApplied(99 * MIB);
        assertThat(interval.isOver(SECOND, 700_000, false)).isFalse();
        interval.onApplied(MIB);
        assertThat(interval.isOver(SECOND, 700_000, false)).isTrue();
    }

    @Test
    void aSlowSnapshotIsFollowedByFourTimesItsDuration() {
        SnapshotInterval interval = afterSnapshot(100_000, 800 * MIB);
        interval.onRunning(8 * SECOND);
        interval.onApplied(300 * MIB);
        assertThat(interval.isOver(40 * SECOND - 1, 2_000_000, false)).isFalse();
        assertThat(interval.isOver(40 * SECOND, 2_000_000, false)).isTrue();
    }

    @Test
    void aLongLogIsEnough() {
        SnapshotInterval interval = afterSnapshot(100_000, MIB);
        interval.onApplied(127 * MIB);
        assertThat(interval.isOver(0, 1, true)).isFalse();
        interval.onApplied(MIB);
        assertThat(interval.isOver(0, 1, true)).isTrue();
    }

    @Test
    void aLongLogOfALargeTreeHasHalfItsLength() {
        SnapshotInterval interval = afterSnapshot(100_000, 2_000 * MIB);
        interval.onApplied(999 * MIB);
        assertThat(interval.isOver(0, 1, true)).isFalse();
        interval.onApplied(MIB);
        assertThat(interval.isOver(0, 1, true)).isTrue();
    }

    @Test
    void aLoweredNumberOfRequestsAlwaysCounts() {
        assertThat(afterSnapshot(1_000, 400 * MIB).isOver(0, 500, false)).isTrue();
    }
}
