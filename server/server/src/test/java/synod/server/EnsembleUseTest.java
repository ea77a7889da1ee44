package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.MemoryBudget;
import synod.replica.zab.ZabMemory;
import synod.server.state.EnsembleUse;
import synod.service.capacity.HeapUse;

/** The heap that the check before a move names. */
final class EnsembleUseTest {
    private static final int FRAME = 1 << 20;

    @ParameterizedTest
    @CsvSource({"5, 100, 0", "4300, 86000000, 0", "1000, 360000000, 0", "1000, 100000, 900000"})
    void oneHeapIsEnoughForZabAndForTheSwitch(long znodes, long bytes, long watches) {
        Map<String, Long> figures =
                Map.of("znode_count", znodes, "approximate_data_size", bytes, "watch_count", watches);
        EnsembleUse use = EnsembleUse.ofMove(
                Collections.nCopies(3, new EnsembleUse.ServerUse("server", name -> figures.getOrDefault(name, 0L))),
                ZabMemory::clientLimits);

        long heap = use.advisedHeapMiB(FRAME) << 20;

        assertThat(use.above(ZabMemory.clientLimits(new MemoryBudget(heap, heap), HeapUse.limitsOf(heap, FRAME))))
                .isEmpty();
        assertThat(heap).isGreaterThan(3 * bytes);
        assertThat(use.summary(FRAME)).containsOnlyOnce("-Xmx").contains("-Xmx" + (heap >> 20) + "m");
    }
}
