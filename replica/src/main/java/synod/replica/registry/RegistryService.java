package synod.replica.registry;

import java.util.function.LongPredicate;
import synod.kernel.SectionLoader;
import synod.registry.OutcomeRegistry;
import synod.registry.RegistryLimits;
import synod.registry.RegistryRequest;
import synod.replica.log.ClientPort;
import synod.replica.log.ClientSide;
import synod.replica.log.CommandLog;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;

/** The outcome registry: the state in {@link OutcomeRegistry}, and the clients in {@link RegistryClients}. */
public final class RegistryService implements Service<OutcomeRegistry> {
    private final LongPredicate isSessionOpen;

    /** @param isSessionOpen reads the replicated table of sessions */
    public RegistryService(LongPredicate isSessionOpen) {
        this.isSessionOpen = isSessionOpen;
    }

    @Override
    public int id() {
        return RegistryRequest.SERVICE;
    }

    @Override
    public SectionLoader<OutcomeRegistry> loader() {
        return new OutcomeRegistry(RegistryLimits.USUAL, isSessionOpen).loader();
    }

    @Override
    public ClientSide clientSide(OutcomeRegistry state, CommandLog log, ClientPort port, ServerStart start) {
        return new RegistryClients(state, log);
    }
}
