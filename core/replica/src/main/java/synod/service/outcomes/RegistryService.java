package synod.service.outcomes;

import java.util.List;
import java.util.Set;
import synod.kernel.SectionLoader;
import synod.registry.RegistryLimits;
import synod.registry.RegistryRequest;
import synod.replica.log.ClientSide;
import synod.replica.log.Service;
import synod.replica.log.ServiceContext;
import synod.service.outcomes.state.OutcomeRegistry;
import synod.service.zookeeper.clients.ZooKeeperService;

/** The outcome registry: the state in {@link OutcomeRegistry}, and the clients in {@link RegistryClients}. */
public final class RegistryService implements Service<OutcomeRegistry> {
    private final ZooKeeperService zookeeper;

    /** @param zookeeper has the sessions of the transaction managers, and the permissions of the realms */
    public RegistryService(ZooKeeperService zookeeper) {
        this.zookeeper = zookeeper;
    }

    @Override
    public int id() {
        return RegistryRequest.SERVICE;
    }

    @Override
    public SectionLoader<OutcomeRegistry> loader() {
        return new OutcomeRegistry(
                        RegistryLimits.USUAL,
                        session -> zookeeper.state().sessions().contains(session),
                        () -> zookeeper.state().memory())
                .loader();
    }

    @Override
    public void onLoaded(OutcomeRegistry registry) {
        zookeeper.commands().handOverRegistry(registry.handover());
        zookeeper.state().memory().count(registry::dataBytes);
    }

    @Override
    public ClientSide clientSide(OutcomeRegistry registry, ServiceContext context) {
        RegistryClients clients = new RegistryClients(registry, context.log(), context.calls());
        boolean isAudited = zookeeper.settings().rules().isAudited();
        clients.serve(zookeeper.state().tree(), context.ensembleId(), isAudited ? context.port()::note : null);
        return clients;
    }

    /** The operator cannot drop outcomes: the resources of their transactions would stay in doubt. */
    @Override
    public List<String> obstaclesToZab(OutcomeRegistry registry, Set<String> dropped) {
        return registry.inUse() == 0
                ? List.of()
                : List.of(
                        "ZAB cannot hold the outcome registry: let synod tx list become empty, and stop the transaction managers");
    }
}
