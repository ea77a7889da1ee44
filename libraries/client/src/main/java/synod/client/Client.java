package synod.client;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import synod.client.internal.SaslMechanism;
import synod.kernel.Bytes;
import synod.resilience.Commands;
import synod.wire.zookeeper.KeeperFlag;

/**
 * Session with an ensemble. If a connection breaks, the client connects to another server, sends its credentials again and
 * sets its watches again. If the session has expired, the client starts a new one and reports that to its listener.
 *
 * <p>If the {@link Servers} have a chroot, all paths of calls, replies, errors and events are relative to it. A path that does
 * not begin with a slash then causes an {@link IllegalArgumentException}.
 *
 * <p>Thread-safe. The client calls the listener on its own thread, so the listener must not block or wait for replies. That
 * thread also sends the pings, and notices a lost connection.
 *
 * <p>{@link #call} has a budget: all calls together get one retry for ten calls, and one in each second. {@link #send} repeats nothing,
 * so it suits several requests in a fixed order.
 *
 * <p>Apache's client leaves the chroot in three places, and this one does not: in the list of ephemeral znodes, in the paths that a
 * multi returns, and for a sequential znode with the path {@code /}.
 */
public final class Client implements AutoCloseable {
    private static final long CLOSING_MILLIS = 2_000;
    private static final long PAUSE_MILLIS = 200;
    private static final int CONNECT_MILLIS = 5_000;

    private final Servers servers;
    private final Chroot chroot;
    private final Transport transport;
    private final int timeoutMillis;
    private final Listener listener;
    private final RegisteredWatches watches = new RegisteredWatches();
    private final CompletableFuture<State> started = new CompletableFuture<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Object lock = new Object();
    private final GuardedCalls calls;
    private final ConnectionListener connectionListener = new ConnectionListener();
    private final Thread thread = new Thread(null, this::run, "synod-client", 0, false);

    // Guarded by lock.
    private final List<Auth> auths = new ArrayList<>();
    private State state = State.CONNECTING;
    private @Nullable Connection connection;
    private long sessionId;
    private byte[] password = new byte[16];
    private long lastZxid;

    // Used only by the client's thread.
    private int nextServer;

    /** State of the session. */
    public enum State {
        /** The client has no connection and tries to connect. */
        CONNECTING,
        /** The session has expired, and the client starts a new one. Only listeners see this value. */
        EXPIRED,
        /** The client is connected. */
        CONNECTED,
        /** The client is closed. */
        CLOSED
    }

    /** Receives events and changes of the state. */
    public interface Listener {
        /** Called when a watch has fired. */
        void onEvent(Event event);

        /**
         * Called when the state has changed.
         *
         * @param detail reason for the user, one sentence
         */
        void onState(State state, String detail);
    }

    private Client(Servers servers, Transport transport, int timeoutMillis, List<Auth> auths, Listener listener) {
        this.servers = servers;
        this.chroot = new Chroot(servers.chroot());
        this.transport = transport;
        this.timeoutMillis = timeoutMillis;
        this.auths.addAll(auths);
        this.listener = listener;
        this.calls = new GuardedCalls(Commands.create(), timeoutMillis, this::callOnce);
    }

    /**
     * Starts a session. If all addresses refuse the connection, the method fails at once. If a server accepts connections
     * but does not serve clients yet, the method tries again until the timeout.
     *
     * @param transport TLS or plain TCP
     * @param timeoutMillis requested session timeout, and maximum wait for a connection; at least 1
     * @throws NotConnectedException if no server is available; the message lists each address with the reason
     * @throws ServerErrorException if the server refuses the credentials
     * @throws LoginFailedException if the login fails in the client
     */
    public static Client connect(
            Servers servers, Transport transport, int timeoutMillis, List<Auth> auths, Listener listener)
            throws InterruptedException {
        Client client = new Client(servers, transport, timeoutMillis, auths, listener);
        client.thread.setDaemon(true);
        client.thread.start();
        try {
            await(client.started, Long.MAX_VALUE);
            return client;
        } catch (RuntimeException | InterruptedException e) {
            client.closing.countDown();
            throw e;
        }
    }

    /** Waits for a reply. Throws the exception with which the request failed. */
    public static <T> T await(CompletableFuture<T> reply, long millis) throws InterruptedException {
        try {
            return reply.get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new NotConnectedException("no reply within " + millis + " ms; the result of a write is unknown");
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException("unexpected failure of a request", cause);
        }
    }

    /**
     * Sends a request. Replies arrive in the order of the requests. Without a connection it waits for one, except on the client's own
     * thread, where the reply fails at once with {@link NotConnectedException}.
     */
    public <T> CompletableFuture<T> send(Call<T> request) throws InterruptedException {
        return wouldWaitForItself() ? notConnected() : awaitConnection().send(request.below(chroot), false);
    }

    /** Sends several requests as {@link #send} does, but with fewer system calls. */
    public <T> List<CompletableFuture<T>> sendAll(List<Call<T>> requests) throws InterruptedException {
        if (wouldWaitForItself()) {
            return requests.stream().map(request -> this.<T>notConnected()).toList();
        }
        return awaitConnection()
                .sendAll(requests.stream().map(request -> request.below(chroot)).toList());
    }

    private boolean wouldWaitForItself() {
        return Thread.currentThread().equals(thread) && state() == State.CONNECTING;
    }

    private <T> CompletableFuture<T> notConnected() {
        return CompletableFuture.failedFuture(
                new NotConnectedException("no connection to " + servers + "; the client keeps trying"));
    }

    /**
     * Sends a request and waits for the reply. Repeats a read if the connection breaks, and every request that a busy server has
     * refused, up to two times.
     *
     * @throws ServerErrorException if the server replies with an error
     * @throws NotConnectedException if there is no connection, or if it breaks
     */
    @SuppressWarnings("unchecked") // The reply belongs to this request.
    public <T> T call(Call<T> request) throws InterruptedException {
        return (T) calls.call(request.below(chroot));
    }

    /**
     * Reads the names of all children with {@link Call#page}, so no reply limit applies. Unlike {@link Call#children}, a wide directory is
     * not read in one state. The Stat and the watch are those of the first page. Fails as {@link #call} does.
     */
    public Call.Children children(String path, boolean isWatching) throws InterruptedException {
        Call.Page first = call(Call.page(path, "", Integer.MAX_VALUE, false, isWatching));
        List<String> names = new ArrayList<>(first.names());
        for (String after = first.next(); after != null; ) {
            Call.Page page = call(Call.page(path, after, Integer.MAX_VALUE, false, false));
            names.addAll(page.names());
            after = page.next();
        }
        return new Call.Children(names, first.stat());
    }

    /**
     * Returns true if the connected server has the operations of ClickHouse Keeper that a request needs. Apache ZooKeeper has none, and
     * Synod has no such writes during a migration or an upgrade from its first release. A server without them refuses the request, and may
     * close the connection. The answer takes one round trip.
     */
    public boolean supports(Call<?> request) throws InterruptedException {
        Set<KeeperFlag> needed = request.neededFlags();
        if (needed.isEmpty()) {
            return true;
        }
        try {
            byte[] bits = ((Call.Data) calls.call(Call.data(KeeperFlag.PATH, false))).data();
            return bits != null && KeeperFlag.decode(Bytes.wrap(bits)).containsAll(needed);
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_NODE || e.code() == ServerError.NO_AUTH) {
                return false;
            }
            throw e;
        }
    }

    private Object callOnce(Call<?> request) throws InterruptedException {
        // No timeout: the client closes a silent connection, and the request then fails.
        return await(awaitConnection().sendRefusable(request), Long.MAX_VALUE);
    }

    /**
     * Sends credentials, now and after each reconnect.
     *
     * @throws ServerErrorException if the server refuses the credentials; the server also closes the connection then
     * @throws LoginFailedException if the login fails in the client
     */
    public void authenticate(Auth auth) throws InterruptedException {
        await(authenticate(awaitConnection(), auth), Long.MAX_VALUE);
        synchronized (lock) {
            auths.add(auth);
        }
    }

    /** Removes all watches on a path. */
    public void removeWatches(String path) throws InterruptedException {
        call(Call.removeWatches(path));
        watches.removeAll(path);
    }

    /** Returns the paths in one list of watches. */
    public List<String> watched(WatchList list) {
        return watches.paths(list);
    }

    /** Returns the state of the session. */
    public State state() {
        synchronized (lock) {
            return state;
        }
    }

    /** Returns the number of the session, 0 before the first one. */
    public long sessionId() {
        synchronized (lock) {
            return sessionId;
        }
    }

    /** Returns the session timeout that the server granted, 0 without a connection. */
    public int sessionTimeoutMillis() {
        Connection now = connection();
        return now == null ? 0 : now.timeoutMillis();
    }

    /** Returns the servers that the client can use. */
    public Servers servers() {
        return servers;
    }

    /** Returns the transport to the servers: TLS or plain TCP. */
    public Transport transport() {
        return transport;
    }

    /** Returns the connected server, or null without a connection. */
    public Servers.@Nullable Address server() {
        Connection now = connection();
        return now == null ? null : now.server();
    }

    private @Nullable Connection connection() {
        synchronized (lock) {
            return state == State.CONNECTED ? connection : null;
        }
    }

    private Connection awaitConnection() throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        synchronized (lock) {
            while (true) {
                if (state == State.CONNECTED && connection != null) {
                    return connection;
                }
                long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
                if (state == State.CLOSED || left <= 0) {
                    throw new NotConnectedException(
                            "no connection to " + servers + " for " + timeoutMillis + " ms; the client keeps trying");
                }
                lock.wait(left);
            }
        }
    }

    /** Ends the session. If the client is connected, the server has deleted the ephemeral znodes when this returns. */
    @Override
    public void close() {
        Connection last;
        synchronized (lock) {
            last = state == State.CONNECTED ? connection : null;
            state = State.CLOSED;
            lock.notifyAll();
        }
        if (last != null) {
            try {
                await(last.send(Call.close(), false), CLOSING_MILLIS);
            } catch (NotConnectedException | ServerErrorException e) {
                // The session then expires after its timeout.
                last.close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            last.close();
        }
        closing.countDown();
    }

    /** Opens one connection after the other, on the client's thread. */
    private void run() {
        long startNanos = System.nanoTime();
        try {
            while (!isClosed()) {
                Attempts attempts = new Attempts();
                Connection next = open(attempts);
                if (next == null) {
                    boolean isOver = System.nanoTime() - startNanos > TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
                    if (!started.isDone() && (isOver || attempts.areAllPermanent())) {
                        started.completeExceptionally(new NotConnectedException(attempts.message(servers)));
                        return;
                    }
                    if (closing.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                        return;
                    }
                } else {
                    use(next);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            started.completeExceptionally(new NotConnectedException("the client was closed before it was connected"));
        }
    }

    private boolean isClosed() {
        return closing.getCount() == 0 || state() == State.CLOSED;
    }

    /** Uses a connection until it breaks. */
    private void use(Connection next) throws InterruptedException {
        if (next.timeoutMillis() <= 0) {
            next.close();
            forgetSession();
            return;
        }
        CompletableFuture<?> restored;
        synchronized (lock) {
            if (state == State.CLOSED) {
                next.close();
                return;
            }
            sessionId = next.sessionId();
            password = next.password();
            restored = restore(next);
            connection = next;
        }
        CompletableFuture<?> unused = restored.whenComplete((nothing, failure) -> onRestored(next, failure));
        try {
            next.read();
        } catch (IOException e) {
            onBroken(next, Connection.reason(e));
        }
    }

    private void forgetSession() {
        long gone;
        synchronized (lock) {
            gone = sessionId;
            sessionId = 0;
            password = new byte[16];
        }
        watches.clear();
        listener.onState(
                State.EXPIRED,
                "session 0x" + Long.toHexString(gone)
                        + " has expired: the server has deleted its ephemeral znodes and watches");
    }

    /** Sends the credentials and then the watches, as ZooKeeper's clients do. Each step waits for the one before. */
    private CompletableFuture<?> restore(Connection next) {
        CompletableFuture<?> last = CompletableFuture.completedFuture(State.CONNECTING);
        for (Auth auth : auths) {
            last = last.thenCompose(done -> authenticate(next, auth));
        }
        return watches.isEmpty()
                ? last
                : last.thenCompose(
                        done -> next.send(Call.restore(lastZxid, watches).below(chroot), false));
    }

    private static CompletableFuture<Object> authenticate(Connection to, Auth auth) {
        return auth.scheme().equals(SaslMechanism.SCHEME) ? SaslLogin.start(to, auth) : to.send(Call.auth(auth), true);
    }

    private void onRestored(Connection now, @Nullable Throwable failure) {
        if (failure != null) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof ServerErrorException || cause instanceof LoginFailedException) {
                started.completeExceptionally(cause);
                now.close();
            }
            return;
        }
        synchronized (lock) {
            if (state == State.CLOSED || connection != now) {
                return;
            }
            state = State.CONNECTED;
            lock.notifyAll();
        }
        listener.onState(State.CONNECTED, "connected to " + now.server());
        started.complete(State.CONNECTED);
    }

    private void onBroken(Connection broken, String reason) {
        boolean wasConnected;
        synchronized (lock) {
            wasConnected = state == State.CONNECTED;
            connection = null;
            if (state != State.CLOSED) {
                state = State.CONNECTING;
            }
        }
        if (wasConnected) {
            listener.onState(State.CONNECTING, "connection to " + broken.server() + " lost: " + reason);
        }
    }

    /** Tries each server once, starting after the last one. */
    private @Nullable Connection open(Attempts attempts) {
        int count = servers.all().size();
        for (int i = 0; i < count && !isClosed(); i++) {
            Servers.Address server = servers.all().get(Math.floorMod(nextServer++, count));
            try {
                for (InetAddress address : InetAddress.getAllByName(server.host())) {
                    Connection opened = open(server, address, attempts);
                    if (opened != null) {
                        return opened;
                    }
                }
            } catch (UnknownHostException e) {
                attempts.add(server.toString(), "cannot resolve the host name", true);
            }
        }
        return null;
    }

    private @Nullable Connection open(Servers.Address server, InetAddress address, Attempts attempts) {
        Socket socket = new Socket(Proxy.NO_PROXY);
        boolean isConnected = false;
        try {
            socket.connect(new InetSocketAddress(address, server.port()), Math.min(CONNECT_MILLIS, timeoutMillis));
            isConnected = true;
            socket.setSoTimeout(timeoutMillis);
            Connection opened = new Connection(server, transport.wrap(socket, server), connectionListener);
            long seen;
            long session;
            byte[] secret;
            synchronized (lock) {
                seen = lastZxid;
                session = sessionId;
                secret = password;
            }
            opened.connect(seen, timeoutMillis, session, secret);
            return opened;
        } catch (EOFException e) {
            String reason =
                    "closes connections at once, for example because it has no quorum, expects TLS, or is not a client port";
            attempts.add(server.toString(), reason, false);
        } catch (ConnectException e) {
            attempts.add(server.toString(), "no server listens there (" + e.getMessage() + ")", true);
        } catch (SocketTimeoutException e) {
            attempts.add(server.toString(), isConnected ? "does not reply" : "cannot be reached", false);
        } catch (SSLException e) {
            attempts.add(server.toString(), "TLS handshake failed: " + Connection.reason(e), true);
            attempts.hasTlsFailed = true;
        } catch (IOException e) {
            attempts.add(server.toString(), Connection.reason(e), !isConnected);
        }
        try {
            socket.close();
        } catch (IOException e) {
            attempts.add(server.toString(), Connection.reason(e), false);
        }
        return null;
    }

    /** Failed attempts to connect, with their reasons. */
    private static final class Attempts {
        private final List<String> lines = new ArrayList<>();
        private boolean areAllPermanent = true;
        private boolean hasTlsFailed;

        void add(String server, String reason, boolean isPermanent) {
            lines.add("  " + server + ": " + reason);
            areAllPermanent &= isPermanent;
        }

        /** Returns true if it is useless to try again. */
        boolean areAllPermanent() {
            return areAllPermanent;
        }

        String message(Servers servers) {
            String rest = areAllPermanent
                    ? "Start a server with: synod server    or choose another one with: --server HOST:PORT"
                    : "Check the servers with: synod status " + servers;
            String tls =
                    "Check that this is the secureClientPort. Name the issuer of the server with --tls-trust, and your certificate with --tls-key";
            return "no connection\n" + String.join("\n", lines) + "\n" + (hasTlsFailed ? tls : rest);
        }
    }

    private final class ConnectionListener implements Connection.Listener {
        @Override
        public void onEvent(Event ofServer) {
            Event event = new Event(ofServer.kind(), chroot.toClient(ofServer.path()), ofServer.zxid());
            watches.onEvent(event);
            listener.onEvent(event);
        }

        @Override
        public void onWatch(WatchList list, String path) {
            watches.add(list, path);
        }

        @Override
        public void onZxid(long zxid) {
            synchronized (lock) {
                lastZxid = Math.max(lastZxid, zxid);
            }
        }
    }
}
