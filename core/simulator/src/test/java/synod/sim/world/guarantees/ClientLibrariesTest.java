package synod.sim.world.guarantees;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.sim.host.LinkCondition;
import synod.sim.host.SimServer;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientProfile;
import synod.sim.world.ClientRoute;
import synod.sim.world.DiskCondition;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimRequests;
import synod.sim.world.World;
import synod.sim.world.WorldSettings;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;

/** Scripts with the timers of each client library, and with the settings of production. */
@Tag("full")
final class ClientLibrariesTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final long TIMEOUT = 10 * SECOND;
    private static final long TICK = 2 * SECOND;
    private static final Timers TIMERS = new Timers(2_000, 0, false, false, false);

    @SuppressWarnings("NullAway.Init") // Each test begins with start.
    private World world;

    private final class Client implements ClientConnection.User {
        final ClientConnection connection =
                new ClientConnection(world, this, ClientRoute.delayed(world.timeline(), () -> MILLISECOND));
        final ClientProfile profile;
        int events;
        int writes;
        int disconnects;
        long pingedAt;

        /** The pause before the next attempt to connect, after the last pause or 0. Null for a client that stays away. */
        @Nullable
        LongUnaryOperator backoff;

        private final SimServer server;
        private long pauseNanos;

        Client(ClientProfile profile, SimServer server) {
            this.profile = profile;
            this.server = server;
            connection.connect(server);
            world.await("a session", 5 * SECOND, connection::isConnected);
        }

        void watch() {
            connection.send(new ClientRequest.AddWatch(Paths.ROOT, false), ReplyHandler.NONE);
        }

        void write(String value) {
            connection.send(new ClientRequest.Write(SimRequests.setData("/", value, -1)), reply -> writes++);
        }

        boolean hasSession() {
            return Objects.requireNonNull(leader().node()).sessions().contains(connection.session());
        }

        @Override
        public int sessionMillis() {
            return (int) (TIMEOUT / MILLISECOND);
        }

        @Override
        public void onConnected() {
            pauseNanos = 0;
            connection.startTimers(profile);
        }

        @Override
        public void onEvent(long zxid, int type, String path) {
            events++;
        }

        @Override
        public void onPingSent() {
            pingedAt = world.now();
        }

        @Override
        public void onDisconnected() {
            disconnects++;
            if (backoff != null && connection.session() != 0) {
                pauseNanos = backoff.applyAsLong(pauseNanos);
                world.timeline().after(pauseNanos, () -> connection.connect(server));
            }
        }

        @Override
        public String toString() {
            return profile.toString();
        }
    }

    private static World worldOf(int nodes, long seed) {
        return worldOf(nodes, seed, TIMERS);
    }

    private static World worldOf(int nodes, long seed, Timers timers) {
        return new World(new WorldSettings(nodes, 0, 0, 60 * SECOND, 1, false, false), seed, null, List.of(timers));
    }

    private void start(World fresh) {
        world = fresh;
        world.nodes().forEach(SimServer::start);
        world.form();
        world.await("all serve", 10 * SECOND, () -> world.nodes().stream().allMatch(SimServer::isServing));
    }

    private void run(long nanos) {
        world.runUntil(world.now() + nanos);
    }

    private SimServer leader() {
        return world.nodes().stream()
                .filter(SimServer::isLeading)
                .findFirst()
                .orElse(world.nodes().get(0));
    }

    private SimServer follower() {
        return world.nodes().stream()
                .filter(node -> !node.isLeading())
                .findFirst()
                .orElseThrow();
    }

    private List<Client> oneOfEach(SimServer server) {
        return Stream.of(ClientProfile.values())
                .map(profile -> new Client(profile, server))
                .toList();
    }

    /** ZooKeeper ends the session of a client that the events keep from pinging for a whole timeout. Here it stays. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void noEventWaitsForAPing(int nodes) {
        start(worldOf(nodes, 1));
        List<Client> clients = oneOfEach(follower());
        clients.forEach(Client::watch);
        Client writer = new Client(ClientProfile.JAVA, leader());
        SplittableRandom random = new SplittableRandom(nodes);
        for (int written = 1; written <= 80; written++) {
            run(random.nextLong(TIMEOUT >> random.nextInt(3)));
            List<Client> heard = clients.stream()
                    .filter(client -> client.connection.idleNanos() < TIMEOUT)
                    .toList();
            writer.write("");
            run(100 * MILLISECOND);
            for (Client client : heard) {
                assertThat(client.events).as("the events of %s", client).isEqualTo(written);
            }
        }
        assertThat(clients).allMatch(client -> client.disconnects == 0);
    }

    @Test
    void eventsKeepADeadClientOnlyIfTheyMayHavePostponedItsPing() {
        start(worldOf(1, 1));
        List<Client> clients = oneOfEach(leader());
        clients.forEach(Client::watch);
        Client writer = new Client(ClientProfile.JAVA, leader());
        writeFor(writer, TIMEOUT);
        clients.forEach(client -> client.connection.onClosed("dies"));

        writeFor(writer, TIMEOUT + TICK);
        assertThat(clients)
                .filteredOn(client -> client.profile.isPunctual(true))
                .noneMatch(Client::hasSession);
        writeFor(writer, TIMEOUT + TICK);
        assertThat(clients).noneMatch(Client::hasSession);
    }

    @Test
    void eventsThatBeginAfterAMissedPingKeepNoSession() {
        start(worldOf(1, 1));
        Client dead = new Client(ClientProfile.JAVA, leader());
        Client writer = new Client(ClientProfile.JAVA, leader());
        dead.watch();
        world.await("a ping", TIMEOUT, () -> dead.pingedAt > 0 && dead.connection.pending() == 0);
        dead.connection.onClosed("dies");

        run(TIMEOUT / 2);
        writeFor(writer, TIMEOUT / 2 + TICK);
        assertThat(dead.hasSession()).isFalse();
    }

    /** The former server still has the watch, and takes its own events for the reason of the silence. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void eventsOnAnAbandonedConnectionKeepNoSession(boolean hasZab, boolean leavesTheLeader) {
        start(worldOf(3, 1, new Timers(2_000, 0, hasZab, false, false)));
        List<Client> clients = oneOfEach(leavesTheLeader ? leader() : follower());
        Client writer = new Client(ClientProfile.JAVA, leader());
        clients.forEach(Client::watch);
        run(100 * MILLISECOND);
        for (Client client : clients) {
            client.connection.onClosed("moves without a word");
            client.connection.connect(leavesTheLeader ? follower() : leader());
            world.await("the same session", SECOND, client.connection::isConnected);
            client.connection.onClosed("dies");
        }

        assertThat(clients).allMatch(Client::hasSession);
        writeFor(writer, TIMEOUT + TICK);
        assertThat(clients).noneMatch(Client::hasSession);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void allowanceForABackoffEndsWhenTheClientConnects(boolean hasZab, boolean returns) {
        start(worldOf(3, 1, new Timers(2_000, 0, hasZab, false, false)));
        SimServer lagging = follower();
        Client client = new Client(ClientProfile.JAVA, leader());
        run(SECOND);
        world.network().hold(lagging.id, 9_500 * MILLISECOND);
        run(5_500 * MILLISECOND);
        client.connection.onClosed("moves without a word");
        for (long pauseMillis : new long[] {100, 3_700, 1_000}) {
            client.connection.connect(lagging);
            run(pauseMillis * MILLISECOND);
            assertThat(client.connection.server()).as("refused").isNull();
        }
        client.connection.connect(returns ? lagging : leader());
        world.await("the same session", SECOND, client.connection::isConnected);
        client.connection.onClosed("dies");

        assertThat(client.hasSession()).isTrue();
        run(TIMEOUT + TICK);
        assertThat(client.hasSession()).isFalse();
    }

    /** A proxy can go on reading for a client that has left it. */
    @Test
    void backlogOfAnAbandonedConnectionKeepsNoSession() {
        start(worldOf(3, 1, new Timers(2_000, 0, true, false, false)));
        SimServer former = follower();
        Client client = new Client(ClientProfile.JAVA, former);
        long abandoned = client.connection.connection();
        client.connection.onClosed("moves without a word");
        client.connection.connect(leader());
        world.await("the same session", SECOND, client.connection::isConnected);
        client.connection.onClosed("dies");

        for (long end = world.now() + TIMEOUT + TICK; world.now() < end; run(100 * MILLISECOND)) {
            former.toNode(node -> node.front().clients().onDraining(abandoned));
        }
        assertThat(client.hasSession()).isFalse();
    }

    /** A connect request that a faulty server has held back looks like a move. */
    @Test
    void clientThatSeemsToHaveMovedKeepsItsSession() {
        start(worldOf(3, 1, new Timers(2_000, 0, true, false, false)));
        List<SimServer> followers =
                world.nodes().stream().filter(node -> !node.isLeading()).toList();
        List<Client> clients = oneOfEach(followers.get(0));
        Client writer = new Client(ClientProfile.JAVA, leader());
        followers.get(1).pause(SECOND);
        for (Client client : clients) {
            for (SimServer next : List.of(followers.get(1), followers.get(0))) {
                client.connection.onClosed("moves without a word");
                client.connection.connect(next);
                run(20 * MILLISECOND);
            }
            client.watch();
            client.disconnects = 0;
            client.backoff = last -> 10 * MILLISECOND;
        }

        writeFor(writer, 3 * TIMEOUT);
        assertThat(clients).allMatch(client -> client.hasSession() && client.disconnects <= 1);
        assertThat(clients)
                .filteredOn(client -> client.profile.isPunctual(true))
                .allMatch(client -> client.disconnects == 0 && client.events >= writer.writes - 1);
    }

    @Test
    void writeFollowsAReadThatWaitsForItsLease() {
        start(worldOf(1, 1));
        Client client = new Client(ClientProfile.TOKIO_ZOOKEEPER, leader());
        run(TIMEOUT / 2);
        client.watch();
        client.write("");
        run(100 * MILLISECOND);
        assertThat(client.writes).as("replies to the blocked write").isEqualTo(1);
    }

    private void writeFor(Client writer, long nanos) {
        for (long end = world.now() + nanos; world.now() < end; run(100 * MILLISECOND)) {
            writer.write("");
        }
    }

    /** The order of the frames is checked for each simulated connection. */
    @Test
    void writeBehindAStalledDiskKeepsItsSessionWithoutAnyFrame() {
        start(worldOf(1, 1));
        List<Client> clients = oneOfEach(leader());
        world.setDisk(leader(), new DiskCondition(3_500 * MILLISECOND, 3_501 * MILLISECOND, 0, 0));
        clients.forEach(client -> client.write(""));
        run(SECOND);
        world.setDisk(leader(), DiskCondition.IDEAL);
        run(3 * SECOND);

        assertThat(clients)
                .allMatch(Client::hasSession)
                .anyMatch(client -> client.profile == ClientProfile.RUST_ZOOKEEPER && client.writes == 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pendingWritesOutlastAFailover(boolean freezes) {
        start(worldOf(3, 1));
        List<Client> clients = new ArrayList<>();
        // Each client gets every phase of its pings.
        for (int i = 0; i < 12; i++) {
            clients.addAll(oneOfEach(follower()));
            run(170 * MILLISECOND);
        }
        if (freezes) {
            leader().pause(2 * TIMEOUT);
        } else {
            leader().crashHere();
        }
        clients.forEach(client -> client.write(""));
        run(TIMEOUT);

        assertThat(clients).allMatch(client -> client.disconnects == 0 && client.writes == 1);
    }

    @Test
    void clientsOfALaggingObserverKeepTheirSessions() {
        start(LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> worldOf(0, seed))
                .filter(drawn -> drawn.nodes().size() == 4)
                .findFirst()
                .orElseThrow());
        SimServer observer = world.nodes().get(3);
        world.nodes()
                .forEach(peer ->
                        world.network().setLink(observer.id, peer.id, new LinkCondition(75 * MILLISECOND, 0, 625_000)));
        Client steady = new Client(ClientProfile.JAVA, observer);
        steady.backoff = last -> 1_500 * MILLISECOND;
        Client doubling = new Client(ClientProfile.KAZOO, observer);
        doubling.backoff = last -> Math.max(100 * MILLISECOND, 2 * last);
        Client gone = new Client(ClientProfile.JAVA, observer);
        Client importer = new Client(ClientProfile.JAVA, leader());
        run(TIMEOUT);

        for (int i = 0; i < 350; i++) {
            importer.write("x".repeat(100_000));
            run(10 * MILLISECOND);
        }
        run(6 * SECOND);
        assertThat(steady.disconnects).as("before the state is too old").isZero();
        run(100 * SECOND);

        assertThat(importer.writes).isEqualTo(350);
        assertThat(List.of(steady, doubling))
                .allMatch(client -> client.disconnects > 0 && client.connection.isConnected());
        assertThat(gone.hasSession()).isFalse();
    }
}
