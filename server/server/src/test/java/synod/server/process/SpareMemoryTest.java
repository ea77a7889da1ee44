package synod.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.kernel.MemoryBudget;

final class SpareMemoryTest {
    private final SpareMemory spare = new SpareMemory(new MemoryBudget(100_000, 1));
    private final long all = spare.unusedBytes();

    @Test
    void taskThatAsksForTooMuchDoesNotEndOthers() {
        try (SpareMemory.Loan first = spare.lend();
                SpareMemory.Loan second = spare.lend()) {
            assertThat(first.covers(all - 10)).isTrue();
            assertThat(second.covers(11)).isFalse();
            assertThat(first.covers(all)).isTrue();
        }
        assertThat(spare.lend().covers(all)).isTrue();
    }

    @Test
    void growingStateTakesItsMemoryBack() {
        SpareMemory.Loan loan = spare.lend();
        assertThat(loan.covers(100)).isTrue();
        spare.onState(all - 99);
        assertThat(loan.covers(100)).isFalse();
        assertThat(spare.unusedBytes()).isEqualTo(99);
    }
}
