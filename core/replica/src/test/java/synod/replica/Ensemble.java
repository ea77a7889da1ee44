package synod.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.LevelRange;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.Entry;
import synod.multipaxos.Message;
import synod.replica.catchup.JournalRead;
import synod.replica.log.CloseReason;
import synod.replica.paxos.PaxosReplica;
import synod.replica.paxos.Ports;
import synod.replica.paxos.ReplicaStart;
import synod.replica.snapshot.SnapshotTransfers;
import synod.replica.wire.peer.PeerCodec;
import synod.replica.wire.peer.PeerMessage;
import synod.service.flow.load.FlowSettings;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.work.WorkMeter;
import synod.service.zookeeper.SaslStep;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.snapshot.SnapshotInfo;

/**
 * An ensemble in one thread, with virtual time. Messages arrive in order after a fixed delay, and disks need no time. It is for
 * tests that control each step. The module {@code simulator} makes random runs with faults.
 */
final class Ensemble {
    private static final long MILLISECOND = 1_000_000L;
    private static final long STEP = MILLISECOND;

    private record InFlight(long beginAt, long at, NodeId from, NodeId to, PeerMessage message) {}

    private final FlowSettings flow;
    private final Map<NodeId, Node> nodes = new LinkedHashMap<>();
    private final ArrayDeque<InFlight> network = new ArrayDeque<>();
    private final SplittableRandom random = new SplittableRandom(42);
    private long now = 1_000 * MILLISECOND;

    /** Messages that do not arrive. */
    Predicate<PeerMessage> lost = message -> false;

    /** The time that each message takes. */
    long delayMillis = 2;

    /** The speed of each link; 0 for no limit. */
    long bytesPerMilli;

    /** The length of all messages that were sent over links with a limited speed. */
    long sentBytes;

    /** The longest time that a heartbeat has waited behind other messages on a link with a limited speed. */
    long longestHeartbeatWaitNanos;

    /** The time for each step of work; 0 if work takes no time. Otherwise messages leave only when their node flushes them. */
    long nanosPerStep;

    JournalSettings journalSettings = JournalSettings.tiny();

    /** True if the journals keep the records that snapshots have replaced. */
    boolean keepsJournals;

    /** The port of the servers that start from now on; null for servers without the tasks of mirrors. */
    @Nullable
    MirrorPort mirrorPort;

    Ensemble(Membership configuration, UnaryOperator<ZooKeeperSettings> settings) {
        this(configuration, settings, FlowSettings.TINY);
    }

    Ensemble(Membership configuration, UnaryOperator<ZooKeeperSettings> settings, FlowSettings flow) {
        this.flow = flow;
        for (var voter : configuration.voters()) {
            nodes.put(voter.id(), new Node(voter.id(), configuration, settings));
        }
        for (NodeId observer : configuration.observers()) {
            nodes.put(observer, new Node(observer, configuration, settings));
        }
        nodes.values().forEach(Node::start);
    }

    static Ensemble of(int... voters) {
        return new Ensemble(Membership.ofVoters(voters), settings -> settings);
    }

    /** Starts another server, whose configuration lists these members. */
    Node join(int id, Membership configured) {
        Node node = new Node(NodeId.of(id), configured, settings -> settings);
        nodes.put(node.id, node);
        node.start();
        return node;
    }

    /** Returns the virtual time in nanoseconds. */
    long nanos() {
        return now;
    }

    Node node(int id) {
        return at(NodeId.of(id));
    }

    private Node at(NodeId id) {
        Node node = nodes.get(id);
        if (node == null) {
            throw new AssertionError("there is no " + id);
        }
        return node;
    }

    List<Node> all() {
        return List.copyOf(nodes.values());
    }

    /** Returns the leader. Fails if there is none, or more than one. */
    Node leader() {
        List<Node> leaders = nodes.values().stream()
                .filter(node -> node.isUp())
                .filter(node -> node.status().role() == Status.Role.LEADER
                        || node.status().role() == Status.Role.STANDALONE)
                .toList();
        if (leaders.size() != 1) {
            throw new AssertionError("leaders: " + leaders);
        }
        return leaders.get(0);
    }

    Node follower() {
        Node leader = leader();
        return nodes.values().stream()
                .filter(node -> node.isUp() && node != leader)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the present time, in monotonic nanoseconds. */
    long now() {
        return now;
    }

    void run(long millis) {
        long end = now + millis * MILLISECOND;
        while (now < end) {
            now += STEP;
            step();
        }
    }

    /** Runs until the condition is true, for at most a minute of virtual time. */
    void runUntil(String what, java.util.function.BooleanSupplier condition) {
        long end = now + 60_000 * MILLISECOND;
        while (!condition.getAsBoolean()) {
            if (now >= end) {
                throw new AssertionError("not within a minute: " + what + "; " + describe());
            }
            now += STEP;
            step();
        }
    }

    private String describe() {
        StringBuilder text = new StringBuilder();
        nodes.values()
                .forEach(node ->
                        text.append('\n').append(node).append(": ").append(node.isUp() ? node.status() : "down"));
        return text.toString();
    }

    void runUntilServing() {
        runUntil(
                "all serve",
                () -> nodes.values().stream()
                        .allMatch(node -> !node.isUp() || node.status().serving()));
    }

    private void step() {
        int arriving = network.size();
        for (int i = 0; i < arriving; i++) {
            InFlight next = network.removeFirst();
            if (!nodes.containsKey(next.to)) {
                // A member that was never started.
                continue;
            }
            if (next.at > now) {
                network.addLast(next);
                Node to = at(next.to);
                if (now > next.beginAt && (now - next.beginAt) % (25 * MILLISECOND) == 0 && to.isUp()) {
                    to.pending.add(() -> to.replica().onPeerBytes(next.from));
                }
            } else {
                Node to = at(next.to);
                Node from = at(next.from);
                if (to.isUp() && !to.cut && !from.cut && !from.mute && !lost.test(next.message)) {
                    to.receive(next.from, next.message);
                }
            }
        }
        nodes.values().forEach(Node::turn);
    }

    /** One node with its disk. */
    final class Node implements Ports {
        final NodeId id;
        ReplicaSettings settings;
        final List<Note> notes = new ArrayList<>();
        final Map<Long, TestClient> clients = new LinkedHashMap<>();
        /** The unchecked login tokens, by connection. */
        final Map<Long, Bytes> logins = new LinkedHashMap<>();

        private final List<Runnable> pending = new ArrayList<>();
        MemoryDisk disk = new MemoryDisk();
        boolean cut;

        /** No fsync ends before this time. */
        long diskStalledUntil;

        /** This node does not run before this time. */
        long pausedUntil;

        /** True while the disk does not answer for snapshots. Its answers wait in the list. */
        boolean areSnapshotsStalled;

        /** True while the replay cannot read more than its first page. */
        boolean isJournalUnreadable;

        private final List<Runnable> snapshotAnswers = new ArrayList<>();

        /** True if snapshots fail for lack of room. */
        boolean isSnapshotDiskFull;

        /** The time at which each link of this node has sent its last message. */
        private final Map<NodeId, Long> linkFreeAt = new LinkedHashMap<>();

        /** True if the test has damaged the state of this node, and the node has not discarded it yet. */
        boolean hasWrongState;

        /** True if all messages of this node are lost. It still receives messages. */
        boolean mute;

        int earlyFlushes;

        /** Peers for which this node asked for a new connection. */
        final List<NodeId> relinked = new ArrayList<>();

        /** Peers that the links of this node have not found at their addresses. */
        final List<NodeId> unplaced = new ArrayList<>();

        /** The work of the longest turn. */
        long longestTurnSteps;

        private long turnBeginSteps;
        private final List<InFlight> unflushed = new ArrayList<>();
        private @Nullable PaxosReplica replica;
        private @Nullable NodeStorage storage;

        Node(NodeId id, Membership configured, UnaryOperator<ZooKeeperSettings> settings) {
            this.id = id;
            ReplicaSettings tiny = ReplicaSettings.tiny(id, configured);
            this.settings = tiny.withZooKeeper(settings.apply(tiny.zookeeper())).withFlow(flow);
        }

        /** Returns the feature levels of this node's release. */
        LevelRange levels() {
            return settings.upgrade().levels();
        }

        boolean isUp() {
            return replica != null;
        }

        PaxosReplica replica() {
            if (replica == null) {
                throw new AssertionError(id + " is down");
            }
            return replica;
        }

        Status status() {
            return replica().status();
        }

        void start() {
            ReplicaStart loader = new ReplicaStart(settings);
            NodeStorage opened = NodeStorage.open(disk, disk, journalSettings, loader);
            storage = opened;
            snapshotAnswers.clear();
            replica = loader.start(opened.opened(), this, now, now / MILLISECOND, random.nextLong());
            for (Node other : nodes.values()) {
                if (other != this && other.isUp() && !other.cut && !cut) {
                    replica.onLinkUp(other.id, other.levels());
                    other.pending.add(() -> other.replica().onLinkUp(id, levels()));
                }
            }
        }

        /** Ends this node without any cleanup, as {@code kill -9} does. */
        void crash() {
            replica = null;
            storage = null;
            pending.clear();
            clients.values().forEach(client -> client.closed = true);
            clients.clear();
            for (Node other : nodes.values()) {
                if (other != this && other.isUp()) {
                    other.pending.add(() -> other.replica().onLinkDown(id));
                }
            }
        }

        void receive(NodeId from, PeerMessage message) {
            pending.add(() -> replica().onPeerMessage(from, message));
        }

        void connect(TestClient client) {
            clients.put(client.connection, client);
            pending.add(() -> replica()
                    .front()
                    .onConnected(
                            client.connection,
                            Bytes.wrap("127.0.0.1".getBytes(java.nio.charset.StandardCharsets.US_ASCII)),
                            client.proved));
        }

        void frame(TestClient client, Bytes frame) {
            boolean isLate = client.isLate;
            pending.add(() -> {
                if (isLate) {
                    replica().front().onLateFrame(client.connection, frame);
                } else {
                    replica().front().onFrame(client.connection, frame);
                }
            });
        }

        void disconnect(TestClient client) {
            clients.remove(client.connection);
            pending.add(() -> replica().front().onGone(client.connection));
        }

        void judge(TestClient client, SaslStep step) {
            logins.remove(client.connection);
            pending.add(() -> replica().front().clients().onSaslStep(client.connection, step));
        }

        /** Gives an input to the next turn. */
        void input(Runnable input) {
            pending.add(input);
        }

        void handOver() {
            pending.add(() -> replica().handOver());
        }

        private void turn() {
            PaxosReplica current = replica;
            if (current == null || now < pausedUntil) {
                return;
            }
            if (!areSnapshotsStalled) {
                pending.addAll(snapshotAnswers);
                snapshotAnswers.clear();
            }
            turnBeginSteps = work().steps();
            current.advance(now, now / MILLISECOND);
            List<Runnable> inputs = List.copyOf(pending);
            pending.clear();
            for (Runnable input : inputs) {
                input.run();
                if (replica != current) {
                    return;
                }
            }
            if (current.advanceTimers() || current.deadline() <= now) {
                current.onTick(random.nextLong());
            }
            current.endOfBatch(now);
            if (replica == current) {
                flushPeers();
                longestTurnSteps = Math.max(longestTurnSteps, work().steps() - turnBeginSteps);
                pausedUntil = Math.max(pausedUntil, now + workNanos());
            }
            if (storage != null && replica == current && now >= diskStalledUntil) {
                storage.journal().fsync();
                long durable = storage.journal().syncedPosition();
                pending.add(() -> replica().onDurable(durable));
            }
        }

        WorkMeter work() {
            return replica().front().state().tree().work();
        }

        private long workNanos() {
            return (work().steps() - turnBeginSteps) * nanosPerStep;
        }

        @Override
        public @Nullable MirrorPort mirrors() {
            return mirrorPort;
        }

        @Override
        public void flushPeers() {
            for (InFlight next : unflushed) {
                long late = workNanos();
                network.addLast(new InFlight(next.beginAt + late, next.at + late, id, next.to, next.message));
            }
            unflushed.clear();
        }

        private NodeStorage storage() {
            if (storage == null) {
                throw new AssertionError(id + " is down");
            }
            return storage;
        }

        @Override
        public void persist(JournalRecord entry) {
            storage().journal().append(entry);
        }

        @Override
        public void send(NodeId to, PeerMessage message) {
            long beginAt = now + delayMillis * MILLISECOND;
            long endAt = beginAt;
            if (bytesPerMilli > 0) {
                ByteWriter encoded = new ByteWriter(256);
                PeerCodec.encode(message, encoded);
                sentBytes += encoded.length();
                beginAt = Math.max(beginAt, linkFreeAt.getOrDefault(to, 0L));
                endAt = beginAt + encoded.length() / bytesPerMilli * MILLISECOND;
                if (message instanceof PeerMessage.Paxos paxos && paxos.message() instanceof Message.Heartbeat) {
                    longestHeartbeatWaitNanos =
                            Math.max(longestHeartbeatWaitNanos, beginAt - now - delayMillis * MILLISECOND);
                }
                linkFreeAt.put(to, endAt);
            }
            (nanosPerStep == 0 ? network : unflushed).add(new InFlight(beginAt, endAt, id, to, message));
        }

        @Override
        public boolean isPlaced(NodeId peer) {
            return !unplaced.contains(peer);
        }

        @Override
        public void relink(NodeId peer) {
            relinked.add(peer);
            pending.add(() -> replica().onLinkDown(peer));
            pending.add(() -> replica().onLinkUp(peer, at(peer).levels()));
            at(peer).pending.add(() -> at(peer).replica().onLinkDown(id));
            at(peer).pending.add(() -> at(peer).replica().onLinkUp(id, levels()));
        }

        @Override
        public void flushReplies() {
            earlyFlushes++;
        }

        @Override
        public void reply(long connection, byte[] buffer, int offset, int length) {
            TestClient client = clients.get(connection);
            if (client != null) {
                client.receive(buffer, offset, length);
            }
        }

        @Override
        public void close(long connection, CloseReason reason) {
            TestClient client = clients.remove(connection);
            if (client != null) {
                client.closed = true;
                client.reason = reason;
            }
        }

        @Override
        public void logIn(long connection, Bytes token) {
            logins.put(connection, token);
        }

        @Override
        public void setReading(long connection, boolean on) {
            TestClient client = clients.get(connection);
            if (client != null) {
                client.readable = on;
            }
        }

        @Override
        public void note(Note note) {
            notes.add(note);
        }

        @Override
        public void beginSnapshot(SnapshotInfo info) {
            storage().snapshots().begin(info);
        }

        @Override
        public void writeSnapshot(Bytes block) {
            storage().snapshots().write(block);
            snapshotAnswers.add(() -> replica().onSnapshotBlockWritten());
        }

        @Override
        public void commitSnapshot() {
            if (isSnapshotDiskFull) {
                storage().snapshots().abort();
                snapshotAnswers.add(() -> replica().onSnapshotAbandoned());
                return;
            }
            long slot = storage().snapshots().commit();
            if (!keepsJournals) {
                storage().journal().trimBelow(storage().snapshots().trimmableBelow());
            }
            snapshotAnswers.add(() -> replica().onSnapshotSaved(slot));
        }

        @Override
        public void abortSnapshot() {
            storage().snapshots().abort();
        }

        @Override
        public void readSnapshotChunk(NodeId forPeer, long slot, long offset, int max) {
            SnapshotTransfers.Chunk chunk = storage().snapshots().read(forPeer, slot, offset, max);
            pending.add(
                    () -> replica().onSnapshotChunkRead(forPeer, chunk.slot(), offset, chunk.total(), chunk.bytes()));
        }

        @Override
        public void readJournal(NodeId reader, JournalRead read) {
            List<Entry> entries = isJournalUnreadable && read.firstSlot() > 1
                    ? List.of()
                    : storage().snapshots().peerFiles().read(reader, read);
            snapshotAnswers.add(() -> replica().onJournalRead(reader, read.firstSlot(), entries));
        }

        @Override
        public void releaseFiles(NodeId reader) {
            storage().snapshots().peerFiles().release(reader);
        }

        @Override
        public void storeSnapshotChunk(long slot, long offset, long total, Bytes bytes) {
            SnapshotTransfers.Stored stored = storage().snapshots().store(slot, offset, total, bytes);
            pending.add(() -> replica().onSnapshotChunkStored(slot, stored.nextOffset(), stored.complete()));
        }

        @Override
        public void markWrongState(long slot) {
            storage().snapshots().markWrongState(slot);
        }

        @Override
        public void reopen(boolean discardSnapshots) {
            storage().journal().fsync();
            if (discardSnapshots) {
                if (!hasWrongState) {
                    throw new AssertionError(id + " diverged");
                }
                hasWrongState = false;
                disk.list().stream().filter(name -> name.startsWith("snapshot")).forEach(disk::delete);
            }
            replica = null;
            storage = null;
            pending.clear();
            clients.values().forEach(client -> client.closed = true);
            clients.clear();
            start();
        }

        @Override
        public String toString() {
            return id.toString();
        }
    }
}
