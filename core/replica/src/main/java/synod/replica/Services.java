package synod.replica;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import synod.kernel.Bytes;
import synod.kernel.StateMachine;
import synod.replica.log.ClientPort;
import synod.replica.log.ClientSide;
import synod.replica.log.CommandLog;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;
import synod.replica.log.ServiceContext;
import synod.replica.snapshot.HostedService;
import synod.service.capacity.CapacityService;
import synod.service.locks.master.LockService;
import synod.service.outcomes.RegistryService;
import synod.service.tokens.TokenService;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.clients.ZooKeeperService;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Paths;

/**
 * The services of a server during one start. Every server has all services: the configuration opens or closes the ports for
 * their clients, but it never removes a state machine.
 *
 * <p>All services share one log and one snapshot, so a server has one leader and one fsync for all. A slow state machine delays the
 * others. A command of ZooKeeper begins with a byte below 16. Any other begins with the id of its service and its length.
 */
public final class Services {
    private final ZooKeeperService zookeeper;
    private final List<HostedService<?>> states = new ArrayList<>();
    private final List<Added<?>> others = new ArrayList<>();

    private record Added<S extends StateMachine>(Service<S> service, HostedService<S> hosted) {
        ClientSide clientSide(ServiceContext context) {
            return service.clientSide(hosted.state(), context);
        }

        boolean isUnwritten() {
            return service.isUnwritten(hosted.state());
        }

        List<String> obstaclesToZab(Set<String> dropped) {
            return service.obstaclesToZab(hosted.state(), dropped);
        }
    }

    /** Returns all services of a server, with empty states. This is the only list of them. */
    public static Services all(ZooKeeperSettings settings) {
        Services services = new Services(settings);
        return services.with(new LockService(services.zookeeper))
                .with(new RegistryService(services.zookeeper))
                .with(new CapacityService(services.zookeeper))
                .with(new TokenService());
    }

    /** Creates the ZooKeeper service with an empty state. */
    public Services(ZooKeeperSettings settings) {
        zookeeper = new ZooKeeperService(settings);
        states.add(new HostedService<>(Service.ZOOKEEPER, zookeeper::loader, zookeeper::onLoaded));
    }

    /**
     * Adds a service.
     *
     * @param service its id is higher than the ids of the earlier ones
     * @return this object
     */
    public <S extends StateMachine> Services with(Service<S> service) {
        HostedService<S> hosted = new HostedService<>(service.id(), service::loader, service::onLoaded);
        states.add(hosted);
        others.add(new Added<>(service, hosted));
        return this;
    }

    /** Returns the states of all services for their loader, in ascending order of their ids. */
    public List<HostedService<?>> hosted() {
        return Collections.unmodifiableList(states);
    }

    /** Returns the state of the ZooKeeper service, when it is loaded. */
    public ZooKeeperState zookeeper() {
        return zookeeper.state();
    }

    /** See {@link ZooKeeperService#partialTree}. */
    public Tree partialTree() {
        return zookeeper.partialTree();
    }

    /** Returns the state machine of the ZooKeeper service, when it is loaded. */
    public ZooKeeperCommands commands() {
        return zookeeper.commands();
    }

    /** Creates the client side of the ZooKeeper service, when the state is loaded. */
    public ZooKeeperClients startZooKeeper(CommandLog log, ClientPort port, ServerStart start) {
        return zookeeper.clientSide(commands(), log, port, start);
    }

    /**
     * Creates the client sides of the other services, when the state is loaded.
     *
     * @param contexts returns the context for the id of a service
     * @param sides receives each client side with that id
     */
    public void startOthers(IntFunction<ServiceContext> contexts, BiConsumer<Integer, ClientSide> sides) {
        for (Added<?> other : others) {
            int id = other.service.id();
            sides.accept(id, other.clientSide(contexts.apply(id)));
        }
    }

    /** The degrees to which clients have used a state, in ascending order. Sessions of ZooKeeper do not count. */
    public enum Use {
        /** No client has ever changed a znode, or used another service or a mirror. */
        UNWRITTEN,
        /** Clients have only created znodes, and deleted them again. */
        EMPTY,
        HOLDS_DATA
    }

    public Use use() {
        Tree tree = zookeeper().tree();
        Tree empty = new Tree();
        Znode own = new Znode();
        Znode initial = new Znode();
        boolean hadChildren = false;
        // Each other znode descends from one of these, and its creation has left a trace there.
        for (String path : List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config")) {
            Bytes name = Bytes.wrap(path.getBytes(StandardCharsets.US_ASCII));
            boolean isSame = tree.find(name, own)
                    && empty.find(name, initial)
                    && own.aversion() == initial.aversion()
                    && (own.mzxid() == initial.mzxid() || name.equals(Paths.CONFIG));
            if (!isSame) {
                return Use.HOLDS_DATA;
            }
            hadChildren |= own.pzxid() != initial.pzxid();
        }
        boolean isEmpty = tree.nodeCount() == empty.nodeCount()
                && !zookeeper().shipping().isUsed()
                && others.stream().allMatch(Added::isUnwritten);
        return !isEmpty ? Use.HOLDS_DATA : hadChildren ? Use.EMPTY : Use.UNWRITTEN;
    }

    /** Returns the obstacles of all services, see {@link Service#obstaclesToZab}. */
    public List<String> obstaclesToZab(Set<String> dropped) {
        List<String> obstacles = new ArrayList<>();
        List<Bytes> guarded = zookeeper().tree().guardedPaths();
        if (!guarded.isEmpty()) {
            obstacles.add("ZAB has no locks, so no client could write below " + Paths.text(guarded.get(0))
                    + (guarded.size() > 1 ? " and the other paths that synod guard lists" : "")
                    + ": run synod guard remove for each guarded path");
        }
        if (zookeeper().tree().hasInheritedAcls() && !dropped.contains("inheritance")) {
            obstacles.add("ZAB has no inherited ACLs, so new znodes in the marked subtrees would be open to everyone:"
                    + " let their applications name an ACL, and add --drop inheritance");
        }
        others.forEach(other -> obstacles.addAll(other.obstaclesToZab(dropped)));
        return obstacles;
    }
}
