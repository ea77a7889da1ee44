package synod.client.lock;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A listener for a file or a directory. After an event, and after a change of the master, the client reads the node again. So the
 * listener gets the newest state, but not every state.
 */
final class Observation<T> {
    /** Reads the state, and asks for an event after its next change. */
    interface Reader<T> {
        T read() throws InterruptedException;
    }

    final String path;

    private final Reader<T> reader;
    private final Consumer<T> listener;
    private final ClientTasks reads;
    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final RetryPauses pauses = new RetryPauses();
    private volatile boolean isClosed;
    private boolean isFailing;
    private @Nullable T last;

    /** @param listener must not block, because all observations of a client share the thread of their reads */
    Observation(String path, Reader<T> reader, Consumer<T> listener, ClientTasks reads) {
        this.path = path;
        this.reader = reader;
        this.listener = listener;
        this.reads = reads;
    }

    /** Queues a read, unless one is waiting. The listener is called if the state has changed. */
    void refresh() {
        if (!isQueued.getAndSet(true)) {
            reads.add(this::read);
        }
    }

    private void read() throws InterruptedException {
        if (isClosed) {
            return;
        }
        isQueued.set(false);
        T state;
        try {
            state = reader.read();
        } catch (SessionExpiredException e) {
            close();
            return;
        } catch (RuntimeException e) {
            retry(e);
            return;
        }
        isFailing = false;
        if (!isClosed && !state.equals(last)) {
            last = state;
            listener.accept(state);
        }
    }

    /** No event follows a failed read, so the listener would never be called again. */
    private void retry(RuntimeException failure) {
        if (!isFailing) {
            isFailing = true;
            pauses.reset();
            ClientLog.warn("cannot read " + path + " for its observer, and will keep trying", failure);
        }
        if (!isQueued.getAndSet(true)) {
            CompletableFuture.delayedExecutor(
                            pauses.nextMillis(System.nanoTime()), TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> reads.add(this::read));
        }
    }

    void close() {
        isClosed = true;
    }
}
