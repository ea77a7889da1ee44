package synod.bench.figures;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.bench.BenchCommand;
import synod.bench.system.Contender;

final class FiguresCommandTest {
    private static final RunOrigin ORIGIN = new RunOrigin("0123456789ab", "3.10.0", "2 x Abacus", "Java 17", false);
    private static final String END = "<!-- bench figures end -->\n";
    private static final String README = "Before.\n<!-- bench figures: headlines -->\nstale\n" + END
            + "<!-- bench figures: distance -->\n" + END + "After.\n";

    @TempDir
    Path home;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @BeforeEach
    void writePages() throws IOException {
        StringBuilder page = new StringBuilder();
        for (String name : new FigureTables(ORIGIN, Map.of()).page().keySet()) {
            page.append("Prose.\n<!-- bench figures: ")
                    .append(name)
                    .append(" -->\nstale\n")
                    .append(END);
        }
        Files.createDirectories(home.resolve("docs/reference"));
        Files.writeString(home.resolve(FigurePages.PAGE), page);
        Files.writeString(home.resolve(FigurePages.README), README);
    }

    private int run(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addFirst("figures");
        all.addAll(List.of("--home", home.toString()));
        return BenchCommand.run(
                all.toArray(String[]::new), new PrintStream(out, true, StandardCharsets.UTF_8), new FiguresCommand());
    }

    private String said() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private void saveSpeed(RunOrigin origin, int rounds) throws IOException {
        SavedRun saved = SavedRun.begin(home.resolve("target/figures"), origin);
        for (int round = 1; round <= rounds; round++) {
            Samples samples = new Samples();
            samples.add("set rate", Samples.ZOOKEEPER, 1_000 * round);
            samples.add("set rate", Samples.SYNOD, 6_000);
            samples.add("one p99", Samples.ZOOKEEPER, 300);
            samples.add("one p99", Samples.SYNOD, 600);
            saved.save(new Step(Section.SPEED, round), samples);
        }
    }

    @Test
    void writesSavedRoundsBetweenTheMarksAndALossIsNoFailure() throws IOException {
        saveSpeed(ORIGIN, 5);
        assertThat(run("--write-only", "speed")).as(said()).isZero();

        String[] expected = {
            "| writes per second, 256 at a time | 3,000 (1,000 to 5,000) | 6,000 | 2.00 | 5 |\n",
            "| 99th percentile of a single write, ms | 300 | 600 | **2.00, behind** | 5 |\n",
            "commit 0123456789ab of Synod and ZooKeeper 3.10.0",
            "2 x Abacus"
        };
        String readme = Files.readString(home.resolve(FigurePages.README));
        assertThat(readme).startsWith("Before.\n").endsWith(END + "After.\n").contains(expected);
        assertThat(home.resolve(FigurePages.PAGE)).content().contains(expected);
        assertThat(keptBlocks(FigurePages.PAGE))
                .containsExactly("distance", "everyday", "quota", "idle", "sizes", "millions", "overwrite");
        assertThat(home.resolve(FigurePages.CHART)).content().contains("ZooKeeper 3,000", "Synod 6,000");

        assertThat(run("--write-only", "speed")).isZero();
        assertThat(home.resolve(FigurePages.README)).hasContent(readme);
    }

    private List<String> keptBlocks(String page) throws IOException {
        return Pattern.compile("(\\w+) -->\nstale")
                .matcher(Files.readString(home.resolve(page)))
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    @Test
    void everydayLoadNamesItsCommitAndLeavesTheOtherTablesAlone() throws IOException {
        SavedRun saved = SavedRun.begin(home.resolve("target/figures"), ORIGIN);
        Samples samples = new Samples();
        samples.add("idle cpu", Samples.ZOOKEEPER, 2);
        samples.add("idle cpu", "Synod at abc", 7);
        samples.add("idle cpu", Samples.SYNOD, 3);
        for (Step step : saved.missing(List.of(Section.EVERYDAY))) {
            saved.save(step, samples);
        }
        assertThat(run("--write-only", "everyday")).as(said()).isZero();

        String row = "| idle: CPU per server, % of a core | 2 | 3 | **1.50, behind** | 2 |";
        assertThat(home.resolve(FigurePages.PAGE))
                .content()
                .contains("| Rounds | Synod at abc |\n", row + " 7 |\n", ORIGIN.sentences());
        assertThat(home.resolve(FigurePages.README)).hasContent(README);
        assertThat(keptBlocks(FigurePages.PAGE)).contains("origin", "speed", "quota", "idle");
        assertThat(home.resolve(FigurePages.CHART)).doesNotExist();
    }

    @Test
    void refusesABaselineThatIsNotBuilt() {
        assertThat(run("--baseline", home.resolve("old").toString(), "everyday"))
                .isEqualTo(2);
        assertThat(said()).contains("old has no built server");
    }

    @Test
    void missingRoundFailsAndKeepsItsRowsOutOfTheReadme() throws IOException {
        saveSpeed(ORIGIN, 4);
        assertThat(run("--write-only", "speed", "idle")).isEqualTo(1);
        assertThat(said()).contains("no result of speed-5, idle-1;");
        assertThat(home.resolve(FigurePages.README))
                .content()
                .contains("| writes per second, 256 at a time | not measured | not measured | | 0 |");
        assertThat(home.resolve(FigurePages.PAGE)).content().contains("| 2,500 (1,000 to 4,000) | 6,000 | 2.40 | 4 |");
    }

    @Test
    void singleRoundShowsOnlyALoss() throws IOException {
        saveSpeed(ORIGIN, 1);
        assertThat(run("--write-only", "speed")).isEqualTo(1);
        assertThat(home.resolve(FigurePages.PAGE))
                .content()
                .contains("| 300 | 600 | **2.00, behind** | 1 |")
                .doesNotContain("6,000");
    }

    @Test
    void trialLeavesTheDocumentationAlone() throws IOException {
        saveSpeed(new RunOrigin("0123456789ab", "3.10.0", "2 x Abacus", "Java 17", true), 1);
        assertThat(run("--write-only", "speed")).isZero();
        assertThat(home.resolve(FigurePages.README)).hasContent(README);
        assertThat(home.resolve(FigurePages.CHART)).doesNotExist();
        assertThat(home.resolve("target/figures/README.md")).content().contains("--quick", "6,000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<!-- bench figures: speed -->\n", "<!-- bench figures: sizes -->\n", END})
    void missingMarkChangesNoFile(String mark) throws IOException {
        saveSpeed(ORIGIN, 5);
        Path page = home.resolve(FigurePages.PAGE);
        String damaged = Files.readString(page).replaceFirst(mark, "");
        Files.writeString(page, damaged);
        assertThat(run("--write-only")).isEqualTo(2);
        assertThat(said()).contains("benchmarks.md needs the line");
        assertThat(page).hasContent(damaged);
        assertThat(home.resolve(FigurePages.README)).hasContent(README);
    }

    @Test
    void namesADamagedFile() throws IOException {
        saveSpeed(ORIGIN, 1);
        Files.writeString(home.resolve("target/figures/speed-1.tsv"), "small\tSynod\tmany\n");
        assertThat(run("--write-only")).isEqualTo(1);
        assertThat(said()).contains("speed-1.tsv is damaged");
    }

    @Test
    void printsItsHelp() {
        assertThat(run("--help")).isZero();
        assertThat(said()).startsWith("Usage: bin/synod bench figures").contains("--write-only");
    }

    @Test
    void refusesWrongArguments() {
        assertThat(run("sped")).isEqualTo(2);
        assertThat(run("--write-only")).isEqualTo(2);
        assertThat(said()).contains("no section \"sped\"; there are speed,", "has no saved results");
    }

    @Test
    void buildCopiesTheReleaseThatThePagesName() {
        assertThat(Path.of("pom.xml")).content().contains("<apache.server.version>" + Contender.APACHE_VERSION + "<");
    }
}
