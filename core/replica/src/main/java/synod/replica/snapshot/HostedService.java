package synod.replica.snapshot;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.StateMachine;

/**
 * The state of one service during one start of a server.
 *
 * @param <S> the state machine
 */
public final class HostedService<S extends StateMachine> {
    private final int id;
    private final Supplier<SectionLoader<S>> loaders;
    private final Consumer<S> onLoaded;
    private SectionLoader<S> loader;
    private @Nullable S state;

    /** See {@link synod.replica.log.Service} for the arguments. */
    public HostedService(int id, Supplier<SectionLoader<S>> loaders, Consumer<S> onLoaded) {
        this.id = id;
        this.loaders = loaders;
        this.onLoaded = onLoaded;
        this.loader = loaders.get();
    }

    /** Returns the id of the service. */
    public int id() {
        return id;
    }

    /** Forgets the blocks that were loaded. */
    void clear() {
        loader = loaders.get();
    }

    void accept(Bytes block) throws MalformedBytesException {
        loader.accept(block);
    }

    void finish() throws MalformedBytesException {
        S loaded = loader.finish();
        state = loaded;
        onLoaded.accept(loaded);
    }

    /** Returns the state, when it is loaded. */
    public S state() {
        if (state == null) {
            throw new IllegalStateException("the state of service " + id + " is not loaded yet");
        }
        return state;
    }
}
