package synod.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** The servers of one ensemble, or one standalone server, in a fresh folder. */
public final class Cluster implements AutoCloseable {
    /** Maximum time for any single step. It is long because test machines are small and shared. */
    public static final Duration MAX_WAIT = Duration.ofMinutes(2);

    /** The session timeout of tests that do not wait for an expiry. A stall of a busy machine must not end their sessions. */
    public static final int SESSION_MILLIS = 60_000;

    /** The settings of servers for which a test names none. */
    static final List<String> USUAL_SETTINGS = List.of("maxSessionTimeout=" + SESSION_MILLIS);

    private static final AtomicInteger NUMBER = new AtomicInteger();

    private static final String LOGBACK = """
            <configuration>
              <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d{HH:mm:ss.SSS} [%t] %-5p %c{0} - %m%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="OUT"/></root>
            </configuration>
            """;

    private final Shape shape;
    private final Path folder;
    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<Integer> peerPorts = new ArrayList<>();
    private final List<Integer> electionPorts = new ArrayList<>();
    private @Nullable PeerNetwork net;
    private boolean isSearched;

    private Cluster(Shape shape, Path folder) {
        this.shape = shape;
        this.folder = folder;
    }

    /** Starts the servers with a tick of half a second and long sessions, and waits until all of them serve. */
    public static Cluster start(Shape shape) {
        return start(shape, 500, USUAL_SETTINGS);
    }

    /**
     * Starts the servers and waits until all of them serve.
     *
     * @param tickMillis session timeouts are 2 to 20 ticks
     * @param settings further lines of each server's configuration
     */
    public static Cluster start(Shape shape, int tickMillis, List<String> settings) {
        return start(shape, tickMillis, settings, List.of());
    }

    /**
     * Starts the servers and waits until all of them serve.
     *
     * @param tickMillis session timeouts are 2 to 20 ticks
     * @param settings further lines of each server's configuration
     * @param javaOptions further options of each server's JVM, such as {@code -Dname=value}
     */
    public static Cluster start(Shape shape, int tickMillis, List<String> settings, List<String> javaOptions) {
        return start(shape, tickMillis, settings, javaOptions, false);
    }

    /**
     * Creates the folders of the servers, but starts no server.
     *
     * @param settings further lines of each server's configuration
     */
    public static Cluster prepare(Shape shape, List<String> settings) {
        return create(shape, 500, settings, List.of(), false);
    }

    /**
     * Starts an ensemble with servers of several products and a tick of half a second, and waits until all of them serve.
     *
     * @param products the product of each server, sorted by number
     * @param observers the numbers of the servers without a vote
     * @param settings further lines of each server's configuration
     */
    public static Cluster startMixed(List<Product> products, List<Integer> observers, List<String> settings) {
        return prepareMixed(products, observers, settings, false).startAndWait();
    }

    /**
     * Creates the folders for {@link #startMixed}, but starts no server.
     *
     * @param hasNet true for a network between the quorum ports that can fail
     */
    public static Cluster prepareMixed(
            List<Product> products, List<Integer> observers, List<String> settings, boolean hasNet) {
        Cluster cluster = create(new Shape(products.get(0), products.size()), 500, settings, List.of(), hasNet);
        for (int i = 0; i < products.size(); i++) {
            ServerProcess server = cluster.servers.get(i);
            server.use(products.get(i));
            if (products.get(i) == Product.ZAB) {
                server.configure("synod.protocol=zab");
            }
        }
        observers.forEach(cluster::makeObserver);
        return cluster;
    }

    /** Kills leaders, and starts them again as followers, until a server of this product leads. */
    public ServerProcess moveLeadership(Product product) {
        ServerProcess leader = awaitLeader();
        while (leader.product() != product) {
            leader.kill();
            awaitServing();
            leader.start();
            awaitServing();
            leader = awaitLeader();
        }
        return leader;
    }

    /** Starts the servers with a network between them that can fail. */
    public static Cluster startOnPeerNet(Shape shape, int tickMillis) {
        return start(shape, tickMillis, List.of(), List.of(), true);
    }

    /**
     * Starts the servers as {@link #start(Shape)} does, but the last server is an observer. Three servers are then a leader,
     * a follower and an observer.
     */
    public static Cluster startWithObserver(Shape shape) {
        Cluster cluster = create(shape, 500, List.of(), List.of(), false);
        cluster.makeObserver(shape.size());
        return cluster.startAndWait();
    }

    private void makeObserver(int id) {
        for (ServerProcess server : servers) {
            server.editConfiguration(text -> text.replaceAll("(?m)^server\\." + id + "=.*", "$0:observer"));
        }
        servers.get(id - 1).configure("peerType=observer");
    }

    private static Cluster start(
            Shape shape, int tickMillis, List<String> settings, List<String> javaOptions, boolean hasNet) {
        return create(shape, tickMillis, settings, javaOptions, hasNet).startAndWait();
    }

    private static Cluster create(
            Shape shape, int tickMillis, List<String> settings, List<String> javaOptions, boolean hasNet) {
        Path folder =
                TestProcess.folder("it").resolve(NUMBER.incrementAndGet() + "-" + shape.product() + "-" + shape.size());
        Cluster cluster = new Cluster(shape, folder);
        ClusterLogs.opened(cluster);
        try {
            FileTrees.deleteIfExists(folder);
            cluster.createFolders(tickMillis, settings, hasNet);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        cluster.servers.forEach(server -> server.addJavaOptions(javaOptions));
        return cluster;
    }

    /**
     * Selects the release that {@link Product#APACHE} means for all servers, from their next start on.
     *
     * @param release 3.4 to 3.10
     */
    public Cluster useApacheRelease(String release) {
        servers.forEach(server -> server.useApacheRelease(release));
        return this;
    }

    /** Starts all servers, and waits until they serve. */
    public Cluster startAndWait() {
        servers.forEach(ServerProcess::start);
        awaitServing();
        return this;
    }

    /** Returns the product and the number of servers. */
    public Shape shape() {
        return shape;
    }

    /** Returns all servers, sorted by number. */
    public List<ServerProcess> servers() {
        return List.copyOf(servers);
    }

    /** Returns the connect string with the addresses of all servers. */
    public String connectString() {
        return String.join(",", servers.stream().map(ServerProcess::address).toList());
    }

    /** Returns the port at which a server accepts the other servers. */
    public int peerPort(ServerProcess server) {
        return peerPorts.get(server.id() - 1);
    }

    /** Returns the port at which a server takes part in the elections of ZAB. */
    public int electionPort(ServerProcess server) {
        return electionPorts.get(server.id() - 1);
    }

    /** Returns the network between the servers. A membership change replaces their addresses, and so bypasses it. */
    public PeerNetwork net() {
        return Objects.requireNonNull(net, "this cluster has none that can be broken");
    }

    /** Waits for a leader or a standalone server, and returns it. */
    public ServerProcess awaitLeader() {
        return awaitFirst("a leader", this::leaders);
    }

    /** Waits for a follower, and returns it. */
    public ServerProcess awaitFollower() {
        return awaitFirst("a follower", this::followers);
    }

    /** Keeps the answer that ended the wait, because an election can change the roles at any time. */
    private ServerProcess awaitFirst(String what, Supplier<List<ServerProcess>> candidates) {
        List<ServerProcess> found = new ArrayList<>();
        await(what, () -> found.addAll(candidates.get()));
        return found.get(0);
    }

    /** Waits until every running server serves clients and one of them leads. */
    public void awaitServing() {
        await("every server serves", () -> {
            boolean led = false;
            for (ServerProcess server : servers) {
                if (server.isAlive() && !server.isPaused()) {
                    String mode = server.mode();
                    if (mode.isEmpty()) {
                        return false;
                    }
                    led |= isLeading(mode);
                }
            }
            return led;
        });
    }

    /** Starts every server that is not running. */
    public void startAll() {
        for (ServerProcess server : servers) {
            if (!server.isAlive()) {
                server.start();
            }
        }
    }

    /** Kills the leader, and waits for the next one. */
    public void killLeader() {
        awaitLeader().kill();
        awaitServing();
    }

    /** Stops one server after the other with SIGTERM, and starts it again, as an upgrade does. */
    public void restartEach() {
        for (ServerProcess server : servers()) {
            server.stop();
            server.start();
            awaitServing();
        }
    }

    /** Returns the last lines of every server's log. */
    public String logTails(int lines) {
        StringBuilder text = new StringBuilder();
        for (ServerProcess server : servers) {
            text.append("---- ").append(shape).append(", server ").append(server.id());
            text.append(", ").append(server.folder()).append('\n');
            text.append(server.logTail(lines)).append('\n');
        }
        return text.toString();
    }

    /** Kills every server, and searches the logs for secrets. {@link ClusterLogs} removes the folder after the test. */
    @Override
    public void close() {
        servers.forEach(ServerProcess::kill);
        if (net != null) {
            net.close();
        }
        if (!isSearched) {
            isSearched = true;
            servers.forEach(ServerProcess::assertNoSecretInLog);
        }
    }

    void discard() {
        close();
        try {
            FileTrees.deleteIfExists(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<ServerProcess> leaders() {
        return servers.stream()
                .filter(server -> server.isAlive() && !server.isPaused() && isLeading(server.mode()))
                .toList();
    }

    private List<ServerProcess> followers() {
        return servers.stream()
                .filter(server ->
                        server.isAlive() && !server.isPaused() && server.mode().equals("follower"))
                .toList();
    }

    private static boolean isLeading(String mode) {
        return mode.equals("leader") || mode.equals("standalone");
    }

    private interface Condition {
        boolean holds();
    }

    private void await(String what, Condition condition) {
        try {
            Await.await(what).pollInterval(Duration.ofMillis(50)).until(() -> {
                for (ServerProcess server : servers) {
                    if (server.hasEndedByItself()) {
                        throw new IllegalStateException("server " + server.id() + " has ended by itself");
                    }
                }
                return condition.holds();
            });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(shape + ": waited in vain for " + what + "\n" + logTails(40), e);
        }
    }

    private void createFolders(int tickMillis, List<String> settings, boolean hasNet) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("logback.xml"), LOGBACK);
        for (int id = 1; id <= shape.size(); id++) {
            Path home = Files.createDirectories(folder.resolve("server" + id));
            servers.add(new ServerProcess(shape.product(), id, home, Ports.free()));
            peerPorts.add(Ports.free());
            electionPorts.add(Ports.free());
        }
        if (hasNet) {
            net = new PeerNetwork(1, shape.size());
            net.open(peerPorts.stream().map(List::of).toList());
        }
        for (ServerProcess server : servers) {
            Path data = Files.createDirectories(server.folder().resolve("data"));
            ZooCfg configuration = ZooCfg.of(data)
                    .withoutHttp()
                    .with("tickTime=" + tickMillis, "initLimit=40", "syncLimit=20")
                    .with("clientPort=" + server.clientPort())
                    .with("maxClientCnxns=0", "4lw.commands.whitelist=*")
                    // Tests stop a majority on purpose.
                    .with("synod.stop.patienceMillis=0")
                    .with(settings);
            if (shape.size() > 1) {
                ZooCfg.writeId(data, server.id());
                configuration.with(members(server.id()));
            }
            configuration.writeTo(server.folder());
        }
    }

    /** Writes only the lines of these servers to the configuration of a server. It reads them at its next start. */
    public void list(ServerProcess server, Integer... ids) {
        List<String> members = members(server.id());
        server.list(Stream.of(ids).map(id -> members.get(id - 1)).toList());
    }

    /** Returns the lines of these servers with their client addresses, as {@code reconfig} needs them. */
    public List<String> serverLines(Integer... ids) {
        return Stream.of(ids)
                .map(id -> members(id).get(id - 1) + ":participant;"
                        + servers.get(id - 1).address())
                .toList();
    }

    /** Returns the {@code server.} lines for the configuration of one server. */
    private List<String> members(int self) {
        List<String> members = new ArrayList<>();
        for (int id = 1; id <= shape.size(); id++) {
            int port = net == null || id == self ? peerPorts.get(id - 1) : net.port(self, id);
            members.add("server." + id + "=127.0.0.1:" + port + ":" + electionPorts.get(id - 1));
        }
        return members;
    }
}
