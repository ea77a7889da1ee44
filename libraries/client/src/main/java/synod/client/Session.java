package synod.client;

import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.client.Client.State;
import synod.client.NotConnectedException.Reason;
import synod.client.OpenRequest.Kind;
import synod.client.internal.SaslMechanism;
import synod.kernel.Bytes;
import synod.wire.zookeeper.ConnectRequest;

/**
 * The state of a client, and the thread that opens one connection after the other and reads from it. Thread-safe.
 *
 * <pre>
 * CONNECTING to CONNECTED   a server has accepted the session, its credentials and its watches
 * CONNECTED  to CONNECTING  the connection has broken, or the server is silent
 * either     to EXPIRED     a server has refused the session, or the queue of events is full
 * EXPIRED    to CONNECTING  the application has asked for a new session, now or in its settings
 * any        to CLOSED      the application has closed the client, or the reading thread has failed
 * </pre>
 */
final class Session implements Connection.Listener {
    private static final long CLOSING_MILLIS = 2_000;
    private static final long PAUSE_MILLIS = 200;

    /** With three bytes for each character, a request for watches still stays far below the usual limit of 1 MiB. */
    private static final int WATCH_BATCH_CHARACTERS = 128 << 10;

    private final ClientSettings settings;
    private final Chroot chroot;
    private final RegisteredWatches watches;
    private final Callbacks callbacks;
    private final ScheduledExecutorService timer;

    /** The watcher of calls that name none. */
    private final Watcher listener;

    private final List<Auth> auths;
    private final CompletableFuture<State> started = new CompletableFuture<>();
    private final Object lock = new Object();

    // Guarded by lock.
    private final Set<OpenRequest<?>> awaitingConnection = new LinkedHashSet<>();
    private State state = State.CONNECTING;
    private String detail = "";
    private @Nullable String refusal;
    private @Nullable Connection connection;
    private long sessionId;
    private long expiries;
    private boolean wasConnected;

    // Used only by the reading thread.
    private long resumedId;
    private byte[] password = new byte[16];
    private long lastZxid;
    private @Nullable AbandonedSession abandoned;
    private volatile boolean isRestored;

    Session(ClientSettings settings, RegisteredWatches watches, Callbacks callbacks, ScheduledExecutorService timer) {
        this.settings = settings;
        this.chroot = new Chroot(settings.servers().chroot());
        this.watches = watches;
        this.callbacks = callbacks;
        this.timer = timer;
        this.auths = new CopyOnWriteArrayList<>(settings.auths());
        Client.Listener given = settings.listener();
        this.listener = given == null ? _ -> {} : given::onEvent;
    }

    /** Opens the first connection; see {@link Client.Builder#connect}. */
    void start() throws InterruptedException {
        ClientThreads.create("synod-client", this::run).start();
        try {
            Client.await(started, ChronoUnit.FOREVER.getDuration());
        } catch (RuntimeException | InterruptedException e) {
            close();
            throw e;
        }
        callbacks.awaitQueued(Deadline.after(Duration.ofMillis(CLOSING_MILLIS)));
    }

    State state() {
        synchronized (lock) {
            return state == State.CONNECTED && connection() == null ? State.CONNECTING : state;
        }
    }

    long id() {
        synchronized (lock) {
            return sessionId;
        }
    }

    /** Returns the number of sessions that have expired. */
    long expiries() {
        synchronized (lock) {
            return expiries;
        }
    }

    /** Returns the connection, or null unless the state is CONNECTED. */
    @Nullable
    Connection connection() {
        synchronized (lock) {
            return state == State.CONNECTED && connection != null && !connection.isSilent() ? connection : null;
        }
    }

    /**
     * Gives requests to the connection. Without one, they wait for at most the session timeout.
     *
     * @throws NotConnectedException if none of them will be sent
     */
    void submit(List<OpenRequest<?>> requests) {
        synchronized (lock) {
            Connection now = connection();
            if (now != null && awaitingConnection.isEmpty()) {
                now.send(requests);
                return;
            }
            requireWaitable();
            awaitingConnection.addAll(requests);
        }
        Future<?> unused = timer.schedule(() -> giveUp(requests), settings.sessionMillis(), TimeUnit.MILLISECONDS);
    }

    private void giveUp(List<OpenRequest<?>> requests) {
        synchronized (lock) {
            for (OpenRequest<?> request : requests) {
                if (awaitingConnection.remove(request)) {
                    request.reply().completeExceptionally(noConnection(" for " + settings.sessionMillis() + " ms"));
                }
            }
        }
    }

    private void requireWaitable() {
        if (state == State.EXPIRED || state == State.CLOSED) {
            throw ended();
        }
        // While the listener waits, it would miss the next changes of the state.
        if (callbacks.isStateThread()) {
            throw noConnection("");
        }
    }

    private NotConnectedException ended() {
        return NotConnectedException.beforeSending(
                state == State.EXPIRED ? Reason.SESSION_EXPIRED : Reason.CLOSED, detail);
    }

    private NotConnectedException noConnection(String duration) {
        return new NotConnectedException("no connection to " + settings.servers() + duration
                + (refusal == null ? "" : " (" + refusal + ")") + "; the client keeps trying");
    }

    /** Waits for a connection, for at most the session timeout. */
    Connection awaitConnection() throws InterruptedException {
        Deadline deadline = Deadline.after(Duration.ofMillis(settings.sessionMillis()));
        synchronized (lock) {
            while (true) {
                Connection now = connection();
                if (now != null) {
                    return now;
                }
                requireWaitable();
                long leftNanos = deadline.leftNanos();
                if (leftNanos <= 0) {
                    throw noConnection(" for " + settings.sessionMillis() + " ms");
                }
                TimeUnit.NANOSECONDS.timedWait(lock, leftNanos);
            }
        }
    }

    /** Sends credentials, and keeps them for later connections if the server accepts them. */
    CompletableFuture<?> authenticate(Auth auth) throws InterruptedException {
        return authenticate(awaitConnection(), auth).thenApply(_ -> auths.add(auth));
    }

    private static CompletableFuture<Object> authenticate(Connection to, Auth auth) {
        return auth.scheme().equals(SaslMechanism.SCHEME)
                ? SaslLogin.start(to, auth)
                : to.send(Call.auth(auth), Kind.AUTH);
    }

    /** Starts a new session if the last one has expired. */
    void renew() {
        synchronized (lock) {
            if (state == State.CLOSED) {
                throw ended();
            }
            if (state == State.EXPIRED) {
                change(State.CONNECTING, "the client opens a new session");
            }
        }
    }

    /** Ends the session; see {@link Client#close}. */
    void close() {
        Connection last;
        synchronized (lock) {
            if (state == State.CLOSED) {
                return;
            }
            last = connection;
            change(State.CLOSED, "the client is closed");
            failWaiting();
        }
        // A thread that closes the client has often been interrupted, and the ephemeral znodes must still go.
        boolean isInterrupted = Thread.interrupted();
        try {
            awaitListener();
            if (last != null) {
                Client.await(last.send(Call.close(), Kind.ORDINARY), Duration.ofMillis(CLOSING_MILLIS));
            }
        } catch (NotConnectedException | ServerErrorException ignored) {
            // The session then expires after its timeout.
        } catch (InterruptedException e) {
            isInterrupted = true;
        } finally {
            callbacks.stopEvents();
            if (last != null) {
                last.close();
            }
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void change(State next, String reason) {
        state = next;
        detail = reason;
        // If the first connection fails, the exception reports that.
        if (wasConnected) {
            callbacks.report(next, reason);
        }
        lock.notifyAll();
    }

    private void failWaiting() {
        NotConnectedException ended = ended();
        awaitingConnection.forEach(request -> request.reply().completeExceptionally(ended));
        awaitingConnection.clear();
    }

    private void run() {
        try {
            connectUntilClosed();
        } catch (InterruptedException e) {
            fail(e);
        } catch (RuntimeException | Error e) {
            fail(e);
            throw e;
        } finally {
            started.completeExceptionally(new NotConnectedException("the client was closed before it was connected"));
        }
    }

    /** Without this thread the session expires, so the application must not take it for alive. */
    private void fail(Throwable failure) {
        synchronized (lock) {
            if (state != State.CLOSED) {
                change(State.CLOSED, "the client has stopped after an unexpected error: " + failure);
                failWaiting();
                started.completeExceptionally(ended());
            }
        }
    }

    private void connectUntilClosed() throws InterruptedException {
        Dialer dialer = new Dialer(settings, this, () -> state() == State.CLOSED);
        Deadline firstConnection = Deadline.after(Duration.ofMillis(settings.sessionMillis()));
        while (awaitTurn()) {
            Dialer.Attempts attempts = new Dialer.Attempts();
            Connection next = dialer.open(connectRequest().withRefusals(), attempts);
            if (next != null && next.timeoutMillis() <= 0) {
                next.end();
                expire("has expired: the server has deleted its ephemeral znodes and watches");
            } else if (next == null || !use(next)) {
                if (next != null) {
                    attempts.add(next.server().toString(), "closes the connection during the login", false);
                }
                if (!started.isDone() && (attempts.areAllPermanent() || firstConnection.leftNanos() < 0)) {
                    started.completeExceptionally(new NotConnectedException(attempts.message(settings.servers())));
                    return;
                }
                pause();
            }
            closeAbandoned();
        }
    }

    private ConnectRequest connectRequest() {
        return new ConnectRequest(0, lastZxid, settings.sessionMillis(), resumedId, Bytes.wrap(password), false, true);
    }

    /** Runs before the next session opens, so that it can create the same ephemeral znodes. */
    private void closeAbandoned() throws InterruptedException {
        AbandonedSession old = abandoned;
        abandoned = null;
        if (old != null) {
            awaitListener();
            old.close();
        }
    }

    /** Lets the listener learn of the end of a session before another client can get its locks. */
    private void awaitListener() {
        callbacks.awaitQueued(Deadline.after(callbacks.grace().multipliedBy(2)));
    }

    /** Waits until the client should connect. Returns false if it is closed. */
    private boolean awaitTurn() throws InterruptedException {
        synchronized (lock) {
            while (state == State.EXPIRED || (state != State.CLOSED && callbacks.isBehind())) {
                lock.wait(state == State.EXPIRED ? 0 : PAUSE_MILLIS);
            }
            return state != State.CLOSED;
        }
    }

    private void pause() throws InterruptedException {
        Deadline end = Deadline.after(Duration.ofMillis(PAUSE_MILLIS));
        synchronized (lock) {
            while (state != State.CLOSED && end.leftNanos() > 0) {
                TimeUnit.NANOSECONDS.timedWait(lock, end.leftNanos());
            }
        }
    }

    /** Uses a connection until it breaks. Returns false if it broke before the application could use it. */
    private boolean use(Connection next) {
        resumedId = next.sessionId();
        password = next.password();
        isRestored = false;
        try {
            synchronized (lock) {
                if (state == State.CLOSED) {
                    return false;
                }
                sessionId = next.sessionId();
                connection = next;
            }
            callbacks.onSessionTimeout(next.timeoutMillis());
            next.startWriting();
            CompletableFuture<?> unused = restore(next).whenComplete((_, failure) -> onRestored(next, failure));
            next.read();
        } catch (IOException e) {
            onBroken(next, Connection.reason(e));
        } finally {
            // After the change of the state, so that a retry waits for the next connection.
            next.end();
        }
        return isRestored;
    }

    /** Sends the credentials and then the watches, as ZooKeeper's clients do. Each step waits for the one before. */
    private CompletableFuture<?> restore(Connection next) {
        CompletableFuture<?> last = CompletableFuture.completedFuture(State.CONNECTING);
        for (Auth auth : auths) {
            last = last.thenCompose(_ -> authenticate(next, auth));
        }
        int extra = Integer.BYTES + chroot.root().length();
        for (Map<WatchList, List<String>> batch : watches.batches(extra, WATCH_BATCH_CHARACTERS)) {
            Call<Object> call = Call.restore(lastZxid, batch).below(chroot);
            last = last.thenCompose(_ -> next.send(call, Kind.ORDINARY));
        }
        return last;
    }

    private void onRestored(Connection now, @Nullable Throwable failure) {
        if (failure != null) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (!(cause instanceof NotConnectedException)) {
                synchronized (lock) {
                    refusal = now.server() + ": " + Connection.reason(cause);
                }
                started.completeExceptionally(Objects.requireNonNull(cause));
            }
            now.close();
            return;
        }
        synchronized (lock) {
            if (state != State.CONNECTING || connection != now) {
                return;
            }
            isRestored = true;
            wasConnected = true;
            refusal = null;
            change(State.CONNECTED, "connected to " + now.server());
            now.send(new ArrayList<>(awaitingConnection));
            awaitingConnection.clear();
        }
        started.complete(State.CONNECTED);
    }

    private void onBroken(Connection broken, String reason) {
        synchronized (lock) {
            connection = null;
            if (state == State.CONNECTED) {
                change(State.CONNECTING, "connection to " + broken.server() + " lost: " + reason);
            }
        }
    }

    private void expire(String reason) {
        resumedId = 0;
        password = new byte[16];
        watches.clear();
        synchronized (lock) {
            connection = null;
            if (state == State.CLOSED) {
                return;
            }
            expiries++;
            change(State.EXPIRED, "session 0x" + Long.toHexString(sessionId) + " " + reason);
            if (settings.renewsSessions() || !wasConnected) {
                renew();
            } else {
                failWaiting();
            }
        }
    }

    @Override
    public void onEvent(Event ofServer) throws IOException {
        Event event = new Event(ofServer.kind(), chroot.toClient(ofServer.path()), ofServer.zxid());
        deliver(event, watches.fire(event));
    }

    private void deliver(Event event, Set<Watcher> watchers) throws IOException {
        if (!watchers.isEmpty() && !callbacks.offer(event, watchers)) {
            abandoned = new AbandonedSession(settings, connectRequest());
            expire("was given up, because " + settings.maxQueuedEvents() + " events were waiting for slow callbacks:"
                    + " its watches are gone, and the client asks the server to delete its ephemeral znodes");
            throw new IOException("the queue of events is full");
        }
    }

    @Override
    public void onWaiting() {
        callbacks.endBatch();
    }

    @Override
    public void onReply(Call<?> call, ServerError error, long zxid) throws IOException {
        callbacks.beginBatch();
        // The next server fires the watches for changes after this zxid. So it must not advance before all are set
        // again.
        if (isRestored) {
            lastZxid = Math.max(lastZxid, zxid);
        }
        Watcher watcher = Objects.requireNonNullElse(call.watcher(), listener);
        WatchList list = call.watchAfter(error);
        if (list != null) {
            watches.add(list, call.path(), watcher);
        } else if (error == ServerError.OK && call.removesWatches()) {
            watches.removeAll(call.path());
        } else if (error == ServerError.NO_NODE
                && call.creationWatch() != null
                && !watches.contains(WatchList.EXISTS, call.path(), watcher)) {
            // The znode was deleted between the two requests, so neither has left a watch.
            deliver(new Event(Event.Kind.DELETED, call.path(), -1), Set.of(watcher));
        }
    }
}
