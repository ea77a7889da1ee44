package synod.sim.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;
import synod.sim.world.migration.AcknowledgedWrites;

/** Simulates whole servers with ZAB. */
@Tag("full")
final class ZabWorldTest {
    private static final int SEEDS = Integer.getInteger("synod.seeds", 200) / 20;

    @Test
    void noAcknowledgedWriteIsLost() {
        Map<String, Integer> seen = new TreeMap<>();
        int acknowledged = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            WorldResult result = ZabWorld.run(seed, ZabWorld.Plan.FAULTS, null);
            assertThat(result.failure()).as("seed %d", seed).isNull();
            acknowledged += result.effects().getOrDefault(AcknowledgedWrites.ACKNOWLEDGED, 0);
            result.effects().forEach((what, count) -> seen.merge(what, count, Integer::sum));
        }
        // A simulation without writes and faults would prove nothing.
        assertThat(acknowledged).isGreaterThan(200 * SEEDS);
        assertThat(seen).containsKeys("crash", "snapshot", "break", "pause", "wipe");
    }

    @Test
    void newEnsembleFormsAfterCrashesInItsFirstElection() {
        for (long seed = 1; seed <= 10L * SEEDS; seed++) {
            WorldResult result = ZabWorld.run(seed, ZabWorld.Plan.FIRST_ELECTION, null);
            assertThat(result.failure()).as("seed %d", seed).isNull();
        }
    }

    @Test
    void everySessionStaysWithoutFaults() {
        for (long seed = 1; seed <= 3; seed++) {
            WorldResult result = ZabWorld.run(seed, ZabWorld.Plan.NO_FAULTS, null);
            assertThat(result.failure()).isNull();
            assertThat(result.effects()).doesNotContainKey("session ended");
            assertThat(result.effects().getOrDefault(AcknowledgedWrites.ACKNOWLEDGED, 0))
                    .isGreaterThan(500);
        }
    }
}
