package synod.sim.world.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;

/** Servers with little memory and greedy clients, under faults. {@code -Dsynod.worlds=N} runs N / 10 worlds. */
@Tag("full")
final class MemorySimTest {
    private static final int WORLDS = Integer.getInteger("synod.worlds", 200) / 10;

    @Test
    void serversStayWithinTheirLimitsAndAnswerInOrder() {
        List<String> failures = new ArrayList<>();
        TreeSet<String> effects = new TreeSet<>();
        for (long seed = 1; seed <= WORLDS; seed++) {
            WorldResult result = OverloadWorkload.run(seed, 0, null);
            effects.addAll(result.effects().keySet());
            if (!result.isGood()) {
                failures.add("bin/synod sim memory --seed " + seed + "   # " + result.failure());
            }
        }
        assertThat(failures).isEmpty();
        assertThat(effects)
                .contains(
                        "large read",
                        "limit DATA",
                        "limit WATCHES",
                        "limit REPLY_LENGTH",
                        "limit UNREAD_REPLIES",
                        "data HIGH",
                        "data FULL",
                        "data NORMAL",
                        "snapshot fetched");
    }
}
