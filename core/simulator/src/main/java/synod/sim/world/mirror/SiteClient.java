package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.MILLISECOND;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.service.mirror.tasks.ShippingStatus;
import synod.sim.host.SimConnection;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.Xid;

/** A client that sends the requests of its caller. It keeps its session alive, and tries other servers if it gets no replies. */
final class SiteClient implements SimConnection {
    /** The error of a request whose connection has ended. */
    static final int LOST = -4;

    private static final long STEP_NANOS = 100 * MILLISECOND;

    /**
     * The end of a request.
     *
     * @param frame the reply; empty if it is lost
     * @param wasSemiSync true if the server was semi-synchronous from the request to the reply
     */
    record Result(int error, long zxid, Bytes frame, boolean wasSemiSync) {
        /** Returns the data or the path with which the reply begins. */
        String text() {
            try {
                ReplyDecoder in = new ReplyDecoder();
                in.wrap(frame);
                return in.readString();
            } catch (MalformedBytesException e) {
                throw new ViolationException("a reply with the error " + error + " has no text: " + e.getMessage());
            }
        }
    }

    private record Call(int xid, long sentAt, Consumer<Result> then) {}

    /** The watch events, as type and path. */
    final List<String> events = new ArrayList<>();

    int timeoutMillis = 4_000;
    boolean acceptsReadOnly;

    /** The number of sessions that a server has declared as ended. */
    int endedSessions;

    private final Sites sites;
    private final SplittableRandom random;
    private final ArrayDeque<Call> calls = new ArrayDeque<>();
    private List<SiteServer> servers;
    private @Nullable SiteServer server;
    private long connection;
    private boolean isConnected;
    private long heardAt;
    private long sentAt;
    private long session;
    private Bytes password = Bytes.EMPTY;
    private long lastZxid;
    private int lastXid;

    SiteClient(Sites sites, List<SiteServer> servers) {
        this.sites = sites;
        this.servers = servers;
        this.random = sites.random.split();
        sites.timeline.after(0, this::step);
    }

    /** Ends the connection, and continues the session at one of these servers. Without servers, the client is silent. */
    void moveTo(List<SiteServer> others) {
        servers = others;
        disconnect();
    }

    /** Returns the server that has accepted this client, or null. */
    @Nullable
    SiteServer server() {
        return isConnected ? server : null;
    }

    long session() {
        return session;
    }

    long lastZxid() {
        return lastZxid;
    }

    int pending() {
        return calls.size();
    }

    @Override
    public long connection() {
        return connection;
    }

    private void step() {
        sites.timeline.after(STEP_NANOS, this::step);
        long patience = timeoutMillis * MILLISECOND * 2 / 3;
        if (server == null && !servers.isEmpty()) {
            connect(servers.get(random.nextInt(servers.size())));
        } else if (server != null && sites.now() - heardAt > patience) {
            disconnect();
        } else if (isConnected && sites.now() - sentAt > patience / 4) {
            ByteWriter out = new ByteWriter(16);
            RequestEncoder.encode(out, Xid.PING, new ClientRequest.Ping());
            transmit(out);
        }
    }

    private void connect(SiteServer to) {
        long number = sites.all.get(0).world.nextConnection();
        connection = number;
        if (to.node.attach(this)) {
            server = to;
            heardAt = sites.now();
            to.node.toNode(running -> running.onClientConnected(number, SimServer.CLIENT_ADDRESS, List.of()));
            ByteWriter out = new ByteWriter(64);
            RequestEncoder.connect(
                    out, new ConnectRequest(0, lastZxid, timeoutMillis, session, password, acceptsReadOnly, true));
            transmit(out);
        }
    }

    private void transmit(ByteWriter written) {
        sentAt = sites.now();
        Objects.requireNonNull(server)
                .node
                .frame(connection, written.toBytes().slice(Integer.BYTES, written.length() - Integer.BYTES));
    }

    /** Sends a request. The client must be connected. */
    void send(ClientRequest request, Consumer<Result> then) {
        calls.addLast(new Call(++lastXid, sites.now(), then));
        ByteWriter out = new ByteWriter(128);
        RequestEncoder.encode(out, lastXid, request);
        transmit(out);
    }

    /** Waits for a connection, sends a request, and waits for its end. */
    Result call(ClientRequest request) {
        sites.await("a client connects to " + servers, () -> isConnected);
        List<Result> results = new ArrayList<>();
        send(request, results::add);
        sites.await("a client gets a reply", () -> !results.isEmpty());
        return results.get(0);
    }

    Result write(Request request) {
        return call(new ClientRequest.Write(request));
    }

    @Override
    public void receive(Bytes frames, long over) {
        SiteServer from = server;
        if (over == connection && from != null) {
            boolean waits =
                    from.hasTasks() && from.tasks().acknowledgement() == ShippingStatus.Acknowledgement.SEMI_SYNC;
            long semiSyncSince = waits ? from.semiSyncSince : Long.MAX_VALUE;
            later(over, () -> read(frames, from, semiSyncSince));
        }
    }

    private void later(long over, Runnable action) {
        sites.timeline.after(MILLISECOND / 10, () -> {
            if (over == connection && server != null) {
                action.run();
            }
        });
    }

    private void read(Bytes frames, SiteServer from, long semiSyncSince) {
        heardAt = sites.now();
        try {
            for (ByteReader in = new ByteReader(frames); in.remaining() > 0 && server != null; ) {
                if (isConnected) {
                    onFrame(in.readSized(), from, semiSyncSince);
                } else {
                    onConnectReply(ConnectReply.decode(in.readSized()));
                }
            }
        } catch (MalformedBytesException e) {
            throw new ViolationException("a client cannot decode a reply of " + from + ": " + e.getMessage());
        }
    }

    private void onConnectReply(ConnectReply reply) {
        isConnected = reply.isGranted();
        session = isConnected ? reply.sessionId() : 0;
        password = isConnected ? reply.password().compact() : Bytes.EMPTY;
        if (!isConnected) {
            endedSessions++;
            lastZxid = 0;
            disconnect();
        }
    }

    private void onFrame(Bytes frame, SiteServer from, long semiSyncSince) throws MalformedBytesException {
        ReplyDecoder in = new ReplyDecoder();
        in.wrap(frame);
        if (in.xid() == Xid.NOTIFICATION) {
            ReplyDecoder.WatchEvent event = in.readEvent();
            events.add(event.type() + " " + event.path());
        } else if (in.xid() != Xid.PING) {
            Call call = calls.pollFirst();
            if (call == null || call.xid != in.xid()) {
                throw new ViolationException(from + " answers xid " + in.xid() + " out of order");
            }
            if (in.zxid() > 0 && in.zxid() < lastZxid) {
                throw new ViolationException(from + " answers with zxid 0x" + Long.toHexString(in.zxid()) + " after 0x"
                        + Long.toHexString(lastZxid));
            }
            lastZxid = Math.max(lastZxid, in.zxid());
            from.site.world.onOperation();
            from.site.world.mix(in.zxid(), in.error());
            call.then.accept(new Result(in.error(), in.zxid(), frame, semiSyncSince < call.sentAt));
        }
    }

    @Override
    public void closedByServer(long over, CloseReason reason) {
        later(over, () -> onClosed(reason.toString()));
    }

    private void disconnect() {
        if (server != null) {
            server.node.disconnect(connection);
            onClosed("the client has left");
        }
    }

    @Override
    public void onClosed(String why) {
        server = null;
        isConnected = false;
        while (!calls.isEmpty()) {
            calls.removeFirst().then.accept(new Result(LOST, 0, Bytes.EMPTY, false));
        }
    }
}
