package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.bench.load.LoadScenario;

class ThreadsCostTest {
    @Test
    void boundFollowsFromTheMedianTimeOfTheEventLoop() {
        List<ThreadsCost.Slice> slices = List.of(
                new ThreadsCost.Slice(5_000, 90_000),
                new ThreadsCost.Slice(1_000, 110_000),
                new ThreadsCost.Slice(2_000, 100_000));
        assertThat(ThreadsCost.row(LoadScenario.GET, 256, slices))
                .isEqualTo("| get | 256 | 2,000 (1,000 to 5,000) | 100,000 | 500,000 |");
    }
}
