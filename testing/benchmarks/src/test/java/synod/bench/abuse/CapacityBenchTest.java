package synod.bench.abuse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.bench.abuse.CapacityBench.Result;
import synod.bench.abuse.CapacityBench.Row;

final class CapacityBenchTest {
    @Test
    void rowsAreChosenByName() {
        assertThat(Row.named(List.of("watches", "small"))).containsExactly(Row.SMALL, Row.WATCHES);
        assertThatThrownBy(() -> Row.named(List.of("tiny"))).hasMessageContaining("there are small, ");
    }

    @Test
    void theTableComparesTheLastSystemWithTheFirst() {
        List<Result> results = List.of(new Result(2_000, false, 300 << 20), new Result(3_000, true, 200 << 20));
        assertThat(CapacityBench.header(List.of("A", "B")) + CapacityBench.line(Row.SMALL, results))
                .isEqualTo("""
                | | A | B | Ratio | A, resident MiB | B, resident MiB |
                | --- | ---: | ---: | ---: | ---: | ---: |
                | znodes of 100 bytes | 2,000 | 3,000 | 1.50 | 300 | 200 |
                """);
    }
}
