package synod.sim.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs simulations of the log. {@code -Dsynod.seeds=N} sets their number, and {@code bin/synod sim log --seeds N} does
 * the same.
 */
final class LogSimTest {
    private static final int SEEDS = Integer.getInteger("synod.seeds", 200);
    private static final LogSimulationSettings SETTINGS = LogSimulationSettings.defaults();

    private static LogRun run(LogSimulationSettings settings, long seed) {
        return LogSimulation.run(settings, seed, TraceSink.NONE);
    }

    private static void assertGood(LogRun run) {
        assertThat(run.failure())
                .as("replay: bin/synod sim log --seed " + run.seed())
                .isNull();
    }

    @Test
    @Tag("larger")
    void noSeedViolatesARule() {
        Map<FaultKind, Integer> seen = new EnumMap<>(FaultKind.class);
        long chosen = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            LogRun run = run(SETTINGS, seed);
            assertGood(run);
            chosen += run.chosen();
            run.faults().keySet().forEach(kind -> seen.merge(kind, 1, Integer::sum));
        }
        // A simulation without operations and faults would prove nothing.
        assertThat(chosen).isGreaterThan(300L * SEEDS);
        for (FaultKind kind : FaultKind.values()) {
            if (kind != FaultKind.DELAY) {
                assertThat(seen.getOrDefault(kind, 0)).as("seeds with " + kind).isGreaterThan(SEEDS * 3 / 100);
            }
        }
    }

    @Test
    @Tag("full")
    void oneOfTwoVotersRecoversFromALostDisk() {
        int losses = 0;
        for (long seed = 1; seed <= Math.max(60, SEEDS / 2); seed++) {
            LogRun run = run(SETTINGS.withNodes(2), seed);
            assertThat(run.failure()).as("seed %d", seed).isNull();
            losses += run.faults().containsKey(FaultKind.LOST_DISK) ? 1 : 0;
        }
        assertThat(losses).isPositive();
    }

    @Test
    @Tag("full")
    void noSeedViolatesARuleWhileAbsentNodesBecomeVoters() {
        int seeds = SEEDS / 10;
        long changes = 0;
        for (long seed = 1; seed <= seeds; seed++) {
            LogRun run = run(LogSimulationSettings.addingAbsentVoters(), seed);
            assertThat(run.failure()).as("seed %d", seed).isNull();
            changes += run.membershipChanges();
        }
        assertThat(changes).isGreaterThan(5L * seeds);
    }

    @Test
    @Tag("full")
    void noSeedViolatesARuleWhileTheMembersChange() {
        long changes = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            LogRun run = run(LogSimulationSettings.changingMembership(), seed);
            assertThat(run.failure())
                    .as("replay: bin/synod sim members --seed %d", seed)
                    .isNull();
            changes += run.membershipChanges();
        }
        assertThat(changes).isGreaterThan(10L * SEEDS);
    }

    @Test
    @Tag("full")
    void theSameSeedGivesTheSameRun() {
        for (long seed = 1001; seed <= 1050; seed++) {
            LogRun once = run(SETTINGS, seed);
            LogRun again = run(SETTINGS, seed);
            assertThat(again.traceHash()).as("seed %d", seed).isEqualTo(once.traceHash());
            assertThat(again.events()).isEqualTo(once.events());
        }
    }

    /** The trace has the same lines for the same seed, and does not change the run. */
    @Test
    @Tag("full")
    void theSameSeedGivesTheSameTrace() {
        List<String> once = new ArrayList<>();
        LogRun read = LogSimulation.run(SETTINGS, 7, (nanos, who, what) -> once.add(nanos + " " + who + " " + what));
        List<String> again = new ArrayList<>();
        LogSimulation.run(SETTINGS, 7, (nanos, who, what) -> again.add(nanos + " " + who + " " + what));
        assertThat(again).isEqualTo(once).hasSizeGreaterThan(1000);
        assertThat(run(SETTINGS, 7).traceHash()).isEqualTo(read.traceHash());
    }

    @Test
    void differentSeedsGiveDifferentRuns() {
        assertThat(run(SETTINGS, 8).traceHash()).isNotEqualTo(run(SETTINGS, 9).traceHash());
    }

    /** Without faults, nearly all requested operations succeed. */
    @Test
    void aRunWithoutFaultsIsFast() {
        LogSimulationSettings kind = new LogSimulationSettings(5, 100, 20, 60, false);
        for (long seed = 1; seed <= 3; seed++) {
            LogRun run = run(kind, seed);
            assertGood(run);
            assertThat(run.faults()).isEmpty();
            assertThat(run.chosen()).isGreaterThan(1_000);
        }
    }
}
