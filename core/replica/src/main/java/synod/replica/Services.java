package synod.replica;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import synod.kernel.FeatureLevel;
import synod.kernel.StateMachine;
import synod.replica.capacity.CapacityAnnouncer;
import synod.replica.capacity.CapacityService;
import synod.replica.capacity.VoterCapacities;
import synod.replica.log.ClientPort;
import synod.replica.log.ClientSide;
import synod.replica.log.ClientSides;
import synod.replica.log.CommandLog;
import synod.replica.log.HostedService;
import synod.replica.log.OrderedLog;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;
import synod.replica.migration.LogSwitcher;
import synod.service.flow.OpenGate;
import synod.service.flow.RequestGate;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockTable;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.mirror.tasks.MirrorTasks;
import synod.service.outcomes.RegistryService;
import synod.service.outcomes.state.OutcomeRegistry;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.clients.ServiceCalls;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.clients.ZooKeeperService;
import synod.service.zookeeper.commands.StateMemory;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.Tree;

/**
 * The services of a server during one start. Every server has all services: the configuration opens or closes the ports for
 * their clients, but it never removes a state machine.
 */
public final class Services {
    private final ZooKeeperService service;
    private final HostedService<ZooKeeperCommands> zookeeper;
    private final List<HostedService<?>> all = new ArrayList<>();
    private AdmissionStart admission =
            (settings, state, clients, outgoing, log, applier, ports, now) -> new OpenGate(clients);
    private StateMemory.Others others = StateMemory.Others.NONE;

    /** Returns all services of a server, with empty states. */
    public static Services all(ZooKeeperSettings settings) {
        Services services = new Services(settings).withFlowControl();
        HostedService<LockTable> locks = services.add(
                services.lockService(settings, table -> services.commands().handOver(table.handover())));
        HostedService<OutcomeRegistry> registry = services.add(new RegistryService(
                session -> services.zookeeper().sessions().contains(session),
                () -> services.zookeeper().memory(),
                loaded -> services.commands().handOverRegistry(loaded.handover())));
        HostedService<VoterCapacities> capacities =
                services.add(new CapacityService(settings.limits().stateBytes()));
        services.others = new StateMemory.Others() {
            @Override
            public long limitBytes() {
                return capacities.state().smallest();
            }

            @Override
            public long dataBytes() {
                return locks.state().dataBytes() + registry.state().dataBytes();
            }

            @Override
            public long sessionBytes() {
                return locks.state().sessionBytes();
            }
        };
        return services;
    }

    private LockService lockService(ZooKeeperSettings settings, Consumer<LockTable> onLoaded) {
        return new LockService(
                new ZnodeFences(zookeeper::state),
                settings.limits().lockBytes(),
                settings.rules().requiredSchemes(),
                onLoaded);
    }

    /** Creates the ZooKeeper service with an empty state. */
    public Services(ZooKeeperSettings settings) {
        service = new ZooKeeperService(settings, () -> others);
        zookeeper = new HostedService<>(service);
        all.add(zookeeper);
    }

    /**
     * Adds a service.
     *
     * @param service its id is higher than the ids of the earlier ones
     * @return this object
     */
    public Services with(Service<?> service) {
        add(service);
        return this;
    }

    private <S extends StateMachine> HostedService<S> add(Service<S> other) {
        HostedService<S> hosted = new HostedService<>(other);
        all.add(hosted);
        return hosted;
    }

    /**
     * Puts flow control before the ZooKeeper service. Without it, {@link Replica#admission} must not be called.
     *
     * @return this object
     */
    public Services withFlowControl() {
        admission = AdmissionStart::withFlowControl;
        return this;
    }

    AdmissionStart admission() {
        return admission;
    }

    /** Returns the state of the ZooKeeper service, when it is loaded. */
    ZooKeeperState zookeeper() {
        return zookeeper.state().state();
    }

    /** See {@link ZooKeeperService#partialTree}. */
    Tree partialTree() {
        return service.partialTree();
    }

    /** Returns the state machine of the ZooKeeper service, when it is loaded. */
    ZooKeeperCommands commands() {
        return zookeeper.state();
    }

    /** Creates the client side of the ZooKeeper service, when the state is loaded. */
    ZooKeeperClients startZooKeeper(CommandLog log, ClientPort port, ServerStart start) {
        return service.clientSide(zookeeper.state(), log, port, start);
    }

    /** Adds the client sides of the other services and the tasks of mirrors, when the state is loaded. */
    void startOthers(
            ClientSides sides,
            ZooKeeperClients clients,
            OrderedLog log,
            IntFunction<CommandLog> logs,
            Ports ports,
            ServerStart start) {
        for (HostedService<?> other : all.subList(1, all.size())) {
            ClientSide side = other.clientSide(logs.apply(other.id()), ports.clientsOf(other.id()), start);
            sides.add(other.id(), side);
            if (other.id() == LockService.ID && sides.of(Service.ZOOKEEPER) instanceof RequestGate gate) {
                gate.cover(LockService.limited(side));
            }
            if (other.id() == LockService.ID && commands().locks() != null) {
                CommandLog own = logs.apply(other.id());
                LockService.follow(side, () -> own.turn().featureLevel() >= FeatureLevel.SECOND ? log.ensembleId() : 0);
            }
            if (side instanceof ServiceCalls.Served served) {
                served.serve(clients.serviceCalls(), zookeeper().tree(), log::ensembleId);
            } else if (side instanceof CapacityAnnouncer announcer) {
                announcer.follow(log::membership);
            }
        }
        MirrorPort mirrors = ports.mirrors();
        if (mirrors != null) {
            sides.add(
                    MirrorTasks.ID,
                    new MirrorTasks(zookeeper.state(), clients, log, logs, mirrors, ports::note, start));
        }
    }

    /** Returns all services, in ascending order of their ids. */
    List<HostedService<?>> hosted() {
        return Collections.unmodifiableList(all);
    }

    /** Returns the data that a switch to ZAB would lose. */
    LogSwitcher.Losses losses() {
        long transactions = all.stream()
                .mapToLong(hosted -> hosted.state() instanceof OutcomeRegistry registry ? registry.inUse() : 0)
                .sum();
        return new LogSwitcher.Losses(lockItems(), transactions);
    }

    private long lockItems() {
        return all.stream()
                .mapToLong(hosted -> hosted.state() instanceof LockTable locks ? locks.itemsOfClients() : 0)
                .sum();
    }
}
