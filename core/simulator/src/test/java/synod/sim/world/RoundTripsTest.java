package synod.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.replica.paxos.PaxosLog;
import synod.sim.host.SimServer;
import synod.sim.world.conditions.Conditions;
import synod.tree.CreateMode;
import synod.wire.zookeeper.ClientRequest;

/** Counts the message delays between servers that a client waits for. Two delays are a round trip. */
@Tag("full")
final class RoundTripsTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final long DELAY_NANOS = 50 * MILLISECOND;
    private static final String PATH = "/a";
    private static final ClientRequest WRITE = new ClientRequest.Write(SimRequests.setData(PATH, "", -1));
    private static final ClientRequest SYNC = new ClientRequest.Sync(SimRequests.bytes(PATH));

    /** Enough to meet each phase of the heartbeats and of the reports about sessions. */
    private static final int REPETITIONS = 20;

    private final SplittableRandom random = new SplittableRandom(1);
    private final AtomicLong eventAt = new AtomicLong();
    private final List<ClientConnection> clients = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // Each test begins with run.
    private World world;

    /** The leader first. */
    private List<SimServer> servers = List.of();

    @ParameterizedTest
    @CsvSource({"3, 0, 2", "3, 1, 2", "5, 0, 2", "5, 1, 4"})
    void write(int voters, int at, int delays) {
        assertDelays(voters, delays, () -> nanosOf(clients.get(at), WRITE));
    }

    @ParameterizedTest
    @CsvSource({"3, 0, 2", "3, 1, 2", "5, 0, 2", "5, 1, 4"})
    void sync(int voters, int at, int delays) {
        assertDelays(voters, delays, () -> nanosOf(clients.get(at), SYNC));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void syncBesideWrites(int at) {
        assertDelays(3, 2, () -> {
            clients.get(2).send(WRITE, _ -> {});
            world.runUntil(world.now() + random.nextLong(3 * DELAY_NANOS));
            return nanosOf(clients.get(at), SYNC);
        });
    }

    /** The first write is chosen while the second waits for the disks, so no proposal carries the watermark. */
    @Test
    void syncAtANearFollowerWaitsForNoLaterWrite() {
        run(3, 0, () -> {
            long fsyncNanos = 40 * MILLISECOND;
            servers.forEach(server -> world.setDisk(server, new DiskCondition(fsyncNanos, fsyncNanos, 0, 0)));
            for (int i = 0; i < REPETITIONS; i++) {
                idle();
                world.timeline().after(fsyncNanos / 2, () -> clients.get(2).send(WRITE, _ -> {}));
                AtomicLong waited = new AtomicLong(-1);
                clients.get(0).send(WRITE, _ -> {
                    long began = world.now();
                    clients.get(1).send(SYNC, _ -> waited.set(world.now() - began));
                });
                world.await("the reply to a sync", SECOND, () -> waited.get() >= 0);
                assertThat(waited.get()).isLessThan(MILLISECOND);
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "2, 2"})
    void watchEventAtAFollower(int writer, int delays) {
        assertDelays(3, delays, () -> {
            nanosOf(clients.get(1), new ClientRequest.Exists(SimRequests.bytes(PATH), true));
            long began = world.now();
            nanosOf(clients.get(writer), WRITE);
            world.await("the event", SECOND, () -> eventAt.get() > began);
            return eventAt.get() - began;
        });
    }

    @Test
    void newSessionAtAFollower() {
        assertDelays(3, 2, () -> {
            long began = world.now();
            ClientConnection client = connect(servers.get(1));
            long nanos = eventAt.get() - began;
            client.disconnect("the client is done");
            return nanos;
        });
    }

    /** The leader has sent its vote for the last write, which nobody can choose. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void readsContinueWhenBothOtherDisksStall(int at) {
        run(3, DELAY_NANOS, () -> {
            ClientConnection writer = connect(servers.get(0));
            servers.subList(1, 3)
                    .forEach(server -> world.setDisk(server, new DiskCondition(8 * SECOND, 8 * SECOND, 0, 0)));
            writer.send(WRITE, _ -> {});
            for (int i = 0; i < REPETITIONS / 2; i++) {
                idle();
                assertThat(nanosOf(clients.get(at), SYNC)).isLessThan(i == 0 ? 6 * DELAY_NANOS : 3 * DELAY_NANOS);
                if (i == 2) {
                    // The operator replaces one of the disks.
                    servers.get(2).keepDown(true);
                    servers.get(2).crashHere();
                }
            }
            assertThat(writer.pending()).isOne();
        });
    }

    /** A follower learns a slot at once, but its elections still need the time for the way to the leader and back. */
    @Test
    void failoverOnLongLinksNeedsOneElection() {
        long delayNanos = 150 * MILLISECOND;
        run(3, delayNanos, () -> {
            // Measurements from before the writes are forgotten after this time.
            for (long end = world.now() + 40 * SECOND; world.now() < end; idle()) {
                nanosOf(clients.get(1), WRITE);
            }
            PaxosLog log = Objects.requireNonNull(servers.get(1).replica()).log();
            assertThat(log.status().roundNanos()).isGreaterThanOrEqualTo(2 * delayNanos);
            long election = log.round();
            servers.get(0).crashHere();
            // The grace period, the pre-vote, both phases, and the write.
            assertThat(nanosOf(clients.get(1), WRITE)).isLessThan(24 * delayNanos);
            assertThat(log.round()).isEqualTo(election + 1);
        });
    }

    private void assertDelays(int voters, int delays, LongSupplier operation) {
        run(voters, DELAY_NANOS, () -> {
            for (int i = 0; i < REPETITIONS; i++) {
                idle();
                // The links of this world add some microseconds, and the rounds for two reads keep a small distance.
                assertThat(operation.getAsLong())
                        .isBetween(delays * DELAY_NANOS, delays * DELAY_NANOS + DELAY_NANOS / 5);
            }
        });
    }

    private void run(int voters, long delayNanos, Runnable script) {
        Workload steady = new Workload() {
            @Override
            public FaultPlan faults(FaultPlan drawn) {
                return FaultPlan.steady(1_000, 0);
            }
        };
        WorldSettings settings = new WorldSettings(voters, 0, SECOND, SECOND, 1, true, false);
        world = LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> new World(settings, seed, null, List.of(steady)))
                .filter(drawn -> drawn.countOf("local sessions") == 0 && !drawn.areReadsLinearizable())
                .findFirst()
                .orElseThrow();
        world.nodes().forEach(SimServer::start);
        world.form();
        new Conditions(2 * delayNanos, 0, 0, 0, 0, 0, true).applyTo(world, random);
        world.runUntil(world.now() + 4 * SECOND);
        servers = world.nodes().stream()
                .sorted(Comparator.comparing(server -> !server.isLeading()))
                .toList();
        servers.forEach(server -> clients.add(connect(server)));
        nanosOf(clients.get(0), new ClientRequest.Write(SimRequests.create(PATH, "", CreateMode.PERSISTENT)));
        idle();
        script.run();
    }

    /** Keeps the leases of the sessions valid. */
    private void idle() {
        world.runUntil(world.now() + random.nextLong(200 * MILLISECOND, 400 * MILLISECOND));
        clients.stream()
                .filter(client -> client.isConnected() && client.pending() == 0)
                .forEach(client -> client.send(new ClientRequest.Ping(), _ -> {}));
    }

    private ClientConnection connect(SimServer server) {
        ClientConnection.User user = new ClientConnection.User() {
            @Override
            public int sessionMillis() {
                return 10_000;
            }

            @Override
            public void onConnected() {
                eventAt.set(world.now());
            }

            @Override
            public void onEvent(long zxid, int type, String path) {
                eventAt.set(world.now());
            }
        };
        ClientConnection client = new ClientConnection(world, user, ClientRoute.delayed(world.timeline(), () -> 0));
        client.connect(server);
        world.await("a session", 5 * SECOND, client::isConnected);
        return client;
    }

    private long nanosOf(ClientConnection client, ClientRequest request) {
        long began = world.now();
        AtomicLong answeredAt = new AtomicLong(-1);
        client.send(request, _ -> answeredAt.set(world.now()));
        world.await("a reply", 10 * SECOND, () -> answeredAt.get() >= 0);
        return answeredAt.get() - began;
    }
}
