package synod.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.resilience.Commands;
import synod.wire.zookeeper.KeeperFlag;

/**
 * A session with an ensemble of Synod or Apache ZooKeeper. Thread-safe, also for virtual threads.
 *
 * {@snippet :
 * try (Client client = Client.builder(Servers.parse("a:2181,b:2181")).connect()) {
 *     Optional<Call.Data> config = client.call(Call.read("/config").watchedBy(event -> reload()));
 * }
 * }
 *
 * <p><b>Sessions.</b> If a connection breaks, the client connects to another server, sends its credentials again and sets its watches again.
 * If the session has expired, its ephemeral znodes and watches are gone, and all calls fail until {@link #renewSession}.
 *
 * <p><b>Callbacks.</b> Watchers, the listener and the futures of {@link #send} are called one at a time, in the order in which the client
 * learned their news. They may block, throw and use the client: none of that stops the pings. As in Apache's client, {@link #call} does not
 * wait for them, so it can show a change whose watcher has not run yet. A change of the state overtakes a slow callback; see {@link Listener}.
 *
 * <p><b>Chroot.</b> If the {@link Servers} have one, all paths of calls, replies, errors and events are relative to it.
 * Apache's client leaves the chroot in three places, and this one
 * does not: in the list of ephemeral znodes, in the paths that a multi returns, and for a sequential znode with the path {@code /}.
 */
public final class Client implements AutoCloseable {
    private final ClientSettings settings;
    private final Chroot chroot;
    private final RegisteredWatches watches = new RegisteredWatches();
    private final Callbacks callbacks;
    private final Session session;
    private final Requests requests;
    private final GuardedCalls calls;

    /** State of the session. */
    public enum State {
        /** The client has no connection and tries to connect. The session may expire at any time, so stop using its locks. */
        CONNECTING,
        /** The session has ended, with its watches. All calls fail until {@link Client#renewSession}. */
        EXPIRED,
        /** The client is connected. */
        CONNECTED,
        /** The client is closed. */
        CLOSED
    }

    /** Receives the changes of the state, and the events of watches without a {@link Watcher}. */
    @FunctionalInterface
    public interface Listener {
        /** Called when a watch has fired that has no {@link Watcher}. It runs as {@link Watcher#onEvent} does. */
        default void onEvent(Event event) {}

        /**
         * Called for each change of the state, in their order. It waits for earlier callbacks for at most a twelfth of the session timeout,
         * and a second. After that it runs beside them, so a watcher that takes a lock must check {@link Client#state}.
         *
         * <p>Return soon, because the next change and all other callbacks wait. For that reason, a call from here does not wait for a
         * connection, but fails. So after {@link Client#renewSession}, create the ephemeral znodes and watches at the next CONNECTED.
         *
         * @param detail reason for the user, one sentence
         */
        void onState(State state, String detail);
    }

    private Client(ClientSettings settings) {
        ScheduledExecutorService timer = ClientThreads.timer();
        this.settings = settings;
        this.chroot = new Chroot(settings.servers().chroot());
        this.callbacks = new Callbacks(settings.listener(), settings.maxQueuedEvents());
        this.session = new Session(settings, watches, callbacks, timer);
        this.requests = new Requests(settings, session, callbacks, timer);
        this.calls = new GuardedCalls(Commands.create(), settings.sessionMillis(), session::expiries, requests::call);
    }

    /** Returns a builder for a client of these servers. */
    public static Builder builder(Servers servers) {
        return new Builder(servers);
    }

    /**
     * Starts a session with these four settings of a {@link Builder}, and the defaults of the others.
     *
     * @param timeoutMillis the session timeout
     */
    public static Client connect(
            Servers servers, Transport transport, int timeoutMillis, List<Auth> auths, Listener listener)
            throws InterruptedException {
        Builder builder = builder(servers).transport(transport).sessionTimeout(Duration.ofMillis(timeoutMillis));
        auths.forEach(builder::auth);
        return builder.listener(listener).connect();
    }

    /** Waits for a reply of {@link #send}. Throws the exception with which the request failed, without a wrapper. */
    public static <T> T await(CompletableFuture<T> reply, Duration timeout) throws InterruptedException {
        long millis = TimeUnit.MILLISECONDS.convert(timeout);
        try {
            return reply.get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw NotConnectedException.afterSending(
                    NotConnectedException.Reason.TIMED_OUT,
                    "no reply within " + millis + " ms; the result of a write is unknown");
        } catch (ExecutionException e) {
            throw Requests.failureOf(e);
        }
    }

    /**
     * Sends a request without blocking, and never repeats it. The server executes the requests in their order, but one that fails does not
     * stop the later ones. The future fails with the exceptions of {@link #call}, at the latest at the deadline.
     *
     * <p>The event thread completes the future, after the callbacks of all earlier events. So if one of them blocks until the deadline, the
     * future fails with {@code TIMED_OUT}, even if the server has replied or the client is closed. A callback may wait for this future, but
     * not for one that is derived from it. At most 100,000 requests, with 128 MiB, can be open.
     */
    public <T> CompletableFuture<T> send(Call<T> request) {
        return requests.send(List.of(prepared(request))).getFirst();
    }

    /** Sends several requests as {@link #send} does, but with fewer system calls. */
    public <T> List<CompletableFuture<T>> sendAll(List<Call<T>> all) {
        return requests.send(all.stream().map(this::prepared).toList());
    }

    /**
     * Sends a request and waits for the reply. Repeats a read if the connection breaks, and every request that a busy server has
     * refused, up to two times. All calls together get one retry for ten calls, and one in each second.
     *
     * @throws ServerErrorException if the server replies with an error
     * @throws NotConnectedException if there is no reply by the deadline, no connection for a session timeout, or no session, or if the
     *     connection breaks
     * @throws RequestTooLargeException if the request exceeds {@link Builder#maxRequestBytes}
     * @throws InterruptedException if the thread is interrupted. A write may still happen; other threads are not affected
     */
    public <T> T call(Call<T> request) throws InterruptedException {
        return execute(prepared(request));
    }

    private <T> Call<T> prepared(Call<T> request) {
        if (request.needsMulti()) {
            // A server would close the connection, and leave the results of all open writes unknown.
            throw new IllegalArgumentException("the check of " + request.path() + " works only as a part of a multi");
        }
        return request.below(chroot);
    }

    @SuppressWarnings("unchecked") // The reply belongs to this request.
    private <T> T execute(Call<T> request) throws InterruptedException {
        Deadline deadline = requests.deadlineOf(request);
        try {
            return (T) calls.call(request, deadline);
        } finally {
            if (settings.callsAwaitCallbacks()) {
                callbacks.awaitQueued(deadline);
            }
        }
    }

    /**
     * Creates the missing ancestors of a znode, as persistent znodes without data. Other clients may do the same at the same time. Fails as
     * {@link #call} does, and may then be repeated.
     */
    public void createParents(String path, List<AccessRule> acl) throws InterruptedException {
        Deque<String> missing = new ArrayDeque<>();
        // It searches from the bottom, because the client may have no rights above the first ancestor that exists.
        for (int end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
            if (exists(path.substring(0, end))) {
                break;
            }
            missing.push(path.substring(0, end));
        }
        for (String ancestor : missing) {
            try {
                call(Call.createWithoutStat(ancestor, null, acl));
            } catch (ServerErrorException e) {
                if (e.code() != ServerError.NODE_EXISTS) {
                    throw e;
                }
            }
        }
    }

    private boolean exists(String path) throws InterruptedException {
        try {
            return call(Call.stat(path)).isPresent();
        } catch (ServerErrorException e) {
            // Only a znode that exists has an access list.
            if (e.code() == ServerError.NO_AUTH) {
                return true;
            }
            throw e;
        }
    }

    /**
     * Reads the names of all children with {@link Call#page}, so no reply limit applies. Unlike {@link Call#children}, a wide directory is
     * not read in one state. The Stat is that of the first page. Fails as {@link #call} does.
     */
    public Call.Children children(String path) throws InterruptedException {
        return children(path, false);
    }

    /** Reads the names of all children as {@link #children} does, with a watch that covers them all and reports to the listener. */
    public Call.Children watchChildren(String path) throws InterruptedException {
        return children(path, true);
    }

    private Call.Children children(String path, boolean isWatching) throws InterruptedException {
        Call.Page first = call(Call.page(path, "", Integer.MAX_VALUE, false, isWatching));
        List<String> names = new ArrayList<>(first.names());
        for (String after = first.next(); after != null; ) {
            Call.Page page = call(Call.page(path, after, Integer.MAX_VALUE));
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
            byte[] bits = execute(Call.data(KeeperFlag.PATH)).data();
            return bits != null && KeeperFlag.decode(Bytes.wrap(bits)).containsAll(needed);
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_NODE || e.code() == ServerError.NO_AUTH) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Sends credentials, now and after each reconnect.
     *
     * @throws ServerErrorException if the server refuses the credentials; the server also closes the connection then
     * @throws LoginFailedException if the login fails in the client
     */
    public void authenticate(Auth auth) throws InterruptedException {
        await(session.authenticate(auth), settings.callTimeout());
    }

    /** Removes all watches on a path, also at the server. */
    public void removeWatches(String path) throws InterruptedException {
        call(Call.removeWatches(path));
    }

    /**
     * Takes a watcher off all its watches. It still gets the events that are queued. The server keeps sending those of a persistent watch
     * until {@link #removeWatches} or a reconnect.
     */
    public void removeWatcher(Watcher watcher) {
        watches.remove(watcher);
    }

    /** Returns the paths in one list of watches. */
    public List<String> watched(WatchList list) {
        return watches.paths(list);
    }

    /** Returns the state of the session. It never waits for callbacks, and is not CONNECTED after a long pause of the process. */
    public State state() {
        return session.state();
    }

    /**
     * Waits until the client is connected, for at most the session timeout.
     *
     * @throws NotConnectedException if it is not connected by then, if the session has expired, or if the client is closed
     */
    public void awaitConnected() throws InterruptedException {
        session.awaitConnection();
    }

    /**
     * Starts a new session if the last one has expired, and otherwise does nothing. It does not block: further calls wait for the
     * connection, except in {@link Listener#onState}. The new session has the credentials of the old one, but no ephemeral znodes and no watches.
     *
     * @throws NotConnectedException if the client is closed
     */
    public void renewSession() {
        session.renew();
    }

    /** Returns the id of the session. After an expiry, it changes when the new session is established. */
    public long sessionId() {
        return session.id();
    }

    /** Returns the session timeout that the server granted, zero without a connection. */
    public Duration sessionTimeout() {
        Connection now = session.connection();
        return now == null ? Duration.ZERO : Duration.ofMillis(now.timeoutMillis());
    }

    /** Returns the servers that the client can use. */
    public Servers servers() {
        return settings.servers();
    }

    /** Returns the transport to the servers: TLS or plain TCP. */
    public Transport transport() {
        return settings.transport();
    }

    /** Returns the connected server, or null without a connection. */
    public Servers.@Nullable Address server() {
        Connection now = session.connection();
        return now == null ? null : now.server();
    }

    /**
     * Ends the session, after it has told the listener. If the client is connected, the server has deleted the ephemeral znodes when this
     * returns. Open calls end, later ones fail, and no further watcher is called. A future of {@link #send} that waits behind a blocked
     * callback ends when that returns, or at its deadline. A callback may close the client.
     */
    @Override
    public void close() {
        session.close();
    }

    /** The settings of a client. Not thread-safe. A builder can connect several clients. */
    public static final class Builder {
        /** The default of {@code jute.maxbuffer}. */
        private static final int USUAL_REQUEST_BYTES = 0xfffff;

        private final Servers servers;
        private final List<Auth> auths = new ArrayList<>();
        private Transport transport = Transport.PLAIN;
        private int sessionMillis = 10_000;
        private Duration callTimeout = Duration.ofSeconds(30);
        private @Nullable Listener listener;
        private int maxRequestBytes = USUAL_REQUEST_BYTES;
        private int maxQueuedEvents = 100_000;
        private boolean renewsSessions;
        private boolean callsAwaitCallbacks;

        private Builder(Servers servers) {
            this.servers = Objects.requireNonNull(servers);
        }

        /** Sets the session timeout to ask for, which also limits each wait for a connection. The default is 10 s. */
        public Builder sessionTimeout(Duration timeout) {
            long millis = TimeUnit.MILLISECONDS.convert(timeout);
            if (millis < 1 || millis > Integer.MAX_VALUE) {
                throw new IllegalArgumentException("the session timeout must be from 1 ms to 24 days: " + timeout);
            }
            sessionMillis = (int) millis;
            return this;
        }

        /** Sets the deadline of each call, with its retries. The default is 30 s. See also {@link Call#within}. */
        public Builder callTimeout(Duration timeout) {
            callTimeout = Deadline.requirePositive("the call timeout", timeout);
            return this;
        }

        /** Sets the transport, for example TLS. The default is plain TCP. */
        public Builder transport(Transport layer) {
            transport = Objects.requireNonNull(layer);
            return this;
        }

        /** Adds credentials, which the client sends on each connection. */
        public Builder auth(Auth auth) {
            auths.add(Objects.requireNonNull(auth));
            return this;
        }

        /** Sets the listener. An application with ephemeral znodes or watches needs one, to learn that they may be lost. */
        public Builder listener(Listener receiver) {
            listener = Objects.requireNonNull(receiver);
            return this;
        }

        /** Sets the size above which a request fails without being sent. Use the servers' {@code jute.maxbuffer}; both default to 1,048,575. */
        public Builder maxRequestBytes(int bytes) {
            maxRequestBytes = requirePositive("maxRequestBytes", bytes);
            return this;
        }

        /**
         * Sets how many events may wait for slow callbacks. One more ends the session as an expiry does, so no event is lost unnoticed. The
         * default is 100,000. An event counts once more for each 256 characters of its path.
         *
         * <p>The client reports EXPIRED, and then closes the session at the server before it opens another. If that fails for a session
         * timeout, the ephemeral znodes remain until the server expires the session.
         */
        public Builder maxQueuedEvents(int count) {
            maxQueuedEvents = requirePositive("maxQueuedEvents", count);
            return this;
        }

        private static int requirePositive(String name, int value) {
            if (value < 1) {
                throw new IllegalArgumentException(name + " must be positive: " + value);
            }
            return value;
        }

        /**
         * Lets the client start a new session by itself after each expiry. Calls then succeed although the ephemeral znodes and watches are
         * gone, also those that were made before the listener was told. Use it only if no write relies on an ephemeral znode.
         */
        public Builder renewExpiredSessions() {
            renewsSessions = true;
            return this;
        }

        /**
         * Lets {@link Client#call} wait until the callbacks of earlier events have returned, but not beyond its deadline. The calling thread
         * must then hold no lock that a callback needs.
         */
        public Builder callsAwaitCallbacks() {
            callsAwaitCallbacks = true;
            return this;
        }

        /**
         * Starts a session. If all addresses refuse the connection, the method fails at once. If a server accepts connections but does
         * not serve clients yet, the method tries again until the session timeout.
         *
         * @throws NotConnectedException if no server is available; the message lists each address with the reason
         * @throws ServerErrorException if the server refuses the credentials
         * @throws LoginFailedException if the login fails in the client
         */
        public Client connect() throws InterruptedException {
            Client client = new Client(new ClientSettings(
                    servers,
                    transport,
                    sessionMillis,
                    callTimeout,
                    List.copyOf(auths),
                    listener,
                    maxRequestBytes,
                    maxQueuedEvents,
                    renewsSessions,
                    callsAwaitCallbacks));
            client.session.start();
            return client;
        }
    }
}
