package synod.sim.world.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;

/** Rolling upgrades between two releases, under faults. {@code -Dsynod.worlds=N} runs N / 10 worlds. */
@Tag("full")
final class MixedLevelSimTest {
    private static final int WORLDS = Integer.getInteger("synod.worlds", 200) / 10;

    /** Some effects are rare, so a short run continues until it has seen them. */
    private static final int MAX_WORLDS = 100;

    private static final List<String> EFFECTS = List.of(
            "counter: unknown operation",
            "connection of another release refused",
            "older release refused",
            "data of an old level",
            "upgraded");

    @Test
    void keepsAcknowledgedCommandsAndRaisesTheLevelWhenAllNodesSupportIt() {
        List<String> failures = new ArrayList<>();
        TreeMap<String, Integer> worldsWith = new TreeMap<>();
        for (long seed = 1;
                seed <= (worldsWith.keySet().containsAll(EFFECTS) ? WORLDS : Math.max(WORLDS, MAX_WORLDS));
                seed++) {
            WorldResult result = MixedLevelWorld.run(seed, null);
            result.effects().keySet().forEach(effect -> worldsWith.merge(effect, 1, Integer::sum));
            if (!result.isGood()) {
                failures.add("seed " + seed + ": " + result.failure());
            }
        }
        assertThat(failures).isEmpty();
        assertThat(worldsWith.keySet()).containsAll(EFFECTS);
    }
}
