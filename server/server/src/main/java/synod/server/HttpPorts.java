package synod.server;

import io.netty.channel.ChannelHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import synod.feature.AdminPort;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.server.api.ApiCalls;
import synod.server.api.MemberAdminPort;
import synod.server.api.MemberProof;
import synod.server.api.MemberRelay;
import synod.server.config.AdminSettings;
import synod.server.config.MetricsSettings;
import synod.server.config.ServerConfiguration;
import synod.server.http.AcceptedTokens;
import synod.server.http.AdminCallers;
import synod.server.http.AdminPage;
import synod.server.http.AdminServer;
import synod.server.http.AdminTls;
import synod.server.http.PageRoute;
import synod.server.http.ReplicatedTokens;
import synod.server.http.Route;
import synod.server.http.RouteDescriptions;
import synod.server.http.RouteRole;
import synod.server.http.TokenFile;
import synod.server.loop.NodeView;
import synod.server.metrics.PauseMeter;
import synod.server.net.ConnectionBudget.Port;
import synod.server.net.Sockets;
import synod.server.state.HealthPages;
import synod.server.state.Release;

/**
 * HTTP ports of a server: the port for commands and pages, and ZooKeeper's separate port for metrics. They share one
 * thread, which does not use the event loop except for commands. The routes and most metrics come from the features.
 */
// Ignore the futures of the regular tasks: they end with their thread.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpPorts implements AutoCloseable {
    private static final int TOKEN_SECONDS = 2;

    private final FeatureContext context;
    private final List<OpenFeature> features;
    private final TlsContexts tls;
    private final Sockets http;
    private final ReplicatedTokens replicated;
    private final AcceptedTokens tokens;
    private final boolean isOpen;
    private final HealthPages health;
    private final PauseMeter pauses = new PauseMeter();
    private final @Nullable ApiCalls api;
    private final @Nullable AdminServer admin;
    private final @Nullable AdminServer metrics;
    private volatile int adminPort = -1;
    private volatile int metricsPort = -1;

    /** Creates the ports without opening them. */
    HttpPorts(FeatureContext context, List<OpenFeature> features, Refusals refusals, TlsContexts tls) {
        ServerConfiguration configuration = context.configuration();
        this.context = context;
        this.features = List.copyOf(features);
        this.tls = tls;
        this.replicated = new ReplicatedTokens(context.node(), context.loop());
        this.tokens = new AcceptedTokens(
                new TokenFile(configuration.access().tokenFile()),
                replicated::entries,
                () -> context.node().self().value(),
                System::currentTimeMillis);
        this.isOpen = configuration.access().isOpen();
        this.http = Sockets.open(configuration.transport(), "synod-http");
        this.health = new HealthPages(context.state()::latest, context.node()::waitsForDisk);
        AdminSettings commands = configuration.admin();
        this.api = commands == null ? null : api(commands);
        this.admin = commands == null || api == null ? null : admin(commands, api, refusals);
        MetricsSettings more = configuration.metrics();
        this.metrics = more == null
                ? null
                : new AdminServer(
                        http,
                        more.address(),
                        more.portKey(),
                        protect(List.of(metrics(more.withJvm()))),
                        tls.metrics(),
                        context.connections().quota(Port.METRICS),
                        configuration.memory());
    }

    private ApiCalls api(AdminSettings settings) {
        ServerConfiguration configuration = context.configuration();
        IntFunction<@Nullable MemberAdminPort> members = id -> context.node().servers().servers().stream()
                .filter(line -> line.id().value() == id)
                .map(line -> new MemberAdminPort(
                        line.peerAddress().host(),
                        configuration.access().ports().get(id),
                        context.node().portsOf(line.id()),
                        adminPort))
                .findFirst()
                .orElse(null);
        AdminTls secure = tls.admin();
        MemberRelay relay = new MemberRelay(http, settings.address(), members, secure == null ? null : secure.tls());
        return new ApiCalls(
                context.node(), context.loop(), tokens, configuration.rules(), configuration.memory(), relay);
    }

    private AdminServer admin(AdminSettings settings, ApiCalls calls, Refusals refusals) {
        List<Supplier<ChannelHandler>> filters = new ArrayList<>();
        filters.add(() -> new MemberProof(context.node().ownPorts().key()));
        MetricsPage figures = new MetricsPage(context, features, tls, pauses, true);
        AdminPort port =
                new AdminPort(settings, http.loop(), tokens, replicated, health, calls, filters::add, figures::sample);
        List<Route> routes = features.stream()
                .flatMap(feature -> feature.routes(port).stream())
                .toList();
        List<PageRoute> pages = new ArrayList<>(health.all());
        pages.add(metrics(true));
        pages.add(
                new RouteDescriptions(settings.root(), isOpen, Release.current().version(), pages, routes).route());
        AdminServer server = new AdminServer(
                http,
                settings,
                protect(pages),
                commands(routes, refusals),
                tls.admin(),
                context.connections().quota(Port.ADMIN),
                context.configuration().memory());
        filters.forEach(server::filterWith);
        return server;
    }

    private AdminServer.Commands commands(List<Route> routes, Refusals refusals) {
        NodeView node = context.node();
        AdminCallers callers = new AdminCallers(
                context.configuration().rules(),
                context.configuration().access(),
                node,
                context.sockets(),
                tokens,
                replicated,
                context.background(),
                attempt -> features.forEach(feature -> feature.onCommand(attempt)));
        return new AdminServer.Commands(
                context.loop(),
                routes.stream()
                        .map(route -> route.command(callers, handler -> refusals.guard(route, handler, node::can)))
                        .toList(),
                () -> node.clientEvents().isServing() || node.clientEvents().isReadOnly());
    }

    private Map<String, AdminPage> protect(List<PageRoute> pages) {
        return pages.stream().collect(Collectors.toMap(PageRoute::path, page -> page.protect(tokens, isOpen)));
    }

    private PageRoute metrics(boolean withJvm) {
        MetricsPage page = new MetricsPage(context, features, tls, pauses, withJvm);
        return new PageRoute(
                "/metrics",
                RouteRole.OPEN,
                "Returns the metrics for Prometheus",
                (accept, authorization) -> page.write(accept, tokens.entryOf(authorization) != null));
    }

    /** Returns the port for commands; -1 if it is not open. */
    int adminPort() {
        return adminPort;
    }

    /** Returns the separate port for metrics; -1 if it is not open. */
    int metricsPort() {
        return metricsPort;
    }

    /** Reports this server as not ready from now on. */
    void onStopping() {
        health.onStopping();
    }

    /** Opens the ports. Not for an event loop. */
    void start() {
        context.state().start();
        replicated.start();
        tokens.file().reload();
        http.every(TOKEN_SECONDS, TimeUnit.SECONDS, () -> context.background().execute(tokens::reloadFile));
        http.every(PauseMeter.INTERVAL_MILLIS, TimeUnit.MILLISECONDS, () -> pauses.tick(System.nanoTime()));
        if (admin != null) {
            adminPort = admin.start();
            if (adminPort > 0) {
                context.node().ownPorts().onAdminPortOpen(adminPort, admin.isLocal());
            }
        }
        if (metrics != null) {
            metricsPort = metrics.start();
            if (metricsPort >= 0) {
                LoggerFactory.getLogger("admin").info("serving metrics on port {}", metricsPort);
            }
        }
    }

    /** Closes the ports and all their connections. Not for an event loop. */
    @Override
    public void close() {
        context.state().close();
        if (api != null) {
            api.close();
        }
        if (admin != null) {
            admin.close();
        }
        if (metrics != null) {
            metrics.close();
        }
        http.close();
    }
}
