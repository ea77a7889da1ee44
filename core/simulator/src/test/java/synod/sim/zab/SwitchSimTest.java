package synod.sim.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;

/** Simulates whole servers that switch between ZAB and Multi-Paxos. {@code bin/synod sim switch --seeds N} runs more. */
@Tag("full")
final class SwitchSimTest {
    private static final int SEEDS = Integer.getInteger("synod.seeds", 200) / 10;

    private static WorldResult run(long seed) {
        return ZabWorld.run(seed, ZabWorld.Plan.SWITCHES, null);
    }

    @Test
    void noWriteAndNoSessionIsLost() {
        Map<String, Integer> seen = new TreeMap<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            WorldResult result = run(seed);
            assertThat(result.failure())
                    .as("replay: bin/synod sim switch --seed %d", seed)
                    .isNull();
            result.effects().forEach((what, count) -> seen.merge(what, count, Integer::sum));
        }
        // A simulation without switches and faults would prove nothing.
        assertThat(seen.get("switch to ZAB")).isGreaterThan(SEEDS);
        assertThat(seen).containsKeys("crash", "isolation", "late server", "replacement", "wipe");
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        assertThat(run(1)).isEqualTo(run(1));
    }
}
