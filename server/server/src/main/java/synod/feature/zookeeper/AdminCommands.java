package synod.feature.zookeeper;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.feature.FeatureContext;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.Status;
import synod.replica.members.list.ServerLine;
import synod.server.api.ApiCall;
import synod.server.api.ApiCalls;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.gateway.FourLetterData;
import synod.server.gateway.GatewayReport;
import synod.server.gateway.OpenPorts;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminCommand;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.NodeView;
import synod.server.loop.SavedSnapshot;
import synod.service.zookeeper.commands.DigestHistory;

/** Commands that operators can send over HTTP, with ZooKeeper's names and fields. */
final class AdminCommands {
    // The heap of one row of a listing.
    private static final int CONNECTION_BYTES = 900;
    private static final int BRIEF_CONNECTION_BYTES = 450;

    private final ServerConfiguration configuration;
    private final NodeView node;
    private final FourLetterData data;
    private final GatewayReport report;
    private final Executor loop;

    AdminCommands(FeatureContext context) {
        this.configuration = context.configuration();
        this.node = context.node();
        this.data = context.words();
        this.report = context.report();
        this.loop = context.loop();
    }

    List<Route> all(LongListings listings, ApiCalls api) {
        return Stream.of(ofClients(listings, api), ofServer(), ofEnsemble(), ofMachine())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns a command for everyone, as in ZooKeeper. */
    private static Route open(String usage, String description, AdminCommand.Handler handler) {
        return Route.of(usage, RouteRole.OPEN, description, handler);
    }

    /** Returns a command for everyone whose answer depends on the znodes that its caller may see. */
    private static Route ofPaths(String usage, String description, ApiCalls api, Consumer<ApiCall> route) {
        return open(usage, description, api.handler(route)).withoutLogin(api.anonymous(route));
    }

    private static AdminCommand.Handler fields(Supplier<Map<String, ? extends @Nullable Object>> fields) {
        return (request, then) -> then.accept(AdminAnswer.of(fields.get()));
    }

    /** Returns a handler whose answer has no fields. */
    private static AdminCommand.Handler action(Runnable action) {
        return fields(() -> {
            action.run();
            return Map.of();
        });
    }

    private AdminCommand.Handler inBackground(Supplier<Map<String, Object>> fields) {
        return (request, then) -> data.background().execute(() -> {
            AdminAnswer answer = AdminAnswer.of(fields.get());
            loop.execute(() -> then.accept(answer));
        });
    }

    private List<Route> ofClients(LongListings listings, ApiCalls api) {
        TableCopies copies = new TableCopies(node, data, report);
        return List.of(
                open(
                                "connections",
                                "Lists the client connections",
                                listings.of(() -> connections() * CONNECTION_BYTES, () -> report.connections(false)))
                        .aliases("cons"),
                open(
                                "connection_stat_reset",
                                "Resets the counters of all connections",
                                action(report::resetConnections))
                        .aliases("crst"),
                ShedCommand.route(report),
                ofPaths("dump", "Lists the sessions and their ephemeral znodes", api, listings.sliced(copies::dump)),
                open(
                                "stats",
                                "Returns the counters of the server and its connections",
                                listings.of(() -> connections() * BRIEF_CONNECTION_BYTES, this::stats))
                        .aliases("stat"),
                ofPaths("watches", "Lists the watches by session", api, listings.sliced(copies::watchesBySession))
                        .aliases("wchc"),
                ofPaths("watches_by_path", "Lists the watches by path", api, listings.sliced(copies::watchesByPath))
                        .aliases("wchp"),
                open("watch_summary", "Counts the watches", fields(report::watchSummary))
                        .aliases("wchs"));
    }

    private Map<String, @Nullable Object> stats() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(report.server());
        fields.putAll(report.connections(true));
        return fields;
    }

    private long connections() {
        return IntStream.range(0, report.places())
                .filter(place -> report.sessionAt(place) != null)
                .count();
    }

    private List<Route> ofServer() {
        String settings = String.join("\n", configuration.effective()) + "\n";
        return List.of(
                open("configuration", "Returns the main settings", fields(this::configuration))
                        .aliases("conf", "config"),
                open("server_stats", "Returns the counters of the server", fields(report::server))
                        .aliases("srvr"),
                open("stat_reset", "Resets the counters of the server", action(report::resetServer))
                        .aliases("srst"),
                open("monitor", "Returns the metrics of mntr", (request, then) -> then.accept(monitor()))
                        .aliases("mntr")
                        .always(),
                open("hash", "Lists digests of recent states", fields(this::hash)),
                open("last_snapshot", "Returns the zxid and the time of the last snapshot", fields(this::lastSnapshot))
                        .aliases("lsnp")
                        .always(),
                open(
                                "initial_configuration",
                                "Returns all settings, without secrets",
                                fields(() -> Map.of("initial_configuration", settings)))
                        .aliases("icfg")
                        .always(),
                open(
                                "is_read_only",
                                "Returns true if the server serves only read-only clients",
                                fields(() ->
                                        Map.of("read_only", node.clientEvents().isReadOnly())))
                        .aliases("isro"),
                // Without a quorum the answer is an error, unlike that of the four-letter command. Tools use it to
                // detect a server that is not serving.
                open("ruok", "Returns an error if the server serves no clients", fields(Map::of)),
                open("get_trace_mask", "Returns the trace mask", fields(this::traceMask))
                        .aliases("gtmk")
                        .always(),
                open(
                                "set_trace_mask traceMask=306",
                                "Sets the trace mask",
                                (request, then) -> then.accept(
                                        setTraceMask(request.arguments().get("traceMask"))))
                        .aliases("stmk")
                        .always());
    }

    /** ZooKeeper answers with the status 500 while it serves no clients. The metrics stay, because operators need them most then. */
    private AdminAnswer monitor() {
        Map<String, @Nullable Object> metrics = report.metrics();
        return ServerFourLetterData.NOT_SERVING.equals(metrics.get("server_state"))
                ? new AdminAnswer(HttpResponseStatus.INTERNAL_SERVER_ERROR.code(), metrics, AdminAnswer.NOT_SERVING)
                : AdminAnswer.of(metrics);
    }

    private List<Route> ofEnsemble() {
        return List.of(
                open("leader", "Names the leader", (request, then) -> then.accept(leader()))
                        .aliases("lead"),
                open("observers", "Lists the observers", fields(this::observers))
                        .aliases("obsr"),
                open("observer_connection_stat_reset", "Has no effect; exists for scripts", fields(Map::of))
                        .aliases("orst"),
                open("voting_view", "Lists the voters", fields(this::votingView)),
                open("zabstate", "Returns the phase of the server in the terms of ZooKeeper", fields(this::state))
                        .always());
    }

    private List<Route> ofMachine() {
        return List.of(
                open(
                                "dirs",
                                "Returns the sizes of the data directories",
                                inBackground(() -> sizes(data.directorySizes())))
                        .always(),
                open(
                                "environment",
                                "Describes Java and the machine",
                                inBackground(() -> environment(data.environment())))
                        .aliases("env", "envi")
                        .always(),
                open(
                                "system_properties",
                                "Returns the properties of Java, with the values of the standard ones",
                                fields(() -> PublicProperties.of(System.getProperties())))
                        .aliases("sysp")
                        .always());
    }

    private static Map<String, Object> sizes(long[] sizes) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("datadir_size", sizes[0]);
        fields.put("logdir_size", sizes[1]);
        return fields;
    }

    private static Map<String, Object> environment(List<String> lines) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (String line : lines) {
            int sign = line.indexOf('=');
            fields.put(line.substring(0, sign), line.substring(sign + 1));
        }
        return fields;
    }

    private Map<String, Object> configuration() {
        HostPort plain = configuration.gateway().address();
        Ensemble ensemble = configuration.ensemble();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("client_port", plain == null ? OpenPorts.NONE : plain.port());
        fields.put("data_dir", configuration.dataDirectory().toString());
        fields.put("data_log_dir", configuration.journalDirectory().toString());
        fields.put("tick_time", configuration.timing().tickMillis());
        fields.put("max_client_cnxns", configuration.gateway().maxConnectionsPerAddress());
        fields.put("min_session_timeout", configuration.timing().minSessionMillis());
        fields.put("max_session_timeout", configuration.timing().maxSessionMillis());
        fields.put("server_id", ensemble == null ? 0 : ensemble.self().value());
        fields.put("client_port_listen_backlog", configuration.gateway().backlog());
        return fields;
    }

    /** Returns the last snapshot since the start of this server; zeros if there was none. */
    private Map<String, Object> lastSnapshot() {
        Map<String, Object> fields = new LinkedHashMap<>();
        SavedSnapshot saved = node.lastSnapshot();
        fields.put("zxid", Long.toHexString(saved.zxid()));
        fields.put("timestamp", saved.wallMillis() / 1_000);
        return fields;
    }

    private Map<String, Object> hash() {
        List<Map<String, Object>> digests = new ArrayList<>();
        Node replica = node.replica();
        if (replica != null) {
            for (DigestHistory.Point point : replica.figures().digests()) {
                Map<String, Object> digest = new LinkedHashMap<>();
                digest.put("zxid", point.zxid());
                digest.put("digest", point.digest());
                digests.add(digest);
            }
        }
        return Map.of("digests", digests);
    }

    private Map<String, Object> traceMask() {
        return Map.of("tracemask", report.traceMask());
    }

    private AdminAnswer setTraceMask(@Nullable String mask) {
        if (mask == null) {
            return AdminAnswer.failed("traceMask is missing: set it to a whole number");
        }
        try {
            report.traceMask(Long.parseLong(mask));
        } catch (NumberFormatException e) {
            return AdminAnswer.failed("traceMask must be a whole number, not " + mask);
        }
        return AdminAnswer.of(traceMask());
    }

    private AdminAnswer leader() {
        Ensemble ensemble = configuration.ensemble();
        Status status = node.status();
        if (ensemble == null || status == null || status.readOnly()) {
            return AdminAnswer.failed("this server is not part of an ensemble, or has no connection to it");
        }
        NodeId leader = status.leader();
        ServerLine line = leader == null ? null : node.servers().find(leader);
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("is_leader", ServerFourLetterData.role(configuration, status) == Status.Role.LEADER);
        fields.put("leader_id", leader == null ? -1 : leader.value());
        fields.put("leader_ip", line == null ? "" : line.peerAddress().host());
        return AdminAnswer.of(fields);
    }

    private Map<String, Object> observers() {
        List<Map<String, Object>> observers = new ArrayList<>();
        for (NodeId observer : node.servers().observers()) {
            observers.add(Map.of("sid", observer.value()));
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("synced_observers", node.syncedPeers(false));
        fields.put("observers", observers);
        return fields;
    }

    private Map<String, Object> votingView() {
        Map<String, Object> servers = new LinkedHashMap<>();
        for (ServerLine server : node.servers().servers()) {
            if (!server.isObserver()) {
                HostPort client = server.clientAddress();
                Map<String, Object> fields = new LinkedHashMap<>();
                fields.put("server_addresses", List.of(server.peerAddress().toString()));
                fields.put(
                        "election_addresses", List.of(server.electionAddress().toString()));
                fields.put("client_address", client == null ? "" : client.toString());
                fields.put("learner_type", "PARTICIPANT");
                servers.put(Integer.toString(server.id().value()), fields);
            }
        }
        return Map.of("current_config", servers);
    }

    private Map<String, Object> state() {
        Status status = node.status();
        Ensemble ensemble = configuration.ensemble();
        Map<String, Object> fields = new LinkedHashMap<>();
        if (status == null) {
            return fields;
        }
        if (ensemble != null) {
            ServerLine self = ensemble.own();
            HostPort client = self.clientAddress();
            HostPort plain = configuration.gateway().address();
            fields.put("myid", ensemble.self().value());
            fields.put("is_leader", ServerFourLetterData.role(configuration, status) == Status.Role.LEADER);
            fields.put("quorum_address", self.peerAddress().toString());
            fields.put("election_address", self.electionAddress().toString());
            fields.put("client_address", client != null ? client.toString() : plain == null ? "" : plain.toString());
        }
        fields.put("voting", ensemble != null && status.voting());
        fields.put("last_zxid", "0x" + Long.toHexString(status.zxid()));
        fields.put("zab_epoch", status.zxid() >>> 32);
        fields.put("zab_counter", status.zxid() & 0xffff_ffffL);
        // As in ZooKeeper, a server alone has no state.
        String serving = status.serving() ? "broadcast" : "synchronization";
        String phase = status.role() == Status.Role.LOOKING ? "election" : serving;
        fields.put("zabstate", ensemble == null ? "" : phase);
        return fields;
    }
}
