package synod.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.run.SimMain.Subject;
import synod.sim.world.Check;
import synod.sim.world.TooManyFaultsException;
import synod.sim.world.WorldResult;

/**
 * Runs {@code sim all} and the five deeper simulations, which must judge each {@link Check} between them. {@code .ci/soak} keeps
 * searching with {@code -Dsynod.from=FIRST} and {@code -Dsynod.newSeeds=COUNT}.
 */
@Tag("full")
final class NewSeedsTest {
    private static final long FIRST = Long.getLong("synod.from", 1);
    private static final int SEEDS = Integer.getInteger("synod.newSeeds", 100);
    private static final int JOBS = 2;

    private static final List<Subject> SUBJECTS = List.of(
            Subject.ALL,
            Subject.GUARANTEES,
            Subject.DURABILITY,
            Subject.CONDITIONS,
            Subject.ROLLBACK,
            Subject.IDENTITY);

    private static final PrintStream SILENT =
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);

    private static CampaignReport campaign(Subject subject, long first, int seeds, PrintStream out) {
        return SimMain.campaign(
                new SimMain.Options(subject, first, seeds, 0, false, JOBS, Long.MAX_VALUE, UnaryOperator.identity()),
                out);
    }

    /** Returns the failed runs, the campaigns with too many undecided runs, and the checks that no campaign has judged. */
    private static List<String> problems(Map<Subject, CampaignReport> reports, long first, int seeds, PrintStream out) {
        List<String> problems = new ArrayList<>();
        reports.forEach((subject, report) -> {
            if (!report.printVerdict() && report.failures().isEmpty()) {
                problems.add("too many undecided runs: bin/synod sim " + subject.word() + " --from " + first
                        + " --seeds " + seeds);
            }
            report.failures().forEach(command -> problems.add("failed: " + command));
        });
        out.println("runs of all simulations that have judged each rule:");
        for (Check check : Check.values()) {
            long runs = reports.values().stream()
                    .mapToLong(report -> report.runsThatJudged(check))
                    .sum();
            out.printf(Locale.ROOT, "  %,9d  %s%n", runs, check.rule());
            if (runs == 0) {
                problems.add("no simulation has judged " + check + ": " + check.rule());
            }
        }
        // The summary of .ci/soak repeats these lines.
        problems.forEach(problem -> out.println("new seeds: " + problem));
        return problems;
    }

    @Test
    void allSeedsPassAndEachCheckIsJudged() {
        Map<Subject, CampaignReport> reports = new EnumMap<>(Subject.class);
        SUBJECTS.forEach(subject -> reports.put(subject, campaign(subject, FIRST, SEEDS, System.out)));

        assertThat(problems(reports, FIRST, SEEDS, System.out)).isEmpty();
    }

    @Test
    void checkIsUnjudgedUntilOneOfTheSimulationsJudgesIt() {
        String unjudged = "no simulation has judged ISSUED_ONCE: " + Check.ISSUED_ONCE.rule();
        Map<Subject, CampaignReport> reports = new EnumMap<>(Subject.class);

        reports.put(Subject.CONDITIONS, campaign(Subject.CONDITIONS, 1, 1, SILENT));
        assertThat(problems(reports, 1, 1, SILENT)).contains(unjudged);

        reports.put(Subject.DURABILITY, reportOf(null, Check.ISSUED_ONCE.rule()));
        assertThat(problems(reports, 1, 1, SILENT)).doesNotContain(unjudged);
    }

    @Test
    void failedAndUndecidedRunsComeWithTheirCommands() {
        Map<Subject, CampaignReport> reports = Map.of(
                Subject.DURABILITY, reportOf("a write is lost", "crash"),
                Subject.ROLLBACK, reportOf(null, TooManyFaultsException.UNDECIDED));

        assertThat(problems(reports, 7, 1, SILENT))
                .contains(
                        "failed: bin/synod sim durability --seed 7",
                        "too many undecided runs: bin/synod sim rollback --from 7 --seeds 1");
    }

    private static CampaignReport reportOf(@Nullable String failure, String effect) {
        CampaignReport report = new CampaignReport(SILENT);
        WorldResult result = new WorldResult(7, failure, 0, 0, 0, new TreeMap<>(Map.of(effect, 1)), 0);
        report.add(new SeedRun("durability", "no work", result, "bin/synod sim durability --seed 7", Set.of()));
        return report;
    }
}
