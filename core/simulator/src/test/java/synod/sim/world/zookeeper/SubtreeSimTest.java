package synod.sim.world.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.upgrade.UpgradeWorkload;

/** Runs {@link SubtreeWorkload} through faults and a rolling upgrade. */
@Tag("full")
final class SubtreeSimTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int SEEDS = 15;

    @Test
    void subtreeIsWholeOrGone() {
        Set<String> effects = new HashSet<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            WorldSettings settings = new WorldSettings(0, 3, 25 * SECOND, 60 * SECOND, 30, true, true);
            WorldResult result = WorldRun.run(
                    settings, seed, null, new SubtreeWorkload(), new UpgradeWorkload(new SplittableRandom(seed)));
            assertThat(result.failure()).as("seed %d", seed).isNull();
            effects.addAll(result.effects().keySet());
        }
        assertThat(effects).contains("whole subtree listed", "recursive delete");
    }
}
