package synod.sim.xa;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;
import synod.sim.world.outcomes.RegistryWorkload;

/** Runs transaction managers with faults. */
final class XaSimTest {
    @Test
    @Tag("full")
    void everyTransactionHasOneOutcome() {
        Set<String> seen = new TreeSet<>();
        for (long seed = 1; seed <= Integer.getInteger("synod.seeds", 100) / 2; seed++) {
            XaWorld.Result result = XaWorld.run(seed, line -> {});
            assertThat(result.failure()).as("bin/synod sim xa --seed %d", seed).isNull();
            seen.addAll(result.counts().keySet());
        }
        assertThat(seen)
                .contains(
                        "fenced",
                        "outcome unknown",
                        "recovered commit",
                        "recovered rollback",
                        "finished by absence",
                        "heuristic",
                        "resource missing",
                        "resource mismatch",
                        "operator relocates",
                        "prepared branch is copied",
                        "transaction interrupted",
                        "recovery interrupted",
                        "application told HEURISTIC_MIXED");
    }

    @Test
    @Tag("full")
    void r8_completeServersNeverGiveAnOldAnswer() {
        Set<String> seen = new TreeSet<>();
        for (long seed = 1; seed <= Integer.getInteger("synod.worlds", 200) / 10; seed++) {
            WorldResult result = RegistryWorkload.run(seed, 0, null);
            assertThat(result.failure())
                    .as("bin/synod sim registry --seed %d", seed)
                    .isNull();
            seen.addAll(result.effects().keySet());
        }
        assertThat(seen)
                .contains(
                        "registry answers COMMITTED",
                        "registry answers ABORTED",
                        "registry answers IN_PROGRESS",
                        "registry call lost");
    }

    @Test
    @Tag("full")
    void seedDeterminesTheRun() {
        assertThat(XaWorld.run(1, line -> {})).isEqualTo(XaWorld.run(1, line -> {}));
    }
}
