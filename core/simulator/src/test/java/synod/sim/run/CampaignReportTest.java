package synod.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.sim.world.TooManyFaultsException;
import synod.sim.world.WorldResult;

/** The verdict of a campaign whose runs have broken no rule. */
final class CampaignReportTest {
    @ParameterizedTest
    @CsvSource({"1, 0, true", "1, 1, false", "99, 1, false", "100, 1, true", "100, 2, false", "200, 2, true"})
    void passesWithAtMostOneUndecidedRunInAHundred(int runs, int undecided, boolean passes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CampaignReport report = new CampaignReport(new PrintStream(out, true, StandardCharsets.UTF_8));
        for (int seed = 1; seed <= runs; seed++) {
            Map<String, Integer> effects = seed <= undecided ? Map.of(TooManyFaultsException.UNDECIDED, 1) : Map.of();
            WorldResult result = new WorldResult(seed, null, 0, 0, 0, new TreeMap<>(effects), 0);
            report.add(new SeedRun("all", "no work", result, "seed " + seed, Set.of()));
        }

        assertThat(report.printVerdict()).isEqualTo(passes);

        String text = out.toString(StandardCharsets.UTF_8);
        assertThat(text.contains("FAILED")).isEqualTo(!passes);
        assertThat(text.lines().filter(line -> line.startsWith("replay an undecided run")))
                .hasSize(undecided);
    }
}
