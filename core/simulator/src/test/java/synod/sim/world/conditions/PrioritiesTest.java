package synod.sim.world.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leader priorities in the simulator. {@code -Dsynod.prioritySeeds} sets the number of seeds. */
@Tag("full")
final class PrioritiesTest {
    private static final int SEEDS = Integer.getInteger("synod.prioritySeeds", 2);

    private static void assertPasses(int seeds, LongFunction<@Nullable String> script) {
        LongStream.rangeClosed(1, seeds)
                .forEach(seed ->
                        assertThat(script.apply(seed)).as("seed " + seed).isNull());
    }

    @Test
    void leadershipFollowsThePriorities() {
        assertPasses(SEEDS, PriorityScripts::failover);
    }

    @Test
    void priorityNeverPreventsAnElection() {
        assertPasses(SEEDS, PriorityScripts::onlyTieCanLead);
    }

    @Test
    void flappingServerCausesOneTransfer() {
        assertPasses(SEEDS, PriorityScripts::flapping);
    }

    @Test
    void leadershipDoesNotReturnToASlowDisk() {
        assertPasses(SEEDS, PriorityScripts::slowDisk);
    }

    @Test
    void leadershipDoesNotReturnToASlowLink() {
        assertPasses(SEEDS, PriorityScripts::slowLink);
    }

    @Test
    void transferOfAnOperatorLasts() {
        assertPasses(SEEDS, PriorityScripts::operatorTransfer);
    }

    @Test
    void failedTransferOfAnOperatorKeepsNoOtherVoter() {
        assertPasses(SEEDS, PriorityScripts::failedOperatorTransfer);
    }

    @Test
    void randomPrioritiesKeepAllRulesUnderFaults() {
        assertPasses(2 * SEEDS, seed -> PriorityScripts.underFaults(seed).failure());
    }
}
