package synod.sim.world.durability;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;

@Tag("full")
final class PowerLossesTest {
    @Test
    void onlyTheLastPlainWritesAreLostAndTheServersSaySo() {
        int lost = 0;
        for (long seed = 1; seed <= Math.max(12, Integer.getInteger("synod.worlds", 0) / 2); seed++) {
            WorldResult result = PowerLosses.run(seed, 0, null);
            assertThat(result.failure())
                    .as("bin/synod sim durability --seed %d", seed)
                    .isNull();
            lost += result.effects().getOrDefault("answered write lost with the power", 0);
        }
        assertThat(lost).as("the writes that a loss of power has taken").isPositive();
    }
}
