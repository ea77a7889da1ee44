package synod.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.feature.audit.AuditLog;
import synod.feature.backup.BackupKeys;
import synod.feature.backup.BackupSettings;
import synod.feature.console.ApiRoutes;
import synod.feature.console.ApiSources;
import synod.feature.console.ConsoleKeys;
import synod.feature.console.ServerPicture;
import synod.feature.console.WebConsole;
import synod.feature.doctor.DoctorRoute;
import synod.feature.locks.LockKeys;
import synod.feature.mirror.MirrorHost;
import synod.feature.mirror.MirrorKeys;
import synod.feature.mirror.MirrorRoutes;
import synod.feature.zookeeper.AdminCommands;
import synod.feature.zookeeper.LongListings;
import synod.feature.zookeeper.ServerFourLetterData;
import synod.kernel.HostPort;
import synod.kernel.MemoryShare;
import synod.server.api.MemberRelay;
import synod.server.config.AdminSettings;
import synod.server.config.MetricsSettings;
import synod.server.config.ServerConfiguration;
import synod.server.data.Upkeep;
import synod.server.gateway.ClientGateway;
import synod.server.gateway.GatewayReport;
import synod.server.http.AdminCallers;
import synod.server.http.AdminCommand;
import synod.server.http.AdminPage;
import synod.server.http.AdminServer;
import synod.server.http.AdminTls;
import synod.server.http.HiddenPaths;
import synod.server.http.TokenFile;
import synod.server.loop.NodeView;
import synod.server.metrics.PauseMeter;
import synod.server.net.ConnectionBudget;
import synod.server.net.ConnectionBudget.Port;
import synod.server.net.Sockets;
import synod.server.process.Background;
import synod.server.state.HealthPages;
import synod.server.state.StatePublisher;

/**
 * HTTP ports of a server: the port for commands and pages, and ZooKeeper's separate port for metrics. They share one
 * thread, which does not use the event loop except for commands.
 */
// Ignore the future of the pause meter: its thread ends with it.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpPorts implements AutoCloseable {
    private static final String METRICS = "/metrics";
    private static final int UNAUTHORIZED = 401;
    private static final int TOKEN_SECONDS = 2;

    private final Sockets http;
    private final StatePublisher state;
    private final TokenFile tokens;
    private final boolean isOpen;
    private final MirrorHost mirrors;
    private final TlsContexts tls;
    private final ConnectionBudget connections;
    private final HealthPages health;
    private final DoctorRoute doctor;
    private final Background background;
    private final ServerPicture picture;
    private final ApiRoutes api;
    private final PauseMeter pauses = new PauseMeter();
    private final @Nullable AdminServer admin;
    private final @Nullable AdminServer metrics;
    private volatile int adminPort = -1;
    private volatile int metricsPort = -1;

    private HttpPorts(
            ServerConfiguration configuration,
            NodeView node,
            ClientGateway gateway,
            ServerFourLetterData data,
            Sockets sockets,
            Background background,
            TlsContexts tls,
            @Nullable AuditLog audit,
            Upkeep upkeep,
            MirrorHost mirrors,
            ConnectionBudget connections) {
        this.connections = connections;
        this.mirrors = mirrors;
        this.background = background;
        this.tls = tls;
        this.tokens = new TokenFile(configuration.access().tokenFile());
        this.isOpen = configuration.access().isOpen();
        this.http = Sockets.open(configuration.transport(), "synod-http");
        GatewayReport report = gateway.report(data);
        this.state = new StatePublisher(sockets, node, report, configuration.rules());
        this.health = new HealthPages(state::latest);
        this.doctor = new DoctorRoute(configuration, report, connections, node, sockets.loop());
        this.picture = new ServerPicture(
                node,
                gateway.times(),
                upkeep,
                mirrors,
                health,
                connections,
                configuration.find(LockKeys.GROUP) != null,
                http.loop());
        this.api = api(configuration, node, gateway, data, sockets);
        Map<String, AdminPage> pages = new HashMap<>(health.all());
        pages.put(METRICS, metrics(node, gateway, upkeep, audit, true));
        AdminCallers callers = new AdminCallers(
                configuration.rules(),
                configuration.access(),
                node,
                sockets,
                tokens,
                background,
                audit == null ? (user, address, command, isAllowed) -> {} : audit::onCommand);
        AdminSettings commands = configuration.admin();
        if (commands != null) {
            AdminPage routes = (accept, authorization) -> RouteDescriptions.page(commands.root(), isOpen);
            pages.put(RouteDescriptions.PATH, reading(routes));
        }
        this.admin = commands == null
                ? null
                : new AdminServer(
                        http,
                        commands,
                        pages,
                        sockets.loop(),
                        Stream.of(
                                        AdminCommands.of(
                                                configuration,
                                                node,
                                                data,
                                                report,
                                                sockets,
                                                callers,
                                                listings(configuration, sockets)),
                                        routes(configuration, node, sockets, callers),
                                        api.all(callers::only))
                                .flatMap(List::stream)
                                .toList(),
                        () -> node.clientEvents().isServing()
                                || node.clientEvents().isReadOnly(),
                        tls.admin(),
                        connections.quota(Port.ADMIN),
                        configuration.memory());
        if (admin != null && commands != null && configuration.get(ConsoleKeys.GROUP)) {
            WebConsole console = new WebConsole(tokens.path(), commands.root(), background);
            admin.filterWith(console::newHandler);
            http.loop().scheduleAtFixedRate(console::endExpiredLogins, 1, 1, TimeUnit.MINUTES);
        }
        MetricsSettings more = configuration.metrics();
        this.metrics = more == null
                ? null
                : new AdminServer(
                        http,
                        more.address(),
                        "metricsProvider.httpPort",
                        Map.of(METRICS, metrics(node, gateway, upkeep, audit, more.withJvm())),
                        connections.quota(Port.METRICS),
                        configuration.memory());
    }

    private LongListings listings(ServerConfiguration configuration, Sockets sockets) {
        return new LongListings(
                configuration.memory().bytes(MemoryShare.HTTP),
                connections.quota(Port.ADMIN),
                sockets.loop(),
                http.loop());
    }

    private ApiRoutes api(
            ServerConfiguration configuration,
            NodeView node,
            ClientGateway gateway,
            ServerFourLetterData data,
            Sockets sockets) {
        IntFunction<@Nullable HostPort> members = id -> node.servers().servers().stream()
                .filter(line -> line.id().value() == id)
                .map(line -> new HostPort(
                        line.peerAddress().host(),
                        configuration.access().ports().getOrDefault(id, adminPort)))
                .findFirst()
                .orElse(null);
        AdminTls secure = tls.admin();
        AdminSettings commands = configuration.admin();
        BackupSettings backups = configuration.find(BackupKeys.GROUP);
        ApiSources sources = new ApiSources(
                node,
                sockets.loop(),
                gateway,
                data,
                data.folder().journal(),
                data.folder().snapshots(),
                backups == null ? null : backups.folder(),
                configuration.rules(),
                configuration.gateway().maxFrameBytes(),
                tokens,
                ServerPicture.settings(configuration),
                configuration.memory(),
                mirrors.spareMemory());
        return new ApiRoutes(
                sources,
                picture.feed(),
                picture.series(),
                new MemberRelay(
                        http,
                        commands == null ? new HostPort("", 0) : commands.address(),
                        members,
                        secure == null ? null : secure.tls()));
    }

    private List<AdminCommand> routes(
            ServerConfiguration configuration, NodeView node, Sockets sockets, AdminCallers callers) {
        HiddenPaths hidden = new HiddenPaths(configuration.get(MirrorKeys.GROUP).logins());
        List<AdminCommand> commands =
                new ArrayList<>(new MirrorRoutes(mirrors, node, sockets.loop(), tokens, configuration.rules())
                        .all(status -> callers.reading(status, hidden.in(status)), callers::only));
        commands.add(doctor.command(callers));
        return commands;
    }

    /** Returns a page that everyone may read, unless the configuration demands a token. It applies to both ports. */
    private AdminPage reading(AdminPage page) {
        return (accept, authorization) -> !isOpen && tokens.entryOf(authorization) == null
                ? new AdminPage.Text(
                        UNAUTHORIZED,
                        "text/plain; charset=utf-8",
                        "with synod.admin.open=health, this page needs a token (bin/synod token)\n")
                : page.write(accept, authorization);
    }

    private AdminPage metrics(
            NodeView node, ClientGateway gateway, Upkeep upkeep, @Nullable AuditLog audit, boolean withJvm) {
        MetricsPage page = new MetricsPage(
                node, state::latest, gateway.times(), upkeep, mirrors, tls, pauses, connections, audit, withJvm);
        return reading((accept, authorization) -> page.write(accept, tokens.entryOf(authorization) != null));
    }

    /** Creates the ports without opening them; returns null if the configuration has none. */
    static @Nullable HttpPorts of(
            ServerConfiguration configuration,
            NodeView node,
            ClientGateway gateway,
            ServerFourLetterData data,
            Sockets sockets,
            Background background,
            TlsContexts tls,
            @Nullable AuditLog audit,
            Upkeep upkeep,
            MirrorHost mirrors,
            ConnectionBudget connections) {
        return configuration.admin() == null && configuration.metrics() == null
                ? null
                : new HttpPorts(
                        configuration,
                        node,
                        gateway,
                        data,
                        sockets,
                        background,
                        tls,
                        audit,
                        upkeep,
                        mirrors,
                        connections);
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
        state.start(admin == null ? latest -> {} : picture::onState);
        tokens.reload();
        http.loop().scheduleAtFixedRate(mirrors::refresh, 0, 1, TimeUnit.SECONDS);
        http.loop()
                .scheduleAtFixedRate(
                        () -> background.execute(tokens::reload), TOKEN_SECONDS, TOKEN_SECONDS, TimeUnit.SECONDS);
        http.loop()
                .scheduleAtFixedRate(
                        () -> pauses.tick(System.nanoTime()),
                        PauseMeter.INTERVAL_MILLIS,
                        PauseMeter.INTERVAL_MILLIS,
                        TimeUnit.MILLISECONDS);
        if (admin != null) {
            adminPort = admin.start();
        }
        if (metrics != null) {
            metricsPort = metrics.start();
        }
    }

    /** Closes the ports and all their connections. Not for an event loop. */
    @Override
    public void close() {
        state.close();
        doctor.close();
        api.close();
        if (admin != null) {
            admin.close();
        }
        if (metrics != null) {
            metrics.close();
        }
        http.close();
    }
}
