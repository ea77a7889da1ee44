package synod.replica.log;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.StateMachine;

/**
 * One service during one start of a server: first its state is loaded, then it serves clients.
 *
 * @param <S> the state machine
 */
public final class HostedService<S extends StateMachine> {
    private final Service<S> service;
    private SectionLoader<S> loader;
    private @Nullable S state;

    public HostedService(Service<S> service) {
        this.service = service;
        this.loader = service.loader();
    }

    /** Returns the id of the service. */
    public int id() {
        return service.id();
    }

    /** Forgets the blocks that were loaded. */
    void clear() {
        loader = service.loader();
    }

    void accept(Bytes block) throws MalformedBytesException {
        loader.accept(block);
    }

    void finish() throws MalformedBytesException {
        state = loader.finish();
    }

    /** Returns the state, when it is loaded. */
    public S state() {
        if (state == null) {
            throw new IllegalStateException("the state of service " + id() + " is not loaded yet");
        }
        return state;
    }

    /** Creates the client side, when the state is loaded. */
    public ClientSide clientSide(CommandLog log, ClientPort port, ServerStart start) {
        return service.clientSide(state(), log, port, start);
    }
}
