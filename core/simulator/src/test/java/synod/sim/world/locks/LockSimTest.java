package synod.sim.world.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;

/** Clients with a lock and a fenced resource, under faults. {@code -Dsynod.worlds=N} runs N / 10 worlds. */
@Tag("full")
final class LockSimTest {
    private static final int WORLDS = Integer.getInteger("synod.worlds", 200) / 10;

    /** Some effects are rare, so further worlds run until all have occurred. */
    private static final int MAX_WORLDS = 60;

    private static final List<String> EFFECTS = List.of(
            "lock acquired",
            "lock not acquired",
            "fenced write accepted",
            "fenced write refused",
            "guarded write accepted",
            "guarded write refused",
            "lock client paused",
            "lock deleted",
            "release checked",
            "file read from a cache",
            "lock connection broken",
            "lock call refused as busy",
            "lock call failed with INTERRUPTED",
            "unlisted master followed",
            "lock session failed over",
            "lock session safe again",
            "lock session closed",
            "lock session lost");

    @Test
    void twoHoldersNeverBothPassFencedResource() {
        List<String> failures = new ArrayList<>();
        TreeMap<String, Integer> totals = new TreeMap<>();
        for (long seed = 1;
                seed <= WORLDS || (seed <= MAX_WORLDS && !totals.keySet().containsAll(EFFECTS));
                seed++) {
            WorldResult result = LockWorkload.run(seed, 0, null);
            result.effects().forEach((effect, count) -> totals.merge(effect, count, Integer::sum));
            if (!result.isGood()) {
                failures.add("bin/synod sim locks --seed " + seed + ": " + result.failure());
            }
        }
        assertThat(failures).isEmpty();
        assertThat(totals.keySet()).containsAll(EFFECTS);
    }
}
