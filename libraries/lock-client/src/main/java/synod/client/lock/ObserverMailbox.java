package synod.client.lock;

import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes states to a listener without waiting for it. Only the newest state waits, and an idle listener needs no thread. Thread-safe. */
final class ObserverMailbox<T> implements Consumer<T> {
    private final Consumer<T> listener;
    private @Nullable T waiting;
    private boolean isDelivering;
    private boolean isClosed;

    ObserverMailbox(Consumer<T> listener) {
        this.listener = Objects.requireNonNull(listener, "listener");
    }

    @Override
    public synchronized void accept(T state) {
        waiting = state;
        if (!isDelivering) {
            deliverNext();
        }
    }

    private synchronized void deliverNext() {
        T state = waiting;
        waiting = null;
        isDelivering = false;
        if (state != null && !isClosed) {
            ClientTasks.daemon(() -> deliver(state), "synod-lock-observer").start();
            isDelivering = true;
        }
    }

    private void deliver(T state) {
        try {
            listener.accept(state);
        } catch (SessionExpiredException e) {
            // The listeners of the session's state report this.
        } finally {
            deliverNext();
        }
    }

    synchronized void close() {
        isClosed = true;
    }
}
