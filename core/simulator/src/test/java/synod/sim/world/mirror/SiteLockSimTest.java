package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;

/** One lock at two sites. {@code -Dsynod.worlds=N} runs N / 50 worlds, and {@code -Dsynod.seed=N} traces one. */
@Tag("full")
final class SiteLockSimTest {
    private static final int WORLDS = Integer.getInteger("synod.worlds", 100) / 50;

    @Test
    void lockHasOneHolderAtAllSites() {
        Long only = Long.getLong("synod.seed");
        List<String> failures = new ArrayList<>();
        TreeMap<String, Integer> totals = new TreeMap<>();
        for (long seed = only == null ? 1 : only; seed <= (only == null ? WORLDS : only); seed++) {
            WorldResult result = SiteLockWorld.run(seed, only == null ? null : System.out::println);
            result.effects().forEach((effect, count) -> totals.merge(effect, count, Integer::sum));
            if (!result.isGood()) {
                failures.add("-Dtest=SiteLockSimTest -Dsynod.seed=" + seed + ": " + result.failure());
            }
        }
        assertThat(failures).isEmpty();
        assertThat(totals)
                .containsKeys(
                        "planned promotion", "lock session lost", "guarded write accepted", "guarded write refused");
    }
}
