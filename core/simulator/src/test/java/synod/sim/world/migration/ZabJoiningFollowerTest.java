package synod.sim.world.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import synod.sim.host.SimServer;
import synod.sim.world.ScriptedWorlds;
import synod.sim.world.World;

/** A follower has just chosen its leader when the third server stops. Its connection then meets a server that needs its vote. */
final class ZabJoiningFollowerTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void followerVotesAtOnceIfItsLeaderStepsDown() {
        stopTheThirdServer(leader -> {}, SECOND);
    }

    /** The rounds of a restarted server begin again, so its votes tell the follower nothing. The initLimit is 20 s. */
    @Test
    void followerVotesBeforeInitLimitIfItsLeaderRestarts() {
        stopTheThirdServer(
                leader -> {
                    leader.crashHere();
                    leader.start();
                },
                10 * SECOND);
    }

    private static void stopTheThirdServer(Consumer<SimServer> atLeader, long limitNanos) {
        World world = ScriptedWorlds.withRealLimits(1, ZabEnsemble.withDefaults());
        ScriptedWorlds.stopClients(world);
        String failure = ScriptedWorlds.run(world, () -> {
            SimServer leader = world.nodes().stream()
                    .filter(SimServer::isLeading)
                    .findFirst()
                    .orElseThrow();
            List<SimServer> followers =
                    world.nodes().stream().filter(server -> server != leader).toList();
            SimServer joining = followers.getFirst();
            joining.crashHere();
            joining.start();
            long end = world.now() + SECOND;
            while (Objects.requireNonNull(joining.status()).leader() == null) {
                assertThat(world.timeline().step(end)).isTrue();
            }
            followers.getLast().keepDown(true);
            followers.getLast().crashHere();
            atLeader.accept(leader);
            world.await("both serve", limitNanos, () -> leader.isServing() && joining.isServing());
        });
        assertThat(failure).isNull();
    }
}
