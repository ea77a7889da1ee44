package synod.bench.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.bench.conditions.Condition;
import synod.bench.conditions.Conditions;
import synod.bench.conditions.Gauge;
import synod.bench.conditions.Reading;

final class FigureTablesTest {
    private static final Condition KILL = Conditions.named(List.of("kill")).get(0);

    private final Samples samples = new Samples();
    private final FigureTables tables = new FigureTables(
            new RunOrigin("abc", "3.10.0", "Abacus", "Java 17", true), Map.of(Section.FAULTS, samples));

    private void add(String system, Gauge gauge, double value, String problem) throws IOException {
        Measurements.addReading(samples, KILL, system, new Reading(Map.of(gauge, value), problem));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
                    0.5      ; 0.1      ; | 0.50 | 0.10 | 0.20 | 1 |
                    0.5      ; 6        ; | 0.50 | 6 | **12.0, behind** | 1 |
                    0.501    ; 0.502    ; | 0.50 | 0.50 | 1.00 | 1 |
                    0        ; 1        ; | 0 | 1 | **behind** | 1 |
                    Infinity ; 2        ; | did not finish | 2 | | 1 |
                    2        ; Infinity ; | 2 | did not finish | **behind** | 1 |
                    Infinity ; Infinity ; | did not finish | did not finish | | 1 |
                    """)
    void marksALongerTime(double zooKeeper, double synod, String cells) throws IOException {
        add(Samples.ZOOKEEPER, Gauge.OWN, zooKeeper, "");
        add(Samples.SYNOD, Gauge.OWN, synod, "");
        assertThat(tables.page().get("recovery")).contains("is killed, s " + cells);
        assertThat(tables.chart()).contains("is killed").doesNotContain("NaN", "Infinity");
    }

    @Test
    void marksOnlyTheLostFiguresOfACondition() throws IOException {
        add(Samples.ZOOKEEPER, Gauge.SLOWEST_WRITE, 0.5, "");
        add(Samples.SYNOD, Gauge.SLOWEST_WRITE, 0.25, "");
        add(Samples.ZOOKEEPER, Gauge.DISCONNECTS, 0, "");
        add(Samples.SYNOD, Gauge.DISCONNECTS, 2, "");
        assertThat(tables.page().get("conditions"))
                .contains("three times | ZooKeeper | 0.50 | 0 |", "| | Synod | 0.25 | **2** |");
    }

    @Test
    void timeoutIsAResultButAFaultWithoutEffectIsNone() throws IOException {
        add(Samples.SYNOD, Gauge.OWN, Double.POSITIVE_INFINITY, "the time is over");
        assertThat(tables.page().get("recovery")).contains("did not finish");
        assertThatThrownBy(() -> add(Samples.SYNOD, Gauge.OWN, 1, "no fsync was delayed"))
                .hasMessage("kill, Synod: no fsync was delayed");
    }
}
