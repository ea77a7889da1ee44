package synod.sim.world.rollback;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.TooManyFaultsException;
import synod.sim.world.WorldResult;

@Tag("full")
final class RollbackSimTest {
    private static final int WORLDS = Math.max(80, Integer.getInteger("synod.worlds", 0) / 4);

    @Test
    void serversEndWithOneTreeAfterAnyRollback() {
        Set<String> seen = new HashSet<>();
        int undecided = 0;
        for (long seed = 1; seed <= WORLDS; seed++) {
            WorldResult result = Rollbacks.run(seed, 0, null);
            assertThat(result.failure())
                    .as("bin/synod sim rollback --seed %d", seed)
                    .isNull();
            seen.addAll(result.effects().keySet());
            undecided += result.isUndecided() ? 1 : 0;
        }
        assertThat(undecided)
                .as("runs in which no history has a quorum")
                .isLessThanOrEqualTo(1 + WORLDS / TooManyFaultsException.RUNS_FOR_ONE);
        assertThat(seen)
                .contains("quarantine", "first start on a full disk")
                .containsAll(Stream.of(
                                "Multi-Paxos",
                                "ZAB",
                                "early votes",
                                "tiny settings",
                                "default settings",
                                "a quorum of 1",
                                "a quorum of 2",
                                "a quorum of 3",
                                "observers",
                                "servers that keep running",
                                "a restart of all servers",
                                "a second restore",
                                "an abandoned log, a prefix, and a late server with the whole log",
                                "a prefix of two logs that conflict",
                                "a new leader that keeps running",
                                "a server that starts much later",
                                "a pause of the only server with the whole log",
                                "a follower that restarts as a paused leader wakes up",
                                "a restart of a leader that has reused an epoch",
                                "a restart of the followers of a leader that has reused an epoch",
                                "abandoned writes that a late server knows as chosen",
                                "values that a late server has only accepted, under a higher ballot")
                        .map(what -> "rollback with " + what)
                        .toList());
    }
}
