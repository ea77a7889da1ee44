package synod.service.locks.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.DataRoom;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.LockHold.Mode;
import synod.tree.Paths;

/** The lock service while the memory that it shares with the znodes is full. */
final class LockMemoryTest implements LockFences, DataRoom {
    private boolean isDataFull;
    private boolean areSessionsFull;
    private boolean hasLockReserve;
    private final LockCell cell = new LockCell(new LockTable(this));
    private final long session = cell.open("x509:CN=ann");
    private final long file = cell.create(session, "/file", "one");

    private LockStatus setContent(String content) {
        return cell.apply(new LockCommand.SetContent(session, file, Paths.of(content), LockCommand.ANY_GENERATION));
    }

    @Test
    void fullDataRefusesGrowthAndStillGrantsLocks() {
        isDataFull = true;
        cell.create(session, "/other", "");
        assertThat(cell.status).isEqualTo(LockStatus.OVER_QUOTA);
        assertThat(setContent("three")).isEqualTo(LockStatus.OVER_QUOTA);
        assertThat(setContent("two")).isEqualTo(LockStatus.OK);
        assertThat(cell.apply(new LockCommand.Acquire(session, 1, file, Mode.EXCLUSIVE, true, 0, true)))
                .as("a new fence is a znode")
                .isEqualTo(LockStatus.OVER_QUOTA);
        assertThat(cell.acquire(cell.open("x509:CN=bob"), file, Mode.EXCLUSIVE)).isEqualTo(LockStatus.OK);
    }

    @Test
    void theReserveTakesOnlySmallNodesThatEndByThemselves() {
        isDataFull = true;
        hasLockReserve = true;
        assertThat(create("/permanent", Lifetime.PERMANENT, "")).isEqualTo(LockStatus.OVER_QUOTA);
        assertThat(create("/large", Lifetime.EPHEMERAL, "x".repeat(4_000))).isEqualTo(LockStatus.OVER_QUOTA);
        assertThat(create("/member", Lifetime.EPHEMERAL, "db1:8080")).isEqualTo(LockStatus.OK);
        assertThat(cell.apply(new LockCommand.Acquire(session, 1, cell.value, Mode.EXCLUSIVE, true, 0, true)))
                .isEqualTo(LockStatus.OK);
        hasLockReserve = false;
        assertThat(create("/late", Lifetime.EPHEMERAL, "")).isEqualTo(LockStatus.OVER_QUOTA);
    }

    private LockStatus create(String path, Lifetime lifetime, String content) {
        return cell.apply(new LockCommand.Create(session, Paths.of(path), false, lifetime, Paths.of(content), null));
    }

    @Test
    void fullSessionsRefuseNewOnesAndStillRelease() {
        cell.acquire(session, file, Mode.EXCLUSIVE);
        areSessionsFull = true;
        cell.open("x509:CN=bob");
        assertThat(cell.status).isEqualTo(LockStatus.TOO_MANY);
        assertThat(cell.release(session, file)).isEqualTo(LockStatus.OK);
        assertThat(cell.acquire(session, file, Mode.EXCLUSIVE)).isEqualTo(LockStatus.TOO_MANY);
    }

    @Test
    void aSnapshotHasTheSameMemory() throws MalformedBytesException {
        cell.acquire(session, file, Mode.EXCLUSIVE);
        setContent("a longer content");
        cell.apply(new LockCommand.Delete(session, cell.create(session, "/other", "gone")));
        cell.apply(new LockCommand.EndSession(cell.open("x509:CN=bob"), false));
        LockTable loaded = LockCell.load(LockCell.blocks(cell.table.snapshot(), 10));
        assertThat(loaded.dataBytes()).isEqualTo(cell.table.dataBytes());
        assertThat(loaded.sessionBytes()).isEqualTo(cell.table.sessionBytes()).isPositive();
    }

    @Override
    public void onChange(Bytes lock, boolean isHeld, boolean isWanted, long timeMillis) {}

    @Override
    public int version(Bytes lock) {
        return -1;
    }

    @Override
    public DataRoom room() {
        return this;
    }

    @Override
    public boolean admitsData() {
        return !isDataFull;
    }

    @Override
    public boolean admitsLocks() {
        return !isDataFull || hasLockReserve;
    }

    @Override
    public boolean admitsSessions() {
        return !areSessionsFull;
    }

    @Override
    public boolean hasReserve() {
        return true;
    }
}
