package synod.bench.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.bench.load.LoadResult;

final class EverydayLoadTest {
    private final Samples samples = new Samples();

    private void addMinute(String column, long requests, double cpuSeconds) throws IOException {
        LoadResult result = new LoadResult(requests, requests, 60, 200, 4_000, 9_000, 20_000, cpuSeconds, 1, 0);
        EverydayLoad.addLoad(samples, EverydayLoad.FIRST, column, result, 390L << 20);
    }

    @Test
    void tableShowsTheMeanOfThreeServers() throws IOException {
        // One round in Synod's favour is not published.
        for (int round = 0; round < 2; round++) {
            addMinute(Samples.ZOOKEEPER, 30_000, 90);
            addMinute(Samples.SYNOD, 29_990, 45);
        }
        FigureTables tables = new FigureTables(
                new RunOrigin("abc", "3.10.0", "Abacus", "Java 17", false), Map.of(Section.QUOTA, samples));
        assertThat(tables.page().get("quota"))
                .contains(
                        "| first minute: CPU per server, % of a core | 50 | 25 | 0.50 | 2 |",
                        "| first minute: resident memory per server, MiB | 130 | 130 |",
                        "| first minute: p99 latency, ms | 4 | 4 |",
                        "| fourth minute: p99 latency, ms | not measured |");
    }

    @Test
    void systemThatFallsBehindHasNoResult() {
        assertThatThrownBy(() -> addMinute(Samples.SYNOD, 24_000, 9))
                .hasMessage("Synod answered only 400 of 500 requests per second in the first minute");
        assertThat(samples.rows()).isEmpty();
    }
}
