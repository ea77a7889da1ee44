package synod.sim.world.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import synod.replica.ReplicaSettings;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.sim.host.SimServer;
import synod.sim.world.ScriptedWorlds;
import synod.sim.world.Workload;
import synod.sim.world.World;

/** An idle leader loses its followers without a closed connection, soon after they have joined. Its syncLimit is 10 s. */
final class ZabIsolatedLeaderTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void leaderStepsDownAfterSyncLimit() {
        isolate((world, leader) -> world.await("the leader steps down", 12 * SECOND, () -> !leader.isLeading()));
    }

    @Test
    void leaderThatRefusesAllClientsDoesNotReportThatItServes() {
        isolate((world, leader) -> world.await("the status changes", 8 * SECOND, () -> !leader.isServing()));
    }

    /** No session is longer than 10 s, so a lag of about 5 s is too much for every client. */
    private record ShortSessions() implements Workload {
        @Override
        public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
            return usual.withZooKeeper(ZooKeeperSettings.defaults(500));
        }
    }

    private static void isolate(BiConsumer<World, SimServer> check) {
        World world = ScriptedWorlds.withRealLimits(1, new ShortSessions(), ZabEnsemble.withDefaults());
        ScriptedWorlds.stopClients(world);
        String failure = ScriptedWorlds.run(world, () -> {
            SimServer leader = world.nodes().stream()
                    .filter(SimServer::isLeading)
                    .findFirst()
                    .orElseThrow();
            world.network().partition(1L << leader.id.value(), false, true);
            check.accept(world, leader);
        });
        assertThat(failure).isNull();
    }
}
