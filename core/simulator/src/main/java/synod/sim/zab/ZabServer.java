package synod.sim.zab;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.Node;
import synod.replica.NodeStorage;
import synod.replica.Ports;
import synod.replica.Replica;
import synod.replica.ReplicaSettings;
import synod.replica.ReplicaStart;
import synod.replica.Status;
import synod.replica.log.CloseReason;
import synod.replica.log.ServerStart;
import synod.replica.log.UnusableStateException;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.ProtocolFiles;
import synod.replica.snapshot.SnapshotTransfers;
import synod.replica.transfer.NextProtocol;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.replica.zab.ZabData;
import synod.replica.zab.ZabPorts;
import synod.replica.zab.ZabReplica;
import synod.replica.zab.ZabReplicaSettings;
import synod.replica.zab.ZabStart;
import synod.service.zookeeper.ClientNote;
import synod.sim.disk.Chance;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;
import synod.snapshot.SnapshotInfo;
import synod.zab.ZabRule;

/** Simulated server that begins with ZAB: the production code with a simulated disk. It can crash between any two steps of its disk. */
final class ZabServer implements ZabPorts, Ports {
    private static final long MILLISECOND = 1_000_000L;
    private static final List<CrashStyle> STYLES = List.of(CrashStyle.values());
    private static final long FIRST_MILLIS = 1_700_000_000_000L;

    /** Ends the current step when the process crashes. */
    private static final class CrashedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private CrashedException() {
            super("the simulated process has crashed", null, false, false);
        }
    }

    final NodeId id;
    private final ZabWorld world;
    private final ZabReplicaSettings settings;
    private final SplittableRandom random;
    private SimDisk disk;

    private @Nullable Node replica;
    private @Nullable NodeStorage storage;
    private final List<JournalRecord> waiting = new ArrayList<>();
    private boolean isSyncing;
    private boolean isWriting;
    private boolean isReopening;
    private boolean hasNewFiles;
    private @Nullable ProtocolSwitch since;
    private @Nullable ProtocolEnd protocolEnd;

    /** Grows with each start and end of the process. Events of an earlier incarnation have no effect. */
    private int incarnation;

    private long wakeAt = Long.MAX_VALUE;
    private int effectsUntilCrash = -1;
    private boolean isPaused;

    /** Inputs that have arrived during a pause. */
    private final List<Consumer<Node>> held = new ArrayList<>();

    /** Bytes that have arrived on connections from which the server does not read, by connection. */
    private final Map<Long, ArrayDeque<Bytes>> unread = new TreeMap<>();

    private int longestRecordBytes;

    /** True from the return of an old disk until the server serves again. */
    boolean hasOldFolder;

    ZabServer(ZabWorld world, ZabReplicaSettings settings, SplittableRandom random) {
        this.world = world;
        this.id = settings.self();
        this.settings = settings;
        this.random = random;
        this.disk = newDisk();
    }

    SimDisk newDisk() {
        SimDisk fresh = new SimDisk(Chance.of(random.split()));
        fresh.probe(what -> effect());
        return fresh;
    }

    private void effect() {
        if (effectsUntilCrash == 0) {
            throw new CrashedException();
        }
        effectsUntilCrash = Math.max(-1, effectsUntilCrash - 1);
    }

    // Process.

    /** Returns the server, or null if the process is down. */
    @Nullable
    Node replica() {
        return replica;
    }

    boolean isServing() {
        return replica != null && replica.status().serving();
    }

    void start() {
        if (replica != null) {
            return;
        }
        incarnation++;
        waiting.clear();
        isSyncing = false;
        isWriting = false;
        isReopening = false;
        isPaused = false;
        protocolEnd = null;
        held.clear();
        unread.clear();
        wakeAt = Long.MAX_VALUE;
        guarded(() -> {
            since = new ProtocolFiles(disk, disk).recover();
            replica = since == null || since.to() == ServerProtocol.ZAB ? startZab() : startPaxos(since);
            input(server -> server.onTick(random.nextLong()));
        });
    }

    private JournalSettings journalSettings() {
        return JournalSettings.tiny().withIdentity(random.nextLong());
    }

    private Node startZab() {
        ZabStart loader = new ZabStart(settings, since);
        NodeStorage opened = NodeStorage.open(disk, disk, journalSettings(), loader);
        storage = opened;
        return loader.start(opened.opened(), this, new ServerStart(id, now(), wallMillis(), random.nextLong()));
    }

    private Node startPaxos(ProtocolSwitch change) {
        ReplicaStart loader =
                new ReplicaStart(ReplicaSettings.tiny(id, settings.membership()).after(change));
        loader.allow(settings.wayBack(change, this));
        if (hasNewFiles) {
            loader.skipFirstWait();
        }
        NodeStorage opened = NodeStorage.open(disk, disk, journalSettings(), loader);
        storage = opened;
        return loader.start(opened.opened(), this, now(), wallMillis(), random.nextLong());
    }

    /** Stops a server with ZAB, and moves its data to a new disk as the change to or from Apache ZooKeeper does. */
    void replace() {
        crash();
        ZabStart reader = new ZabStart(settings, since);
        NodeStorage opened = NodeStorage.open(disk, disk, journalSettings(), reader);
        try {
            ZabData data = reader.data(opened.opened());
            disk = newDisk();
            data.write(disk, disk, journalSettings());
            world.count("replacement");
        } catch (UnusableStateException e) {
            world.count("refused replacement");
        } finally {
            opened.journal().close();
        }
    }

    /** Continues with another disk, and returns the present one. The process must be down. */
    SimDisk exchange(SimDisk other) {
        SimDisk present = disk;
        disk = other;
        return present;
    }

    /** Lets the process crash at one of its next disk operations. */
    void crashSoon() {
        effectsUntilCrash = random.nextInt(protocolEnd == null ? 40 : 100);
    }

    /** Stops the process for a while. Everything that arrives meanwhile waits. */
    void pause(long nanos) {
        if (!isPaused) {
            isPaused = true;
            after(nanos, () -> {
                isPaused = false;
                List<Consumer<Node>> inputs = List.copyOf(held);
                held.clear();
                int current = incarnation;
                inputs.forEach(next -> {
                    if (incarnation == current) {
                        input(next);
                    }
                });
            });
        }
    }

    /** Lets the process run from now on. */
    void heal() {
        effectsUntilCrash = -1;
        start();
    }

    void crash() {
        if (replica != null || storage != null) {
            incarnation++;
            effectsUntilCrash = -1;
            replica = null;
            storage = null;
            disk.crash(STYLES.get(random.nextInt(STYLES.size())));
            world.onEnded(this);
        }
    }

    private long now() {
        return world.queue().now() + 1;
    }

    private long wallMillis() {
        return FIRST_MILLIS + world.queue().now() / MILLISECOND;
    }

    private void guarded(Runnable action) {
        try {
            action.run();
        } catch (CrashedException e) {
            world.count("crash");
            world.trace(id, "crashes");
            crash();
        } catch (UnusableStateException e) {
            if (!hasOldFolder) {
                throw e;
            }
            // A server that has missed the last switch knows a newer folder of this one. The process ends, and is
            // started again.
            world.count("refused old folder");
            crash();
            after(500 * MILLISECOND, this::start);
        }
    }

    private void after(long nanos, Runnable action) {
        int current = incarnation;
        world.queue().at(world.queue().now() + nanos, () -> {
            if (incarnation == current) {
                guarded(action);
            }
        });
    }

    /** Passes a batch with one input to the server. */
    void input(Consumer<Node> action) {
        Node server = replica;
        if (server == null) {
            return;
        }
        if (isPaused) {
            held.add(action);
            return;
        }
        guarded(() -> {
            server.advance(now(), wallMillis());
            action.accept(server);
            server.endOfBatch(now());
            hasOldFolder = hasOldFolder && !isServing();
            if (server instanceof ZabReplica zab) {
                zab.checkMemory(longestRecordBytes);
            }
            sync();
            if (isReopening || protocolEnd != null) {
                closeFiles();
                crash();
                hasNewFiles = protocolEnd != null && protocolEnd.isNamed();
                start();
                hasNewFiles = false;
                return;
            }
            long deadline = Math.max(server.deadline(), world.queue().now() + 1_000);
            if (deadline < wakeAt) {
                wakeAt = deadline;
                after(deadline - world.queue().now(), () -> {
                    if (wakeAt == deadline) {
                        wakeAt = Long.MAX_VALUE;
                        input(next -> next.onTick(random.nextLong()));
                    }
                });
            }
        });
    }

    /** Passes an input to the server if it uses ZAB. */
    void toZab(Consumer<ZabReplica> action) {
        if (replica instanceof ZabReplica zab) {
            input(node -> action.accept(zab));
        }
    }

    /** Passes an input to the server if it uses Multi-Paxos. */
    void toPaxos(Consumer<Replica> action) {
        if (replica instanceof Replica paxos) {
            input(node -> action.accept(paxos));
        }
    }

    // Disk.

    private void closeFiles() {
        NodeStorage open = Objects.requireNonNull(storage);
        waiting.forEach(open.journal()::append);
        open.journal().fsync();
        open.journal().close();
        abortSnapshot();
        if (protocolEnd != null) {
            NextProtocol.write(id, protocolEnd, new ProtocolFiles(disk, disk), journalSettings());
        }
    }

    @Override
    public void leave(ProtocolEnd end) {
        protocolEnd = end;
        world.onLeft(this, end);
    }

    @Override
    public void persist(JournalRecord entry) {
        waiting.add(entry);
        longestRecordBytes = Math.max(longestRecordBytes, entry.body().length());
    }

    private void sync() {
        NodeStorage open = storage;
        if (isSyncing || waiting.isEmpty() || open == null) {
            return;
        }
        isSyncing = true;
        waiting.forEach(open.journal()::append);
        waiting.clear();
        after(random.nextLong(5 * MILLISECOND), () -> {
            isSyncing = false;
            open.journal().fsync();
            long position = open.journal().syncedPosition();
            input(server -> server.onDurable(position));
            sync();
        });
    }

    @Override
    public void beginSnapshot(SnapshotInfo info) {
        NodeStorage open = storage;
        if (open != null) {
            world.count("snapshot");
            open.snapshots().begin(info);
            isWriting = true;
        }
    }

    @Override
    public void writeSnapshot(Bytes block) {
        NodeStorage open = storage;
        if (open != null && isWriting) {
            open.snapshots().write(block);
        }
        after(MILLISECOND / 10, () -> input(Node::onSnapshotBlockWritten));
    }

    @Override
    public void commitSnapshot() {
        after(random.nextLong(20 * MILLISECOND), () -> {
            NodeStorage open = storage;
            if (open == null || !isWriting) {
                input(Node::onSnapshotAbandoned);
                return;
            }
            isWriting = false;
            long slot = open.snapshots().commit();
            open.journal().fsync();
            long durable = open.journal().syncedPosition() + 1;
            open.journal().trimBelow(Math.min(open.snapshots().trimmableBelow(), durable));
            input(server -> server.onSnapshotSaved(slot));
        });
    }

    @Override
    public void abortSnapshot() {
        if (storage != null && isWriting) {
            isWriting = false;
            storage.snapshots().abort();
        }
    }

    @Override
    public void reopen(boolean discardSnapshots) {
        if (discardSnapshots) {
            throw new IllegalStateException(id + " has another state than the other servers");
        }
        isReopening = true;
    }

    @Override
    public void readSnapshotChunk(NodeId forPeer, long slot, long offset, int max) {
        after(MILLISECOND, () -> {
            SnapshotTransfers.Chunk chunk =
                    Objects.requireNonNull(storage).snapshots().read(slot, offset, max);
            toPaxos(server -> server.onSnapshotChunkRead(forPeer, chunk.slot(), offset, chunk.total(), chunk.bytes()));
        });
    }

    @Override
    public void storeSnapshotChunk(long slot, long offset, long total, Bytes bytes) {
        after(MILLISECOND, () -> {
            SnapshotTransfers.Stored stored =
                    Objects.requireNonNull(storage).snapshots().store(slot, offset, bytes);
            toPaxos(server -> server.onSnapshotChunkStored(slot, stored.nextOffset(), stored.complete()));
        });
    }

    // Network.

    @Override
    public void sendToElection(NodeId to, ElectionMessage message) {
        world.sendToElection(id, to, message);
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
        world.paxosLinks().send(this, to, message);
    }

    @Override
    public void relink(NodeId peer) {
        world.paxosLinks().cut(this);
    }

    @Override
    public void connect(NodeId leader, long connection) {
        world.connect(this, leader, connection);
    }

    @Override
    public void write(long connection, Bytes bytes) {
        world.write(this, connection, bytes);
    }

    @Override
    public void confirmSent(long connection) {
        // Sometimes the learner is so slow that the leader must wait for it, or give it up.
        long nanos = random.nextLong(world.isSlowLink() ? 200 * MILLISECOND : 3 * MILLISECOND);
        after(nanos, () -> toZab(server -> server.onSent(connection)));
    }

    @Override
    public void setReceiving(long connection, boolean on) {
        if (on) {
            after(0, () -> resume(connection));
        } else {
            world.count("paused connection");
            unread.putIfAbsent(connection, new ArrayDeque<>());
        }
    }

    private void resume(long connection) {
        ArrayDeque<Bytes> pieces = unread.remove(connection);
        if (pieces != null) {
            pieces.forEach(bytes -> receive(connection, bytes));
        }
    }

    /** Passes bytes of another server on, unless their connection is paused. */
    void receive(long connection, Bytes bytes) {
        ArrayDeque<Bytes> pieces = unread.get(connection);
        if (pieces == null) {
            toZab(server -> server.onBytes(connection, bytes));
        } else {
            pieces.addLast(bytes);
        }
    }

    @Override
    public void disconnect(long connection) {
        world.disconnect(this, connection);
    }

    // Clients.

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        world.reply(connection, Bytes.copyOf(buffer, offset, length));
    }

    @Override
    public void close(long connection, CloseReason reason) {
        world.closeClient(connection);
    }

    @Override
    public void logIn(long connection, Bytes token) {
        throw new IllegalStateException("no client logs in");
    }

    @Override
    public void setReading(long connection, boolean on) {}

    @Override
    public void note(Note note) {
        world.trace(id, note);
        if (note instanceof ClientNote.SessionSilent
                && replica instanceof ZabReplica zab
                && zab.status().role() != Status.Role.LEADER) {
            throw ZabRule.ONE_EXPIRY_AUTHORITY.broken(id + " ends a session: " + note);
        }
    }
}
