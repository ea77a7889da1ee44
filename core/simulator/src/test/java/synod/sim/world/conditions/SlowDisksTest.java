package synod.sim.world.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.sim.disk.CrashStyle;
import synod.sim.host.SimServer;
import synod.sim.world.DiskCondition;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldSettings;

/** Fsyncs of seconds, on links without delay. */
@Tag("full")
final class SlowDisksTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int SEEDS = 10;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void clientOfAStoppedFollowerIsConnectedWithinASecond(int voters) {
        Conditions fast = new Conditions(0, 0, 0, 0, 0, 0, true);
        for (long seed = 1; seed <= SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            run(voters, seed, world -> new SlowCommits(world, fast, 3 * SECOND, random).stopFollowersBesideASlowDisk());
        }
    }

    @Test
    void restartOfAllServersNeedsOneElection() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            run(3, seed, world -> {
                world.nodes().forEach(server -> server.losePower(CrashStyle.KEPT));
                world.nodes().forEach(server -> world.setDisk(server, new DiskCondition(SECOND, SECOND, 0, 0)));
                world.nodes().forEach(SimServer::start);
                // An election needs three fsyncs in a row, and each can wait for an earlier one. A second election
                // would exceed this.
                world.await("service", 6 * SECOND, () -> world.nodes().stream().allMatch(SimServer::isServing));
                Conditions.end(world);
            });
        }
    }

    private static void run(int voters, long seed, Consumer<World> script) {
        Workload workload = new Workload() {
            @Override
            public void onFormed(World world) {
                world.runUntil(world.now() + 3 * SECOND);
                script.accept(world);
            }
        };
        WorldSettings settings = new WorldSettings(voters, 0, 0, 60 * SECOND, 1, false, false);
        assertThat(new World(settings, seed, null, List.of(workload)).run().failure())
                .as("seed %d", seed)
                .isNull();
    }
}
