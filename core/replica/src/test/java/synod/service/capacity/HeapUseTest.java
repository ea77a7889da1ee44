package synod.service.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.MemoryBudget;
import synod.replica.zab.ZabMemory;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.StateLimit;

/** The heap that a use needs, and the use that fits into a heap. */
final class HeapUseTest {
    private static final long MIB = 1 << 20;
    private static final int FRAME = 1 << 20;

    @ParameterizedTest
    @CsvSource({"256, 62", "1024, 65", "4096, 70", "16384, 70"})
    void theDataMayFillMostOfTheHeap(long heapMiB, int percent) {
        HeapUse maxima = new HeapUse(0, 0, 0, 0, false).maxima(HeapUse.limitsOf(heapMiB * MIB, FRAME));
        assertThat(maxima.dataBytes()).isGreaterThan(heapMiB * MIB / 100 * percent);
    }

    @Test
    void twoTreesFitWithZab() {
        ClientLimits limits = ZabMemory.clientLimits(MemoryBudget.DEFAULT, ClientLimits.of(MemoryBudget.DEFAULT));
        assertThat(2 * limits.stateBytes()).isBetween(700 * MIB, MemoryBudget.DEFAULT.poolBytes(FRAME));
    }

    @Test
    void anEnsembleNeedsRoomForTheWatchesOfAFailedServer() {
        long watches = HeapUse.ofWatches(630_000, 60);
        ClientLimits limits = HeapUse.limitsOf(256 * MIB, FRAME);
        assertThat(new HeapUse(0, 1, watches, 0, true).fits(limits)).isTrue();
        assertThat(new HeapUse(0, 1, watches, 0, false).fits(limits)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"300, 10, 0, 0", "1, 500000, 0, 0", "1, 10, 200, 0", "1, 10, 0, 50", "900, 50000, 100, 20"})
    void aServerWithTheNeededHeapHasRoomForTheUse(long dataMiB, long sessions, long watchMiB, long connectionMiB) {
        HeapUse use = new HeapUse(dataMiB * MIB, sessions, watchMiB * MIB, connectionMiB * MIB, false);
        long heap = use.neededHeapBytes(FRAME);
        assertThat(use.fits(HeapUse.limitsOf(heap - MIB, FRAME))).isFalse();

        PoolLoans loans = new PoolLoans(HeapUse.limitsOf(heap, FRAME));
        long sessionBytes = sessions * StateLimit.SESSION_BYTES;
        loans.onConnections(use.connectionBytes());
        loans.adjust(use.dataBytes() + sessionBytes, ClientLimits.UNLIMITED, use.watchBytes());
        assertThat(StateLimit.forData(loans.capacity(), sessionBytes)).isGreaterThan(use.dataBytes());
        assertThat(StateLimit.forSessions(loans.capacity(), use.dataBytes())).isGreaterThan(sessionBytes);
        assertThat(loans.newWatchRoom()).isGreaterThan(use.watchBytes());
        assertThat(loans.connectionRoom()).isGreaterThanOrEqualTo(2 * use.connectionBytes());
    }

    @Test
    void fullDataLeavesConnectionsTheirReserveAndTheirLoan() {
        ClientLimits limits = HeapUse.limitsOf(1_024 * MIB, FRAME);
        PoolLoans idle = new PoolLoans(limits);
        assertThat(idle.connectionRoom()).isEqualTo(limits.loans().maxConnectionBytes());
        idle.adjust(StateLimit.forData(idle.capacity()), idle.capacity(), 0);
        assertThat(idle.connectionRoom()).isEqualTo(limits.loans().connectionBytes());

        PoolLoans busy = new PoolLoans(limits);
        busy.onConnections(25 * MIB);
        busy.adjust(0, busy.capacity(), 0);
        busy.adjust(StateLimit.forData(busy.capacity()), busy.capacity(), 0);
        assertThat(busy.connectionRoom()).isGreaterThan(50 * MIB);
        assertThat(busy.capacity() + busy.connectionRoom()).isEqualTo(idle.capacity() + idle.connectionRoom());
    }
}
