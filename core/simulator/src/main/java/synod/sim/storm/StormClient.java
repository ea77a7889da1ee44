package synod.sim.storm;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.Xid;

/**
 * A client with the rules of ZooKeeper's Java client. It sends a ping after a third of its timeout without a request. It connects to
 * another server after two thirds without an answer, and after a connect request that is not answered in its part of the timeout.
 */
final class StormClient {
    /** The result of a request. */
    enum Result {
        OK,
        /** The server was too busy, and has not executed the request. */
        REFUSED,
        /** The connection ended before the answer. */
        LOST
    }

    /** Receives the result of a request. */
    interface Reply {
        void on(Result result);
    }

    private record Pending(int xid, Reply reply) {}

    /** The part of the client that outlives a connection. */
    private static final class Session {
        long id;
        Bytes password = Bytes.wrap(new byte[16]);
        long lastZxid;
    }

    private static final int CONNECTED_AT = 4;
    private static final int ZXID_AT = 8;
    private static final int ERROR_AT = 16;

    private final Storm storm;
    private final Bytes address;
    private final int timeoutMillis;
    private final boolean acceptsRefusals;
    private final List<StormServer> servers;
    private final List<Identity> proved;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();

    /** Frames that the socket has not taken. */
    private final ArrayDeque<Bytes> unsent = new ArrayDeque<>();

    private int nextServer;
    private @Nullable StormServer server;
    private long connection;
    private boolean isConnected;
    private boolean isStopped;
    private long connectNanos;
    private long heardNanos;
    private long sentNanos;
    private final Session session = new Session();
    private int lastXid;
    private Runnable connected = () -> {};
    private Runnable events = () -> {};

    /** @param acceptsRefusals true for Synod's own client, false for all others */
    StormClient(Storm storm, int machine, int timeoutMillis, boolean acceptsRefusals, List<StormServer> servers) {
        this(storm, machine, timeoutMillis, acceptsRefusals, servers, List.of());
    }

    StormClient(
            Storm storm,
            int machine,
            int timeoutMillis,
            boolean acceptsRefusals,
            List<StormServer> servers,
            List<Identity> proved) {
        this.proved = proved;
        this.storm = storm;
        this.address = Storm.address(machine);
        this.timeoutMillis = timeoutMillis;
        this.acceptsRefusals = acceptsRefusals;
        this.servers = servers;
        this.nextServer = storm.random.nextInt(servers.size());
    }

    /** Begins with this server. */
    StormClient at(int index) {
        nextServer = index;
        return this;
    }

    /** Registers an action that runs after each connect. */
    void onConnected(Runnable action) {
        connected = action;
    }

    /** Registers an action that runs for each event of a watch. */
    void onEvent(Runnable action) {
        events = action;
    }

    void start() {
        connect();
        long interval = timeoutMillis * Storm.MILLISECOND / 12;
        storm.after(storm.random.nextLong(interval), () -> storm.every(interval, this::live));
    }

    /** Ends the client without any message, like a lost machine. */
    void stop() {
        isStopped = true;
    }

    long connection() {
        return connection;
    }

    boolean isConnected() {
        return isConnected;
    }

    int pending() {
        return pending.size();
    }

    private void connect() {
        if (isStopped) {
            return;
        }
        StormServer next = servers.get(nextServer++ % servers.size());
        connection = storm.nextConnection();
        heardNanos = storm.now();
        connectNanos = storm.now();
        if (!next.connect(this, address, proved)) {
            retryLater();
            return;
        }
        server = next;
        isConnected = false;
        ConnectRequest request =
                new ConnectRequest(0, session.lastZxid, timeoutMillis, session.id, session.password, false, true);
        ByteWriter out = new ByteWriter(64);
        RequestEncoder.connect(out, acceptsRefusals ? request.withRefusals() : request);
        transmit(out);
    }

    private void retryLater() {
        storm.after(storm.random.nextLong(Storm.SECOND), this::connect);
    }

    private void live() {
        if (isStopped || server == null) {
            return;
        }
        long silent = storm.now() - heardNanos;
        long patience = timeoutMillis * Storm.MILLISECOND;
        if (silent > (isConnected ? patience * 2 / 3 : patience / servers.size())) {
            storm.count(isConnected ? "connections given up" : "connects given up");
            server.disconnect(connection);
            onClosed();
        } else if (isConnected && storm.now() - sentNanos > patience / 3) {
            ByteWriter out = new ByteWriter(16);
            RequestEncoder.encode(out, Xid.PING, new ClientRequest.Ping());
            transmit(out);
        }
    }

    /** Sends a request. It is lost at once if there is no connection. */
    void send(ClientRequest request, Reply reply) {
        if (!isConnected) {
            reply.on(Result.LOST);
            return;
        }
        ByteWriter out = new ByteWriter(128);
        int xid = ++lastXid | (acceptsRefusals ? ConnectRequest.REFUSABLE_XID : 0);
        RequestEncoder.encode(out, xid, request);
        pending.addLast(new Pending(xid, reply));
        transmit(out);
    }

    private void transmit(ByteWriter written) {
        sentNanos = storm.now();
        Bytes frame = written.toBytes().slice(Integer.BYTES, written.length() - Integer.BYTES);
        unsent.addLast(frame);
        if (unsent.size() == 1) {
            drain(connection);
        }
    }

    /** Hands frames to the socket; tries again later if its buffers are full. */
    private void drain(long over) {
        storm.after(Storm.NETWORK_NANOS, () -> {
            StormServer to = server;
            if (over != connection || to == null) {
                return;
            }
            while (!unsent.isEmpty()) {
                if (!to.frame(over, unsent.getFirst())) {
                    storm.after(10 * Storm.MILLISECOND, () -> drain(over));
                    return;
                }
                unsent.removeFirst();
            }
        });
    }

    void receive(long over, Bytes frames) {
        if (over != connection || server == null) {
            return;
        }
        heardNanos = storm.now();
        byte[] array = frames.array();
        int end = frames.offset() + frames.length();
        for (int at = frames.offset(); at < end; at += Integer.BYTES + StormServer.intAt(array, at)) {
            if (over != connection) {
                return;
            }
            if (!isConnected) {
                onGreeted(frames.slice(at + CONNECTED_AT - frames.offset(), StormServer.intAt(array, at)));
            } else {
                onFrame(array, at);
            }
        }
    }

    private void onGreeted(Bytes frame) {
        try {
            ConnectReply reply = ConnectReply.decode(frame);
            if (!reply.isGranted()) {
                storm.count("sessions lost");
                session.id = 0;
                session.lastZxid = 0;
                return;
            }
            isConnected = true;
            storm.max("connect nanos", storm.now() - connectNanos);
            session.id = reply.sessionId();
            session.password = reply.password().compact();
            connected.run();
        } catch (MalformedBytesException e) {
            throw new IllegalStateException(e);
        }
    }

    private void onFrame(byte[] array, int at) {
        int xid = StormServer.intAt(array, at + CONNECTED_AT);
        if (xid == Xid.PING) {
            return;
        }
        if (xid == Xid.NOTIFICATION) {
            events.run();
            return;
        }
        long zxid = (long) StormServer.intAt(array, at + ZXID_AT) << 32
                | (StormServer.intAt(array, at + ZXID_AT + Integer.BYTES) & 0xffffffffL);
        session.lastZxid = Math.max(session.lastZxid, zxid);
        Pending first = pending.removeFirst();
        if (first.xid != xid) {
            throw new IllegalStateException("the answer to " + xid + " came before that to " + first.xid);
        }
        boolean isRefused = StormServer.intAt(array, at + ERROR_AT) == ErrorCode.THROTTLED_OP.code();
        if (isRefused) {
            storm.count("refusals");
        }
        first.reply.on(isRefused ? Result.REFUSED : Result.OK);
    }

    void closedByServer(long over) {
        if (over == connection && server != null) {
            onClosed();
        }
    }

    /** The connection has ended. */
    void onClosed() {
        server = null;
        isConnected = false;
        connection = 0;
        unsent.clear();
        List<Pending> lost = List.copyOf(pending);
        pending.clear();
        retryLater();
        lost.forEach(request -> request.reply.on(Result.LOST));
    }
}
