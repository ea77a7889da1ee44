package synod.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.sim.host.SimServer;

/** Links that are silent, or so long that the lease of the leader has always ended when its confirmation arrives. */
@Tag("full")
final class LongLinkTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final int SESSION_MILLIS = 4_000;

    private record LongLinks(long roundTripNanos) implements Workload {
        @Override
        public FaultPlan faults(FaultPlan drawn) {
            return FaultPlan.steady(roundTripNanos / 2, 0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 160, 220, 280})
    void aSilentSessionEndsSoonAfterItsTimeoutAndALiveOneStays(int roundTripMillis) {
        WorldSettings settings = new WorldSettings(3, 0, SECOND, SECOND, 1, true, false);
        World world = LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(
                        seed -> new World(settings, seed, null, List.of(new LongLinks(roundTripMillis * MILLISECOND))))
                .filter(drawn -> drawn.countOf("local sessions") == 0)
                .findFirst()
                .orElseThrow();
        world.nodes().forEach(SimServer::start);
        world.form();
        ClientConnection live = client(world);
        ClientConnection dying = client(world);
        SplittableRandom random = new SplittableRandom(1);
        run(world, 10 * SECOND, random, live, dying);
        long liveSession = live.session();
        long deadSession = dying.session();
        dying.disconnect("the client has died");

        // The last ping may be a third of the timeout old.
        run(world, SESSION_MILLIS * MILLISECOND * 2 / 3, random, live);
        assertThat(world.nodes()).allMatch(node -> knows(node, deadSession));

        // The rest of the timeout, the rounding to a tick of two seconds, and the write of the log.
        run(world, SESSION_MILLIS * MILLISECOND / 3 + 3 * SECOND, random, live);
        assertThat(world.nodes()).noneMatch(node -> knows(node, deadSession));

        run(world, 30 * SECOND, random, live);
        assertThat(world.nodes()).allMatch(node -> knows(node, liveSession));
    }

    @Test
    void theLeaderRenewsItsLinkToASilentFollower() {
        World world = new World(new WorldSettings(3, 0, SECOND, SECOND, 1, false, false), 1, null, List.of());
        world.nodes().forEach(SimServer::start);
        world.form();
        world.runUntil(world.now() + 20 * SECOND);
        assertThat(world.countOf("link renewed")).isZero();

        world.nodes().stream()
                .filter(node -> !node.isLeading())
                .findFirst()
                .orElseThrow()
                .pause(60 * SECOND);
        world.runUntil(world.now() + 7 * SECOND);
        assertThat(world.countOf("link renewed")).isOne();
    }

    private static boolean knows(SimServer server, long session) {
        return Objects.requireNonNull(server.node()).sessions().contains(session);
    }

    private static ClientConnection client(World world) {
        return new ClientConnection(
                world, () -> SESSION_MILLIS, ClientRoute.delayed(world.timeline(), () -> MILLISECOND));
    }

    private static void run(World world, long nanos, SplittableRandom random, ClientConnection... clients) {
        for (long end = world.now() + nanos; world.now() < end; ) {
            for (ClientConnection client : clients) {
                client.keepAlive(world.nodes(), random);
            }
            world.runUntil(world.now() + 20 * MILLISECOND);
        }
    }
}
