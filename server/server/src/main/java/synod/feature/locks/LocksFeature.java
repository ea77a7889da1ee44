package synod.feature.locks;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.Need;
import synod.feature.OpenFeature;
import synod.feature.Overview;
import synod.replica.Capability;
import synod.server.config.KeyGroup;
import synod.server.config.PropertiesText;
import synod.server.config.ServerConfiguration;
import synod.server.gateway.ServiceGateway;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;
import synod.server.net.ConnectionBudget;
import synod.service.locks.state.LockTable;

/** The lock service: its port, its DNS responder, its metrics, and the lists of locks, sessions and guards. */
public final class LocksFeature implements Feature {
    private static final String PORT = "synod.locks.port";

    private final Supplier<ServiceGateway> gateways;

    /** Creates the feature with the gateway that the class path has. */
    public LocksFeature() {
        this(LockPort::installedGateway);
    }

    /** @param gateways creates the gateway for a server that has a lock port */
    public LocksFeature(Supplier<ServiceGateway> gateways) {
        this.gateways = gateways;
    }

    @Override
    public KeyGroup<?> keys() {
        return LockKeys.GROUP;
    }

    @Override
    public List<Need> needs() {
        return List.of(
                ofPort(entry -> PORT + " does not work with synod.protocol=zab: ZooKeeper's protocol has no locks"),
                ofPort(entry -> entry.origin() + ": " + PORT + " needs synod.protocol=paxos: ZAB has no lock service"));
    }

    private static Need ofPort(Function<PropertiesText.Entry, String> problem) {
        return new Need.OfKey(Capability.SERVICES, PORT, number -> true, problem);
    }

    @Override
    public Set<ConnectionBudget.Port> ports(ServerConfiguration configuration) {
        LockSettings settings = configuration.find(LockKeys.GROUP);
        if (settings == null) {
            return Set.of();
        }
        return settings.dns() == null
                ? Set.of(ConnectionBudget.Port.LOCKS)
                : Set.of(ConnectionBudget.Port.LOCKS, ConnectionBudget.Port.DNS);
    }

    @Override
    public void rehearse(ServerConfiguration configuration) throws IOException {
        LockSettings settings = configuration.find(LockKeys.GROUP);
        if (settings != null) {
            LockPort.rehearse(settings, gateways.get());
        }
    }

    @Override
    public List<Metric> metrics() {
        return LockMetrics.ALL;
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        LockSettings settings = context.configuration().find(LockKeys.GROUP);
        context.overview().offer(Overview.Fact.HAS_LOCKS, () -> settings != null);
        context.overview().offer(Overview.Fact.LOCK_SESSIONS, () -> {
            LockTable table = LockRoute.tableOf(context.node().replica());
            return table == null ? 0 : table.sessions().size();
        });
        return new Open(context, settings);
    }

    private final class Open implements OpenFeature {
        private final FeatureContext context;
        private final @Nullable LockSettings settings;
        private final LockMetrics metrics = new LockMetrics();
        private volatile @Nullable LockPort lockPort;

        /** @param settings null if this server has no lock port */
        Open(FeatureContext context, @Nullable LockSettings settings) {
            this.context = context;
            this.settings = settings;
        }

        @Override
        public List<Route> routes(AdminPort port) {
            LockRoute locks = new LockRoute(port.api().work());
            LockSessionRoute sessions =
                    new LockSessionRoute(port.api().work(), context.node().sessionHistory());
            return List.of(
                    Route.of(
                                    "/api/v1/lock-sessions ended=false match=10.0. after=0 limit=100",
                                    RouteRole.LOGIN,
                                    "Lists the sessions of the lock service",
                                    port.api().handler(sessions::answer))
                            .always(),
                    Route.of(
                                    "/api/v1/locks after=0 limit=200",
                                    RouteRole.LOGIN,
                                    "Lists the locks in use",
                                    port.api().handler(locks::answer))
                            .always(),
                    Route.of(
                                    "/api/v1/guards after=/synod/guards limit=200",
                                    RouteRole.LOGIN,
                                    "Lists the guarded subtrees with their locks",
                                    port.api().handler(locks::guards))
                            .always());
        }

        @Override
        public void metrics(MetricsSink sink) {
            LockPort port = lockPort;
            metrics.write(sink, port == null ? null : port.dns());
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // The task ends with the event loop.
        public void start() throws IOException {
            context.sockets()
                    .every(
                            1,
                            TimeUnit.SECONDS,
                            () -> metrics.refresh(context.node().replica()));
            if (settings != null) {
                lockPort = LockPort.open(settings, context, gateways.get());
            }
        }

        @Override
        public List<String> listensAt() {
            return lockPort == null ? List.of() : List.of(lockPort.describe());
        }

        @Override
        public void close() {
            if (lockPort != null) {
                lockPort.close();
            }
        }
    }
}
