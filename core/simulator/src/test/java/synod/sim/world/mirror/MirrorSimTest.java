package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.Check;
import synod.sim.world.WorldResult;

/** Sources and mirrors under random faults. {@code -Dsynod.worlds=N} runs N / 25 worlds, and more until all situations have occurred. */
@Tag("full")
final class MirrorSimTest {
    private static final int WORLDS = Integer.getInteger("synod.worlds", 100) / 25;
    private static final int MAX_EXTRA_WORLDS = 100;
    private static final List<String> SITUATIONS = List.of(
            "crash",
            "line cut",
            "whole mirror",
            "part mirror",
            "chain",
            "planned promotion",
            "promotion with loss",
            "way back",
            "late add at a promoted site",
            "copy completed",
            Check.SEMI_SYNC.rule(),
            Check.SYNC_AT_MIRROR.rule());

    @Test
    void m01_everyStateOfTheMirrorWasStateOfTheSource() {
        List<String> failures = new ArrayList<>();
        TreeMap<String, Integer> totals = new TreeMap<>();
        for (long seed = 1; seed <= WORLDS + (totals.keySet().containsAll(SITUATIONS) ? 0 : MAX_EXTRA_WORLDS); seed++) {
            WorldResult result = MirrorWorld.run(seed, 0, null);
            result.effects().forEach((effect, count) -> totals.merge(effect, count, Integer::sum));
            if (!result.isGood()) {
                failures.add("bin/synod sim mirror --seed " + seed + ": " + result.failure());
            }
        }
        assertThat(failures).isEmpty();
        assertThat(totals.keySet()).containsAll(SITUATIONS);
        assertThat(totals.get(Check.MIRRORED_STATE.rule()))
                .isGreaterThan(5 * totals.getOrDefault("state of a mirror not compared", 0));
    }

    @Test
    void seedDecidesTheRun() {
        assertThat(MirrorWorld.run(7, 1, null)).isEqualTo(MirrorWorld.run(7, 1, null));
    }
}
