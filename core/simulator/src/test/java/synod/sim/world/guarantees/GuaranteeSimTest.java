package synod.sim.world.guarantees;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.check.FaultEpisode;
import synod.check.Guarantee;
import synod.sim.world.ClientProfile;
import synod.sim.world.WorldResult;

/** Runs the worlds of {@code bin/synod sim guarantees}. */
@Tag("full")
final class GuaranteeSimTest {
    private static final int WORLDS = Math.max(20, Integer.getInteger("synod.worlds", 200) / 10);

    @Test
    void allGuaranteesAreJudgedAndKeptUnderAllFaults() {
        Set<String> seen = new HashSet<>();
        for (long seed = 1; seed <= WORLDS; seed++) {
            WorldResult result = GuaranteeWorkload.run(seed, 0, null);
            assertThat(result.failure())
                    .as("bin/synod sim guarantees --seed %d", seed)
                    .isNull();
            seen.addAll(result.effects().keySet());
        }
        assertThat(seen)
                .contains("session ended by an admin", "lock session ended by an admin")
                .contains("close lost", "client link muted", "backlog drains")
                .containsAll(Stream.of(ClientProfile.values())
                        .map(profile -> "client " + profile)
                        .toList())
                .containsAll(Stream.of(Guarantee.values()).map(Guarantee::text).toList())
                .containsAll(Stream.of(FaultEpisode.Kind.values())
                        .map(kind -> "episode " + kind)
                        .toList());
    }
}
