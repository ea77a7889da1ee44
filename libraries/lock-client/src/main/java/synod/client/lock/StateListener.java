package synod.client.lock;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import synod.client.lock.LockClient.State;

/** Passes the changes of a session's state to a listener of the application, on a thread of its own. Thread-safe. */
final class StateListener {
    private final Consumer<State> listener;
    private final ClientTasks thread = new ClientTasks("synod-lock-state");
    private State last = State.SAFE;

    StateListener(Consumer<State> listener) {
        this.listener = Objects.requireNonNull(listener, "listener");
    }

    /** Reports a change from before the registration. It reads the state under the monitor, so that it cannot overtake a later one. */
    synchronized void catchUp(Supplier<State> present) {
        onState(present.get());
    }

    synchronized void onState(State state) {
        if (state != last) {
            last = state;
            thread.add(() -> listener.accept(state));
        }
        if (state == State.EXPIRED || state == State.CLOSED) {
            thread.close();
        }
    }
}
