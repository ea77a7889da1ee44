package synod.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs the code of the application, away from the threads that keep the session alive. Events, changes of the state and the results of
 * {@link Client#send} arrive one at a time, in the order in which the client learned them.
 *
 * <p>A change of the state is the exception: it waits only briefly for earlier callbacks. The application must learn of a lost connection
 * before the session can expire, even if a watcher hangs. So the listener has a second thread for states.
 */
final class Callbacks {
    /** The client reports a silent server with a third of the session timeout left. The wait takes at most a quarter of that. */
    private static final int GRACE_DIVISOR = 12;

    private static final int MAX_GRACE_MILLIS = 1_000;
    private static final int MAX_QUEUED_STATES = 100;

    /** An event counts once more for each so many characters of its path, so that the limit also bounds the memory. */
    private static final int CHARACTERS_PER_EVENT = 256;

    private final Client.@Nullable Listener listener;
    private final int maxQueuedEvents;
    private final ThreadPoolExecutor events;
    private final Executor states;
    private final AtomicInteger queuedEvents = new AtomicInteger();
    private final AtomicInteger queuedStates = new AtomicInteger();
    private volatile @Nullable Thread eventThread;
    private volatile @Nullable Thread stateThread;
    private volatile Duration grace = Duration.ZERO;
    private volatile boolean isStopped;

    /** Completions that wait for the end of a batch; null outside one. Guarded by this. */
    private @Nullable List<Runnable> batch;

    Callbacks(Client.@Nullable Listener listener, int maxQueuedEvents) {
        this.listener = listener;
        this.maxQueuedEvents = maxQueuedEvents;
        this.events = ClientThreads.serial(task -> eventThread = ClientThreads.create("synod-client-events", task));
        this.states = ClientThreads.serial(task -> stateThread = ClientThreads.create("synod-client-states", task));
    }

    /** Adapts the wait of a change of the state to the timeout that the server has granted. */
    void onSessionTimeout(int millis) {
        grace = Duration.ofMillis(Math.min(MAX_GRACE_MILLIS, millis / GRACE_DIVISOR));
    }

    /** Returns how long a change of the state waits for earlier callbacks. */
    Duration grace() {
        return grace;
    }

    boolean isStateThread() {
        return Thread.currentThread().equals(stateThread);
    }

    /** Returns true on a thread that later callbacks wait for. */
    boolean isCallbackThread() {
        return isStateThread() || Thread.currentThread().equals(eventThread);
    }

    /** Queues an event. Returns false if the queue is full. */
    boolean offer(Event event, Collection<Watcher> watchers) {
        int weight = 1 + event.path().length() / CHARACTERS_PER_EVENT;
        if (queuedEvents.get() >= maxQueuedEvents) {
            return false;
        }
        queuedEvents.addAndGet(weight);
        enqueue(() -> {
            try {
                for (Watcher watcher : watchers) {
                    if (!isStopped) {
                        run(() -> watcher.onEvent(event));
                    }
                }
            } finally {
                queuedEvents.addAndGet(-weight);
            }
        });
        return true;
    }

    /** Queues the completion of a future. The limit for open requests bounds their number. */
    synchronized void complete(Runnable completion) {
        if (batch == null) {
            events.execute(completion);
        } else {
            batch.add(completion);
        }
    }

    /** Collects completions, so that the event thread wakes once for replies that have arrived together. */
    synchronized void beginBatch() {
        if (batch == null) {
            batch = new ArrayList<>();
        }
    }

    synchronized void endBatch() {
        List<Runnable> completions = batch;
        batch = null;
        if (completions != null && !completions.isEmpty()) {
            events.execute(() -> completions.forEach(Callbacks::run));
        }
    }

    private synchronized void enqueue(Runnable task) {
        endBatch();
        events.execute(task);
    }

    /** Queues a change of the state. The caller holds the lock of the state, which orders the changes. */
    void report(Client.State state, String detail) {
        Client.Listener receiver = listener;
        if (receiver == null) {
            return;
        }
        Deadline patience = Deadline.after(grace);
        CountDownLatch isNext = new CountDownLatch(1);
        CompletableFuture<Client.State> reported = new CompletableFuture<>();
        queuedStates.incrementAndGet();
        states.execute(() -> {
            try {
                await(isNext, patience);
                run(() -> receiver.onState(state, detail));
            } finally {
                reported.complete(state);
            }
        });
        enqueue(() -> {
            isNext.countDown();
            reported.join();
            queuedStates.decrementAndGet();
        });
    }

    /** Returns true if so many changes of the state wait that the client must not cause more. */
    boolean isBehind() {
        return queuedStates.get() >= MAX_QUEUED_STATES;
    }

    /** Waits until the events and states that are queued now have been delivered. A callback does not wait for itself. */
    void awaitQueued(Deadline deadline) {
        if (!isCallbackThread() && (queuedEvents.get() > 0 || queuedStates.get() > 0)) {
            CountDownLatch delivered = new CountDownLatch(1);
            Runnable mark = delivered::countDown;
            enqueue(mark);
            await(delivered, deadline);
            // If a watcher hangs, the marks must not pile up.
            events.remove(mark);
        }
    }

    /** Drops all events that have not been delivered. */
    void stopEvents() {
        isStopped = true;
    }

    private static void await(CountDownLatch latch, Deadline deadline) {
        try {
            boolean unused = latch.await(deadline.leftNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void run(Runnable callback) {
        Thread thread = Thread.currentThread();
        try {
            callback.run();
        } catch (Throwable failure) {
            // The other watchers of this event must still get it.
            thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
        } finally {
            // An interrupt was meant for this callback, and not for the next one.
            Thread.interrupted();
        }
    }
}
