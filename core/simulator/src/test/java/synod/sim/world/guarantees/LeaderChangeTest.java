package synod.sim.world.guarantees;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.check.ClientHistory;
import synod.replica.Status;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientProfile;
import synod.sim.world.ClientRoute;
import synod.sim.world.SlowSockets;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldSettings;

/** Idle clients while the leader freezes. */
@Tag("full")
final class LeaderChangeTest {
    private static final long SECOND = 1_000_000_000L;

    /** The successor is elected just within two thirds of the timeout. */
    @ParameterizedTest(name = "tick {0} ms, election timeout {1} ms, sessions of {2} ticks")
    @CsvSource({"2000, 0, 2", "500, 0, 6", "200, 0, 15", "500, 1500, 10"})
    void clientsOfOtherVotersAndOfObserversStayConnected(int tickMillis, int electionMillis, int ticks) {
        Timers timers = new Timers(tickMillis, electionMillis, false, false, false);
        int observers = 0;
        for (long seed = 1; seed <= 8; seed++) {
            WorldSettings settings = new WorldSettings(0, 0, 0, 60 * SECOND, 1, false, false);
            World world = new World(settings, seed, null, List.of(timers, new FrozenLeader(timers, ticks, seed)));
            if (world.membership().voters().size() > 1) {
                assertThat(world.run().failure()).as("seed %d", seed).isNull();
                observers += world.membership().observers().size();
            }
        }
        assertThat(observers).isPositive();
    }

    @Test
    void withZabANewLeaderKnowsTheTimeoutThatAReconnectHasGot() {
        WorldSettings settings = new WorldSettings(3, 0, 0, 60 * SECOND, 1, false, false);
        List<Workload> workloads = List.of(new Timers(2_000, 0, true, false, false), new LongerTimeout());
        assertThat(new World(settings, 1, null, workloads).run().failure()).isNull();
    }

    private static SimServer leaderOf(World world) {
        return world.nodes().stream()
                .filter(node -> Objects.requireNonNull(node.status()).role() == Status.Role.LEADER)
                .findFirst()
                .orElseThrow();
    }

    private static final class LongerTimeout implements Workload, ClientConnection.User {
        private int sessionMillis = 4_000;

        @Override
        public int sessionMillis() {
            return sessionMillis;
        }

        @Override
        public void onFormed(World world) {
            SimServer leader = leaderOf(world);
            ClientConnection client = new ClientConnection(world, this, ClientRoute.delayed(world.timeline(), () -> 1));
            client.connect(leader);
            world.runUntil(world.now() + SECOND);
            client.disconnect("asks for a longer timeout");
            sessionMillis = 40_000;
            client.connect(leader);
            world.runUntil(world.now() + SECOND);
            assertThat(client.isConnected()).isTrue();
            client.startTimers(ClientProfile.JAVA);
            leader.pause(40 * SECOND);
            while (client.isConnected()) {
                assertThat(world.nodes())
                        .allMatch(node -> Objects.requireNonNull(node.status()).sessions() == 1, "knows the session");
                world.runUntil(world.now() + SECOND / 10);
            }
        }
    }

    private record FrozenLeader(Timers timers, int ticks, long seed) implements Workload {
        @Override
        public void onFormed(World world) {
            SplittableRandom random = new SplittableRandom(seed);
            Clients all = new Clients(
                    world, new ClientHistory(), random, timers.tickNanos(), timers, new TreeSet<>(), SlowSockets::new);
            List<LibraryClient> clients = new ArrayList<>();
            for (int i = 0; i < 4 * world.nodes().size(); i++) {
                clients.add(new LibraryClient(all, "client " + i, ticks, i));
            }
            world.runUntil(world.now() + 5 * SECOND + random.nextLong(SECOND));
            SimServer leader = leaderOf(world);
            List<LibraryClient> others = clients.stream()
                    .filter(client -> client.connection.server() != leader)
                    .toList();
            List<Long> before = connectionsOf(others);
            leader.pause(15 * SECOND);
            world.runUntil(world.now() + 15 * SECOND);
            if (!connectionsOf(others).equals(before)) {
                throw new ViolationException("the connections " + before + " became " + connectionsOf(others));
            }
            clients.forEach(LibraryClient::die);
        }

        private static List<Long> connectionsOf(List<LibraryClient> clients) {
            return clients.stream()
                    .map(client -> client.connection.connection())
                    .toList();
        }
    }
}
