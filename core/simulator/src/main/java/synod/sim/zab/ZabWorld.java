package synod.sim.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.members.ServerList;
import synod.replica.Node;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.SwitchRule;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.QuorumMessageCodec;
import synod.replica.wire.quorum.QuorumPacket;
import synod.replica.zab.ZabMemory;
import synod.replica.zab.ZabReplica;
import synod.replica.zab.ZabReplicaSettings;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.CanonicalTree;
import synod.service.zookeeper.tree.Znode;
import synod.sim.multipaxos.RunTrace;
import synod.sim.multipaxos.TraceSink;
import synod.sim.time.EventQueue;
import synod.tree.Paths;
import synod.zab.Message;
import synod.zab.ZabSettings;
import synod.zab.Zxid;

/**
 * Ensemble of whole servers with ZAB, with clients. Servers crash between two steps of their disks, lose power, and one of them
 * loses its disk; connections break. At the end, every acknowledged znode must exist on every server, and all trees are equal. With a {@link SwitchOperator}, the ensemble switches to Multi-Paxos and back.
 */
public final class ZabWorld {
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLISECOND = 1_000_000L;
    private static final int CLIENTS = 4;
    private static final int STRANGER = 50;

    /** One end of a connection between two servers. */
    private record End(int server, long number) implements Comparable<End> {
        @Override
        public int compareTo(End other) {
            int order = Integer.compare(server, other.server);
            return order != 0 ? order : Long.compare(number, other.number);
        }
    }

    private static final class Connection {
        private final End one;
        private final End other;

        /** Time of the last arrival in each direction. Later bytes arrive later. */
        private long toOne;

        private long toOther;

        private Connection(End one, End other) {
            this.one = one;
            this.other = other;
        }
    }

    private final EventQueue queue = new EventQueue();
    private final SplittableRandom random;
    private final List<ZabServer> servers = new ArrayList<>();
    private final List<ZabClient> clients = new ArrayList<>();
    private final Map<End, Connection> connections = new TreeMap<>();

    /** Bytes for connections that are being opened. */
    private final Map<End, List<Bytes>> unsent = new TreeMap<>();

    private final Map<Long, ZabClient> clientConnections = new TreeMap<>();
    private final Map<Long, ZabServer> clientServers = new TreeMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final boolean hasFaults;
    private final RunTrace trace;
    private final PaxosLinks paxosLinks;
    private final @Nullable SwitchOperator operator;

    /** The time until which no other server reaches a server, by its number. */
    private final Map<Integer, Long> isolatedUntil = new TreeMap<>();

    private long lastNumber;

    /** No server fails any more. */
    private boolean isHealthy;

    /** The clients send nothing more. */
    private boolean isQuiet;

    private ZabWorld(long seed, Plan plan, TraceSink sink) {
        this.trace = new RunTrace(sink, queue);
        SplittableRandom streams = new SplittableRandom(seed);
        this.random = streams.split();
        this.hasFaults = plan != Plan.NO_FAULTS;
        int voters = random.nextInt(4) == 0 ? 5 : 3;
        int observers = random.nextInt(2);
        StringBuilder lines = new StringBuilder();
        for (int number = 1; number <= voters + observers; number++) {
            lines.append("server." + number + "=n" + number + ":2888:3888" + (number > voters ? ":observer\n" : "\n"));
        }
        Membership membership = ServerList.parse(lines.toString()).membership();
        ZabSettings zab = ZabSettings.tiny().withReconfiguration(random.nextBoolean());
        for (int number = 1; number <= voters + observers; number++) {
            ZabReplicaSettings settings = new ZabReplicaSettings(
                    NodeId.of(number),
                    membership,
                    0,
                    zab,
                    SnapshotSettings.TINY,
                    ZooKeeperSettings.tiny().withSecret(Sessions.ZOOKEEPER_SECRET),
                    1 << 20,
                    ZabMemory.TINY);
            servers.add(new ZabServer(this, settings, streams.split()));
        }
        for (int number = 1; number <= CLIENTS; number++) {
            clients.add(new ZabClient(number));
        }
        this.paxosLinks = new PaxosLinks(queue, streams.split());
        this.operator = plan == Plan.SWITCHES ? new SwitchOperator(this, servers, streams.split()) : null;
    }

    /** The events of a run. */
    public enum Plan {
        /** Nothing fails. */
        NO_FAULTS,
        /** Servers and connections fail. */
        FAULTS,
        /** The ensemble switches its protocol again and again, and faults hit the switches. */
        SWITCHES
    }

    /**
     * Result of a run.
     *
     * @param failure the violated rule, or null
     * @param acknowledged the number of acknowledged znodes
     * @param counts the number of faults and events of each kind
     * @param fingerprint equal for equal runs
     */
    public record Result(
            @Nullable RuntimeException failure,
            int acknowledged,
            int sessions,
            Map<String, Integer> counts,
            long events,
            long simulatedNanos,
            long fingerprint) {}

    /** Runs one seed. */
    public static Result run(long seed, Plan plan, TraceSink sink) {
        ZabWorld world = new ZabWorld(seed, plan, sink);
        RuntimeException failure = null;
        try {
            world.run();
        } catch (RuntimeException e) {
            failure = e;
        }
        int acknowledged = 0;
        int sessions = 0;
        for (ZabClient client : world.clients) {
            acknowledged += client.acknowledged.size();
            sessions += client.sessions();
        }
        return new Result(
                failure,
                acknowledged,
                sessions,
                world.counts,
                world.queue.completed(),
                world.queue.now(),
                world.trace.hash());
    }

    PaxosLinks paxosLinks() {
        return paxosLinks;
    }

    boolean isHealthy() {
        return isHealthy;
    }

    /** Returns true if the next bytes of a leader leave slowly. */
    boolean isSlowLink() {
        return hasFaults && !isHealthy && random.nextInt(20) == 0;
    }

    void trace(NodeId server, Object event) {
        trace.mix(server.value(), event.getClass().getName().hashCode());
        if (trace.isEnabled()) {
            trace.line(server.toString(), event.toString());
        }
    }

    void onLeft(ZabServer server, ProtocolEnd end) {
        trace(
                server.id,
                "leaves at " + Zxid.text(end.change().zxid()) + " for "
                        + end.change().to() + (end.state() == null ? ", without the state" : "")
                        + (end.isNamed() ? "" : ", as an empty disk"));
        Objects.requireNonNull(operator).onLeft(server, end);
    }

    EventQueue queue() {
        return queue;
    }

    void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    private void run() {
        servers.forEach(ZabServer::start);
        if (operator != null) {
            runSwitches(operator);
            return;
        }
        clients.forEach(client -> queue.at(random.nextLong(SECOND), () -> connect(client)));
        if (hasFaults) {
            queue.at(2 * SECOND, this::addFault);
        }
        runUntil(20 * SECOND);
        isHealthy = true;
        servers.forEach(ZabServer::heal);
        runUntil(queue.now() + 20 * SECOND);
        isQuiet = true;
        runUntil(queue.now() + 2 * SECOND);
        servers.forEach(this::requireAll);
    }

    private void runSwitches(SwitchOperator switcher) {
        // The clients begin one after the other, so that both protocols create sessions.
        clients.forEach(client -> queue.at(random.nextLong(client.number * SECOND), () -> connect(client)));
        connectPaxos();
        for (long time = SECOND; time < 10 * SECOND; time += 100 * MILLISECOND) {
            runUntil(time);
            switcher.act();
        }
        isHealthy = true;
        isolatedUntil.clear();
        servers.forEach(ZabServer::heal);
        ZabServer absent = switcher.dispensable();
        absent.crash();
        if (!serveSoon(absent)) {
            throw SwitchRule.QUORUM_IS_ENOUGH.broken("the servers do not work without " + absent.id);
        }
        absent.start();
        if (!serveSoon(null)) {
            throw SwitchRule.LATE_SERVERS.broken(absent.id + " does not join the others");
        }
        isQuiet = true;
        runUntil(queue.now() + 2 * SECOND);
        servers.forEach(this::requireAll);
        if (clients.stream().anyMatch(client -> client.sessions() != 1)) {
            throw SwitchRule.CLIENTS_RECONNECT_ONCE.broken("a client has lost its session");
        }
    }

    /** Returns true if all servers except one serve within 20 s, and every client writes. */
    private boolean serveSoon(@Nullable ZabServer except) {
        int[] before =
                clients.stream().mapToInt(client -> client.acknowledged.size()).toArray();
        for (int second = 0; second < 20; second++) {
            runUntil(queue.now() + SECOND);
            if (servers.stream().allMatch(server -> server == except || server.isServing())
                    && clients.stream()
                            .allMatch(client -> client.acknowledged.size() > before[client.number - 1] + 1)) {
                return true;
            }
        }
        return false;
    }

    private void connectPaxos() {
        queue.at(queue.now() + 1 + random.nextLong(100 * MILLISECOND), this::connectPaxos);
        for (ZabServer one : servers) {
            for (ZabServer other : servers.subList(one.id.value(), servers.size())) {
                if (canReach(one.id, other.id)) {
                    paxosLinks.connect(one, other);
                }
            }
        }
    }

    private boolean canReach(NodeId one, NodeId other) {
        return Math.max(isolatedUntil.getOrDefault(one.value(), 0L), isolatedUntil.getOrDefault(other.value(), 0L))
                <= queue.now();
    }

    /** Cuts a server off from the others for a time. Its clients stay. */
    void isolate(ZabServer server, long nanos) {
        count("isolation");
        trace(server.id, "is cut off");
        int number = server.id.value();
        isolatedUntil.put(number, queue.now() + nanos);
        paxosLinks.cut(server);
        for (Connection connection : List.copyOf(connections.values())) {
            if (connection.one.server == number || connection.other.server == number) {
                cut(connection);
            }
        }
    }

    private void runUntil(long time) {
        while (queue.next() <= time) {
            queue.step();
        }
        queue.advanceTo(time);
    }

    private void requireAll(ZabServer server) {
        Node replica = server.replica();
        if (replica == null || !server.isServing()) {
            throw new IllegalStateException(server.id + " does not serve clients after 20 s without faults");
        }
        Znode node = new Znode();
        for (ZabClient client : clients) {
            List<Bytes> wanted = new ArrayList<>(client.acknowledged);
            if (client.ephemeral != null) {
                wanted.add(client.ephemeral);
            }
            for (Bytes path : wanted) {
                if (!replica.tree().find(path, node)) {
                    throw new IllegalStateException(server.id + " has lost " + path);
                }
            }
        }
        for (long owner : replica.tree().ephemeralOwners()) {
            if (!replica.sessions().contains(owner)) {
                throw new IllegalStateException(server.id + " has an ephemeral znode without a session");
            }
        }
        Node first = servers.get(0).replica();
        if (first != null
                && CanonicalTree.of(first.tree(), 0).digest()
                        != CanonicalTree.of(replica.tree(), 0).digest()) {
            throw new IllegalStateException(server.id + " and " + servers.get(0).id + " have different trees");
        }
    }

    // Faults.

    private void addFault() {
        if (isHealthy) {
            return;
        }
        queue.at(queue.now() + 100 * MILLISECOND, this::addFault);
        for (ZabServer server : servers) {
            if (server.replica() == null) {
                if (random.nextInt(8) == 0) {
                    // Only the first server ever loses its disk.
                    if (server == servers.get(0) && random.nextInt(4) == 0) {
                        count("wipe");
                        server.exchange(server.newDisk());
                    }
                    server.start();
                }
            } else if (random.nextInt(25) == 0) {
                server.crashSoon();
            } else if (random.nextInt(200) == 0) {
                count("pause");
                server.pause(random.nextLong(10 * SECOND));
            }
        }
        if (random.nextInt(5) == 0) {
            count("stranger");
            addStranger(servers.get(random.nextInt(servers.size())).id.value());
        }
        if (random.nextInt(20) == 0 && !connections.isEmpty()) {
            List<Connection> all = new ArrayList<>(connections.values());
            count("break");
            cut(all.get(random.nextInt(all.size())));
        }
    }

    /** A server that is not a member connects and sends packets that make no sense. */
    private void addStranger(int target) {
        long number = ++lastNumber;
        input(target, server -> server.onAccepted(number));
        ByteWriter out = new ByteWriter(256);
        Message hello = new Message.LearnerInfo(number, random.nextInt(20), random.nextBoolean());
        new QuorumMessageCodec(STRANGER, () -> null).encode(hello, false).write(out);
        for (int i = random.nextInt(10); i > 0; i--) {
            byte[] data = new byte[random.nextInt(30)];
            random.nextBytes(data);
            long zxid = random.nextBoolean() ? random.nextLong() : Zxid.of(random.nextInt(20), random.nextInt(50));
            new QuorumPacket(1 + random.nextInt(20), zxid, Bytes.wrap(data)).write(out);
        }
        input(target, server -> server.onBytes(number, out.toBytes()));
        queue.at(queue.now() + random.nextLong(SECOND), () -> input(target, server -> server.onDisconnected(number)));
    }

    // Connections between servers.

    private @Nullable ZabServer server(int number) {
        return number >= 1 && number <= servers.size() ? servers.get(number - 1) : null;
    }

    private long delay() {
        return random.nextLong(3 * MILLISECOND);
    }

    void sendToElection(NodeId from, NodeId to, ElectionMessage message) {
        ZabServer receiver = server(to.value());
        if (receiver != null && canReach(from, to) && (!hasFaults || isHealthy || random.nextInt(10) > 0)) {
            queue.at(queue.now() + delay(), () -> receiver.input(node -> node.onElectionMessage(from, message)));
        }
    }

    private void input(int number, Consumer<ZabReplica> action) {
        ZabServer server = server(number);
        if (server != null) {
            server.toZab(action);
        }
    }

    void connect(ZabServer from, NodeId to, long number) {
        End learner = new End(from.id.value(), number);
        queue.at(queue.now() + delay(), () -> {
            ZabServer leader = server(to.value());
            if (leader == null || !(leader.replica() instanceof ZabReplica) || !canReach(from.id, to)) {
                unsent.remove(learner);
                input(learner.server, server -> server.onDisconnected(number));
                return;
            }
            End accepted = new End(to.value(), ++lastNumber);
            Connection connection = new Connection(learner, accepted);
            connections.put(learner, connection);
            connections.put(accepted, connection);
            leader.toZab(server -> server.onAccepted(accepted.number));
            List<Bytes> early = unsent.remove(learner);
            if (early != null) {
                early.forEach(bytes -> write(from, number, bytes));
            }
        });
        unsent.put(learner, new ArrayList<>());
    }

    void write(ZabServer from, long number, Bytes bytes) {
        End sender = new End(from.id.value(), number);
        Connection connection = connections.get(sender);
        if (connection == null) {
            List<Bytes> early = unsent.get(sender);
            if (early != null) {
                early.add(bytes);
            }
            return;
        }
        int split = random.nextInt(bytes.length() + 1);
        deliver(connection, sender, bytes.slice(0, split));
        deliver(connection, sender, bytes.slice(split, bytes.length() - split));
    }

    private void deliver(Connection connection, End sender, Bytes bytes) {
        if (bytes.length() == 0) {
            return;
        }
        boolean isToOther = sender.equals(connection.one);
        End receiver = isToOther ? connection.other : connection.one;
        long time = arrival(connection, isToOther);
        queue.at(time, () -> {
            if (connections.get(receiver) == connection) {
                Objects.requireNonNull(server(receiver.server)).receive(receiver.number, bytes);
            }
        });
    }

    private long arrival(Connection connection, boolean isToOther) {
        long time = Math.max(isToOther ? connection.toOther : connection.toOne, queue.now() + delay());
        if (isToOther) {
            connection.toOther = time;
        } else {
            connection.toOne = time;
        }
        return time;
    }

    /** Closes a connection after everything that its end has written. */
    void disconnect(ZabServer from, long number) {
        End closing = new End(from.id.value(), number);
        unsent.remove(closing);
        Connection connection = connections.remove(closing);
        if (connection != null) {
            boolean isToOther = closing.equals(connection.one);
            End receiver = isToOther ? connection.other : connection.one;
            queue.at(arrival(connection, isToOther), () -> end(connection, receiver));
        }
    }

    private void end(Connection connection, End receiver) {
        if (connections.remove(receiver, connection)) {
            input(receiver.server, server -> server.onDisconnected(receiver.number));
        }
    }

    private void cut(Connection connection) {
        end(connection, connection.one);
        end(connection, connection.other);
    }

    /** The process of a server has ended. */
    void onEnded(ZabServer server) {
        paxosLinks.cut(server);
        for (Connection connection : List.copyOf(connections.values())) {
            for (End end : List.of(connection.one, connection.other)) {
                if (end.server == server.id.value() && connections.remove(end, connection)) {
                    End receiver = end.equals(connection.one) ? connection.other : connection.one;
                    queue.at(queue.now() + delay(), () -> end(connection, receiver));
                }
            }
        }
        for (Map.Entry<Long, ZabServer> entry : List.copyOf(clientServers.entrySet())) {
            if (entry.getValue() == server) {
                closeClient(entry.getKey());
            }
        }
    }

    // Clients.

    private void connect(ZabClient client) {
        ZabServer server = servers.get(random.nextInt(servers.size()));
        if (!server.isServing()) {
            queue.at(queue.now() + 50 * MILLISECOND, () -> connect(client));
            return;
        }
        long number = ++lastNumber;
        clientConnections.put(number, client);
        clientServers.put(number, server);
        server.input(replica -> replica.onClientConnected(number, Paths.of("127.0.0.1"), List.of()));
        send(server, number, client.greeting());
    }

    private void send(ZabServer server, long number, Bytes frame) {
        queue.at(queue.now() + delay(), () -> {
            if (clientConnections.containsKey(number)) {
                server.input(replica -> replica.onClientFrame(number, frame));
            }
        });
    }

    void reply(long number, Bytes frames) {
        queue.at(queue.now() + delay(), () -> {
            ZabClient client = clientConnections.get(number);
            ZabServer server = clientServers.get(number);
            Bytes next = client == null ? null : client.onReply(frames);
            if (next != null && server != null && !isQuiet) {
                long pause = isHealthy ? SECOND / 4 : random.nextLong(50 * MILLISECOND);
                queue.at(queue.now() + pause, () -> send(server, number, next));
            }
        });
    }

    void closeClient(long number) {
        clientServers.remove(number);
        queue.at(queue.now() + 4 * MILLISECOND, () -> {
            ZabClient client = clientConnections.remove(number);
            if (client != null) {
                connect(client);
            }
        });
    }
}
