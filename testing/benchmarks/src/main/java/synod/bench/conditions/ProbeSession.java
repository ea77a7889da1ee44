package synod.bench.conditions;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import synod.bench.load.LoadConnection;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;

/**
 * A client for one thread, with one request at a time. It has the timeouts of ZooKeeper's Java client, but not its random pause
 * before a new connection, which would hide the differences between the servers. Any thread may close it.
 */
final class ProbeSession implements AutoCloseable {
    private static final int PAUSE_MILLIS = 20;
    private static final int KEPT_BYTES = 256;

    private final List<InetSocketAddress> servers;
    private final int timeoutMillis;
    private final ByteWriter out = new ByteWriter(KEPT_BYTES);
    private final ReplyDecoder reply = new ReplyDecoder();
    private DataInputStream in = new DataInputStream(InputStream.nullInputStream());
    private Socket socket = new Socket();
    private boolean isClosed;
    private boolean isConnected;
    private @Nullable ConnectReply session;
    private int server;
    private int xid;
    private long lastZxid;
    private final AtomicInteger disconnects = new AtomicInteger();
    private final AtomicInteger expired = new AtomicInteger();

    /** @param server index of the first server to try */
    ProbeSession(List<InetSocketAddress> servers, int server, int timeoutMillis) {
        this.servers = servers;
        this.server = server;
        this.timeoutMillis = timeoutMillis;
    }

    static Bytes path(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static Request creation(String path, int bytes, CreateMode mode) {
        return new Request.Create(path(path), Bytes.wrap(new byte[bytes]), Acl.OPEN, mode, false);
    }

    static void discard(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close a socket", e);
        }
    }

    long lastZxid() {
        return lastZxid;
    }

    /** Returns the number of lost connections, without failed attempts to connect. */
    int disconnects() {
        return disconnects.get();
    }

    /** Returns the number of sessions that the servers have ended. */
    int expired() {
        return expired.get();
    }

    /** Creates a znode, or finds that an attempt with a lost reply has created it. */
    void create(String path, int bytes, CreateMode mode) throws InterruptedException {
        repeat(
                new ClientRequest.Write(creation(path, bytes, mode)),
                error -> error == 0 || error == ErrorCode.NODE_EXISTS.code());
    }

    /** Repeats a request until it succeeds. */
    void insist(ClientRequest request) throws InterruptedException {
        repeat(request, error -> error == 0);
    }

    /** Repeats a request until it gets a wanted error code. */
    void repeat(ClientRequest request, IntPredicate isWanted) throws InterruptedException {
        while (!isWanted.test(call(request))) {
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    /**
     * Sends a request, again after each lost connection, and returns the error code of the reply.
     *
     * @throws InterruptedException if the client is closed
     */
    int call(ClientRequest request) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                if (!isConnected) {
                    connect();
                }
                return exchange(request);
            } catch (IOException | MalformedBytesException e) {
                onLoss();
                if (attempt % servers.size() == 0) {
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        }
    }

    /** Gives up the connection, so that the next request goes to this server. */
    void moveTo(int next) throws InterruptedException {
        onLoss();
        server = next;
    }

    /** Closes the connection but not the session, as the death of a process does. */
    @Override
    public synchronized void close() {
        isClosed = true;
        discard(socket);
    }

    private synchronized void onLoss() throws InterruptedException {
        if (isClosed) {
            throw new InterruptedException("the client is closed");
        }
        disconnects.addAndGet(isConnected ? 1 : 0);
        isConnected = false;
        server = (server + 1) % servers.size();
        discard(socket);
        socket = new Socket();
    }

    private void connect() throws IOException, MalformedBytesException {
        socket.connect(servers.get(server), timeoutMillis / servers.size());
        if (socket.getLocalPort() == socket.getPort()) {
            throw new IOException("no server listens, and the kernel connected the socket to itself");
        }
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(timeoutMillis / servers.size());
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out.reset();
        RequestEncoder.connect(
                out,
                session == null
                        ? LoadConnection.newSession(timeoutMillis)
                        : new ConnectRequest(
                                0, lastZxid, timeoutMillis, session.sessionId(), session.password(), false, true));
        socket.getOutputStream().write(out.array(), 0, out.length());
        ConnectReply answer = ConnectReply.decode(readFrame());
        if (!answer.isGranted()) {
            expired.addAndGet(session == null ? 0 : 1);
            session = null;
            throw new IOException("the session has expired");
        }
        session = answer;
        isConnected = true;
        socket.setSoTimeout(timeoutMillis * 2 / 3);
    }

    private int exchange(ClientRequest request) throws IOException, MalformedBytesException {
        out.reset();
        RequestEncoder.encode(out, ++xid, request);
        socket.getOutputStream().write(out.array(), 0, out.length());
        // Events and replies to pings are no answers.
        do {
            reply.wrap(readFrame());
        } while (reply.xid() != xid);
        lastZxid = Math.max(lastZxid, reply.zxid());
        if (reply.error() == ErrorCode.SESSION_EXPIRED.code() || reply.error() == ErrorCode.SESSION_MOVED.code()) {
            throw new IOException("the connection has lost its session");
        }
        return reply.error();
    }

    /** Returns the start of the next frame, and skips the rest. */
    private Bytes readFrame() throws IOException {
        int length = in.readInt();
        byte[] start = new byte[Math.min(length, KEPT_BYTES)];
        in.readFully(start);
        in.skipNBytes(length - start.length);
        return Bytes.wrap(start);
    }
}
