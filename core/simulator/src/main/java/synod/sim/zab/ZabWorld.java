package synod.sim.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.Node;
import synod.replica.ReplicaSettings;
import synod.replica.members.list.ServerList;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.SwitchRule;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.wire.quorum.QuorumMessageCodec;
import synod.replica.wire.quorum.QuorumPacket;
import synod.replica.zab.ZabMemory;
import synod.replica.zab.ZabReplicaSettings;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.CanonicalTree;
import synod.service.zookeeper.tree.Znode;
import synod.sim.disk.CrashStyle;
import synod.sim.host.NetworkFaults;
import synod.sim.host.SeededMachine;
import synod.sim.host.ServerOwner;
import synod.sim.host.ServerProtocols;
import synod.sim.host.ServerSetup;
import synod.sim.host.SimNetwork;
import synod.sim.host.SimServer;
import synod.sim.host.SimSocket;
import synod.sim.host.Timeline;
import synod.sim.multipaxos.TraceSink;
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
    private static final List<CrashStyle> STYLES = List.of(CrashStyle.values());

    private static final NetworkFaults CALM = NetworkFaults.none(3 * MILLISECOND / 4, 3);
    private static final NetworkFaults ROUGH = new NetworkFaults(
            CALM.delayNanos(), CALM.delaySpread(), 0, 100, 0, false, CALM.pathCapacity(), 0, 50, false);

    private final Timeline timeline = new Timeline();
    private final SplittableRandom random;
    private final Plan plan;
    private final TraceSink sink;
    private final Membership membership;
    private final ZabSettings zab;
    private final SimNetwork network;
    private final List<SimServer> servers;
    private final List<ZabClient> clients = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final @Nullable SwitchOperator operator;
    private long fingerprint;

    /** No server fails any more. */
    private boolean isHealthy;

    /** The clients send nothing more. */
    private boolean isQuiet;

    private ZabWorld(long seed, Plan plan, TraceSink sink) {
        this.plan = plan;
        this.sink = sink;
        SplittableRandom streams = new SplittableRandom(seed);
        this.random = streams.split();
        int voters = random.nextInt(4) == 0 ? 5 : 3;
        int size = voters + random.nextInt(2);
        StringBuilder lines = new StringBuilder();
        for (int number = 1; number <= size; number++) {
            lines.append("server." + number + "=n" + number + ":2888:3888" + (number > voters ? ":observer\n" : "\n"));
        }
        this.membership = ServerList.parse(lines.toString()).membership();
        this.zab = ZabSettings.tiny().withReconfiguration(random.nextBoolean());
        Owner owner = new Owner();
        this.network = new SimNetwork(
                timeline, owner, streams.split(), size, () -> plan == Plan.NO_FAULTS || isHealthy ? CALM : ROUGH);
        for (int number = 1; number <= size; number++) {
            network.add(new SimServer(NodeId.of(number), timeline, new SlowMachine(streams.split()), network, owner));
        }
        this.servers = network.servers();
        for (int number = 1; number <= CLIENTS; number++) {
            clients.add(new ZabClient(this, timeline, number, streams.split()));
        }
        this.operator = plan == Plan.SWITCHES
                ? new SwitchOperator(timeline, network, owner, this::settings, random.nextBoolean(), streams.split())
                : null;
    }

    private ZabReplicaSettings settings(SimServer server) {
        return new ZabReplicaSettings(
                server.id,
                membership,
                0,
                zab,
                SnapshotSettings.TINY,
                ZooKeeperSettings.tiny().withSecret(Sessions.ZOOKEEPER_SECRET),
                1 << 20,
                ZabMemory.TINY);
    }

    /** Its disk is slow, and most crashes lose writes without an fsync. */
    private final class SlowMachine extends SeededMachine {
        SlowMachine(SplittableRandom own) {
            super(timeline, own, 0);
        }

        @Override
        public long fsyncNanos() {
            return random.nextLong(5 * MILLISECOND);
        }

        @Override
        public CrashStyle crashStyle() {
            return STYLES.get(random.nextInt(STYLES.size()));
        }
    }

    private final class Owner implements ServerOwner {
        @Override
        public ServerSetup setup(SimServer server) {
            return ServerSetup.of(ReplicaSettings.tiny(server.id, membership), JournalSettings.tiny())
                    .with(ServerProtocols.fromZab(settings(server)));
        }

        @Override
        public void count(String effect) {
            ZabWorld.this.count(effect);
        }

        @Override
        public void trace(@Nullable NodeId node, String what) {
            sink.line(timeline.now(), node == null ? "" : node.toString(), what);
        }

        @Override
        public void mix(long one, long other) {
            fingerprint = (fingerprint ^ one ^ (timeline.now() << 1)) * 0x9E3779B97F4A7C15L + other;
        }

        @Override
        public void onNote(SimServer server, Note note) {
            trace(server.id, note.toString());
        }

        @Override
        public void onTurn(SimServer server, Node node) {
            mix(server.id.value(), node.appliedSlot());
            if (operator != null) {
                operator.onTurn(server);
            }
        }

        @Override
        public void onLeft(SimServer server, ProtocolEnd end) {
            Objects.requireNonNull(operator).onLeft(server, end);
        }

        @Override
        public void onRefused(SimServer server, String why) {
            if (operator == null || !operator.hasOldFolder(server)) {
                ServerOwner.super.onRefused(server, why);
            }
            count("refused old folder");
            timeline.after(500 * MILLISECOND, server::start);
        }
    }

    /** The events of a run. */
    public enum Plan {
        /** Nothing fails. */
        NO_FAULTS,
        /** Servers and connections fail. */
        FAULTS,
        /** Servers crash during the first election and the first synchronization, and no client writes meanwhile. */
        FIRST_ELECTION,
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
                world.timeline.events(),
                world.timeline.now(),
                world.fingerprint);
    }

    boolean isHealthy() {
        return isHealthy;
    }

    boolean isQuiet() {
        return isQuiet;
    }

    SimServer anyServer() {
        return servers.get(random.nextInt(servers.size()));
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    private void run() {
        servers.forEach(SimServer::start);
        if (operator != null) {
            runSwitches(operator);
            return;
        }
        if (plan == Plan.FIRST_ELECTION) {
            runFirstElection();
            return;
        }
        clients.forEach(client -> timeline.after(random.nextLong(SECOND), client::connect));
        if (plan == Plan.FAULTS) {
            timeline.after(2 * SECOND, this::addFault);
        }
        runFor(20 * SECOND);
        heal();
        runFor(20 * SECOND);
        isQuiet = true;
        runFor(2 * SECOND);
        servers.forEach(this::requireAll);
    }

    private void runFirstElection() {
        for (int round = random.nextInt(4); round >= 0; round--) {
            servers.forEach(server -> server.crashAfter(1 + random.nextInt(40)));
            runFor(random.nextLong(300 * MILLISECOND));
            for (SimServer server : servers) {
                if (random.nextBoolean()) {
                    server.crashHere();
                }
                server.start();
            }
        }
        heal();
        for (int second = 0; second < 20 && !servers.stream().allMatch(SimServer::isServing); second++) {
            runFor(SECOND);
        }
        servers.forEach(this::requireAll);
    }

    private void runFor(long nanos) {
        timeline.runUntil(timeline.now() + nanos);
    }

    private void heal() {
        isHealthy = true;
        network.heal();
        for (SimServer server : servers) {
            server.crashAfter(Long.MAX_VALUE);
            server.start();
        }
    }

    private void runSwitches(SwitchOperator switcher) {
        // The clients begin one after the other, so that both protocols create sessions.
        clients.forEach(client -> timeline.after(random.nextLong(client.number * SECOND), client::connect));
        for (long time = SECOND; time < 10 * SECOND; time += 100 * MILLISECOND) {
            timeline.runUntil(time);
            switcher.act();
        }
        switcher.endFaults();
        heal();
        SimServer absent = switcher.dispensable();
        absent.crashHere();
        if (!serveSoon(absent)) {
            throw SwitchRule.QUORUM_IS_ENOUGH.broken("the servers do not work without " + absent.id);
        }
        absent.start();
        if (!serveSoon(null)) {
            throw SwitchRule.LATE_SERVERS.broken(absent.id + " does not join the others");
        }
        isQuiet = true;
        runFor(2 * SECOND);
        servers.forEach(this::requireAll);
        if (clients.stream().anyMatch(client -> client.sessions() != 1)) {
            throw SwitchRule.CLIENTS_RECONNECT_ONCE.broken("a client has lost its session");
        }
    }

    /** Returns true if all servers except one serve within 20 s, and every client writes. */
    private boolean serveSoon(@Nullable SimServer except) {
        int[] before =
                clients.stream().mapToInt(client -> client.acknowledged.size()).toArray();
        for (int second = 0; second < 20; second++) {
            runFor(SECOND);
            if (servers.stream().allMatch(server -> server == except || server.isServing())
                    && clients.stream()
                            .allMatch(client -> client.acknowledged.size() > before[client.number - 1] + 1)) {
                return true;
            }
        }
        return false;
    }

    private void requireAll(SimServer server) {
        Node replica = server.node();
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
        Node first = servers.get(0).node();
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
        timeline.after(100 * MILLISECOND, this::addFault);
        for (SimServer server : servers) {
            if (!server.isUp()) {
                if (random.nextInt(8) == 0) {
                    // Only the first server ever loses its disk.
                    if (server == servers.get(0) && random.nextInt(4) == 0) {
                        count("wipe");
                        server.exchange(server.newDisk());
                    }
                    server.start();
                }
            } else if (random.nextInt(25) == 0) {
                server.crashAfter(1 + random.nextInt(100));
            } else if (random.nextInt(200) == 0) {
                count("pause");
                server.pause(random.nextLong(10 * SECOND));
            }
        }
        if (random.nextInt(5) == 0) {
            count("stranger");
            addStranger(anyServer());
        }
        if (random.nextInt(20) == 0 && network.breakStream()) {
            count("break");
        }
    }

    /** A server that is not a member connects and sends packets that make no sense. */
    private void addStranger(SimServer target) {
        SimSocket socket = SimSocket.pair(timeline, () -> MILLISECOND, () -> MILLISECOND);
        target.accept(socket.other());
        ByteWriter out = new ByteWriter(256);
        Message hello = new Message.LearnerInfo(timeline.nextConnection(), random.nextInt(20), random.nextBoolean());
        new QuorumMessageCodec(STRANGER, () -> null).encode(hello, false).write(out);
        for (int i = random.nextInt(10); i > 0; i--) {
            byte[] data = new byte[random.nextInt(30)];
            random.nextBytes(data);
            long zxid = random.nextBoolean() ? random.nextLong() : Zxid.of(random.nextInt(20), random.nextInt(50));
            new QuorumPacket(1 + random.nextInt(20), zxid, Bytes.wrap(data)).write(out);
        }
        socket.write(out.toBytes());
        timeline.after(random.nextLong(SECOND), () -> socket.close("the stranger leaves"));
    }
}
