package synod.sim.world.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;
import synod.sim.world.all.CombinedWorld;
import synod.sim.world.all.WorkloadKind;
import synod.sim.world.all.WorldShape;

/** Runs a migration with the clients and the faults of a world. */
@Tag("full")
final class SwitchWorkloadTest {
    private static final int MAX_SEEDS = 100;
    private static final Set<WorkloadKind> KINDS =
            EnumSet.of(WorkloadKind.SWITCH, WorkloadKind.KEYS, WorkloadKind.WATCHES);

    @Test
    void clientsSeeOneHistoryAcrossSwitchesInBothDirections() {
        assertEffects(
                3,
                "switch to ZAB",
                "late server",
                "replacement",
                "migration finished",
                "local sessions",
                "password exchanged");
    }

    @Test
    void aSingleServerSwitchesInBothDirections() {
        assertEffects(1, "switch to ZAB", "migration finished");
    }

    private static void assertEffects(int nodes, String... effects) {
        Set<String> missing = new TreeSet<>(List.of(effects));
        for (long seed = 1; seed <= MAX_SEEDS && !missing.isEmpty(); seed++) {
            WorldResult result = CombinedWorld.run(WorldShape.usual(seed, nodes, KINDS), null);
            assertThat(result.failure()).as("seed %d", seed).isNull();
            missing.removeAll(result.effects().keySet());
        }
        assertThat(missing).isEmpty();
    }
}
