package synod.sim.storm;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.Node;
import synod.replica.ReplicaSettings;
import synod.replica.log.CloseReason;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerMessage;
import synod.service.flow.AdmissionNote;
import synod.service.zookeeper.ClientNote;
import synod.sim.host.FrameOrder;
import synod.sim.host.Peers;
import synod.sim.host.SeededMachine;
import synod.sim.host.ServerOwner;
import synod.sim.host.ServerSetup;
import synod.sim.host.SimConnection;
import synod.sim.host.SimServer;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.wire.zookeeper.Xid;

/**
 * A {@link SimServer} with a processor that needs time, and with sockets that fill up. Messages and replies leave when the work of
 * their turn is done. Inputs that arrive meanwhile wait for the next turn, as in the event loop of a real server.
 */
final class StormServer implements ServerOwner {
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

    private static final JournalSettings JOURNAL = new JournalSettings(1 << 20, 1 << 16, 1 << 22, 1);

    private final Storm storm;
    private final ReplicaSettings settings;
    private final SimServer server;
    private final LongMap<Link> links = new LongMap<>();
    private List<Runnable> leaving = new ArrayList<>();

    /** The processor time of the present turn. */
    private long cost = TURN;

    private long zxid;
    private long busyUntil;
    private long diskStalledUntil;
    private long busyNanos;
    private long openBytes;
    private long maxOpenBytes;

    StormServer(Storm storm, ReplicaSettings settings, SplittableRandom random) {
        this.storm = storm;
        this.settings = settings;
        this.server = new SimServer(settings.self(), storm.timeline, new Processor(random), new Outlet(), this);
        storm.network.add(server);
    }

    void start() {
        server.start();
    }

    boolean isUp() {
        return server.isUp();
    }

    PaxosReplica replica() {
        return Objects.requireNonNull(server.replica(), "the server is down");
    }

    boolean isServing() {
        return isUp() && replica().status().serving();
    }

    boolean isLeading() {
        return isUp() && server.id.equals(replica().status().leader());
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

    private void unlink(long connection) {
        Link link = links.remove(connection);
        if (link != null) {
            link.open.forEach(length -> openBytes -= length);
            link.isReading = false;
        }
    }

    /** Lets every fsync wait until a time. */
    void stallDisk(long nanos) {
        diskStalledUntil = storm.now() + nanos;
    }

    /** Lets the whole process stand still. */
    void pause(long nanos) {
        busyUntil = Math.max(busyUntil, storm.now()) + nanos;
        server.pause(busyUntil - storm.now());
    }

    /** Ends the process. */
    void kill() {
        links.clear();
        server.crashHere();
    }

    // ---- inputs

    void input(Consumer<PaxosReplica> input) {
        server.input(input);
    }

    boolean connect(StormClient client, Bytes address, List<Identity> proved) {
        Link link = new Link(client);
        if (!server.attach(link)) {
            return false;
        }
        links.put(link.connection, link);
        server.toNode(node -> node.front().onConnected(link.connection, address, proved));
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
        if (link.unread.size() == 1) {
            link.planRead();
        }
        return true;
    }

    void disconnect(long connection) {
        unlink(connection);
        server.disconnect(connection);
    }

    static int intAt(byte[] array, int at) {
        return (array[at] & 0xff) << 24
                | (array[at + 1] & 0xff) << 16
                | (array[at + 2] & 0xff) << 8
                | (array[at + 3] & 0xff);
    }

    // ---- events of the server

    @Override
    public ServerSetup setup(SimServer starting) {
        if (busyNanos > 0) {
            throw new IllegalStateException(starting + " restarts");
        }
        return ServerSetup.of(settings, JOURNAL);
    }

    @Override
    public void onTurn(SimServer own, Node node) {
        long after = node.status().zxid();
        // A new epoch begins at 0.
        cost += (zxid >>> 32 == after >>> 32 ? after - zxid : after & 0xffffffffL) * WRITE;
        zxid = after;
        busyNanos += cost;
        pause(cost);
        List<Runnable> effects = leaving;
        leaving = new ArrayList<>();
        storm.after(cost, () -> {
            cost = TURN;
            effects.forEach(Runnable::run);
        });
    }

    @Override
    public void onNote(SimServer own, Note note) {
        if (note instanceof ClientNote.SessionSilent) {
            storm.count("sessions expired");
        } else if (note instanceof AdmissionNote.StepChanged changed) {
            storm.onStep(changed.step().number());
        }
    }

    @Override
    public String toString() {
        return server.toString();
    }

    private final class Processor extends SeededMachine {
        Processor(SplittableRandom random) {
            super(storm.timeline, random, 0);
        }

        @Override
        public long wakeUpNanos() {
            return Math.max(0, busyUntil - storm.now());
        }

        @Override
        public long workNanos() {
            return cost;
        }

        @Override
        public long blockNanos() {
            return 0;
        }

        @Override
        public long fsyncNanos() {
            return Math.max(0, Math.max(busyUntil, diskStalledUntil) - storm.now()) + storm.fsyncNanos();
        }
    }

    /** Holds the messages back until the end of their turn. */
    private final class Outlet implements Peers {
        @Override
        public void send(SimServer from, NodeId to, PeerMessage message) {
            cost += MESSAGE;
            leaving.add(() -> storm.network.send(from, to, message));
        }

        @Override
        public void relink(SimServer from, NodeId peer) {
            // These links lose nothing, so the old link is as good as a new one.
            if (!storm.hasRandomStalls) {
                throw new IllegalStateException(from + " asks for a new link to " + peer);
            }
        }

        @Override
        public void onStarted(SimServer started) {
            storm.network.onStarted(started);
        }

        @Override
        public void onEnded(SimServer ended, boolean isUnnoticed) {
            storm.network.onEnded(ended, isUnnoticed);
        }
    }

    /** The server's end of a connection. */
    private final class Link implements SimConnection {
        final StormClient client;
        final long connection;
        final ArrayDeque<Bytes> unread = new ArrayDeque<>(2);
        final FrameOrder order = new FrameOrder(false);

        /** The lengths of the requests that the replica has received and not answered. */
        final ArrayDeque<Integer> open = new ArrayDeque<>(2);

        int unreadBytes;
        boolean isReading = true;

        Link(StormClient client) {
            this.client = client;
            this.connection = client.connection();
        }

        void planRead() {
            if (isReading && !unread.isEmpty()) {
                server.toNode(this::read);
            }
        }

        private void read(Node node) {
            for (int i = 0; i < READ_FRAMES && isReading && !unread.isEmpty(); i++) {
                Bytes frame = unread.removeFirst();
                unreadBytes -= frame.length();
                cost += FRAME + frame.length() / BYTES_PER_MICROSECOND * MICROSECOND;
                if (intAt(frame.array(), frame.offset()) > 0) {
                    open.addLast(frame.length());
                    openBytes += frame.length();
                    maxOpenBytes = Math.max(maxOpenBytes, openBytes);
                }
                order.onRequest(frame);
                node.front().onFrame(connection, frame);
            }
            planRead();
        }

        @Override
        public long connection() {
            return connection;
        }

        @Override
        public void receive(Bytes frames, long over) {
            order.onReplies(frames);
            cost += frames.length() / BYTES_PER_MICROSECOND * MICROSECOND;
            byte[] buffer = frames.array();
            int end = frames.offset() + frames.length();
            for (int at = frames.offset(); at < end; at += Integer.BYTES + intAt(buffer, at)) {
                int xid = intAt(buffer, at + Integer.BYTES);
                boolean isRefused = intAt(buffer, at + HEADER - Integer.BYTES) == ErrorCode.THROTTLED_OP.code();
                cost += xid == Xid.NOTIFICATION ? EVENT : isRefused || xid == Xid.PING ? REFUSAL : READ;
                openBytes -= xid > 0 ? open.removeFirst() : 0;
            }
            leaving.add(() -> storm.after(Storm.NETWORK_NANOS, () -> client.receive(connection, frames)));
        }

        @Override
        public void closedByServer(long over, CloseReason reason) {
            unlink(connection);
            storm.count("closed by server: " + reason.text());
            leaving.add(() -> storm.after(Storm.NETWORK_NANOS, () -> client.closedByServer(connection)));
            // The gateway reports the end of each connection.
            server.toNode(node -> node.front().onGone(connection));
        }

        @Override
        public void onClosed(String why) {
            client.onClosed();
        }

        @Override
        public void setReading(long over, boolean on) {
            boolean resumes = on && !isReading;
            isReading = on;
            if (resumes) {
                planRead();
            }
        }
    }
}
