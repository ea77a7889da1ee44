package synod.bench.conditions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.bench.system.Contender;

/** The choice of the rows, and the verdicts. */
final class ConditionsReportTest {
    private static final List<Contender> SYSTEMS = List.of(
            new Contender(Contender.Kind.APACHE, Path.of("")), new Contender(Contender.Kind.SYNOD, Path.of("")));

    /** Returns a report in which the systems differ in one gauge. Each text has the values of the rounds. */
    private static ConditionsReport report(String id, Gauge gauge, String... rounds) {
        Condition row = Conditions.named(List.of(id)).get(0);
        ConditionsReport report = new ConditionsReport(List.of(row), SYSTEMS.subList(2 - rounds.length, 2));
        for (int system = 0; system < rounds.length; system++) {
            for (String value : rounds[system].split(" ", -1)) {
                Map<Gauge, Double> values = new EnumMap<>(Gauge.class);
                Judgement.gauges(row).forEach(each -> values.put(each, 0.0));
                values.put(gauge, value.equals("never") ? Reading.UNFINISHED : Double.parseDouble(value));
                report.add(row, system, new Reading(values, ""));
            }
        }
        return report;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            long-links    | SLOWEST_WRITE | 2 3 4     | 4 5 9     | true  | not worse
            long-links    | SLOWEST_WRITE | 2 3 4     | 4 5.1 9   | false | worse: slowest write
            long-links    | SLOWEST_WRITE | 0.01      | 0.2       | true  | not worse
            long-links    | SLOWEST_WRITE | 0.01      | 0.3       | false | worse: slowest write
            long-links    | LOCK_FREE     | 5         | 6.1       | false | worse: lock is free
            long-links    | LOCK_FREE     | 5 5 5     | 4 4 never | false | did not finish; worse: lock is free
            long-links    | LOCK_FREE     | 5 5 never | 9 9 9     | true  | not worse
            long-links    | LOCK_FREE     | never     | never     | false | did not finish
            long-links    | DISCONNECTS   | 0 0 0     | 0 1 1     | false | worse: disconnects
            long-links    | EXPIRED       | 0         | 1         | false | worse: live sessions ended
            long-links    | ELECTIONS     | 0         | 1         | false | worse: elections
            short-pause   | ELECTIONS     | 0         | 1         | true  | not worse
            short-pause   | ELECTIONS     | 0         | 2         | false | worse: elections
            far-laggard   | OWN           | 18        | 25        | false | worse: it serves
            kill          | OWN           | 1 1 5     | 0.3 0.3 1 | true  | not worse; ratio of the gaps 0.30, below 0.4
            kill          | OWN           | 1         | 0.4       | false | not worse; ratio of the gaps 0.40, not below 0.4
            kill          | OWN           | never     | 0.1       | false | not worse; ratio of the gaps NaN, not below 0.4
            """)
    void judges(String row, Gauge gauge, String apache, String synod, boolean isGood, String verdict) {
        ConditionsReport report = report(row, gauge, apache, synod);
        assertThat(report.markdown()).contains("| " + verdict + " |\n");
        assertThat(report.isGood()).isEqualTo(isGood);
    }

    @Test
    void aSingleSystemOnlyHasToFinish() {
        assertThat(report("kill", Gauge.OWN, "9").isGood()).isTrue();
        assertThat(report("kill", Gauge.OWN, "never").isGood()).isFalse();
    }

    @Test
    void aReferenceThatDoesNotStartPassesNoRow() {
        Condition row = Conditions.named(List.of("tls")).get(0);
        Map<Gauge, Double> values = new EnumMap<>(Gauge.class);
        Judgement.gauges(row).forEach(each -> values.put(each, 0.0));
        ConditionsReport report = new ConditionsReport(List.of(row), SYSTEMS);
        report.add(row, 0, new Reading(Map.of(), "the servers did not start"));
        report.add(row, 1, new Reading(values, ""));
        assertThat(report.markdown()).contains("| no comparison |");
        assertThat(report.isGood()).isFalse();
    }

    @Test
    void showsRangesAndUnfinishedWaits() {
        ConditionsReport report = report("long-links", Gauge.LOCK_FREE, "4 5 6", "never never never");
        assertThat(report.markdown()).contains("| **5.00 (4.00 to 6.00) / did not finish** |");
        assertThat(report.json("here"))
                .startsWith("{\"origin\":\"here\",\"good\":false,")
                .contains("\"worse\":[\"lockFreeSeconds\"]", "\"lockFreeSeconds\":4.0", "\"lockFreeSeconds\":null");
    }

    @Test
    void onlyRowsThatWaitRunSideBySide() {
        List<Condition> rows = Conditions.named(List.of("kill", "jitter", "tls", "long-links", "watchers"));
        assertThat(ConditionsBench.groups(rows, 2))
                .map(group -> group.stream().map(Condition::id).toList())
                .containsExactly(List.of("long-links", "jitter"), List.of("tls"), List.of("kill"), List.of("watchers"));
    }

    @Test
    void anUnknownRowIsRefusedWithTheNames() {
        assertThatThrownBy(() -> Conditions.named(List.of("rain"))).hasMessageContaining("there are long-links, ");
    }
}
