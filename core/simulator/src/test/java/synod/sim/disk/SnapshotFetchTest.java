package synod.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import synod.journal.DiskFullException;
import synod.journal.JournalReader;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.paxos.Ports;
import synod.replica.snapshot.SnapshotFetch;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.snapshot.SnapshotTransfers;
import synod.replica.wire.peer.PeerMessage;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;
import synod.snapshot.Writer;

/** Fetches the snapshot of a peer, with a disk that is full for some time or a peer that falls silent. */
final class SnapshotFetchTest {

    private static final long SLOT = 12;

    private static SimDisk newDisk() {
        return new SimDisk(Chance.of(new SplittableRandom(1)));
    }

    private static Bytes snapshotFile() {
        SnapshotStore origin = SnapshotStore.open(newDisk());
        Writer writer = origin.begin(SnapshotInfo.of(SLOT, 1, Bytes.EMPTY));
        Bytes content = Bytes.wrap(new byte[3_000]);
        writer.write(content);
        writer.commit();
        return new SnapshotTransfers(origin, new JournalReader(newDisk(), 1))
                .read(SLOT, 0, 1 << 20)
                .bytes();
    }

    /** The last block then seems to lack bytes, which the peer does not have. */
    @Test
    void fileWithADamagedLengthIsFetchedAgain() {
        Bytes file = snapshotFile();
        byte[] damaged = file.toArray();
        // The length of the first block grows by 16 KiB.
        damaged[6] ^= 0x40;
        SimDisk disk = newDisk();
        SnapshotTransfers transfers = new SnapshotTransfers(SnapshotStore.open(disk), new JournalReader(disk, 1));

        assertThat(transfers.store(SLOT, 0, file.length(), Bytes.wrap(damaged)))
                .isEqualTo(new SnapshotTransfers.Stored(0, false));
        assertThat(transfers.store(SLOT, 0, file.length(), file).complete()).isTrue();
    }

    @Test
    void pieceWithoutRoomIsStoredAgain() {
        Bytes file = snapshotFile();
        SimDisk disk = newDisk();
        SnapshotTransfers transfers = new SnapshotTransfers(SnapshotStore.open(disk), new JournalReader(disk, 1));
        int next = file.length() - 1;
        transfers.store(SLOT, 0, file.length(), file.slice(0, next));

        disk.capacity(0);
        assertThatThrownBy(
                        () -> transfers.store(SLOT, file.length() - 1, file.length(), file.slice(file.length() - 1, 1)))
                .isInstanceOf(DiskFullException.class);
        disk.capacity(Long.MAX_VALUE);
        SnapshotTransfers.Stored stored = transfers.store(SLOT, next, file.length(), file.slice(next, 1));
        if (!stored.complete()) {
            next = (int) stored.nextOffset();
            stored = transfers.store(SLOT, next, file.length(), file.slice(next, file.length() - next));
        }

        assertThat(stored.complete()).isTrue();
        assertThat(SnapshotStore.open(disk).damaged()).isEmpty();
        assertThat(transfers.read(SLOT, 0, 1 << 20).bytes()).isEqualTo(file);
    }

    @Test
    void silentSourceGivesWayToAnotherOne() {
        List<Note> begun = new ArrayList<>();
        Ports ignored = (Ports) Proxy.newProxyInstance(
                Ports.class.getClassLoader(), new Class<?>[] {Ports.class}, (proxy, method, arguments) -> null);
        SnapshotFetch fetch = new SnapshotFetch(SnapshotSettings.TINY, ignored, ignored, begun::add);
        NodeId slow = NodeId.of(2);
        NodeId other = NodeId.of(3);
        fetch.begin(slow, 0);
        fetch.onChunk(
                slow,
                new PeerMessage.SnapshotChunk(SLOT, 0, 2, Bytes.wrap(new byte[1])),
                10 * SnapshotSettings.TINY.retransmitNanos());
        fetch.onStored(SLOT, 1, false, 10 * SnapshotSettings.TINY.retransmitNanos());
        long overdue = fetch.deadline();

        fetch.begin(other, overdue - 1);
        assertThat(begun).hasSize(1);
        fetch.onTick(overdue);
        fetch.begin(other, overdue);

        assertThat(begun).endsWith(new SnapshotNote.SnapshotFetchBegun(other));
    }
}
