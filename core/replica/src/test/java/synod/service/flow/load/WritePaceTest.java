package synod.service.flow.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.kernel.NodeId;

/** A log that asks for a snapshot at two thirds of its limit, and a client that writes whenever it may. */
final class WritePaceTest {
    private static final long MILLI = 1_000_000L;
    private static final long ROOM = 8_000_000;

    private final WritePace pace = new WritePace(ROOM);
    private long now;
    private long chosen;
    private long saved;
    private long snapshotOf;
    private long snapshotEnd = -1;
    private int fullMillis;
    private int openMillis;

    private void run(int millis, int snapshotMillis, long ownPerMilli, long othersPerMilli) {
        fullMillis = 0;
        openMillis = 0;
        for (int i = 0; i < millis; i++) {
            now += MILLI;
            if (snapshotEnd >= 0 && now >= snapshotEnd) {
                saved = snapshotOf;
                snapshotEnd = -1;
            }
            boolean needsSnapshot = chosen - saved >= 2 * ROOM;
            if (needsSnapshot && snapshotEnd < 0) {
                snapshotOf = chosen;
                snapshotEnd = now + snapshotMillis * MILLI;
            }
            pace.update(now, chosen, needsSnapshot);
            openMillis += pace.isOpen() ? 1 : 0;
            assertThat(pace.deadline()).isGreaterThan(now);
            if (chosen - saved >= 3 * ROOM) {
                fullMillis++;
            } else {
                chosen += othersPerMilli + (pace.isOpen() ? ownPerMilli : 0);
            }
        }
    }

    @Test
    void slowSnapshotsEndBeforeTheLogIsFull() {
        run(2_100, 2_000, 100_000, 0);
        assertThat(fullMillis).as("the first snapshot").isGreaterThan(1_800);
        run(5_000, 2_000, 100_000, 0);
        long before = chosen;
        run(60_000, 2_000, 100_000, 0);
        assertThat(fullMillis).isLessThan(600);
        assertThat(pace.windowBytes()).isEqualTo(ROOM / 8);
        assertThat(chosen - before).isBetween(29 * ROOM, 31 * ROOM);
    }

    @Test
    void fastSnapshotsCostNoWrites() {
        run(10_000, 200, 100_000, 0);
        assertThat(openMillis).isEqualTo(10_000);
        assertThat(pace.windowBytes()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aRateThatTheSnapshotsCarryNeverWaits() {
        run(60_000, 2_000, 3_000, 0);
        assertThat(openMillis).isEqualTo(60_000);
    }

    @Test
    void otherServersCannotTakeAllTurns() {
        run(10_000, 2_000, 1, 100_000);
        run(10_000, 2_000, 1, 100_000);
        assertThat(openMillis).isGreaterThan(30);
    }

    @Test
    void writesPassAtOnceAfterAnElection() {
        run(10_000, 2_000, 1, 100_000);
        pace.follow(now, NodeId.of(2));
        run(299, 2_000, 1, 100_000);
        assertThat(openMillis).isEqualTo(299);
    }

    @Test
    void aFastSnapshotEndsThePaceOfADelayedOne() {
        run(7_500, 7_000, 100_000, 0);
        assertThat(pace.windowBytes()).isEqualTo(ROOM / 8);
        pace.onSnapshotSaved(3 * MILLI);
        run(100, 3, 10_000, 0);
        assertThat(openMillis).isEqualTo(100);
        assertThat(pace.windowBytes()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void oneFastSnapshotDoesNotOutweighThreeSlowOnes() {
        run(20_000, 2_000, 100_000, 0);
        run(3_000, 2_000, 0, 0);
        pace.onSnapshotSaved(3 * MILLI);
        assertThat(pace.windowBytes()).isEqualTo(ROOM / 8);
    }

    @Test
    void snapshotsThatDoNotHurryKeepNoPaceAlive() {
        run(3_500, 3_000, 100_000, 0);
        for (int i = 0; i < 3; i++) {
            pace.onSnapshotSaved(1_500 * MILLI);
            pace.update(now += MILLI, chosen, true);
            pace.update(now += MILLI, chosen, false);
        }
        assertThat(pace.windowBytes()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aSlowSnapshotThatTheLogDidNotNeedStartsNoPace() {
        pace.onSnapshotSaved(7_000 * MILLI);
        run(100, 3, 100_000, 0);
        assertThat(openMillis).isEqualTo(100);
    }

    @Test
    void aQuietMinuteEndsThePace() {
        run(10_000, 2_000, 100_000, 0);
        run(65_000, 2_000, 0, 0);
        run(1_000, 100, 100_000, 0);
        assertThat(openMillis).isEqualTo(1_000);
    }
}
