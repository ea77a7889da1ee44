package synod.client.lock;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.client.lock.LockServiceException.Reason;
import synod.locking.ClientSession;
import synod.locking.Pending;
import synod.locking.Refusal;
import synod.locking.SessionClient;
import synod.locking.SessionSettings;
import synod.locking.SessionState;
import synod.locks.v1.ListKeysRequest;
import synod.locks.v1.ListLocksReply;
import synod.locks.v1.ListLocksRequest;
import synod.locks.v1.ListUsageRequest;
import synod.locks.v1.RotateKeyRequest;

/**
 * Client of the lock service. Thread-safe.
 *
 * <p>A client has one session. If the lease of the session ends, the state is {@link State#JEOPARDY}: another client may already
 * have the locks. Calls then wait until the client has found a master again, or until the session has expired.
 * {@link ReconnectingLockClient} then opens the next session.
 *
 * <p>An interrupt ends only the call of its thread, which may be a virtual one. A thread that is interrupted already sends nothing, but
 * a change that was sent may still take effect. After the end of the session, calls throw {@link SessionExpiredException}.
 *
 * <p>Listeners may call and close the client. No listener can delay a KeepAlive or a release. Its exceptions go to the handler for
 * uncaught exceptions, and it is called again after the next change.
 *
 * <p>A name is a path such as {@code jobs/report}, or {@code /ls/CELL/jobs/report} with the name of the cell or {@code local}.
 */
public final class LockClient implements AutoCloseable {
    /** Enough for an election, and for the search of the new master. */
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

    private static final Pattern CELL_NAME = Pattern.compile("/ls/([^/]+)(/.*)?");

    /** State of the session. */
    public enum State {
        /** The session and its locks are valid. */
        SAFE,
        /** The lease has ended, and no master has answered yet. The locks may belong to others. */
        JEOPARDY,
        /** The session has ended, with all its locks. Open another client. */
        EXPIRED,
        /** {@link LockClient#close} was called. */
        CLOSED
    }

    private final MasterChannels channels;
    private final ClientSession session;
    private final MasterCalls calls;
    private final Thread thread;
    private final NodeCalls nodes;
    private final Acquisitions locks;
    private final Set<Observation<?>> observations = ConcurrentHashMap.newKeySet();
    private final Duration lease;

    /** These run on the thread that notices a change of the state, so none of them runs code of the application. */
    private final List<Consumer<State>> listeners = new CopyOnWriteArrayList<>();

    private final ClientTasks background = new ClientTasks("synod-lock-events");

    /** Releases locks, for which a listener may wait. Many waiters can give up at once, and their releases then share an fsync. */
    private final ClientTasks releases = ClientTasks.concurrent("synod-lock-releases", 128);

    /** Closes nodes. That can wait for the cache of a failed client, which must not delay a release. */
    private final ClientTasks closings = new ClientTasks("synod-lock-nodes");

    private final AtomicBoolean isClosing = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);

    private LockClient(LockClientSettings settings) throws InterruptedException {
        this.lease = settings.lease();
        this.channels = new MasterChannels(settings);
        GrpcCalls port = new GrpcCalls(channels);
        SessionClient<FileState> client = null;
        try {
            client = openSession(settings, port);
        } finally {
            if (client == null) {
                channels.close();
            }
        }
        this.session = client.session();
        this.calls = new MasterCalls(client.calls(), port);
        this.nodes = new NodeCalls(calls, client.nodes());
        this.locks = new Acquisitions(calls, client);
        // Only close interrupts this thread, so the result has nothing to add.
        this.thread = ClientTasks.daemon(session::keep, "synod-lock-session");
        thread.start();
    }

    private SessionClient<FileState> openSession(LockClientSettings settings, GrpcCalls port)
            throws InterruptedException {
        Pending<SessionClient<FileState>> opened = SessionClient.open(
                new CallerThreads(releases),
                new ServerLookups(settings.servers()),
                new SessionCalls(channels, settings),
                port,
                new SessionSettings(
                        (int) Math.min(Integer.MAX_VALUE, settings.lease().toMillis()),
                        settings.grace().toNanos(),
                        settings.connectTimeout().toNanos(),
                        settings.renewsEarly()),
                new SessionListener());
        Refusal refusal = opened.refusal();
        if (refusal != null && refusal.cause() instanceof StatusRuntimeException failure) {
            String where = settings.servers() + " (" + LockServiceException.text(failure) + ")";
            Reason reason = LockServiceException.reason(failure);
            if (reason == Reason.OTHER || reason == Reason.OTHER_VERSION) {
                throw new LockServiceException("cannot open a session at " + where, failure);
            }
            if (ClientSession.mayOpenLater(refusal)) {
                throw new LockServiceException(
                        "no master of the lock service answers at " + where
                                + ". List all servers, and check synod.locks.port in their configuration. If they have a secure"
                                + " client port, the lock port needs TLS too",
                        failure);
            }
        }
        return CallerThreads.result(opened);
    }

    /**
     * Opens a session.
     *
     * @throws LockServiceException if no master answers in time
     */
    public static LockClient connect(LockClientSettings settings) throws InterruptedException {
        return new LockClient(settings);
    }

    /** Returns the state of the session. */
    public State state() {
        return publicState(session.state());
    }

    /** Returns true if the session is safe, and the master has answered its last KeepAlive. It is false during a fail-over. */
    public boolean hasMaster() {
        return session.hasMaster();
    }

    private static State publicState(SessionState state) {
        return switch (state) {
            case SAFE -> State.SAFE;
            case JEOPARDY -> State.JEOPARDY;
            case EXPIRED -> State.EXPIRED;
            case CLOSED -> State.CLOSED;
        };
    }

    /** Returns the time for which the state stays {@link State#SAFE} if no master answers any more. Zero in other states. */
    public Duration leaseLeft() {
        return Duration.ofNanos(session.leftNanos());
    }

    Duration lease() {
        return lease;
    }

    long jeopardies() {
        return session.jeopardies();
    }

    boolean hasEnded() {
        return !session.state().isOpen();
    }

    /**
     * Calls a listener after each change of the state, in order, and at once if the state is not {@link State#SAFE} any more. Each
     * listener has its own thread, so it can delay only itself.
     */
    public void listen(Consumer<State> listener) {
        StateListener added = new StateListener(listener);
        listeners.add(added::onState);
        added.catchUp(this::state);
    }

    /** Runs an action that does not block after each change of the state, until the result is run. */
    Runnable signal(Runnable action) {
        Consumer<State> listener = state -> action.run();
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /**
     * Acquires an exclusive lock, and waits for it without a limit. Clients get the lock in the order of their requests.
     *
     * <p>Locks are not reentrant. A thread that requests a lock that it holds waits for itself, and the client logs a warning.
     *
     * @param name the path of the lock, such as {@code jobs/cleaner}. The client creates missing nodes, and the master deletes them when they are no longer used
     * @throws SessionExpiredException if the session ends meanwhile
     */
    public HeldLock acquire(String name) throws InterruptedException {
        return acquire(name, LockOptions.EXCLUSIVE, null).orElseThrow();
    }

    /**
     * Acquires an exclusive lock, or gives up after some time.
     *
     * <p>The limit also applies if the master is busy, or if there is none. The client then tries for at least a second, and waits
     * for a missing answer for 5 seconds beyond the limit.
     *
     * @param limit zero to try once
     * @return empty if another client still holds the lock, or if no master could grant it in time; see {@link #hasMaster}
     */
    public Optional<HeldLock> tryAcquire(String name, Duration limit) throws InterruptedException {
        return acquire(name, LockOptions.EXCLUSIVE, limit);
    }

    /**
     * Acquires a lock.
     *
     * @param limit the time to wait, as for {@link #tryAcquire}; null for no limit
     * @return empty if the time is over
     */
    public Optional<HeldLock> acquire(String name, LockOptions options, @Nullable Duration limit)
            throws InterruptedException {
        return locks.acquire(path(name), options, limit);
    }

    /**
     * Asks the master if a lock is still held as a sequencer describes.
     *
     * @throws LockServiceException with {@link Reason#BAD_SEQUENCER} if this cell has not signed the sequencer
     */
    public boolean isHeld(String sequencer) throws InterruptedException {
        try {
            locks.check(Acquisitions.decode(sequencer));
            return true;
        } catch (LockServiceException e) {
            if (e.reason() != Reason.NOT_HELD) {
                throw e;
            }
            return false;
        }
    }

    /** Returns the keys for a {@link synod.fencing.SequencerVerifier}, oldest first. */
    public List<String> publicKeys() throws InterruptedException {
        return calls.repeat((stub, current) -> stub.listKeys(
                        ListKeysRequest.newBuilder().setSession(current).build()))
                .getPublicKeysList();
    }

    /** Adds a key, which signs all later sequencers. Only the super user may do this. */
    public void rotateKey() throws InterruptedException {
        calls.once((stub, current) ->
                stub.rotateKey(RotateKeyRequest.newBuilder().setSession(current).build()));
    }

    /** Returns the cell in a name of the form {@code /ls/CELL/PATH}. Empty for other names, and for the cell {@code local}. */
    public static Optional<String> cellOf(String name) {
        Matcher parts = CELL_NAME.matcher(name);
        return parts.matches() && !parts.group(1).equals("local") ? Optional.of(parts.group(1)) : Optional.empty();
    }

    /**
     * Returns the absolute path of a name within the cell.
     *
     * @throws LockServiceException with {@link Reason#UNKNOWN_CELL} if the name belongs to another cell
     */
    public String path(String name) {
        if (!cellOf(name).orElse(session.cell()).equalsIgnoreCase(session.cell())) {
            throw new LockServiceException(
                    Reason.UNKNOWN_CELL,
                    name + " is not in the cell of this client, "
                            + (session.cell().isEmpty() ? "which has no name" : session.cell()));
        }
        Matcher parts = CELL_NAME.matcher(name);
        if (parts.matches()) {
            return Objects.requireNonNullElse(parts.group(2), "/");
        }
        return name.startsWith("/") || name.isEmpty() ? name : "/" + name;
    }

    /** Opens a node. This needs no call to the master if the node is in the cache and permanent. */
    public NodeHandle open(String name, OpenMode mode) throws InterruptedException {
        String path = path(name);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            return openPath(path, mode);
        } catch (InterruptedException e) {
            closings.add(() -> undoOpen(path, mode));
            throw e;
        }
    }

    /** The master may keep an ephemeral node for an interrupted open, until the session ends. Only a handle can end that use. */
    private void undoOpen(String path, OpenMode mode) throws InterruptedException {
        boolean isEphemeral = mode == OpenMode.EPHEMERAL_FILE || mode == OpenMode.EPHEMERAL_DIRECTORY;
        try {
            openPath(path, isEphemeral ? mode : OpenMode.EXISTING).close();
        } catch (LockServiceException e) {
            if (e.reason() != Reason.NO_NODE && !hasEnded()) {
                ClientLog.warn("cannot close " + path + " after an interrupted open: " + e.getMessage(), null);
            }
        }
    }

    private NodeHandle openPath(String path, OpenMode mode) throws InterruptedException {
        while (true) {
            FileState node = nodes.resolve(path, mode);
            if (!node.isTransient || nodes.use(node.metadata())) {
                return new NodeHandle(node.metadata(), node.isTransient, nodes, locks, closings);
            }
        }
    }

    /**
     * Reads a file, from the cache if possible. The result is never older than a change that was completed before the call.
     *
     * @return empty if there is no such node
     */
    public Optional<FileState> read(String name) throws InterruptedException {
        return nodes.read(path(name));
    }

    /**
     * Replaces the content of a file. Creates the file if it is missing.
     *
     * @return the new generation of the content
     * @throws LockServiceException with {@link Reason#UNKNOWN_OUTCOME} if the master fails before its reply
     */
    public long write(String name, byte[] content) throws InterruptedException {
        ByteString checked = NodeCalls.content(content);
        while (true) {
            FileState node = nodes.resolve(path(name), OpenMode.FILE);
            try {
                return nodes.write(node.instance(), checked, null, ByteString.EMPTY);
            } catch (LockServiceException e) {
                // The master may have deleted the unused node of a lock meanwhile.
                if (e.reason() != Reason.NO_NODE || !node.isTransient) {
                    throw e;
                }
            }
        }
    }

    /**
     * Replaces the content of a file, unless another client has changed it.
     *
     * @param before the state that the client has read
     * @return the new generation of the content
     * @throws LockServiceException with {@link Reason#CHANGED} if the file has changed
     */
    public long write(FileState before, byte[] content) throws InterruptedException {
        return nodes.write(before.instance(), NodeCalls.content(content), before.generation(), ByteString.EMPTY);
    }

    /** Deletes a file or an empty directory. */
    public void delete(FileState node) throws InterruptedException {
        nodes.delete(node.instance(), ByteString.EMPTY);
    }

    /**
     * Observes a file. The listener gets its state now, and after changes, on a thread of this client. If the file changes often,
     * the listener may miss a state, but never the newest one.
     *
     * <p>All these listeners share one thread, so they must not block. A failed read is logged and retried.
     *
     * @return ends the observation, as the end of the session does. It does not wait for a call of the listener that has begun
     * @throws SessionExpiredException if the session has ended
     */
    public AutoCloseable observe(String name, Consumer<Optional<FileState>> listener) {
        checkOpen();
        return watchFile(path(name), listener)::run;
    }

    Runnable watchFile(String path, Consumer<Optional<FileState>> listener) {
        return start(new Observation<>(path, () -> nodes.observe(path), listener, background));
    }

    /** Observes the nodes in a directory, as {@link #observe} does for a file. This does not keep ephemeral nodes. */
    public AutoCloseable observeChildren(String name, Consumer<List<NodeMetadata>> listener) {
        checkOpen();
        return watchChildren(path(name), listener)::run;
    }

    Runnable watchChildren(String path, Consumer<List<NodeMetadata>> listener) {
        return start(new Observation<List<NodeMetadata>>(
                path, () -> nodes.observe(path).isPresent() ? nodes.list(path) : List.of(), listener, background));
    }

    private void checkOpen() {
        if (hasEnded()) {
            throw state() == State.CLOSED ? SessionExpiredException.closed() : SessionExpiredException.expired();
        }
    }

    private Runnable start(Observation<?> observation) {
        observations.add(observation);
        observation.refresh();
        return () -> {
            observations.remove(observation);
            observation.close();
        };
    }

    private void refresh(Predicate<String> paths) {
        for (Observation<?> observation : observations) {
            if (paths.test(observation.path)) {
                observation.refresh();
            }
        }
    }

    /** Returns the locks in use, with their holders and queues. */
    public LockList locks() throws InterruptedException {
        LockList.Collector collector = new LockList.Collector();
        long after = 0;
        do {
            long from = after;
            ListLocksReply reply = calls.repeat((stub, current) -> stub.listLocks(ListLocksRequest.newBuilder()
                    .setSession(current)
                    .setAfter(from)
                    .build()));
            collector.add(reply);
            after = reply.getNext();
        } while (after != 0);
        return collector.list();
    }

    /** Returns the resources that each principal uses. The client must be allowed to read the root directory. */
    public CellUsage usage() throws InterruptedException {
        return CellUsage.of(calls.repeat((stub, current) ->
                stub.listUsage(ListUsageRequest.newBuilder().setSession(current).build())));
    }

    /** Ends the session. Its locks are free at once. If there is no master, this waits up to 5 seconds for one. */
    @Override
    public void close() {
        close(CLOSE_LIMIT);
    }

    /**
     * Ends the session. Its locks are free at once.
     *
     * @param limit the time to wait for a master. If none answers, the session ends with its lease
     */
    public void close(Duration limit) {
        long until = System.nanoTime() + TimeUnit.NANOSECONDS.convert(limit);
        // A thread often closes its client because it was interrupted. That must not leave the locks held.
        boolean isInterrupted = Thread.interrupted();
        try {
            if (isClosing.compareAndSet(false, true)) {
                endSession(until);
            } else {
                // The first caller still needs the connections. After the limit, the session ends without this one.
                var _ = closed.await(until - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            isInterrupted = true;
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void endSession(long until) throws InterruptedException {
        try {
            boolean wasOpen = session.close();
            thread.interrupt();
            if (wasOpen) {
                // Only one thread may search for the master.
                TimeUnit.NANOSECONDS.timedJoin(thread, until - System.nanoTime());
                CallerThreads.result(session.end(until));
            }
        } finally {
            background.close();
            releases.close();
            closings.close();
            channels.close();
            closed.countDown();
        }
    }

    /** Passes the events of the session on. */
    private final class SessionListener implements SessionClient.Listener {
        @Override
        public void onChanged(String path) {
            refresh(path::equals);
        }

        @Override
        public void onFailedOver() {
            refresh(path -> true);
        }

        @Override
        public void onState(SessionState state) {
            listeners.forEach(listener -> listener.accept(publicState(state)));
        }
    }
}
