package synod.sim.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.multipaxos.FaultKind;
import synod.sim.multipaxos.LogRun;
import synod.sim.multipaxos.LogSimulationSettings;
import synod.sim.multipaxos.TraceSink;

/** Runs simulations of ZAB. {@code -Dsynod.seeds=N} sets their number, and {@code bin/synod sim zab --seeds N} does the same. */
final class ZabSimTest {
    private static final int SEEDS = Integer.getInteger("synod.seeds", 200);
    private static final LogSimulationSettings SETTINGS = LogSimulationSettings.defaults();

    private static void assertGood(LogRun run) {
        assertThat(run.failure())
                .as("replay: bin/synod sim zab --seed " + run.seed())
                .isNull();
    }

    @Test
    @Tag("full")
    void noSeedViolatesARule() {
        Map<FaultKind, Integer> seen = new EnumMap<>(FaultKind.class);
        long delivered = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            LogRun run = ZabSimulation.run(SETTINGS, seed, TraceSink.NONE);
            assertGood(run);
            delivered += run.chosen();
            run.faults().keySet().forEach(kind -> seen.merge(kind, 1, Integer::sum));
        }
        // A simulation without operations and faults would prove nothing.
        assertThat(delivered).isGreaterThan(300L * SEEDS);
        assertThat(seen)
                .hasSize(6)
                .allSatisfy((kind, seeds) ->
                        assertThat(seeds).as("seeds with " + kind).isGreaterThan(SEEDS / 10));
    }

    @Test
    @Tag("full")
    void theSameSeedGivesTheSameRun() {
        for (long seed = 1001; seed <= 1020; seed++) {
            LogRun once = ZabSimulation.run(SETTINGS, seed, TraceSink.NONE);
            LogRun again = ZabSimulation.run(SETTINGS, seed, TraceSink.NONE);
            assertThat(again.traceHash()).as("seed %d", seed).isEqualTo(once.traceHash());
            assertThat(again.events()).isEqualTo(once.events());
        }
    }

    /** Without faults, nearly all requested operations succeed. */
    @Test
    void aRunWithoutFaultsIsFast() {
        LogSimulationSettings calm = new LogSimulationSettings(5, 100, 20, 60, false);
        for (long seed = 1; seed <= 3; seed++) {
            LogRun run = ZabSimulation.run(calm, seed, TraceSink.NONE);
            assertGood(run);
            assertThat(run.faults()).isEmpty();
            assertThat(run.chosen()).isGreaterThan(1_000);
        }
    }
}
