package synod.service.locks.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.service.locks.state.LockHold.Mode;
import synod.tree.Paths;

/** Tests of the end and the new beginning of a cell. */
final class LockHandoverTest {
    private static final long LEAP = 1L << 48;

    private record At(long slot, long timeMillis, long leadership, int featureLevel) implements Turn {}

    private final LockCell cell = new LockCell();
    private final LockHandover handover = cell.table.handover();

    @Test
    void stopGrantsNothingAndCoversStretchedLeasesAndRunningLockDelays() {
        long failed = cell.open();
        long node = cell.create(failed, "/lock", "");
        cell.acquire(failed, node, Mode.EXCLUSIVE);
        cell.acquire(cell.open(), node, Mode.EXCLUSIVE);
        cell.apply(new LockCommand.EndSession(failed, true));
        cell.apply(new LockCommand.SetStretch(2));
        handover.stop();

        assertThat(cell.table.sessions()).isEmpty();
        assertThat(cell.node(node).lock()).isEqualTo(new NodeLock(1, List.of(), List.of()));
        assertThat(cell.table.sessionBytes()).isZero();
        assertThat(handover.delay().millis()).isEqualTo(2 * LockSession.DEFAULT_LEASE_MILLIS + 1_000);
    }

    @Test
    void aPauseKeepsTheHoldersAndOnlyFreezingEndsThem() {
        long holder = cell.open();
        long node = cell.create(holder, "/lock", "");
        cell.acquire(holder, node, Mode.EXCLUSIVE);

        cell.table.onWriteMode(new At(1, 0, 1, FeatureLevel.SECOND), WriteMode.PAUSED);
        assertThat(cell.acquire(cell.open(), node, Mode.EXCLUSIVE)).isEqualTo(LockStatus.READ_ONLY);
        cell.table.restoreWriteMode(WriteMode.FROZEN);
        assertThat(handover.isReplaced()).isTrue();
        cell.table.onWriteMode(new At(2, 0, 1, FeatureLevel.FIRST), WriteMode.FROZEN);
        assertThat(cell.node(node).lock().isHeld())
                .as("neither a start nor level 1 ends a hold")
                .isTrue();

        cell.table.onWriteMode(new At(3, 0, 1, FeatureLevel.SECOND), WriteMode.FROZEN);
        assertThat(cell.node(node).lock().isIdle()).isTrue();
        assertThat(cell.table.sessions()).isEmpty();
    }

    @Test
    void onlyEndOfPresentDelayGrantsLocksAndPermitsChanges() {
        handover.start(LEAP, 0, 5_000);
        long earlier = handover.delay().number();
        handover.delay(1_000);
        long session = cell.open();
        long node = cell.create(session, "/lock", "");
        LockCommand write = new LockCommand.SetContent(session, node, Paths.of("x"), LockCommand.ANY_GENERATION);

        assertThat(handover.delay().millis()).isEqualTo(5_000);
        assertThat(cell.acquire(session, node, Mode.EXCLUSIVE)).isEqualTo(LockStatus.WAITING);
        assertThat(cell.apply(new LockCommand.EndCellDelay(earlier))).isEqualTo(LockStatus.CHANGED);
        assertThat(cell.apply(write)).isEqualTo(LockStatus.TAKING_OVER);
        assertThat(cell.node(node).lock().isHeld()).isFalse();
        cell.apply(new LockCommand.EndCellDelay(handover.delay().number()));
        assertThat(cell.node(node).lock().holder(session, 1)).isNotNull();
        assertThat(cell.apply(write)).isEqualTo(LockStatus.OK);
    }

    @Test
    void secondLeapWaitsForTheOwnHolders() {
        handover.start(LEAP, 0, 0);
        long holder = cell.open();
        cell.acquire(holder, cell.create(holder, "/lock", ""), Mode.EXCLUSIVE);

        handover.restart(4 * LEAP, 0, 0);

        assertThat(cell.table.sessions()).isEmpty();
        assertThat(handover.delay().millis()).isGreaterThanOrEqualTo(LockSession.DEFAULT_LEASE_MILLIS);
        assertThat(cell.node("/lock").instance()).isGreaterThan(4 * LEAP);
    }

    @Test
    void laterOfTwoSuccessorsHasHigherTokens() {
        LockCell other = new LockCell();
        handover.start(LEAP, 1_800_000_000_000L, 0);
        other.table.handover().start(LEAP, 1_800_000_001_000L, 0);
        long first = cell.create(cell.open(), "/lock", "");

        assertThat(first).isGreaterThan(LEAP).isLessThan(other.node("/").instance());
    }

    @Test
    void onlyStateOfAnotherEnsembleStartsAgain() throws MalformedBytesException {
        long old = cell.create(cell.open(), "/file", "text");
        cell.apply(new LockCommand.Adopt(5));
        cell.apply(new LockCommand.Adopt(5));
        assertThat(cell.table.sessions()).hasSize(1);

        LockCell restored = new LockCell(LockCell.load(LockCell.blocks(cell.table.snapshot(), 10)));
        restored.apply(new LockCommand.Adopt(6));
        assertThat(restored.table.sessions()).isEmpty();
        assertThat(restored.node("/file").instance()).isGreaterThan(old);
        assertThat(restored.node("/file").content()).isEqualTo(Paths.of("text"));
        LockTable loaded = LockCell.load(LockCell.blocks(restored.table.snapshot(), 10));
        assertThat(loaded.handover().delay().millis()).isEqualTo(CellDelay.MAX_MILLIS);
        assertThat(loaded.digest()).isEqualTo(restored.table.digest());
    }
}
