package synod.replica.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.replica.snapshot.SnapshotSettings;

/** Tests the number of writes between two snapshots. */
final class ZabStorageTest {
    private static final int MIB = 1 << 20;
    private static final int WRITE_BYTES = 128;
    private static final long MILLISECOND = 1_000_000;
    private static final long AMPLE = 1L << 40;

    /** Returns the writes until the next snapshot, at one write per millisecond. */
    private static long writesAfter(int snapshotMib, long snapshotMillis, long replayBytes) {
        ZabPorts ports = (ZabPorts) Proxy.newProxyInstance(
                ZabPorts.class.getClassLoader(), new Class<?>[] {ZabPorts.class}, (proxy, method, arguments) -> null);
        ZabStorage storage = new ZabStorage(
                ports, SnapshotSettings.DEFAULTS, new ZabMemory(MIB, MIB, MIB, MIB, replayBytes, MIB, MIB), 0, 0);
        storage.begin(0, 0, new EpochLineage(), (limit, sink) -> {
            Collections.nCopies(snapshotMib, Bytes.wrap(new byte[MIB])).forEach(sink);
            return true;
        });
        // The snapshot waits for the records of both epochs.
        storage.onDurable(2);
        storage.advance(snapshotMillis * MILLISECOND);
        storage.onSaved(1);
        assertThat(storage.isRunning()).isFalse();
        long writes = 0;
        for (; !storage.isDue((snapshotMillis + writes) * MILLISECOND); writes++) {
            storage.onApplied(WRITE_BYTES);
        }
        return writes;
    }

    @Test
    void intervalGrowsWithTheSizeAndTheDurationOfASnapshot() {
        assertThat(writesAfter(1, 1, AMPLE)).isEqualTo(50_000);
        assertThat(writesAfter(400, 1, AMPLE)).isEqualTo(400 / 8 * MIB / WRITE_BYTES);
        assertThat(writesAfter(1, 60_000, AMPLE)).isEqualTo(4 * 60_000);
    }

    @Test
    void memoryOfARestartLimitsTheInterval() {
        assertThat(writesAfter(400, 1, 2 * 70_000 * ZabMemory.cost(WRITE_BYTES)))
                .isEqualTo(70_000);
    }
}
