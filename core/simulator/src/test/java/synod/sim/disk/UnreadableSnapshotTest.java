package synod.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.DiskFailureException;
import synod.journal.DiskFullException;
import synod.journal.JournalReader;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.disk.SnapshotEvents;
import synod.replica.disk.SnapshotWork;
import synod.replica.snapshot.SnapshotTransfers;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;

final class UnreadableSnapshotTest implements SnapshotWork.Problems, SnapshotEvents {
    private final List<String> readers = new ArrayList<>();
    private final List<SnapshotTransfers.Chunk> pieces = new ArrayList<>();

    /** A node replaces a file whose piece is empty before its end. Slot 0 asks for the newest. */
    @ParameterizedTest
    @ValueSource(longs = {0, 7})
    void anUnreadableFileLooksCutShort(long askedSlot) {
        SimDisk disk = new SimDisk(bound -> 0);
        SnapshotStore store = SnapshotStore.open(disk);
        SnapshotTransfers transfers = new SnapshotTransfers(store, new JournalReader(disk, 1));
        transfers.begin(SnapshotInfo.of(7, 1, Bytes.EMPTY));
        transfers.write(Bytes.wrap(new byte[2_000]));
        transfers.commit();
        disk.list().stream().filter(name -> name.startsWith("snapshot-")).forEach(name -> disk.makeUnreadable(name, 0));

        new SnapshotWork(transfers, this, this, () -> {}).readChunk(NodeId.of(2), askedSlot, 0, 100);

        assertThat(pieces)
                .containsExactly(new SnapshotTransfers.Chunk(
                        7, store.newest().orElseThrow().length(), Bytes.EMPTY));
        assertThat(readers).containsExactly("server 2");
    }

    @Override
    public void onUnreadable(String reader, DiskFailureException cause) {
        readers.add(reader);
    }

    @Override
    public void onDamaged(String snapshot) {
        throw new AssertionError(snapshot);
    }

    @Override
    public void onFull(DiskFullException cause) {
        throw cause;
    }

    @Override
    public void onChunkRead(NodeId forPeer, long slot, long offset, long total, Bytes bytes) {
        pieces.add(new SnapshotTransfers.Chunk(slot, total, bytes));
    }

    @Override
    public void onBlockWritten() {}

    @Override
    public void onSaved(long slot, long trimBelow) {}

    @Override
    public void onAbandoned() {}

    @Override
    public void onChunkStored(long slot, long nextOffset, boolean isComplete) {}
}
