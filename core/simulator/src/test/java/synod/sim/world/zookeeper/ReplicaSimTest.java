package synod.sim.world.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;

/** Runs simulated ensembles. {@code -Dsynod.worlds=N} sets their number. {@code bin/synod sim replica --seeds N} does the same. */
@Tag("full")
final class ReplicaSimTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int WORLDS = Integer.getInteger("synod.worlds", 200);
    private static final int TWICE = Math.min(10, WORLDS / 30);

    private static final WorldSettings SETTINGS = WorldSettings.usual();

    @Test
    void noRuleIsBrokenAndHealthyNodesMakeProgress() {
        List<String> failures = new ArrayList<>();
        TreeMap<String, Integer> worldsWith = new TreeMap<>();
        for (long seed = 1; seed <= WORLDS; seed++) {
            WorldResult result = WorldRun.run(SETTINGS, seed, null);
            result.effects().keySet().forEach(effect -> worldsWith.merge(effect, 1, Integer::sum));
            if (!result.isGood()) {
                failures.add("bin/synod sim replica --seed " + seed + "   # " + result.failure());
            }
        }
        assertThat(failures).isEmpty();
        assertThat(worldsWith.keySet())
                .as("everything that can go wrong has gone wrong somewhere")
                .contains(
                        "crash",
                        "power loss",
                        "pause",
                        "pause inside a batch",
                        "partition",
                        "one-way partition",
                        "message lost",
                        "message repeated",
                        "path blocked",
                        "slow fsync",
                        "failed fsync",
                        "disk full",
                        "bit rot",
                        "synced sectors lost with a copy of the watermark",
                        "disk lost",
                        "wall clock jumped",
                        "snapshot",
                        "snapshot fetched",
                        "recovered from a lost disk",
                        "election",
                        "leader lost",
                        "leader handed over",
                        "link renewed",
                        "observer",
                        "reads LOCAL",
                        "reads LEASE",
                        "reads QUORUM",
                        "session expired",
                        "local sessions",
                        "missed events reported",
                        "watch event");
    }

    @Test
    void theSameSeedTwiceIsTheSameWorld() {
        for (long seed = 1; seed <= TWICE; seed++) {
            List<String> once = new ArrayList<>();
            List<String> again = new ArrayList<>();
            WorldResult first = WorldRun.run(SETTINGS, seed, once::add);
            WorldResult second = WorldRun.run(SETTINGS, seed, again::add);
            assertThat(second).isEqualTo(first);
            assertThat(again).isEqualTo(once);
            assertThat(once).isNotEmpty();
        }
    }

    @Test
    void aTraceChangesNothing() {
        WorldResult silent = WorldRun.run(SETTINGS, 7, null);
        WorldResult told = WorldRun.run(SETTINGS, 7, line -> {});
        assertThat(told).isEqualTo(silent);
    }

    @Test
    void withoutFaultsAllGoesWellForEverySizeOfEnsemble() {
        for (int nodes = 1; nodes <= 7; nodes++) {
            WorldSettings calm = new WorldSettings(nodes, 4, 10 * SECOND, 20 * SECOND, 80, false, true);
            WorldResult result = WorldRun.run(calm, 1, null);
            assertThat(result.failure()).as("%d nodes", nodes).isNull();
            assertThat(result.effects()).doesNotContainKeys("crash", "disk failure");
            if (nodes < 3) {
                // Of three a minority is cut off in the end, and a client may look for a server there for too long.
                assertThat(result.effects()).doesNotContainKey("session expired");
            }
        }
    }
}
