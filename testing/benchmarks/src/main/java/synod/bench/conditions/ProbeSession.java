package synod.bench.conditions;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import synod.bench.load.BlockingClient;
import synod.bench.load.LoadConnection;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;

/**
 * A client for one thread, with one request at a time. It has the timeouts of ZooKeeper's Java client, but not its random pause
 * before a new connection, which would hide the differences between the servers. Any thread may close it.
 */
final class ProbeSession implements AutoCloseable {
    private static final int PAUSE_MILLIS = 20;

    private final List<InetSocketAddress> servers;
    private final int timeoutMillis;
    private BlockingClient connection = new BlockingClient();
    private boolean isClosed;
    private boolean isConnected;
    private @Nullable ConnectReply session;
    private int server;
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
            } catch (IOException e) {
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
        disconnect();
    }

    private synchronized void onLoss() throws InterruptedException {
        if (isClosed) {
            throw new InterruptedException("the client is closed");
        }
        disconnects.addAndGet(isConnected ? 1 : 0);
        isConnected = false;
        server = (server + 1) % servers.size();
        disconnect();
        connection = new BlockingClient();
    }

    private void connect() throws IOException {
        connection.connect(servers.get(server), timeoutMillis / servers.size());
        ConnectReply answer = connection.greet(
                session == null
                        ? LoadConnection.newSession(timeoutMillis)
                        : new ConnectRequest(
                                0, lastZxid, timeoutMillis, session.sessionId(), session.password(), false, true));
        if (!answer.isGranted()) {
            expired.addAndGet(session == null ? 0 : 1);
            session = null;
            throw new IOException("the session has expired");
        }
        session = answer;
        isConnected = true;
        connection.limitSilence(timeoutMillis * 2 / 3);
    }

    private int exchange(ClientRequest request) throws IOException {
        int error = connection.call(request);
        lastZxid = Math.max(lastZxid, connection.lastZxid());
        if (error == ErrorCode.SESSION_EXPIRED.code() || error == ErrorCode.SESSION_MOVED.code()) {
            throw new IOException("the connection has lost its session");
        }
        return error;
    }

    private void disconnect() {
        try {
            connection.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close a socket", e);
        }
    }
}
