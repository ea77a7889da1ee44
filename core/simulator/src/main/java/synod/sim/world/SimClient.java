package synod.sim.world;

import java.util.ArrayDeque;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.check.History;
import synod.check.Operation;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.session.LocalSessions;
import synod.tree.CreateMode;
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
final class SimClient implements SimConnection {
    private static final long MILLISECOND = 1_000_000L;
    private static final long CONNECT_TIMEOUT_NANOS = 2_000 * MILLISECOND;
    private static final int MAX_PENDING = 4;
    private static final int KEYS = 4;

    /** Request without a reply. */
    private record Call(int xid, ClientRequest request, ReplyHandler handler) {}

    private final World world;
    private final int number;
    private final SplittableRandom random;
    private final History history;
    private final WatchWorkload watch;
    private final KeyWorkload keys;
    private final CounterWorkload counter;
    private final ContainerWorkload container;
    private final ArrayDeque<Call> calls = new ArrayDeque<>();

    private @Nullable SimNode server;
    private long connection;
    private boolean isConnected;
    private long connectedAt;
    private long lastReceivedAt;
    private long lastSentAt;
    private long lastArrivalAt;
    private long session;
    private Bytes password = Bytes.EMPTY;
    private int timeoutMillis;
    private long lastZxid;
    private int lastXid;
    private int values;
    private boolean hasEphemeral;
    private boolean isStopped;

    /** Number of answered writes in the second phase of the run. */
    private int writesAnswered;

    /** Number of replies, including those to connect requests. */
    private int answers;

    SimClient(World world, int number, SplittableRandom random, History history) {
        this.world = world;
        this.number = number;
        this.random = random;
        this.history = history;
        this.watch = new WatchWorkload(world, this, number % 4 == 1);
        this.keys = new KeyWorkload(world, this, random, history, watch);
        this.counter = new CounterWorkload(this, number);
        this.container = new ContainerWorkload(this, number);
    }

    @Override
    public long connection() {
        return connection;
    }

    long session() {
        return session;
    }

    /** Returns true for every fourth client, which sends only reads. A pending write would delay the later reads of its session. */
    boolean isReader() {
        return number % 4 == 3;
    }

    boolean isConnected() {
        return server != null && isConnected;
    }

    /** Returns true if this client has received something from a server within the last second. */
    boolean isServedBy(SimNode node) {
        return server == node && isConnected && world.now() - lastReceivedAt < 1_000 * MILLISECOND;
    }

    int answers() {
        return answers;
    }

    /** Returns the server that has not answered a request of this client yet, or null. */
    @Nullable
    SimNode waitsFor() {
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
            if (world.now() - connectedAt > CONNECT_TIMEOUT_NANOS) {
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
            sendRandomRequest();
        }
        if (!isStopped && random.nextInt(400) == 0) {
            disconnect("random change of the server");
        }
    }

    private void connect() {
        SimNode node = world.nodes().get(random.nextInt(world.nodes().size()));
        connection = world.nextConnection();
        if (!node.connect(this)) {
            return;
        }
        server = node;
        isConnected = false;
        connectedAt = world.now();
        ByteWriter out = new ByteWriter(64);
        int wantedMillis = 2_000 + 500 * (number % 4);
        RequestEncoder.connect(out, new ConnectRequest(0, lastZxid, wantedMillis, session, password, false, true));
        transmit(out);
    }

    /** Sends a frame. It is lost if the connection ends before it arrives. */
    private void transmit(ByteWriter written) {
        Bytes frame = written.toBytes().slice(Integer.BYTES, written.length() - Integer.BYTES);
        SimNode to = server;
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

    private void sendRandomRequest() {
        String key = "/k" + random.nextInt(KEYS);
        String value = "c" + number + "v" + values++;
        switch (isReader() ? 7 + random.nextInt(2) : random.nextInt(14)) {
            case 0, 1 -> keys.create(key, value);
            case 2, 3, 4 -> keys.setData(key, value, Operation.ANY_VERSION);
            case 5 -> keys.setData(key, value, random.nextInt(4));
            case 6 -> {
                if (random.nextInt(3) == 0) {
                    keys.delete(key);
                }
            }
            case 7, 8 -> keys.get(key);
            case 9 -> counter.run();
            case 10 -> createEphemeral();
            case 11 -> container.run();
            case 12 -> {
                long ttlMillis = 1L + random.nextInt(1_500);
                ClientRequest create = new ClientRequest.Write(
                        SimRequests.create("/t" + number, "", CreateMode.PERSISTENT_WITH_TTL, ttlMillis));
                send(create, ReplyHandler.NONE);
            }
            default -> {
                boolean isWatching = random.nextInt(4) == 0;
                send(new ClientRequest.GetChildren(SimRequests.bytes("/"), isWatching, false), ReplyHandler.NONE);
            }
        }
    }

    private void createEphemeral() {
        if (!hasEphemeral) {
            hasEphemeral = true;
            String path = "/e" + Long.toHexString(session);
            send(new ClientRequest.Write(SimRequests.create(path, "", CreateMode.EPHEMERAL)), ReplyHandler.NONE);
        }
    }

    void send(ClientRequest request, ReplyHandler handler) {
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
        SimNode from = server;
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
        session = reply.sessionId();
        password = reply.password().compact();
        timeoutMillis = reply.timeoutMillis();
        watch.onConnected(lastZxid);
    }

    private void onSessionEnded() {
        world.count("session ended");
        world.checker().onSessionRefused(session);
        // Other servers do not know a local session, so its pending requests may still be applied.
        if (LocalSessions.isLocalId(session)) {
            container.abandon();
        } else if (session != 0) {
            history.sessionEnded(session);
        }
        session = 0;
        password = Bytes.EMPTY;
        lastZxid = 0;
        watch.onSessionEnded();
        hasEphemeral = false;
        disconnect("the session has ended");
    }

    private void onFrame(Bytes frame) throws MalformedBytesException {
        ReplyDecoder in = new ReplyDecoder();
        in.wrap(frame);
        int xid = in.xid();
        long zxid = in.zxid();
        int error = in.error();
        if (xid == Xid.NOTIFICATION) {
            watch.onEvent(zxid, in.readEvent().path());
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
