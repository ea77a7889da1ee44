package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.bench.load.LoadResult;

class FlowCostTest {
    private static FlowCost.Side side(long requests, double cpuSeconds, long delayed) {
        LoadResult slice = new LoadResult(requests, requests, 1, 0, 0, 0, 0, cpuSeconds, 0, 0);
        return new FlowCost.Side(List.of(slice, slice), delayed);
    }

    @Test
    void summaryHasMedianOfPairsAndReportsMissedRate() {
        List<FlowCost.Pair> pairs = List.of(
                new FlowCost.Pair(side(1_000, 0.5, 0), side(1_000, 0.4, 0)),
                new FlowCost.Pair(side(1_000, 0.1, 0), side(1_000, 0.101, 3)),
                new FlowCost.Pair(side(1_000, 0.2, 0), side(500, 0.2, 4)));
        assertThat(FlowCost.summary(pairs, 1_000))
                .contains("median of 3 pairs: +1.0%", "delayed requests: 7 of 5,000", "missed the rate: 1; repeat");
    }
}
