package synod.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpareMemoryTest {
    private static final String INFO = "MemTotal:     1024 kB\nMemFree:   2 kB\nMemAvailable:    512 kB\n";
    private static final long TOTAL = 1 << 20;

    @Test
    void heapMachineAndContainerEachLimitIt() {
        assertThat(SpareMemory.bytes(100, INFO, TOTAL, 2_048)).isEqualTo(100);
        assertThat(SpareMemory.bytes(TOTAL, INFO, TOTAL, 2_048)).isEqualTo(TOTAL / 4);
        assertThat(SpareMemory.bytes(TOTAL, INFO, TOTAL / 2, 2_048)).isEqualTo(1_024);
        assertThat(SpareMemory.bytes(TOTAL, "", TOTAL, 2_048)).isEqualTo(1_024);
    }
}
