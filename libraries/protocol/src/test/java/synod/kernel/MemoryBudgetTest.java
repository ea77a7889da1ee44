package synod.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    @Test
    void sharesLeaveRoomInEachPool() {
        MemoryBudget budget = new MemoryBudget(1_000_000, 1_000_000);
        for (MemoryShare.Pool pool : MemoryShare.Pool.values()) {
            long sum = Arrays.stream(MemoryShare.values())
                    .filter(share -> share.pool() == pool)
                    .mapToLong(budget::bytes)
                    .sum();
            assertThat(sum).as("%s", pool).isLessThanOrEqualTo(850_000);
        }
    }

    @Test
    void theSmallerPoolLimitsTheLengthOfRequests() {
        long needed = MemoryBudget.neededFor(50_000_000);
        assertThat(new MemoryBudget(needed, needed).maxFrameBytes()).isEqualTo(50_000_000);
        assertThat(new MemoryBudget(needed, needed - 1).maxFrameBytes()).isLessThan(50_000_000);
        assertThat(MemoryBudget.DEFAULT.maxFrameBytes()).isGreaterThan(50_000_000);
    }

    @Test
    void largeArraysOccupyWholeRegions() {
        assertThat(MemoryBudget.footprint(500_000)).isEqualTo(500_000);
        assertThat(MemoryBudget.footprint(600_000)).isEqualTo(1 << 20);
        assertThat(MemoryBudget.footprint((1 << 20) + 1)).isEqualTo(2 << 20);
    }
}
