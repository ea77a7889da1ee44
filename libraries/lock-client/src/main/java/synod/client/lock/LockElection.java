package synod.client.lock;

import com.google.common.util.concurrent.Uninterruptibles;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.client.lock.LockServiceException.Reason;

/**
 * Takes part in the election of a leader. The leader holds an exclusive lock, and its address is the content of the lock's file.
 * Others find it with {@link #leader}, or observe the file with {@link ReconnectingLockClient#observe}.
 *
 * <p>Start an election with {@link ReconnectingLockClient#elect}, which survives the expiry of a session.
 */
public final class LockElection implements AutoCloseable {
    /** The session signals no recovery from a jeopardy that its own thread has missed. */
    private static final Duration RECOVERY_CHECK = Duration.ofMillis(100);

    /** Refusals that another attempt would get too. */
    private static final Set<Reason> LASTING = Set.of(
            Reason.NO_PERMISSION,
            Reason.BAD_NAME,
            Reason.BAD_ARGUMENT,
            Reason.NO_DIRECTORY,
            Reason.TOO_LONG,
            Reason.UNKNOWN_CELL);

    /**
     * Learns about the own leadership. A candidate is elected again only after all its earlier calls have returned. If they still
     * run one lease after the leadership was lost, {@link ReconnectingLockClient#elect} passes the lock to the next candidate.
     * {@link #join} keeps it while its session lasts.
     */
    public interface Listener {
        /**
         * This client is the leader now, until {@link #onLost}. The method may return at once, or do the work of the leader: it has a
         * thread of its own, which is interrupted as soon as the leadership ends. An exception ends the leadership,
         * and so does closing the lock.
         *
         * @param lock has the sequencer and the fence for the requests of the leader
         */
        void onElected(HeldLock lock);

        /**
         * This client must stop to act as the leader. It may become the leader again.
         *
         * <p>If {@link #onElected} still runs 100 ms after its interrupt, this method is called concurrently, and once more after
         * {@code onElected} has returned.
         */
        void onLost();

        /**
         * This client has left the election for good: the master has refused it, or the session of {@link #join} has ended. By
         * default, all reasons except the end of the session are thrown.
         */
        default void onFailed(LockServiceException failure) {
            if (!(failure instanceof SessionExpiredException)) {
                throw failure;
            }
        }
    }

    /** Supplies the session for each request of the lock. */
    interface Sessions {
        LockClient await() throws InterruptedException;
    }

    private final Sessions sessions;
    private final boolean rejoins;
    private final String name;
    private final String address;
    private final Listener listener;
    private final Consumer<LockElection> onEnd;
    private final Semaphore changes = new Semaphore(0);
    private final RetryPauses pauses = new RetryPauses();
    private final CountDownLatch left = new CountDownLatch(1);

    /** Runs no callback while it holds the lock, so it always notices the end of the lease. */
    private final Thread thread = ClientTasks.daemon(this::run, "synod-lock-election");

    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile @Nullable LeaderTerm lastTerm;
    private volatile Duration lease = Duration.ZERO;

    /** @param rejoins true to queue again after a failure that can pass */
    LockElection(
            Sessions sessions,
            boolean rejoins,
            String name,
            String address,
            Listener listener,
            Consumer<LockElection> onEnd) {
        this.sessions = sessions;
        this.rejoins = rejoins;
        this.name = Objects.requireNonNull(name, "name");
        this.address = Objects.requireNonNull(address, "address");
        this.listener = Objects.requireNonNull(listener, "listener");
        this.onEnd = onEnd;
    }

    /**
     * Takes part in an election until the result is closed, the session of the client expires, or {@link Listener#onElected} throws an
     * exception. {@link ReconnectingLockClient#elect} continues in the last two cases.
     *
     * @param name the path of the lock, such as {@code leaders/billing}
     * @param address the text that others get, usually the host and the port of this process
     */
    public static LockElection join(LockClient client, String name, String address, Listener listener) {
        Objects.requireNonNull(client, "client");
        return new LockElection(() -> client, false, name, address, listener, ended -> {}).start();
    }

    LockElection start() {
        thread.start();
        return this;
    }

    /** Returns the address of the leader that was elected last. It may have failed since. Empty if there was none. */
    public static Optional<String> leader(LockClient client, String name) throws InterruptedException {
        return client.read(name).map(FileState::text).filter(text -> !text.isEmpty());
    }

    private void run() {
        try {
            while (!isClosed.get() && takeTurn(sessions.await()) && !isClosed.get()) {
                pauses.pause();
            }
        } catch (InterruptedException e) {
            // The application does not take part any longer.
            Thread.currentThread().interrupt();
        } catch (LockServiceException e) {
            left.countDown();
            listener.onFailed(e);
        } finally {
            left.countDown();
            onEnd.accept(this);
        }
    }

    /** Waits for the lock, and leads while it is held. Returns true if the candidate queues again. */
    private boolean takeTurn(LockClient client) throws InterruptedException {
        Throwable thrown;
        boolean hasResigned;
        lease = client.lease();
        Runnable stopSignals = client.signal(changes::release);
        try (HeldLock granted = client.acquire(name, LockOptions.EXCLUSIVE.withFence(), null)
                        .orElseThrow();
                HeldLock held = rejoins ? granted.lend() : granted) {
            held.onRelease(changes::release);
            publish(client, held);
            thrown = hold(client, held);
            hasResigned = held.isReleased();
        } catch (LockServiceException e) {
            if (!rejoins || LASTING.contains(e.reason())) {
                throw e;
            }
            if (!(e instanceof SessionExpiredException)) {
                ClientLog.warn("the candidate for " + name + " tries again: " + e.getMessage(), null);
            }
            return true;
        } finally {
            stopSignals.run();
            awaitCallbacks();
        }
        if (thrown == null) {
            pauses.reset();
            // After an expiry, the next request for the lock reports it.
            return rejoins || (!hasResigned && client.state() != LockClient.State.CLOSED);
        }
        if (rejoins) {
            ClientLog.warn("onElected has failed, so the leader of " + name + " has resigned and queues again", thrown);
        } else if (thrown instanceof LockServiceException refusal) {
            throw refusal;
        } else {
            thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
        }
        return rejoins;
    }

    /** Leads whenever the session is safe, because the lock survives jeopardy. Returns the exception of {@code onElected}, if any. */
    private @Nullable Throwable hold(LockClient client, HeldLock held) throws InterruptedException {
        while (!isClosed.get() && !client.hasEnded() && !held.isReleased()) {
            long jeopardies = client.jeopardies();
            if (!held.isHeld()) {
                awaitChange(RECOVERY_CHECK);
                continue;
            }
            LeaderTerm term = lead(client, held, jeopardies);
            if (!term.hasStopped() || term.failure() != null) {
                return term.failure();
            }
        }
        return null;
    }

    /** Runs one term. Any further jeopardy ends it, because the application may have seen one that this thread has missed. */
    private LeaderTerm lead(LockClient client, HeldLock held, long jeopardies) throws InterruptedException {
        LeaderTerm term = new LeaderTerm(held, listener, changes::release);
        lastTerm = term;
        term.begin();
        try {
            // Read before the checks, so that the wait cannot outlast the lease that they saw.
            Duration safe = client.leaseLeft();
            while (!isClosed.get() && held.isHeld() && client.jeopardies() == jeopardies && term.failure() == null) {
                // The thread of the session may hang in a DNS lookup when the lease ends.
                awaitChange(safe);
                safe = client.leaseLeft();
            }
        } finally {
            stop(term, client.lease());
        }
        return term;
    }

    /** Gives the application time to stop before the next leader can begin. */
    private void stop(LeaderTerm term, Duration limit) {
        term.end();
        term.awaitStop(limit);
        if (!term.hasStopped()) {
            ClientLog.warn(
                    "a callback of the former leader of " + name + " still blocks. The candidate "
                            + (rejoins ? "gives up the lock" : "waits for it to return"),
                    null);
        }
        if (!rejoins) {
            term.awaitStopUninterruptibly();
        }
    }

    private void awaitChange(Duration limit) throws InterruptedException {
        if (changes.tryAcquire(limit.toNanos(), TimeUnit.NANOSECONDS)) {
            changes.drainPermits();
        }
    }

    private void awaitCallbacks() throws InterruptedException {
        LeaderTerm term = lastTerm;
        if (term != null && !isClosed.get()) {
            term.awaitStop();
        }
    }

    private void publish(LockClient client, HeldLock held) throws InterruptedException {
        while (true) {
            try (NodeHandle file = client.open(name, OpenMode.EXISTING)) {
                // A late copy of this write must not replace the address of the next leader.
                file.setSequencer(held.sequencer());
                file.write(address.getBytes(StandardCharsets.UTF_8));
                return;
            } catch (LockServiceException e) {
                if (e.reason() != Reason.UNKNOWN_OUTCOME) {
                    throw e;
                }
            }
        }
    }

    /** Leaves the election without waiting. */
    void leave() {
        if (!isClosed.getAndSet(true)) {
            thread.interrupt();
        }
    }

    /** Returns true if the caller is the listener. It must not wait for itself. */
    boolean isCalledBack() {
        LeaderTerm term = lastTerm;
        return thread.equals(Thread.currentThread()) || (term != null && term.runsOn(Thread.currentThread()));
    }

    /**
     * Leaves the election. A leader waits for its callbacks, and then releases the lock. With {@link ReconnectingLockClient#elect}
     * it waits for at most one lease, and with {@link #join} without a limit. So if a shutdown hook closes an election of {@code join},
     * a callback that calls {@link System#exit} causes a deadlock.
     *
     * <p>An interrupt limits the wait to one lease, but does not end it, because the caller usually closes the client next. That
     * would pass the lock on while the leader still works.
     *
     * <p>A callback does not wait for its own election, or for one whose callback is also closing an election.
     */
    @Override
    public void close() {
        if (Thread.currentThread() instanceof LeaderTerm.CallbackThread caller) {
            caller.isClosing = true;
            leave();
            LeaderTerm term = lastTerm;
            if (term == null || !term.isClosing()) {
                awaitEnd();
            }
            caller.isClosing = false;
        } else {
            leave();
            if (!isCalledBack()) {
                awaitEnd();
            }
        }
    }

    private void awaitEnd() {
        try {
            if (rejoins) {
                // The thread may still block in onFailed.
                left.await();
            } else {
                thread.join();
            }
        } catch (InterruptedException e) {
            var _ = Uninterruptibles.awaitUninterruptibly(left, lease.toNanos(), TimeUnit.NANOSECONDS);
            Thread.currentThread().interrupt();
        }
    }
}
