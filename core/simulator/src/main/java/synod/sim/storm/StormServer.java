package synod.sim.storm;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.LongMap;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.NodeStorage;
import synod.replica.Ports;
import synod.replica.Replica;
import synod.replica.ReplicaSettings;
import synod.replica.ReplicaStart;
import synod.replica.log.CloseReason;
import synod.replica.wire.peer.PeerMessage;
import synod.service.flow.AdmissionNote;
import synod.service.zookeeper.ClientNote;
import synod.sim.disk.Chance;
import synod.sim.disk.SimDisk;
import synod.snapshot.SnapshotInfo;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.wire.zookeeper.Xid;

/**
 * One server with the production replica and a processor that needs time. Inputs that arrive during a turn wait for the next one, as
 * in the event loop of a real server. The server never restarts, so its journal is only a counter.
 */
final class StormServer implements Ports {
    private static final long MICROSECOND = 1_000L;
    private static final long TURN = 20 * MICROSECOND;
    private static final long FRAME = 5 * MICROSECOND;
    private static final long READ = 100 * MICROSECOND;
    private static final long WRITE = 300 * MICROSECOND;
    private static final long REFUSAL = 10 * MICROSECOND;
    private static final long EVENT = 10 * MICROSECOND;
    private static final long MESSAGE = 20 * MICROSECOND;
    private static final long BYTES_PER_MICROSECOND = 200;
    private static final int HEADER = 20;

    /** The bytes of a client that wait in the buffers of the sockets before the client must wait too. */
    private static final int SOCKET_BYTES = 256 << 10;

    /** The number of frames that one turn reads from a connection. */
    private static final int READ_FRAMES = 64;

    /** The server's end of a connection. */
    private static final class Link {
        final StormClient client;
        final ArrayDeque<Bytes> unread = new ArrayDeque<>(2);

        /** The lengths of the requests that the replica has received and not answered. */
        final ArrayDeque<Integer> open = new ArrayDeque<>(2);

        int unreadBytes;
        boolean isReading = true;

        Link(StormClient client) {
            this.client = client;
        }
    }

    final NodeId id;
    private final Storm storm;
    private final SplittableRandom random;
    private final LongMap<Link> links = new LongMap<>();
    private @Nullable Replica replica;
    private List<Runnable> inbox = new ArrayList<>();
    private List<Runnable> effects = new ArrayList<>();
    private long cost;
    private long busyUntil;
    private long turnAt = Long.MAX_VALUE;
    private long persisted;
    private boolean isSyncing;
    private long diskStalledUntil;
    private long busyNanos;
    private long openBytes;
    private long maxOpenBytes;

    StormServer(Storm storm, NodeId id, ReplicaSettings settings, SplittableRandom random) {
        this.storm = storm;
        this.id = id;
        this.random = random;
        SimDisk disk = new SimDisk(Chance.of(random.split()));
        ReplicaStart loader = new ReplicaStart(settings);
        NodeStorage storage = NodeStorage.open(disk, disk, JournalSettings.tiny(), loader);
        persisted = storage.journal().syncedPosition();
        replica = loader.start(storage.opened(), this, now(), wallMillis(), random.nextLong());
    }

    private long now() {
        return storm.now() + 1;
    }

    private long wallMillis() {
        return 1_700_000_000_000L + storm.now() / 1_000_000L;
    }

    boolean isUp() {
        return replica != null;
    }

    Replica replica() {
        if (replica == null) {
            throw new IllegalStateException(id + " is down");
        }
        return replica;
    }

    boolean isServing() {
        return replica != null && replica.status().serving();
    }

    boolean isLeading() {
        return replica != null
                && replica.status().leader() != null
                && id.equals(replica.status().leader());
    }

    /** Returns the processor time since the start. */
    long busyNanos() {
        return busyNanos;
    }

    /** Returns the maximum length of all unanswered requests in the replica since the last call. */
    long takeMaxOpenBytes() {
        long max = maxOpenBytes;
        maxOpenBytes = openBytes;
        return max;
    }

    private @Nullable Link unlink(long connection) {
        Link link = links.remove(connection);
        if (link != null) {
            link.open.forEach(length -> openBytes -= length);
            link.isReading = false;
        }
        return link;
    }

    /** Lets every fsync wait until a time. */
    void stallDisk(long nanos) {
        diskStalledUntil = storm.now() + nanos;
    }

    /** Lets the whole process stand still. */
    void pause(long nanos) {
        busyUntil = Math.max(busyUntil, storm.now()) + nanos;
    }

    /** Ends the process. */
    void kill() {
        replica = null;
        inbox.clear();
        List<Link> all = new ArrayList<>();
        links.forEach(all::add);
        links.clear();
        all.forEach(link -> link.client.onClosed());
        storm.servers().forEach(other -> other.input(node -> node.onLinkDown(id)));
    }

    // ---- inputs

    void input(Consumer<Replica> input) {
        if (replica != null) {
            inbox.add(() -> input.accept(replica()));
            planTurn(storm.now());
        }
    }

    boolean connect(StormClient client, Bytes address, List<Identity> proved) {
        if (replica == null) {
            return false;
        }
        links.put(client.connection(), new Link(client));
        long connection = client.connection();
        input(node -> node.onClientConnected(connection, address, proved));
        return true;
    }

    /** Takes a frame of a client. Returns false if the buffers of its socket are full. */
    boolean frame(long connection, Bytes frame) {
        Link link = links.find(connection);
        if (link == null) {
            return true;
        }
        if (link.unreadBytes > SOCKET_BYTES) {
            return false;
        }
        link.unread.addLast(frame);
        link.unreadBytes += frame.length();
        if (link.isReading && link.unread.size() == 1) {
            inbox.add(() -> read(connection, link));
            planTurn(storm.now());
        }
        return true;
    }

    private void read(long connection, Link link) {
        for (int i = 0; i < READ_FRAMES && link.isReading && !link.unread.isEmpty(); i++) {
            Bytes frame = link.unread.removeFirst();
            link.unreadBytes -= frame.length();
            cost += FRAME + frame.length() / BYTES_PER_MICROSECOND * MICROSECOND;
            if (intAt(frame.array(), frame.offset()) > 0) {
                link.open.addLast(frame.length());
                openBytes += frame.length();
                maxOpenBytes = Math.max(maxOpenBytes, openBytes);
            }
            replica().onClientFrame(connection, frame);
        }
        if (link.isReading && !link.unread.isEmpty()) {
            inbox.add(() -> read(connection, link));
        }
    }

    void disconnect(long connection) {
        if (unlink(connection) != null) {
            input(node -> node.onClientGone(connection));
        }
    }

    // ---- the loop

    private void planTurn(long wanted) {
        long at = Math.max(wanted, busyUntil);
        if (at < turnAt) {
            turnAt = at;
            storm.at(at, () -> {
                if (turnAt == at) {
                    turnAt = Long.MAX_VALUE;
                    turn();
                }
            });
        }
    }

    private void turn() {
        Replica node = replica;
        if (node == null) {
            return;
        }
        if (storm.now() < busyUntil) {
            planTurn(busyUntil);
            return;
        }
        long began = storm.now();
        long zxid = node.status().zxid();
        cost = TURN;
        node.advance(now(), wallMillis());
        List<Runnable> inputs = inbox;
        inbox = new ArrayList<>();
        inputs.forEach(Runnable::run);
        if (node.deadline() <= now()) {
            node.onTick(random.nextLong());
        }
        node.endOfBatch(now() + cost);
        cost += writes(zxid, node.status().zxid()) * WRITE;
        node.endOfTurn(now() + cost);
        busyUntil = began + cost;
        busyNanos += cost;
        List<Runnable> leaving = effects;
        effects = new ArrayList<>();
        storm.at(busyUntil, () -> leaving.forEach(Runnable::run));
        fsync();
        planTurn(inbox.isEmpty() ? Math.max(began + MICROSECOND, node.deadline()) : busyUntil);
    }

    /** Returns the number of writes between two zxids. A new epoch begins at 0. */
    private static long writes(long before, long after) {
        return before >>> 32 == after >>> 32 ? after - before : after & 0xffffffffL;
    }

    private void fsync() {
        if (isSyncing || persisted == 0) {
            return;
        }
        isSyncing = true;
        long position = persisted;
        storm.at(Math.max(busyUntil, diskStalledUntil) + storm.fsyncNanos(), () -> {
            isSyncing = false;
            input(node -> node.onDurable(position));
            if (persisted > position) {
                fsync();
            }
        });
    }

    // ---- effects

    @Override
    public void persist(JournalRecord entry) {
        persisted++;
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
        cost += MESSAGE;
        effects.add(() -> storm.after(
                Storm.NETWORK_NANOS, () -> storm.server(to).input(node -> node.onPeerMessage(id, message))));
    }

    @Override
    public void relink(NodeId peer) {
        // These links lose nothing, so the old link is as good as a new one.
        if (!storm.hasRandomStalls) {
            throw new IllegalStateException(id + " asks for a new link to " + peer);
        }
    }

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        Link link = links.find(connection);
        if (link == null) {
            return;
        }
        cost += length / BYTES_PER_MICROSECOND * MICROSECOND;
        for (int at = offset; at < offset + length; at += Integer.BYTES + intAt(buffer, at)) {
            int xid = intAt(buffer, at + Integer.BYTES);
            boolean isRefused = intAt(buffer, at + HEADER - Integer.BYTES) == ErrorCode.THROTTLED_OP.code();
            cost += xid == Xid.NOTIFICATION ? EVENT : isRefused || xid == Xid.PING ? REFUSAL : READ;
            openBytes -= xid > 0 ? link.open.removeFirst() : 0;
        }
        Bytes frames = Bytes.copyOf(buffer, offset, length);
        effects.add(() -> storm.after(Storm.NETWORK_NANOS, () -> link.client.receive(connection, frames)));
    }

    static int intAt(byte[] array, int at) {
        return (array[at] & 0xff) << 24
                | (array[at + 1] & 0xff) << 16
                | (array[at + 2] & 0xff) << 8
                | (array[at + 3] & 0xff);
    }

    @Override
    public void close(long connection, CloseReason reason) {
        Link link = unlink(connection);
        if (link != null) {
            storm.count("closed by server: " + reason.text());
            effects.add(() -> storm.after(Storm.NETWORK_NANOS, () -> link.client.closedByServer(connection)));
            // The gateway reports the end of each connection.
            input(node -> node.onClientGone(connection));
        }
    }

    @Override
    public void setReading(long connection, boolean on) {
        Link link = links.find(connection);
        if (link != null) {
            boolean resumes = on && !link.isReading;
            link.isReading = on;
            if (resumes && !link.unread.isEmpty()) {
                inbox.add(() -> read(connection, link));
            }
        }
    }

    @Override
    public void logIn(long connection, Bytes token) {
        throw new IllegalStateException("no client logs in");
    }

    @Override
    public void note(Note note) {
        if (note instanceof ClientNote.SessionSilent) {
            storm.count("sessions expired");
        } else if (note instanceof AdmissionNote.StepChanged changed) {
            storm.onStep(changed.step().number());
        }
    }

    @Override
    public void reopen(boolean discardSnapshots) {
        throw new IllegalStateException(id + " restarts");
    }

    // ---- snapshots, which need no disk here

    private long snapshotSlot;

    @Override
    public void beginSnapshot(SnapshotInfo info) {
        snapshotSlot = info.slot();
    }

    @Override
    public void writeSnapshot(Bytes block) {
        input(Replica::onSnapshotBlockWritten);
    }

    @Override
    public void commitSnapshot() {
        long slot = snapshotSlot;
        input(node -> node.onSnapshotSaved(slot));
    }

    @Override
    public void abortSnapshot() {
        input(Replica::onSnapshotAbandoned);
    }

    @Override
    public void readSnapshotChunk(NodeId forPeer, long slot, long offset, int max) {
        throw new IllegalStateException("no server fetches a snapshot");
    }

    @Override
    public void storeSnapshotChunk(long slot, long offset, long total, Bytes bytes) {
        throw new IllegalStateException("no server fetches a snapshot");
    }

    /** Links this server to all others that run. */
    void linkAll() {
        for (StormServer other : storm.servers()) {
            if (other != this) {
                input(node -> node.onLinkUp(other.id, FeatureLevel.SUPPORTED));
            }
        }
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
