package synod.sim.world.tokens;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.sim.world.Check;
import synod.sim.world.WorldResult;
import synod.sim.world.all.CombinedWorld;
import synod.sim.world.all.WorkloadKind;
import synod.sim.world.all.WorldShape;

/** Runs the tokens with each operation that moves or replaces their state. */
@Tag("full")
final class TokenSimTest {
    private static final int SEEDS = 8;

    @ParameterizedTest
    @CsvSource({
        "MEMBERS, member change requested",
        "SWITCH, switch to ZAB",
        "MIRROR, planned promotion",
        "BACKUP, 'a seeded ensemble has the saved writes, and takes new ones'",
        "RECOVERY, a recovery keeps the writes that a remaining disk has",
        "EARLY_VOTES, token answer UNKNOWN"
    })
    void tokensSurvive(WorkloadKind other, String evidence) {
        Set<String> effects = new TreeSet<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            WorldResult result = CombinedWorld.run(WorldShape.usual(seed, 0, Set.of(WorkloadKind.TOKENS, other)), null);
            assertThat(result.failure()).as("seed %d", seed).isNull();
            effects.addAll(result.effects().keySet());
        }
        assertThat(effects).contains(Check.TOKENS.rule(), "token forgotten", evidence);
    }
}
