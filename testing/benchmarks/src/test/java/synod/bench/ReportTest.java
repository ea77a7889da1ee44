package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.system.Contender;
import synod.bench.trial.Figure;
import synod.bench.trial.Trial;
import synod.bench.trial.TrialSettings;
import synod.bench.trial.Trials;

class ReportTest {
    private static final Contender APACHE = new Contender(Contender.Kind.APACHE, Path.of("."));
    private static final Contender SYNOD = new Contender(Contender.Kind.SYNOD, Path.of("."));

    @TempDir
    Path folder;

    @Test
    void dividesSecondMedianByFirst() {
        assertThat(report().markdown())
                .contains(
                        "| setData, 256 outstanding | operations/s | 2,000 (1,000 to 3,000) | 8,000 (4,000 to 12,000) |"
                                + " **4.00** |");
    }

    @Test
    void saysWhichSystemReportsNoFsyncs() {
        assertThat(report().markdown()).contains("|  | fsyncs per operation | 0.250 | not reported |  |");
    }

    @Test
    void writesOneTablePerTrial() {
        assertThat(report().markdown())
                .contains("### SIGKILL of the leader\n\n")
                .contains("| longest gap, ms | 700 | 230 (210 to 250) | **0.33** |")
                .contains("| sessions expired | 2 | 0 |  |");
    }

    @Test
    void reportsFailureInOneLine() {
        assertThat(report().markdown())
                .contains("Not measured, or not completely: Synod, round 2: it did not start.\n")
                .doesNotContain("last lines");
    }

    /** In the second half all operations take ten times as long. This does not change the ratios. */
    @Test
    void comparesLatencyOfNeighbouringSlices() {
        List<Comparison.Entry> entries = new ArrayList<>();
        double[] speeds = {1, 1, 10, 10, 10};
        for (int slice = 1; slice <= speeds.length; slice++) {
            double micros = 100 * speeds[slice - 1];
            entries.add(new Comparison.Entry(0, 1, LoadScenario.ONE, slice, latency(2 * micros), Double.NaN));
            // The machine becomes slow within the third pair, after the turn of the second system.
            double own = slice == 3 ? 120 : 1.2 * micros;
            entries.add(new Comparison.Entry(1, 1, LoadScenario.ONE, slice, latency(own), Double.NaN));
            entries.add(new Comparison.Entry(Comparison.BARE, 1, LoadScenario.ONE, slice, latency(micros), Double.NaN));
        }
        assertThat(report(List.of(LoadScenario.ONE), entries).markdown())
                .contains("| p50, us | 2,000 (200 to 2,000) | 120 (120 to 1,200) | **0.60** |")
                .contains("|  | p50 over that of a bare server, 1,000 (100 to 1,000) us | **2.00** | **1.20** |  |")
                .contains("slices of one second alternate, 1 of each system in a round");
    }

    @Test
    void writesWellFormedCharts() throws Exception {
        assertThat(report().charts()).hasSize(3);
        for (String svg : report().charts().values()) {
            assertThat(DocumentBuilderFactory.newInstance()
                            .newDocumentBuilder()
                            .parse(new ByteArrayInputStream(svg.getBytes(StandardCharsets.UTF_8)))
                            .getElementsByTagName("rect")
                            .getLength())
                    .isEqualTo(3);
        }
    }

    @Test
    void keepsTextAroundResults() throws Exception {
        Path file = folder.resolve("benchmarks.md");
        Files.writeString(file, "# Title\n\nBefore.\n\n");
        report().writeTo(file);
        Files.writeString(file, Files.readString(file) + "\nAfter.\n");
        String first = Files.readString(file);
        report().writeTo(file);
        assertThat(Files.readString(file))
                .isEqualTo(first)
                .startsWith("# Title\n\nBefore.\n")
                .endsWith("\nAfter.\n");
        assertThat(folder.resolve("benchmarks/throughput.svg")).exists();
    }

    @Test
    void comparesLastOfThreeSystemsWithBothOthers() throws Exception {
        List<Contender> contenders = List.of(APACHE, new Contender(Contender.Kind.BASELINE, Path.of("old")), SYNOD);
        List<Comparison.Entry> entries = new ArrayList<>();
        for (int contender = 0; contender < 3; contender++) {
            entries.add(new Comparison.Entry(contender, 1, LoadScenario.SET, 1, result(1_000L << contender), 0.25));
        }
        List<Trials.Entry> figures = List.of(
                new Trials.Entry(0, 1, new Figure(Trial.KILL, "gap", "ms", 700, true)),
                new Trials.Entry(1, 1, new Figure(Trial.KILL, "gap", "ms", 200, true)),
                new Trials.Entry(2, 1, new Figure(Trial.KILL, "gap", "ms", 100, true)));
        Report report = report(
                settings(contenders, List.of(LoadScenario.SET)),
                entries,
                new Trials.Outcome(figures, List.of()),
                "commit old1, folder `../old`");
        assertThat(report.markdown())
                .contains("""
                        - Synod: commit 0123456789ab, this folder.
                        - Synod, baseline: commit old1, folder `../old`.
                        """)
                .contains("| Scenario | Measure | Apache ZooKeeper | Synod, baseline | Synod"
                        + " | Ratio to Apache ZooKeeper | Change from Synod, baseline |\n"
                        + "| --- | --- | ---: | ---: | ---: | ---: | ---: |\n")
                .contains("| 1,000 (1,000 to 1,000) | 2,000 (2,000 to 2,000) | 4,000 (4,000 to 4,000)"
                        + " | **4.00** | +100.0%, too few rounds |")
                .contains("| fsyncs per operation | 0.250 | 0.250 | 0.250 |  |  |")
                .contains("| gap, ms | 700 | 200 | 100 | **0.14** | -50.0%, too few rounds |");
        assertThat(report.charts().get("throughput.svg")).contains("Synod, baseline 2,000");
    }

    private static LoadResult latency(double micros) {
        return new LoadResult(100, 100, 1, micros, micros, micros, micros, 0.5, 0.1, 100);
    }

    private static Comparison.Settings settings(List<Contender> contenders, List<LoadScenario> scenarios) {
        return new Comparison.Settings(
                contenders,
                List.of(1),
                scenarios,
                3,
                0,
                Comparison.KEYS,
                100,
                1,
                1,
                List.of("-Xmx1g"),
                Path.of("."),
                Path.of("."));
    }

    private static Report report() {
        List<Comparison.Entry> entries = new ArrayList<>();
        for (int round = 1; round <= 3; round++) {
            entries.add(new Comparison.Entry(0, 1, LoadScenario.SET, round, result(round * 1_000L), 0.25));
            entries.add(new Comparison.Entry(1, 1, LoadScenario.SET, round, result(round * 4_000L), Double.NaN));
        }
        return report(List.of(LoadScenario.SET), entries);
    }

    private static Report report(List<LoadScenario> scenarios, List<Comparison.Entry> entries) {
        List<Trials.Entry> figures = List.of(
                new Trials.Entry(0, 1, new Figure(Trial.KILL, "longest gap", "ms", 700, true)),
                new Trials.Entry(1, 1, new Figure(Trial.KILL, "longest gap", "ms", 250, true)),
                new Trials.Entry(1, 2, new Figure(Trial.KILL, "longest gap", "ms", 210.4, true)),
                new Trials.Entry(0, 1, new Figure(Trial.KILL, "sessions expired", "", 2, false)),
                new Trials.Entry(1, 1, new Figure(Trial.KILL, "sessions expired", "", 0, false)));
        List<Trials.Failure> failures =
                List.of(new Trials.Failure(1, 2, List.of(Trial.STOP), "it did not start\n--- last lines"));
        return report(settings(List.of(APACHE, SYNOD), scenarios), entries, new Trials.Outcome(figures, failures), "");
    }

    private static Report report(
            Comparison.Settings settings, List<Comparison.Entry> entries, Trials.Outcome trials, String baseline) {
        return new Report(
                settings,
                new Comparison.Outcome(entries),
                new TrialSettings(List.of(Trial.KILL, Trial.STOP), 2, 1_000, 1, 1, List.of(), Path.of(".")),
                trials,
                new Machine("2 x processor", "Linux", "24 GiB", "ext4", "Java", "0123456789ab"),
                baseline,
                "bin/synod bench compare",
                "2026-01-01");
    }

    private static LoadResult result(long operations) {
        return new LoadResult(operations, operations, 1, 10, 20, 30, 40, 0.5, 0.1, operations * 100);
    }
}
