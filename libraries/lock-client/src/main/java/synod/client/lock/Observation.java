package synod.client.lock;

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
    private @Nullable T last;

    Observation(String path, Reader<T> reader, Consumer<T> listener) {
        this.path = path;
        this.reader = reader;
        this.listener = listener;
    }

    /** Calls the listener if the state has changed. Only one thread may call this method. */
    void refresh() throws InterruptedException {
        T state = reader.read();
        if (!state.equals(last)) {
            last = state;
            listener.accept(state);
        }
    }
}
