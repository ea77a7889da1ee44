package synod.service.outcomes;

import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import synod.kernel.Bytes;
import synod.kernel.DataRoom;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.registry.RegistryLimits;
import synod.registry.RegistryRequest;
import synod.replica.log.ClientPort;
import synod.replica.log.ClientSide;
import synod.replica.log.CommandLog;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;
import synod.service.outcomes.state.OutcomeRegistry;

/** The outcome registry: the state in {@link OutcomeRegistry}, and the clients in {@link RegistryClients}. */
public final class RegistryService implements Service<OutcomeRegistry> {
    private final LongPredicate isSessionOpen;
    private final Supplier<DataRoom> room;
    private final Consumer<OutcomeRegistry> onLoaded;

    /**
     * @param isSessionOpen reads the replicated table of sessions
     * @param room the memory that all services share
     * @param onLoaded gets each state before its first command
     */
    public RegistryService(LongPredicate isSessionOpen, Supplier<DataRoom> room, Consumer<OutcomeRegistry> onLoaded) {
        this.onLoaded = onLoaded;
        this.room = room;
        this.isSessionOpen = isSessionOpen;
    }

    @Override
    public int id() {
        return RegistryRequest.SERVICE;
    }

    @Override
    public SectionLoader<OutcomeRegistry> loader() {
        SectionLoader<OutcomeRegistry> section =
                new OutcomeRegistry(RegistryLimits.USUAL, isSessionOpen, room).loader();
        return new SectionLoader<>() {
            @Override
            public void accept(Bytes block) throws MalformedBytesException {
                section.accept(block);
            }

            @Override
            public OutcomeRegistry finish() throws MalformedBytesException {
                OutcomeRegistry registry = section.finish();
                onLoaded.accept(registry);
                return registry;
            }
        };
    }

    @Override
    public ClientSide clientSide(OutcomeRegistry state, CommandLog log, ClientPort port, ServerStart start) {
        return new RegistryClients(state, log);
    }
}
