package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.feature.backup.BackupCommands;
import synod.feature.flow.FlowCommands;
import synod.feature.members.MemberCommands;
import synod.feature.members.UpgradeCommands;
import synod.feature.migration.MigrationCommands;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.Status;
import synod.replica.members.list.ServerLine;
import synod.server.config.Ensemble;
import synod.server.config.KnownKeys;
import synod.server.config.ServerConfiguration;
import synod.server.gateway.GatewayReport;
import synod.server.gateway.OpenPorts;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminCallers;
import synod.server.http.AdminCommand;
import synod.server.loop.NodeView;
import synod.server.loop.SavedSnapshot;
import synod.server.net.Sockets;
import synod.server.state.Release;
import synod.service.zookeeper.commands.DigestHistory;
import synod.service.zookeeper.watch.Watches;

/** Commands that operators can send over HTTP, with ZooKeeper's names and fields. */
public final class AdminCommands {
    // The heap of one row of a listing, besides its path.
    private static final int CONNECTION_BYTES = 900;
    private static final int BRIEF_CONNECTION_BYTES = 450;
    private static final int ENTRY_BYTES = 90;

    private final ServerConfiguration configuration;
    private final NodeView node;
    private final ServerFourLetterData data;
    private final GatewayReport report;
    private final Sockets sockets;
    private final AdminCallers callers;
    private final List<AdminCommand> commands = new ArrayList<>();

    private AdminCommands(
            ServerConfiguration configuration,
            NodeView node,
            ServerFourLetterData data,
            GatewayReport report,
            Sockets sockets,
            AdminCallers callers) {
        this.callers = callers;
        this.configuration = configuration;
        this.node = node;
        this.data = data;
        this.report = report;
        this.sockets = sockets;
    }

    public static List<AdminCommand> of(
            ServerConfiguration configuration,
            NodeView node,
            ServerFourLetterData data,
            GatewayReport report,
            Sockets sockets,
            AdminCallers callers,
            LongListings listings) {
        AdminCommands all = new AdminCommands(configuration, node, data, report, sockets, callers);
        all.ofClients(listings);
        all.ofServer();
        all.ofEnsemble();
        all.ofMachine();
        all.commands.addAll(new BackupCommands(configuration, node).all(callers));
        all.commands.addAll(new MemberCommands(node, Release.current().version()).all(callers));
        all.commands.addAll(new MigrationCommands(configuration, node).all(callers));
        all.commands.addAll(new UpgradeCommands(node).all(callers));
        all.commands.addAll(new FlowCommands(node, configuration.rules()).all(callers));
        return all.commands;
    }

    /** Adds a command that works only while clients are served. */
    private void quick(String names, Supplier<Map<String, ? extends @Nullable Object>> fields) {
        add(names, false, (request, then) -> then.accept(AdminAnswer.of(fields.get())));
    }

    /** Adds a command that always works. */
    private void always(String names, Supplier<Map<String, ? extends @Nullable Object>> fields) {
        add(names, true, (request, then) -> then.accept(AdminAnswer.of(fields.get())));
    }

    /** Adds a command that has no fields in its answer. */
    private void action(String names, Runnable action) {
        quick(names, () -> {
            action.run();
            return Map.of();
        });
    }

    private void add(String names, boolean isAlways, AdminCommand.Handler handler) {
        commands.add(new AdminCommand(Arrays.asList(names.split(" ", -1)), isAlways, callers.reading(handler)));
    }

    private void ofClients(LongListings listings) {
        add(
                "connections cons",
                false,
                listings.of(() -> connections() * CONNECTION_BYTES, () -> report.connections(false)));
        action("connection_stat_reset crst", report::resetConnections);
        add("dump", false, listings.of(this::dumpBytes, this::dump));
        add("stats stat", false, listings.of(() -> connections() * BRIEF_CONNECTION_BYTES, () -> {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>(report.server());
            fields.putAll(report.connections(true));
            return fields;
        }));
        add("watches wchc", false, listings.of(() -> watchBytes(ENTRY_BYTES), report::watchesBySession));
        add("watches_by_path wchp", false, listings.of(() -> watchBytes(2 * ENTRY_BYTES), report::watchesByPath));
        quick("watch_summary wchs", report::watchSummary);
    }

    private long connections() {
        return IntStream.range(0, report.places())
                .filter(place -> report.sessionAt(place) != null)
                .count();
    }

    private long watchBytes(int entryBytes) {
        long[] sum = {0};
        Watches watches = data.watches();
        if (watches != null) {
            watches.eachByConnection((path, connection) -> sum[0] += entryBytes + path.length());
        }
        return sum[0];
    }

    private long dumpBytes() {
        Node replica = node.replica();
        long sum = 0;
        if (replica != null) {
            for (long owner : replica.tree().ephemeralOwners()) {
                for (Bytes path : replica.tree().ephemerals(owner, Bytes.EMPTY)) {
                    sum += ENTRY_BYTES + path.length();
                }
            }
        }
        return sum;
    }

    private void ofServer() {
        quick("configuration conf config", this::configuration);
        quick("server_stats srvr", report::server);
        action("stat_reset srst", report::resetServer);
        always("monitor mntr", report::metrics);
        quick("hash", this::hash);
        always("last_snapshot lsnp", this::lastSnapshot);
        always(
                "initial_configuration icfg",
                () -> Map.of("initial_configuration", String.join("\n", configuration.effective()) + "\n"));
        quick("is_read_only isro", () -> Map.of("read_only", node.clientEvents().isReadOnly()));
        // Without a quorum the answer is an error, unlike that of the four-letter command. Tools use it to detect a
        // server that is not serving.
        quick("ruok", Map::of);
        always("get_trace_mask gtmk", this::traceMask);
        add(
                "set_trace_mask stmk",
                true,
                (request, then) -> then.accept(setTraceMask(request.arguments().get("traceMask"))));
    }

    private void ofEnsemble() {
        add("leader lead", false, (request, then) -> then.accept(leader()));
        quick("observers obsr", this::observers);
        action("observer_connection_stat_reset orst", () -> {});
        quick("voting_view", this::votingView);
        always("zabstate", this::state);
    }

    private void ofMachine() {
        add(
                "dirs",
                true,
                (request, then) -> data.background().execute(() -> {
                    long[] sizes = data.directorySizes();
                    AdminAnswer answer = AdminAnswer.of(sizes(sizes));
                    sockets.loop().execute(() -> then.accept(answer));
                }));
        add(
                "environment env envi",
                true,
                (request, then) -> data.background().execute(() -> {
                    AdminAnswer answer = AdminAnswer.of(environment(data.environment()));
                    sockets.loop().execute(() -> then.accept(answer));
                }));
        always("system_properties sysp", AdminCommands::systemProperties);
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

    /** Returns all system properties, without the values of secrets. */
    private static Map<String, Object> systemProperties() {
        SortedMap<String, Object> properties = new TreeMap<>();
        for (String name : System.getProperties().stringPropertyNames()) {
            properties.put(name, KnownKeys.isSecret(name) ? "***" : System.getProperty(name, ""));
        }
        return properties;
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

    private Map<String, Object> dump() {
        SortedMap<Long, TreeSet<Long>> ends = new TreeMap<>();
        SortedMap<Long, List<String>> ephemerals = new TreeMap<>();
        Node replica = node.replica();
        if (replica != null) {
            long wall = node.clientEvents().wallMillis();
            boolean isKeeper = replica.figures()
                    .eachDeadline((id, left) -> ends.computeIfAbsent(wall + left / 1_000_000, end -> new TreeSet<>())
                            .add(id));
            if (!isKeeper) {
                ends.clear();
            }
            for (long owner : replica.tree().ephemeralOwners()) {
                List<String> paths = new ArrayList<>();
                for (Bytes path : replica.tree().ephemerals(owner, Bytes.EMPTY)) {
                    paths.add(new String(path.toArray(), java.nio.charset.StandardCharsets.UTF_8));
                }
                ephemerals.put(owner, paths);
            }
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("expiry_time_to_session_ids", ends);
        fields.put("session_id_to_ephemeral_paths", ephemerals);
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
        fields.put("synced_observers", node.linkedPeers(false) - node.linkedPeers(true));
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
