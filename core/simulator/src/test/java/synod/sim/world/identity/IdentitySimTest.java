package synod.sim.world.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;

@Tag("full")
final class IdentitySimTest {
    private static final int WORLDS = Math.max(200, Integer.getInteger("synod.worlds", 0));

    @Test
    void theNamedRemediesRepairEveryMistake() {
        Set<String> seen = new TreeSet<>();
        for (long seed = 1; seed <= WORLDS; seed++) {
            WorldResult result = OperatorErrors.run(seed, 0, null);
            assertThat(result.failure())
                    .as("bin/synod sim identity --seed %d", seed)
                    .isNull();
            seen.addAll(result.effects().keySet());
        }
        assertThat(seen)
                .contains(
                        "new timeline",
                        "suspended",
                        "superseded",
                        "intact run",
                        "promotion",
                        "branch at a mirror",
                        "replaced by consent",
                        "two quorums",
                        "lost write: disk rollback",
                        "lost write: forced recovery",
                        "crash between file steps",
                        "quarantine: incomplete",
                        "quarantine: outranked",
                        "quarantine: unwritten",
                        "quarantine: empty tree",
                        "remedy: recover",
                        "remedy: choose cluster",
                        "remedy: refused data");
        assertThat(seen).filteredOn(event -> event.startsWith("mistake")).hasSameSizeAs(Mistakes.Kind.values());
    }

    @Test
    void aSeedRepeatsItsRun() {
        assertThat(OperatorErrors.run(7, 0, null)).isEqualTo(OperatorErrors.run(7, 0, line -> {}));
    }
}
