package synod.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.replica.Node;
import synod.replica.Status;
import synod.server.config.ServerConfiguration;
import synod.server.loop.NodeView;
import synod.service.locks.master.LockService;

/** The servers of a {@link SynodServer} or a {@link SynodEnsemble}, with their relays and their directory. No wait holds a lock. */
final class ServerGroup {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final long POLL_NANOS = 2_000_000;

    /** The place of a client that no partition cuts off. */
    private static final int EVERYWHERE = 0;

    private final List<RelayedServer> servers = new ArrayList<>();
    private final List<Relay> relays = new ArrayList<>();
    private final PeerNetwork network = new PeerNetwork();
    private final ReplyLoss loss = new ReplyLoss();
    private final ReplyLoss lockLoss = new ReplyLoss();

    /** The addresses of all lock ports, by the server next to which their clients are. Empty without the lock service. */
    private final Map<Integer, String> lockAddresses = new HashMap<>();

    private final AtomicReference<IllegalStateException> firstFailure = new AtomicReference<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private @Nullable Path temporary;

    private ServerGroup() {}

    /**
     * Starts the servers and waits until all serve clients. A failed start leaves nothing behind.
     *
     * @param port the port for clients; 0 for free ones
     * @param directory null for a temporary one
     */
    static ServerGroup start(int size, int port, @Nullable Path directory, Settings settings) {
        ServerGroup group = new ServerGroup();
        boolean isStarted = false;
        try {
            group.create(size, port, directory, settings);
            group.servers.forEach(RelayedServer::restart);
            group.await("the start", () -> group.servers.stream().allMatch(ServerGroup::isServing));
            isStarted = true;
            return group;
        } catch (IOException e) {
            throw new IllegalStateException(
                    "cannot open port " + port + ", another port or a temporary directory: " + e, e);
        } finally {
            if (!isStarted) {
                group.release();
            }
        }
    }

    private void create(int size, int port, @Nullable Path directory, Settings settings) throws IOException {
        OptionalInt lockPort = settings.lockPort(size);
        Path home = directory == null ? Files.createTempDirectory("synod-") : directory;
        temporary = directory == null ? home : null;
        Map<Integer, Relay> peers = new TreeMap<>();
        Map<Integer, Integer> peerPorts = new TreeMap<>();
        for (int number = 1; size > 1 && number <= size; number++) {
            int server = number;
            Relay relay = relay(0, () -> network.connectTo(server));
            peers.put(number, relay);
            peerPorts.put(number, relay.port());
        }
        for (int number = 1; number <= size; number++) {
            Path own = size == 1 ? home : home.resolve(Integer.toString(number));
            ServerConfiguration configuration = settings.of(number, own, peerPorts);
            if (number == 1) {
                configuration.warnings().forEach(warning -> log.warn("{}", warning));
            }
            servers.add(new RelayedServer(
                    number,
                    configuration,
                    relay(port, new LostReplies(loss)::connect),
                    peers.get(number),
                    network,
                    failure -> firstFailure.compareAndSet(null, failure)));
        }
        if (lockPort.isPresent()) {
            for (int place = EVERYWHERE; place <= (size == 1 ? EVERYWHERE : size); place++) {
                createLockRelays(place, lockPort.getAsInt());
            }
        }
    }

    /** Only the master serves a client, and any server can become the master. So each place has a relay to each server. */
    private void createLockRelays(int place, int port) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (RelayedServer server : servers) {
            Relay relay = relay(port, () -> {
                Relay.Traffic traffic = new LockTraffic(lockLoss, server);
                return place == EVERYWHERE ? traffic : network.connectFrom(place, server.number(), traffic);
            });
            server.addLockRelay(relay);
            addresses.add(Relay.HOST + ":" + relay.port());
        }
        lockAddresses.put(place, String.join(",", addresses));
    }

    private Relay relay(int port, Supplier<Relay.Traffic> traffic) throws IOException {
        Relay relay = new Relay(port, traffic);
        relays.add(relay);
        return relay;
    }

    RelayedServer server(int number) {
        if (number < 1 || number > servers.size()) {
            throw new IllegalArgumentException("there is no server " + number + ": use 1 to " + servers.size());
        }
        return servers.get(number - 1);
    }

    String connectString() {
        return servers.stream().map(RelayedServer::connectString).collect(Collectors.joining(","));
    }

    String lockConnectString() {
        return lockAddresses(EVERYWHERE);
    }

    String lockConnectString(int neighbour) {
        return lockAddresses(server(neighbour).number());
    }

    private String lockAddresses(int place) {
        checkLockService();
        return Objects.requireNonNull(lockAddresses.get(place));
    }

    private void checkLockService() {
        if (lockAddresses.isEmpty()) {
            throw new IllegalStateException(
                    "there is no lock service: call set(\"" + Settings.LOCK_PORT + "\", \"0\") on the builder");
        }
    }

    private String lockPath(String name) {
        check();
        checkLockService();
        return name.startsWith("/") ? name : "/" + name;
    }

    void kill(int number) {
        check();
        server(number).kill();
    }

    void restart(int number) {
        check();
        RelayedServer server = server(number);
        server.restart();
        await(
                "the restart of server " + number,
                () -> isServing(server) || !isMajority(reachedBy(server).count()));
    }

    void pause(int number) {
        check();
        server(number).pause();
    }

    void resume(int number) {
        check();
        server(number).resume();
    }

    void partition(int... numbers) {
        check();
        Set<Integer> side = Arrays.stream(numbers)
                .mapToObj(number -> server(number).number())
                .collect(Collectors.toSet());
        if (side.isEmpty() || side.size() == servers.size()) {
            throw new IllegalArgumentException("each side of a partition needs a server: name some, but not all");
        }
        network.separate(side);
    }

    void heal() {
        check();
        network.separate(Set.of());
    }

    void loseNextReply(String path) {
        check();
        loss.loseNext(path);
    }

    void loseNextLockReply(String name) {
        lockLoss.loseNext(lockPath(name));
    }

    int lostReplies() {
        return loss.count() + lockLoss.count();
    }

    int leader() {
        return awaitLeader().number();
    }

    private RelayedServer awaitLeader() {
        List<RelayedServer> found = new ArrayList<>();
        await("an election", () -> {
            if (servers.stream()
                    .noneMatch(server -> isMajority(reachedBy(server).count()))) {
                throw new IllegalStateException("too many servers are killed, paused or separated: " + describe());
            }
            return found.addAll(servers.stream().filter(this::leads).toList());
        });
        return found.get(0);
    }

    private boolean leads(RelayedServer server) {
        return isServing(server)
                && follows(server, server)
                && isMajority(reachedBy(server)
                        .filter(other -> follows(other, server))
                        .count());
    }

    private static boolean follows(RelayedServer server, RelayedServer leader) {
        Status status = server.ask(NodeView::status);
        return status != null
                && (status.role() == Status.Role.STANDALONE
                        || (status.leader() != null && status.leader().value() == leader.number()));
    }

    private static boolean isServing(RelayedServer server) {
        Status status = server.ask(NodeView::status);
        return status != null && status.serving();
    }

    /** Returns the active servers on the side of this one. */
    private Stream<RelayedServer> reachedBy(RelayedServer server) {
        return servers.stream()
                .filter(other -> other.isActive() && network.areOnOneSide(server.number(), other.number()));
    }

    private boolean isMajority(long count) {
        return count > servers.size() / 2;
    }

    void expire(long session) {
        String name = "session 0x" + Long.toHexString(session);
        // The server of the client may have applied the start of the session before a new leader has.
        if (reachedBy(awaitLeader()).noneMatch(server -> knows(server, session))) {
            throw new IllegalArgumentException(
                    "there is no " + name + ": its client has not connected yet, or it has ended");
        }
        // The command is void if the leader changes or the client moves, so repeat it.
        await("the end of " + name, () -> {
            RelayedServer leader = awaitLeader();
            leader.ask(node -> {
                node.expireSession(session);
                return true;
            });
            return reachedBy(leader).noneMatch(server -> knows(server, session));
        });
    }

    void expireHolder(String lock) {
        String path = lockPath(lock);
        List<Long> holders = new ArrayList<>();
        // A new leader may not have applied all that its predecessor has confirmed, and a follower may lag behind.
        await("the holder of " + path, () -> {
            RelayedServer leader = awaitLeader();
            List<Long> found = leader.ask(node -> LockState.holders(node, path));
            if (found != null && found.isEmpty() && reachedBy(leader).noneMatch(server -> knowsHolder(server, path))) {
                throw new IllegalArgumentException("no session holds the lock " + path);
            }
            return found != null && holders.addAll(found);
        });
        holders.forEach(this::expireLockSession);
    }

    private static boolean knowsHolder(RelayedServer server, String path) {
        return Boolean.FALSE.equals(
                server.ask(node -> LockState.holders(node, path).isEmpty()));
    }

    private void expireLockSession(long session) {
        // The command is void if the master changes, so repeat it.
        await("the end of lock session " + session, () -> {
            RelayedServer leader = awaitLeader();
            leader.ask(node -> {
                node.toService(LockService.ID, side -> LockService.expire(side, session), () -> {});
                return true;
            });
            return reachedBy(leader)
                    .noneMatch(server -> Boolean.TRUE.equals(server.ask(node -> LockState.hasSession(node, session))));
        });
    }

    private static boolean knows(RelayedServer server, long session) {
        return Boolean.TRUE.equals(server.ask(node -> {
            Node replica = node.replica();
            return replica != null && replica.sessions().contains(session);
        }));
    }

    private void await(String event, BooleanSupplier hasHappened) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        for (check(); !hasHappened.getAsBoolean(); check()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while waiting for " + event);
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(
                        "waited " + PATIENCE.toSeconds() + " seconds for " + event + ": " + describe());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private String describe() {
        List<String> states = new ArrayList<>();
        for (RelayedServer server : servers) {
            Status status = server.ask(NodeView::status);
            states.add("server " + server.number() + " is " + (status == null ? "not active" : status.role()));
        }
        return String.join(", ", states);
    }

    private void check() {
        if (isClosed.get()) {
            throw new IllegalStateException("the servers are closed");
        }
        throwFailure();
    }

    /** Throws a new exception each time, because try-with-resources cannot add an exception to itself. */
    private void throwFailure() {
        IllegalStateException failure = firstFailure.get();
        if (failure != null) {
            throw new IllegalStateException(failure.getMessage(), failure.getCause());
        }
    }

    void close() {
        if (!isClosed.getAndSet(true)) {
            release();
            throwFailure();
        }
    }

    private void release() {
        // A test that has timed out closes its servers on an interrupted thread, which would not wait for the others.
        boolean isInterrupted = Thread.interrupted();
        try {
            servers.forEach(RelayedServer::close);
        } finally {
            relays.forEach(Relay::close);
            deleteTemporary();
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void deleteTemporary() {
        if (temporary == null) {
            return;
        }
        try (Stream<Path> files = Files.walk(temporary)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            log.warn("cannot delete the temporary directory {}", temporary, e);
        }
    }
}
