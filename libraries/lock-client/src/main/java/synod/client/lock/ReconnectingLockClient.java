package synod.client.lock;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Client of the lock service for long-running applications. When its session expires, it opens the next one, however long the outage
 * lasts. Its elections and observers continue in the new session. Locks, handles and ephemeral nodes stay lost. Thread-safe.
 *
 * <p>It logs expiries and failed attempts to the {@link System.Logger} named {@code synod.lock}.
 */
public final class ReconnectingLockClient implements AutoCloseable {
    private final LockClientSettings settings;
    private final Thread thread = ClientTasks.daemon(this::run, "synod-lock-reconnect");
    private final Set<LockElection> elections = ConcurrentHashMap.newKeySet();
    private final Set<Observer<?>> observers = ConcurrentHashMap.newKeySet();

    // Written under the monitor, which is never held during a call of the master or of the application.
    private volatile LockClient current;
    private volatile boolean isClosed;

    private ReconnectingLockClient(LockClientSettings settings, LockClient first) {
        this.settings = settings;
        this.current = first;
    }

    /**
     * Opens the first session.
     *
     * @throws LockServiceException if no master answers within the connect timeout, or if it refuses the client
     */
    public static ReconnectingLockClient connect(LockClientSettings settings) throws InterruptedException {
        ReconnectingLockClient client = new ReconnectingLockClient(settings, LockClient.connect(settings));
        client.thread.start();
        return client;
    }

    /**
     * Returns the newest session, for locks and files. Ask again for each task, and do not close it. This never waits: until an
     * expired session is replaced, its calls throw {@link SessionExpiredException}.
     */
    public LockClient session() {
        return current;
    }

    /**
     * Takes part in an election until the result or this client is closed. The candidate queues again after an expiry, and after
     * {@link LockElection.Listener#onElected} has thrown an exception.
     *
     * @param name the path of the lock, such as {@code leaders/billing}
     * @param address the text that others get, usually the host and the port of this process
     */
    public synchronized LockElection elect(String name, String address, LockElection.Listener listener) {
        checkOpen();
        LockElection election = new LockElection(this::awaitSession, true, name, address, listener, elections::remove);
        elections.add(election);
        return election.start();
    }

    /**
     * Observes a file as {@link LockClient#observe} does. The listener also gets the current state in each new session. Different
     * listeners run concurrently, so one that blocks delays only itself.
     */
    public AutoCloseable observe(String name, Consumer<Optional<FileState>> listener) {
        String path = current.path(name);
        return add(new Observer<>((session, target) -> session.watchFile(path, target), listener));
    }

    /** Observes the nodes in a directory, as {@link #observe} does for a file. */
    public AutoCloseable observeChildren(String name, Consumer<List<NodeMetadata>> listener) {
        String path = current.path(name);
        return add(new Observer<>((session, target) -> session.watchChildren(path, target), listener));
    }

    private synchronized AutoCloseable add(Observer<?> observer) {
        checkOpen();
        observers.add(observer);
        observer.startIn(current);
        return () -> remove(observer);
    }

    private synchronized void remove(Observer<?> observer) {
        observers.remove(observer);
        observer.cancel.run();
        observer.mailbox.close();
    }

    private void checkOpen() {
        if (isClosed) {
            throw SessionExpiredException.closed();
        }
    }

    /** Waits for an open session. {@link #close} interrupts the elections that wait here. */
    private synchronized LockClient awaitSession() throws InterruptedException {
        while (current.hasEnded()) {
            wait();
        }
        return current;
    }

    private void run() {
        try {
            while (!isClosed) {
                awaitEnd(current);
                current.close();
                reconnect();
            }
        } catch (InterruptedException e) {
            // Only close interrupts this thread.
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitEnd(LockClient session) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        session.signal(() -> {
            if (session.hasEnded()) {
                ended.countDown();
            }
        });
        if (!session.hasEnded()) {
            ended.await();
        }
    }

    private void reconnect() throws InterruptedException {
        String problem = "the lock session has ended, with all its locks. Opening a new one";
        for (RetryPauses pauses = new RetryPauses(); !isClosed; pauses.pause()) {
            ClientLog.warn(problem, null);
            try {
                LockClient next = LockClient.connect(settings);
                if (!adopt(next)) {
                    next.close();
                }
                return;
            } catch (RuntimeException e) {
                // These settings have worked before. DNS, credentials and key stores can all fail for a while.
                problem = "cannot open a new lock session, and will try again: " + e;
            }
        }
    }

    private synchronized boolean adopt(LockClient next) {
        if (!isClosed) {
            current = next;
            observers.forEach(observer -> observer.startIn(next));
            notifyAll();
        }
        return !isClosed;
    }

    /**
     * Closes all observers and elections, waits up to one lease for the callbacks of the elections, and ends the session. It also waits if
     * the thread is interrupted. Inside such a callback, it returns at once.
     */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            List.copyOf(observers).forEach(this::remove);
        }
        thread.interrupt();
        List<LockElection> open = List.copyOf(elections);
        open.forEach(LockElection::leave);
        Runnable finish = () -> {
            open.forEach(LockElection::close);
            current.close();
        };
        if (open.stream().anyMatch(LockElection::isCalledBack)) {
            ClientTasks.daemon(finish, "synod-lock-close").start();
        } else {
            finish.run();
        }
    }

    /** A listener that moves from session to session. */
    private final class Observer<T> {
        private final BiFunction<LockClient, Consumer<T>, Runnable> start;
        private final ObserverMailbox<T> mailbox;
        private Runnable cancel = () -> {};

        Observer(BiFunction<LockClient, Consumer<T>, Runnable> start, Consumer<T> listener) {
            this.start = start;
            this.mailbox = new ObserverMailbox<>(listener);
        }

        void startIn(LockClient session) {
            cancel = start.apply(session, state -> deliver(session, state));
        }

        /** Each session has its own thread, and a late state of the old one must not follow that of the new one. */
        private synchronized void deliver(LockClient session, T state) {
            if (session.equals(current)) {
                mailbox.accept(state);
            }
        }
    }
}
