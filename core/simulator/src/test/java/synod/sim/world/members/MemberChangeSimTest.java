package synod.sim.world.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;

/** Whole servers whose voters change, under faults. {@code -Dsynod.worlds=N} runs N / 10 worlds. */
@Tag("full")
final class MemberChangeSimTest {
    private static final int WORLDS = Integer.getInteger("synod.worlds", 200) / 10;

    @Test
    void keepsAcknowledgedWritesWhileTheVotersChange() {
        List<String> failures = new ArrayList<>();
        int requested = 0;
        for (long seed = 1; seed <= WORLDS; seed++) {
            WorldResult result = MemberWorkload.run(seed, null);
            requested += result.effects().containsKey("member change requested") ? 1 : 0;
            if (!result.isGood()) {
                failures.add("seed " + seed + ": " + result.failure());
            }
        }
        assertThat(failures).isEmpty();
        assertThat(requested).isPositive();
    }
}
