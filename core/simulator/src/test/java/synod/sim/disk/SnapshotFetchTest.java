package synod.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import synod.journal.DiskFullException;
import synod.kernel.Bytes;
import synod.replica.snapshot.SnapshotTransfers;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;
import synod.snapshot.Writer;

/** Stores the pieces of a peer's snapshot on a disk that is full for some time. */
final class SnapshotFetchTest {

    private static final long SLOT = 12;

    private static SimDisk newDisk() {
        return new SimDisk(Chance.of(new SplittableRandom(1)));
    }

    @Test
    void pieceWithoutRoomIsStoredAgain() {
        SnapshotStore origin = SnapshotStore.open(newDisk());
        Writer writer = origin.begin(SnapshotInfo.of(SLOT, 1, Bytes.EMPTY));
        Bytes content = Bytes.wrap(new byte[3_000]);
        writer.write(content);
        writer.commit();
        Bytes file = new SnapshotTransfers(origin).read(SLOT, 0, 1 << 20).bytes();
        SimDisk disk = newDisk();
        SnapshotTransfers transfers = new SnapshotTransfers(SnapshotStore.open(disk));
        int next = file.length() - 1;
        transfers.store(SLOT, 0, file.slice(0, next));

        disk.capacity(0);
        assertThatThrownBy(() -> transfers.store(SLOT, file.length() - 1, file.slice(file.length() - 1, 1)))
                .isInstanceOf(DiskFullException.class);
        disk.capacity(Long.MAX_VALUE);
        SnapshotTransfers.Stored stored = transfers.store(SLOT, next, file.slice(next, 1));
        if (!stored.complete()) {
            next = (int) stored.nextOffset();
            stored = transfers.store(SLOT, next, file.slice(next, file.length() - next));
        }

        assertThat(stored.complete()).isTrue();
        assertThat(SnapshotStore.open(disk).damaged()).isEmpty();
        assertThat(transfers.read(SLOT, 0, 1 << 20).bytes()).isEqualTo(file);
    }
}
