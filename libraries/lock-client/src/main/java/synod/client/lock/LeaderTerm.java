package synod.client.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The callbacks of one period of leadership. Each has a thread of its own, so neither can block the other or the election. */
final class LeaderTerm {
    /** A listener that returns from its interrupt within this time gets its calls one after the other. */
    private static final long RETURN_MILLIS = 100;

    private final HeldLock lock;
    private final LockElection.Listener listener;
    private final Runnable onFailure;
    private final CallbackThread leading = new CallbackThread(this::lead, "synod-lock-leader");
    private final CallbackThread stopping = new CallbackThread(this::stop, "synod-lock-lost");
    private final CompletableFuture<Boolean> returned = new CompletableFuture<>();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private @Nullable Throwable failure;
    private boolean hasEnded;

    LeaderTerm(HeldLock lock, LockElection.Listener listener, Runnable onFailure) {
        this.lock = lock;
        this.listener = listener;
        this.onFailure = onFailure;
    }

    void begin() {
        leading.start();
    }

    private void lead() {
        try {
            listener.onElected(lock);
        } catch (Throwable e) {
            if (!fail(e)) {
                ClientLog.warn("onElected has failed after the leadership of " + lock.path() + " had ended", e);
            }
        } finally {
            returned.complete(true);
        }
    }

    /** Returns false if the term is over. The interrupt is then the likely cause, and no reason to leave the election. */
    private synchronized boolean fail(Throwable thrown) {
        if (!hasEnded) {
            failure = thrown;
            onFailure.run();
        }
        return !hasEnded;
    }

    /** Returns the exception with which {@code onElected} has cut the term short. */
    synchronized @Nullable Throwable failure() {
        return failure;
    }

    /** Tells the application to stop, without waiting for it. Call it once. */
    void end() {
        synchronized (this) {
            hasEnded = true;
        }
        // This comes first, because an interrupt closes a channel of the application, which can block.
        stopping.start();
        leading.interrupt();
    }

    private void stop() {
        try {
            if (!returnsSoon()) {
                reportLoss();
                // It may yet mark this process as the leader, so onLost must also have the last word.
                returned.join();
            }
            reportLoss();
        } finally {
            stopped.complete(true);
        }
    }

    private boolean returnsSoon() {
        try {
            leading.join(RETURN_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return returned.isDone();
    }

    private void reportLoss() {
        try {
            listener.onLost();
        } catch (Throwable e) {
            ClientLog.warn("onLost has failed for " + lock.path(), e);
        }
    }

    /** Waits after {@link #end} until all callbacks have returned, or for a time. An interrupt does not shorten the wait. */
    void awaitStop(Duration limit) {
        long until = System.nanoTime() + limit.toNanos();
        try {
            TimeUnit.NANOSECONDS.timedJoin(stopping, limit.toNanos());
        } catch (InterruptedException e) {
            awaitStop(Duration.ofNanos(until - System.nanoTime()));
            Thread.currentThread().interrupt();
        }
    }

    void awaitStop() throws InterruptedException {
        stopping.join();
    }

    void awaitStopUninterruptibly() {
        stopped.join();
    }

    boolean hasStopped() {
        return stopped.isDone();
    }

    /** Returns true if a callback is inside {@link LockElection#close}, of any election. */
    boolean isClosing() {
        return leading.isClosing || stopping.isClosing;
    }

    boolean runsOn(Thread thread) {
        return thread.equals(leading) || thread.equals(stopping);
    }

    /** Runs one callback, without the inheritable thread-local variables of its creator. */
    static final class CallbackThread extends Thread {
        volatile boolean isClosing;

        CallbackThread(Runnable task, String name) {
            super(null, task, name, 0, false);
            setDaemon(true);
        }
    }
}
