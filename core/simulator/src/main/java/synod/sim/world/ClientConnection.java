package synod.sim.world;

import java.nio.ByteBuffer;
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
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.Xid;

/**
 * The client's side of ZooKeeper's protocol, for all workloads: the handshake, the frames, the pings, and a session that moves between
 * servers. It checks that replies come in the order of their requests, and that their zxids never go back.
 */
public final class ClientConnection implements SimConnection {

    private static final long MILLISECOND = 1_000_000L;
    private static final long CONNECT_TIMEOUT_NANOS = 2_000 * MILLISECOND;

    /** The client that uses a connection. Its {@code toString} names it in traces and errors. */
    public interface User {

        /** Returns the timeout that the next connect request asks for. */
        int sessionMillis();

        /** Returns true if the client accepts a server that takes no writes. */
        default boolean acceptsReadOnly() {
            return false;
        }

        /** Returns the identities that the transport proves, as a certificate does. */
        default List<Identity> identities() {
            return List.of();
        }

        /** Returns true if the history of this client must show an early expiry, without help from the notes of the servers. */
        default boolean keepsHistory() {
            return false;
        }

        /** A server has accepted the session. */
        default void onConnected() {}

        /** A server has refused the session, which is 0 if the client had none. */
        default void onSessionEnded(long session) {}

        /** A watch event has arrived. The type is its number in the protocol. */
        default void onEvent(long zxid, int type, String path) {}

        /** A request has its reply, which its handler gets next. */
        default void onAnswered(ClientRequest request, Bytes reply) {}

        /** The timers of its library have sent a ping. */
        default void onPingSent() {}

        /** The connection has ended. */
        default void onDisconnected() {}
    }

    /** Request without a reply. */
    private record Call(int xid, ClientRequest request, ReplyHandler handler, long sentAt) {}

    private final World world;
    private final User user;
    private final ClientRoute route;
    private final ArrayDeque<Call> calls = new ArrayDeque<>();
    private @Nullable SimServer server;
    private long connection;
    private boolean isAccepted;
    private boolean isReadOnly;

    /** Null unless the client runs the timers of a library. */
    private @Nullable ClientProfile profile;

    private long timerAt;
    private long lastPingAt;
    private long lastReplyAt;

    /** The reply to the connect request, from the moment at which the server sends it. */
    private @Nullable ConnectReply grant;

    /** The time of the last frame from the server, or of the connect request. */
    private long lastReceivedAt;

    private long lastSentAt;

    private long session;
    private Bytes password = Bytes.EMPTY;
    private int timeoutMillis;
    private long lastZxid;
    private int lastXid;
    private int answers;

    /** @param world gets the counts and the trace. The servers can belong to other worlds with the same time */
    public ClientConnection(World world, User user, ClientRoute route) {
        this.world = world;
        this.user = user;
        this.route = route;
    }

    @Override
    public long connection() {
        return connection;
    }

    /** Returns the server at the other end, also before it has accepted the session; null without a connection. */
    public @Nullable SimServer server() {
        return server;
    }

    /** Returns true if a server has accepted the session on this connection. */
    public boolean isConnected() {
        return server != null && isAccepted;
    }

    /** Returns true if the server of this connection has said that it is in read-only mode. */
    public boolean isReadOnly() {
        return isConnected() && isReadOnly;
    }

    public long session() {
        return session;
    }

    /** Returns the password of the last connect reply. */
    public Bytes password() {
        return password;
    }

    public long lastZxid() {
        return lastZxid;
    }

    /** Returns the number of requests and pings without a reply. */
    public int pending() {
        return calls.size();
    }

    /** Returns the number of replies, including those to pings and connect requests. */
    int answers() {
        return answers;
    }

    /** Returns the time since the last frame from the server, or since the connect request. */
    public long silentNanos() {
        return world.now() - lastReceivedAt;
    }

    /** Returns the time since the last request or ping. */
    public long idleNanos() {
        return world.now() - lastSentAt;
    }

    // ---- connection and session

    /**
     * Does the periodic work of a client library: connects to a random server, sends a ping, or leaves a silent server.
     *
     * @param servers the connect string. If it is empty, the client stays away
     * @return true if the client can send requests
     */
    public boolean keepAlive(List<SimServer> servers, SplittableRandom random) {
        if (server == null) {
            if (!servers.isEmpty()) {
                connect(servers.get(random.nextInt(servers.size())));
            }
        } else if (!isAccepted) {
            if (silentNanos() > CONNECT_TIMEOUT_NANOS) {
                disconnect("no reply to the connect request");
            }
        } else if (silentNanos() > timeoutMillis * MILLISECOND * 2 / 3) {
            disconnect("no replies");
        } else if (profile == null && world.now() - lastSentAt > timeoutMillis * MILLISECOND / 4 && calls.isEmpty()) {
            // The library for C sends no ping while it waits for a reply.
            send(new ClientRequest.Ping(), ReplyHandler.NONE);
        }
        return isConnected();
    }

    /** Runs the exact timers of a client library until this connection ends. */
    public void startTimers(ClientProfile library) {
        profile = library;
        lastPingAt = world.now();
        lastReplyAt = world.now();
        timerAt = Long.MAX_VALUE;
        planTimer();
    }

    private ClientProfile.Traffic traffic() {
        long waitingSince = Long.MAX_VALUE;
        boolean hasOpenPing = false;
        for (Call call : calls) {
            hasOpenPing |= call.xid == Xid.PING;
            waitingSince = call.xid == Xid.PING ? waitingSince : Math.min(waitingSince, call.sentAt);
        }
        return new ClientProfile.Traffic(
                timeoutMillis * MILLISECOND,
                lastPingAt,
                lastSentAt,
                lastReplyAt,
                lastReceivedAt,
                waitingSince,
                hasOpenPing);
    }

    private void planTimer() {
        ClientProfile library = profile;
        if (library == null || !isConnected()) {
            return;
        }
        ClientProfile.Traffic last = traffic();
        long dueAt = Math.max(world.now(), Math.min(library.pingsAt(last), library.givesUpAt(last)));
        if (dueAt < timerAt) {
            timerAt = dueAt;
            world.timeline().after(dueAt - world.now(), whileOpen(connection, () -> onTimer(library)));
        }
    }

    private void onTimer(ClientProfile library) {
        timerAt = timerAt <= world.now() ? Long.MAX_VALUE : timerAt;
        if (library.givesUpAt(traffic()) <= world.now()) {
            disconnect("no replies");
        } else if (library.pingsAt(traffic()) <= world.now()) {
            lastPingAt = world.now();
            send(new ClientRequest.Ping(), ReplyHandler.NONE);
            user.onPingSent();
        }
        planTimer();
    }

    /** Opens a connection and asks for the session, unless the server is down. The last connection must have ended. */
    public void connect(SimServer to) {
        long number = world.nextConnection();
        connection = number;
        if (!to.attach(this)) {
            return;
        }
        to.toNode(node -> node.front().onConnected(number, SimServer.CLIENT_ADDRESS, user.identities()));
        server = to;
        isAccepted = false;
        grant = null;
        lastReceivedAt = world.now();
        ByteWriter out = new ByteWriter(64);
        RequestEncoder.connect(
                out,
                new ConnectRequest(0, lastZxid, user.sessionMillis(), session, password, user.acceptsReadOnly(), true));
        transmit(out);
    }

    /** Lets the next connection ask for a new session. */
    public void forgetSession() {
        session = 0;
        password = Bytes.EMPTY;
        lastZxid = 0;
    }

    /** Closes the connection, if there is one. The session stays. */
    public void disconnect(String reason) {
        SimServer from = server;
        long over = connection;
        if (from != null) {
            onClosed(reason);
            from.disconnect(over);
        }
    }

    @Override
    public void closedByServer(long over, CloseReason reason) {
        whileOpen(over, () -> route.closeToClient(whileOpen(over, () -> onClosed(reason.toString()))))
                .run();
    }

    @Override
    public void onClosed(String reason) {
        world.count("client disconnected");
        world.trace(null, user + " disconnected: " + reason);
        server = null;
        while (!calls.isEmpty()) {
            calls.removeFirst().handler.onLost();
        }
        user.onDisconnected();
    }

    /** Bytes are lost if their connection ends before they arrive. */
    private Runnable whileOpen(long over, Runnable arrival) {
        return () -> {
            if (over == connection && server != null) {
                arrival.run();
            }
        };
    }

    // ---- requests

    /** Sends a request. The client must be connected. */
    public void send(ClientRequest request, ReplyHandler handler) {
        boolean isPing = request instanceof ClientRequest.Ping;
        int xid = isPing ? Xid.PING : ++lastXid;
        calls.addLast(new Call(xid, request, handler, world.now()));
        if (!isPing) {
            Object operation = request instanceof ClientRequest.Write write ? write.request() : request;
            world.trace(
                    null, user + " sends " + operation.getClass().getSimpleName() + " to " + server + ": xid " + xid);
        }
        transmit(xid, request);
        planTimer();
    }

    /** Logs in on this connection. A server that refuses it closes the connection. */
    public void logIn(String scheme, String credentials) {
        transmit(Xid.AUTH, new ClientRequest.Auth(SimRequests.bytes(scheme), SimRequests.bytes(credentials)));
    }

    private void transmit(int xid, ClientRequest request) {
        ByteWriter out = new ByteWriter(128);
        RequestEncoder.encode(out, xid, request);
        transmit(out);
    }

    private void transmit(ByteWriter written) {
        Bytes frame = written.toBytes().slice(Integer.BYTES, written.length() - Integer.BYTES);
        lastSentAt = world.now();
        SimServer to = server;
        long over = connection;
        if (to != null) {
            route.toServer(whileOpen(over, () -> to.frame(over, frame)));
        }
    }

    // ---- replies

    @Override
    public void receive(Bytes frames, long over) {
        if (over == connection && server != null && !user.keepsHistory()) {
            reportAnswer(server, frames);
        }
        if (!route.splitsFrames()) {
            route.toClient(frames, whileOpen(over, () -> read(frames)));
        } else if (over == connection && server != null) {
            for (int at = 0; at < frames.length(); ) {
                Bytes frame = frames.slice(
                        at, Integer.BYTES + ByteBuffer.wrap(frames.array()).getInt(frames.offset() + at));
                route.toClient(frame, whileOpen(over, () -> read(frame)));
                at += frame.length();
            }
        }
    }

    @Override
    public void resumeSending(long over) {
        whileOpen(over, route::resumeSending).run();
    }

    /** The reply to a connect request makes a client believe in its session, like each later byte. */
    private void reportAnswer(SimServer from, Bytes frames) {
        if (grant == null) {
            try {
                grant = ConnectReply.decode(new ByteReader(frames).readSized());
            } catch (MalformedBytesException e) {
                throw new ViolationException(user + " cannot decode a reply: " + e.getMessage());
            }
        }
        // The client of a read-only server knows that its session can expire elsewhere.
        if (grant.isGranted() && !grant.readOnly()) {
            world.onAnswered(from, grant.sessionId(), grant.timeoutMillis());
        }
    }

    private void read(Bytes frames) {
        lastReceivedAt = world.now();
        try {
            for (ByteReader in = new ByteReader(frames); in.remaining() > 0 && server != null; ) {
                if (isAccepted) {
                    onFrame(in.readSized());
                    planTimer();
                } else {
                    onConnectReply(ConnectReply.decode(in.readSized()));
                }
            }
        } catch (MalformedBytesException e) {
            throw new ViolationException(user + " cannot decode a reply: " + e.getMessage());
        }
    }

    private void onConnectReply(ConnectReply reply) {
        if (!reply.isGranted()) {
            world.count("session ended");
            world.trace(null, "session " + Long.toHexString(session) + " has ended");
            user.onSessionEnded(session);
            forgetSession();
            disconnect("the session has ended");
            return;
        }
        if (reply.readOnly() && !user.acceptsReadOnly()) {
            throw new ViolationException(user + " does not accept a read-only server, but " + server + " serves it");
        }
        isAccepted = true;
        isReadOnly = reply.readOnly();
        answers++;
        if (session == reply.sessionId() && !password.equals(reply.password())) {
            world.count("password exchanged");
        }
        session = reply.sessionId();
        password = reply.password().compact();
        timeoutMillis = reply.timeoutMillis();
        user.onConnected();
    }

    private void onFrame(Bytes frame) throws MalformedBytesException {
        ReplyDecoder in = new ReplyDecoder();
        in.wrap(frame);
        if (in.xid() == Xid.NOTIFICATION) {
            ReplyDecoder.WatchEvent event = in.readEvent();
            user.onEvent(in.zxid(), event.type(), event.path());
        } else if (in.xid() == Xid.AUTH) {
            world.count(in.error() == 0 ? "login" : "login refused");
        } else if (in.xid() == Xid.PING && (calls.isEmpty() || calls.getFirst().xid != Xid.PING)) {
            // The socket has checked that the operator allows this frame.
            world.count("keepalive");
        } else if (in.xid() == Xid.PING) {
            takeCall(Xid.PING);
            answers++;
            world.count("ping");
        } else {
            onReply(frame, in);
        }
    }

    private Call takeCall(int xid) {
        Call call = calls.pollFirst();
        if (call == null || call.xid != xid) {
            throw new ViolationException(user + " got a reply with xid " + xid + " instead of "
                    + (call == null ? "none" : String.valueOf(call.xid)));
        }
        lastReplyAt = world.now();
        return call;
    }

    private void onReply(Bytes frame, ReplyDecoder in) throws MalformedBytesException {
        int xid = in.xid();
        long zxid = in.zxid();
        Call call = takeCall(xid);
        if (zxid < lastZxid && zxid > 0) {
            throw new ViolationException(
                    user + " got a reply with zxid " + Long.toHexString(zxid) + " after " + Long.toHexString(lastZxid));
        }
        lastZxid = Math.max(lastZxid, zxid);
        answers++;
        world.onOperation();
        world.mix(zxid, in.error());
        world.trace(
                null,
                user + " gets a reply: xid " + xid + ", zxid " + Long.toHexString(zxid) + ", error " + in.error());
        if (in.error() == ErrorCode.THROTTLED_OP.code()) {
            // The later requests build on this one, so the client gives all of them up and tries another server.
            calls.addFirst(call);
            disconnect("throttled");
            return;
        }
        user.onAnswered(call.request, frame);
        call.handler.onReply(in);
    }
}
