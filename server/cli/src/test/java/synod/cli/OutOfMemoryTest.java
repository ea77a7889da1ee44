package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the advice for a heap that is too small. */
final class OutOfMemoryTest {
    @Test
    void adviceNamesALargerHeap() {
        assertThat(OutOfMemory.line(43)).contains("heap of 43 MiB", "SYNOD_OPTS=-Xmx256m");
        assertThat(OutOfMemory.line(1_024)).contains("SYNOD_OPTS=-Xmx2048m");
    }
}
