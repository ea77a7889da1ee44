package synod.sim.world;

import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.sim.host.SimConnection;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.Xid;

/**
 * Simulated client that uses ZooKeeper's binary protocol. It connects to a random server, keeps its session alive, sends random
 * requests, and moves to another server if it gets no replies. Several requests can be pending.
 */
public final class SimClient implements SimConnection {
    private static final long MILLISECOND = 1_000_000L;
    private static final long CONNECT_TIMEOUT_NANOS = 2_000 * MILLISECOND;
    private static final int MAX_PENDING = 4;

    /** Request without a reply. */
    private record Call(int xid, ClientRequest request, ReplyHandler handler) {}

    private final World world;
    private final int number;
    private final SplittableRandom random;
    private final ClientScript script;
    private final ArrayDeque<Call> calls = new ArrayDeque<>();

    private List<SimServer> servers;
    private @Nullable SimServer server;
    private long connection;
    private boolean isConnected;

    /** The time of the last frame from the server, or of the connect request. */
    private long lastReceivedAt;

    private long lastSentAt;
    private long lastArrivalAt;
    private long session;
    private Bytes password = Bytes.EMPTY;
    private int timeoutMillis;
    private long lastZxid;
    private int lastXid;

    private boolean isStopped;

    /** Number of answered writes in the second phase of the run. */
    private int writesAnswered;

    /** Number of replies, including those to connect requests. */
    private int answers;

    SimClient(World world, int number, SplittableRandom random) {
        this.world = world;
        this.number = number;
        this.random = random;
        this.script = new ClientScript(number, random);
        this.servers = world.nodes();
    }

    public ClientScript script() {
        return script;
    }

    /** Replaces the connect string, from the next connection on. */
    public void useServers(List<SimServer> others) {
        servers = others;
    }

    /** Replaces the connect string, and leaves a server that is not in it. */
    void moveTo(List<SimServer> others) {
        useServers(others);
        if (server != null && !others.contains(server)) {
            disconnect("new connect string");
        }
    }

    /** Returns true if a read after a sync may be old. As in ZooKeeper, a leader with ZAB answers a sync without its quorum. */
    public boolean maySyncBeOld() {
        return server != null && server.usesZab();
    }

    /** Returns true if all reads are known to be linearizable, not only those after a sync. */
    public boolean areReadsLinearizable() {
        return world.areReadsLinearizable() && world.nodes().contains(server);
    }

    @Override
    public long connection() {
        return connection;
    }

    public long session() {
        return session;
    }

    /** Returns the password of the last connect reply. */
    public Bytes password() {
        return password;
    }

    /** Returns true for every fourth client, which sends only reads. A pending write would delay the later reads of its session. */
    public boolean isReader() {
        return number % 4 == 3;
    }

    public boolean isConnected() {
        return server != null && isConnected;
    }

    /** Returns true if this client has received something from a server within the last second. */
    public boolean isServedBy(SimServer node) {
        return server == node && isConnected && world.now() - lastReceivedAt < 1_000 * MILLISECOND;
    }

    int answers() {
        return answers;
    }

    /** Returns the server that has not answered a request of this client yet, or null. */
    @Nullable
    SimServer waitsFor() {
        return isConnected && calls.isEmpty() ? null : server;
    }

    int writesAnswered() {
        return writesAnswered;
    }

    void resetWritesAnswered() {
        writesAnswered = 0;
    }

    void start() {
        act();
    }

    /** Sends no more requests. Pending ones are still answered. */
    void stop() {
        isStopped = true;
    }

    // ---- requests

    private void act() {
        long nanos = (long)
                (1_000_000_000.0 * world.settings().clients() / world.settings().operationsPerSecond());
        world.timeline().after((long) (nanos * (0.2 + 1.6 * random.nextDouble())), this::act);
        if (server == null) {
            connect();
            return;
        }
        if (!isConnected) {
            if (world.now() - lastReceivedAt > CONNECT_TIMEOUT_NANOS) {
                disconnect("no reply to the connect request");
            }
            return;
        }
        long silentNanos = world.now() - lastReceivedAt;
        if (silentNanos > timeoutMillis * MILLISECOND * 2 / 3) {
            disconnect("no replies");
            return;
        }
        if (silentNanos > timeoutMillis * MILLISECOND / 4 && calls.isEmpty()) {
            send(new ClientRequest.Ping(), ReplyHandler.NONE);
        }
        if (!isStopped && calls.size() < MAX_PENDING) {
            script.sendRandomRequest();
        }
        if (!isStopped && random.nextInt(400) == 0) {
            disconnect("random change of the server");
        }
    }

    private void connect() {
        SimServer node = servers.get(random.nextInt(servers.size()));
        connection = world.nextConnection();
        if (!node.connect(this)) {
            return;
        }
        server = node;
        isConnected = false;
        lastReceivedAt = world.now();
        ByteWriter out = new ByteWriter(64);
        int wantedMillis = 2_000 + 500 * (number % 4);
        RequestEncoder.connect(out, new ConnectRequest(0, lastZxid, wantedMillis, session, password, false, true));
        transmit(out);
    }

    /** Sends a frame. It is lost if the connection ends before it arrives. */
    private void transmit(ByteWriter written) {
        Bytes frame = written.toBytes().slice(Integer.BYTES, written.length() - Integer.BYTES);
        SimServer to = server;
        long over = connection;
        if (to != null) {
            lastSentAt = Math.max(lastSentAt + 1, world.now() + world.drawClientDelay());
            world.timeline().after(lastSentAt - world.now(), () -> {
                if (connection == over && server == to) {
                    to.frame(over, frame);
                }
            });
        }
    }

    public void send(ClientRequest request, ReplyHandler handler) {
        boolean isPing = request instanceof ClientRequest.Ping;
        int xid = isPing ? Xid.PING : ++lastXid;
        calls.addLast(new Call(xid, request, handler));
        ByteWriter out = new ByteWriter(128);
        RequestEncoder.encode(out, xid, request);
        if (!isPing) {
            Object operation = request instanceof ClientRequest.Write write ? write.request() : request;
            world.trace(
                    null, this + " sends " + operation.getClass().getSimpleName() + " to " + server + ": xid " + xid);
        }
        transmit(out);
    }

    /** Logs in on this connection. A server that refuses it closes the connection. */
    public void logIn(String scheme, String credentials) {
        ByteWriter out = new ByteWriter(64);
        RequestEncoder.encode(
                out, Xid.AUTH, new ClientRequest.Auth(SimRequests.bytes(scheme), SimRequests.bytes(credentials)));
        transmit(out);
    }

    // ---- replies

    @Override
    public void receive(Bytes frames, long over) {
        world.timeline().after(drawArrival(), () -> {
            if (over == connection && server != null) {
                read(frames);
            }
        });
    }

    /** Draws the delay of a frame from the server. A connection keeps the order of its frames. */
    private long drawArrival() {
        lastArrivalAt = Math.max(lastArrivalAt + 1, world.now() + world.drawClientDelay());
        return lastArrivalAt - world.now();
    }

    @Override
    public void closedByServer(long over, CloseReason reason) {
        world.timeline().after(drawArrival(), () -> {
            if (over == connection && server != null) {
                onClosed(reason.toString());
            }
        });
    }

    private void disconnect(String reason) {
        SimServer from = server;
        long over = connection;
        onClosed(reason);
        if (from != null) {
            from.disconnect(over);
        }
    }

    @Override
    public void onClosed(String reason) {
        world.count("client disconnected");
        world.trace(null, this + " disconnected: " + reason);
        server = null;
        calls.forEach(call -> call.handler.onLost());
        calls.clear();
    }

    private void read(Bytes frames) {
        lastReceivedAt = world.now();
        ByteReader in = new ByteReader(frames);
        try {
            while (in.remaining() > 0) {
                Bytes frame = in.readSized();
                if (isConnected) {
                    onFrame(frame);
                } else {
                    onConnectReply(ConnectReply.decode(frame));
                }
            }
        } catch (MalformedBytesException e) {
            throw new ViolationException(this + " cannot decode a reply: " + e.getMessage());
        }
    }

    private void onConnectReply(ConnectReply reply) {
        if (!reply.isGranted()) {
            onSessionEnded();
            return;
        }
        isConnected = true;
        answers++;
        if (session == reply.sessionId() && !password.equals(reply.password())) {
            world.count("password exchanged");
        }
        session = reply.sessionId();
        password = reply.password().compact();
        timeoutMillis = reply.timeoutMillis();
        script.report(listener -> listener.onConnected(lastZxid));
    }

    private void onSessionEnded() {
        world.count("session ended");
        world.trace(null, "session " + Long.toHexString(session) + " has ended");
        script.report(listener -> listener.onSessionEnded(session));
        session = 0;
        password = Bytes.EMPTY;
        lastZxid = 0;

        disconnect("the session has ended");
    }

    private void onFrame(Bytes frame) throws MalformedBytesException {
        ReplyDecoder in = new ReplyDecoder();
        in.wrap(frame);
        int xid = in.xid();
        long zxid = in.zxid();
        int error = in.error();
        if (xid == Xid.NOTIFICATION) {
            ReplyDecoder.WatchEvent event = in.readEvent();
            script.report(listener -> listener.onEvent(zxid, event.type(), event.path()));
            return;
        }
        if (xid == Xid.AUTH) {
            world.count(error == 0 ? "login" : "login refused");
            return;
        }
        if (xid == Xid.PING) {
            onPing();
            return;
        }
        Call call = calls.pollFirst();
        if (call == null || call.xid != xid) {
            throw new ViolationException(this + " got a reply with xid " + xid + " instead of "
                    + (call == null ? "none" : String.valueOf(call.xid)));
        }
        if (zxid < lastZxid && zxid > 0) {
            throw new ViolationException(
                    this + " got a reply with zxid " + Long.toHexString(zxid) + " after " + Long.toHexString(lastZxid));
        }
        lastZxid = Math.max(lastZxid, zxid);
        answers++;
        world.onOperation();
        world.mix(zxid, error);
        world.trace(null, this + " gets a reply: xid " + xid + ", zxid " + Long.toHexString(zxid) + ", error " + error);
        if (call.request instanceof ClientRequest.Write) {
            writesAnswered++;
        }
        call.handler.onReply(in);
    }

    /** The answer to a ping can come early, and without a ping. */
    private void onPing() {
        boolean wasAsked = calls.removeIf(call -> call.xid == Xid.PING);
        answers++;
        world.count(wasAsked ? "ping" : "sign of life");
    }

    @Override
    public String toString() {
        return "client " + number;
    }
}
