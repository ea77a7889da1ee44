package synod.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(longs = {64, 128, 256, 1_024, 4_096, 30_000})
    void everythingFitsIntoTheHeapAtOnce(long mebibytes) {
        MemoryBudget budget = new MemoryBudget(mebibytes << 20, mebibytes << 20);
        long shares = Arrays.stream(MemoryShare.values())
                .filter(share -> share.pool() == MemoryShare.Pool.HEAP)
                .mapToLong(budget::bytes)
                .sum();
        assertThat(shares + budget.poolBytes(1 << 20)).isLessThan(budget.heapBytes() / 10 * 9);
        int frame = (int) Math.min(120 << 20, budget.maxFrameBytes());
        assertThat(shares + budget.poolBytes(frame) + 4L * frame).isLessThan(budget.heapBytes() / 10 * 9);
    }

    @Test
    void arraysLeaveTheEndOfARegionUnused() {
        assertThat(MemoryBudget.heapOfArray(1_000)).isEqualTo(1_000);
        assertThat(MemoryBudget.heapOfArray(350 << 10)).isEqualTo(512 << 10);
        assertThat(MemoryBudget.heapOfArray(600_000)).isEqualTo(1 << 20);
        assertThat(MemoryBudget.heapOfArray((2 << 20) + 1)).isEqualTo(4 << 20);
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
