package synod.feature.doctor;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import synod.feature.AdminPort;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.feature.Overview;
import synod.feature.Symptom;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.Capability;
import synod.replica.Node;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.server.api.ApiCaller;
import synod.server.config.AdminSettings;
import synod.server.config.ServerConfiguration;
import synod.server.disk.HistoryFiles;
import synod.server.gateway.GatewayReport;
import synod.server.http.AdminAnswer;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.NodeView;
import synod.server.net.ConnectionBudget;
import synod.server.net.PortQuota;
import synod.server.process.Background;
import synod.server.state.HealthPages.Problem;
import synod.server.state.NearLimit;
import synod.server.state.PublishedState;
import synod.server.state.StatePublisher;

/**
 * Answers {@code GET /doctor} with the findings of this server. Callers share one run of the checks, so that they cannot
 * keep the server busy. For the event loop only.
 */
final class DoctorRoute implements OpenFeature {
    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int MAX_WAITING = 64;
    private static final int UNAVAILABLE = 503;

    private final ServerConfiguration configuration;
    private final GatewayReport gateway;
    private final NodeView node;
    private final Overview overview;
    private final Function<PublishedState, @Nullable Problem> outage;
    private final StatePublisher states;
    private final ConnectionBudget connections;
    private final Executor loop;
    private final Supplier<HistoryFiles.@Nullable Figures> history;
    private final CheckedMachine machine = new LocalMachine();

    /** The checks wait for silent peers. They must not delay the name lookups of the background thread. */
    private final Background thread = new Background("synod-doctor");

    private final List<Runnable> waiting = new ArrayList<>();
    private Doctor.@Nullable Examination latest;
    private long latestNanos;
    private Map<String, Long> latestLoad = Map.of();
    private IntFunction<@Nullable HostPort> adminPorts = member -> null;
    private Supplier<List<String>> tokens = List::of;

    DoctorRoute(FeatureContext context, Function<PublishedState, @Nullable Problem> outage) {
        this.outage = outage;
        this.states = context.state();
        this.connections = context.connections();
        this.node = context.node();
        this.overview = context.overview();
        this.configuration = context.configuration();
        this.gateway = context.report();
        this.loop = context.loop();
        this.history = context.host()::historyFigures;
    }

    @Override
    public List<Route> routes(AdminPort port) {
        adminPorts = port.api()::adminPortOf;
        tokens = port.tokens()::namesAndRoles;
        return List.of(Route.of(
                        "/doctor member=1",
                        RouteRole.OPEN,
                        "Lists mistakes in the set-up of this server",
                        port.api().ofMember(call -> handle(call.caller(), call.then())))
                .withoutLogin((request, then) -> handle(stranger(), then))
                .always());
    }

    /** A caller without a login sees the znodes that every client can read. Without a plain port, a client may need a certificate. */
    private ApiCaller stranger() {
        boolean isAdmitted = configuration.rules().requiredSchemes().isEmpty()
                && configuration.gateway().address() != null;
        return new ApiCaller(null, null, List.of(), isAdmitted);
    }

    private void handle(ApiCaller caller, Consumer<AdminAnswer> then) {
        if (latest != null && System.nanoTime() - latestNanos < REUSE_NANOS) {
            then.accept(answer(caller));
        } else if (waiting.size() >= MAX_WAITING) {
            then.accept(new AdminAnswer(UNAVAILABLE, Map.of(), "the checks are running: ask again in a few seconds"));
        } else {
            waiting.add(() -> then.accept(answer(caller)));
            if (waiting.size() == 1) {
                ProcessState process = process();
                latestLoad = load();
                ServerList servers = node.servers();
                DoctorReport access = access().plus(HistoryChecks.of(history.get()))
                        .plus(PriorityChecks.of(
                                node.replica(),
                                node.self(),
                                configuration.values().changed().stream()
                                        .anyMatch(line -> line.startsWith("synod.priority="))))
                        .plus(EnsembleChecks.ofIdentity(node.identity()))
                        .plus(EnsembleChecks.ofDivergence(node.divergence()));
                thread.execute(() -> examine(process, servers, access));
            }
        }
    }

    private ProcessState process() {
        Map<String, Object> figures = gateway.quickMetrics();
        return new ProcessState(
                ProcessHandle.current().pid(),
                Runtime.getRuntime().maxMemory(),
                new ProcessState.ServerLoad(
                        figures.get("num_alive_connections") instanceof Number count ? count.longValue() : 0,
                        figures.get("synod_memory_data_bytes") instanceof Number bytes ? bytes.longValue() : 0,
                        gateway.refusedWords(),
                        NearLimit.of(figures, connections.used())));
    }

    /** Returns the uses that grow if another server fails, each with its maximum. 0 stands for no limit. */
    private Map<String, Long> load() {
        Map<String, Object> figures = gateway.quickMetrics();
        ToLongFunction<String> figure = name -> figures.get(name) instanceof Number value ? value.longValue() : 0;
        PortQuota port = connections.quota(ConnectionBudget.Port.CLIENT);
        long open = port.connections();
        // The used part includes the memory of TLS.
        long max = open == 0 ? port.maxConnections(false) : Math.round(open / port.used());
        int configured = configuration.gateway().maxConnections();
        Map<String, Long> load = new LinkedHashMap<>();
        load.put("heap_bytes", Runtime.getRuntime().maxMemory());
        load.put("connections", open);
        load.put("max_connections", configured > 0 ? Math.min(configured, max) : max);
        load.put("address_connections", (long) gateway.mostConnectionsOfAnAddress());
        load.put("max_address_connections", (long) configuration.gateway().maxConnectionsPerAddress());
        load.put("watch_kib", figure.applyAsLong("synod_memory_watches_bytes") >> 10);
        // New watches may fill half of the room.
        load.put("max_watch_kib", 2 * (figure.applyAsLong("synod_memory_watches_limit_bytes") >> 10));
        return load;
    }

    private DoctorReport access() {
        Node replica = node.replica();
        AdminSettings admin = configuration.admin();
        boolean ownerGetsSnapshots = admin != null
                && admin.givesSnapshots()
                && configuration.rootAclGuardsSnapshots()
                && configuration.access().againstRootOwners() == null;
        // Without a leader, the tree can be old or still empty.
        if (replica == null || !node.isServing()) {
            return DoctorReport.EMPTY;
        }
        DoctorReport report =
                AccessChecks.of(replica.tree(), configuration.rules().skipAcl(), ownerGetsSnapshots);
        boolean isUnfinished =
                !node.can(Capability.ZOOKEEPER_PEERS) && replica.switcher().isMigrating();
        return isUnfinished ? report.plus(AccessChecks.unfinishedMigration()) : report;
    }

    /** Runs on the thread of the checks. */
    private void examine(ProcessState process, ServerList servers, DoctorReport access) {
        Doctor.Examination result = null;
        try {
            Doctor.Examination own =
                    Doctor.examine(DoctorCommand.setup(configuration, servers, List.of()), process, machine, false);
            result = new Doctor.Examination(own.report().plus(access), own.facts());
        } catch (RuntimeException e) {
            LoggerFactory.getLogger("admin").error("the checks of /doctor have failed. Report it with this log", e);
        }
        Doctor.Examination done = result;
        loop.execute(() -> {
            latest = done;
            latestNanos = System.nanoTime();
            waiting.forEach(Runnable::run);
            waiting.clear();
        });
    }

    private static DoctorFinding finding(Symptom symptom) {
        FindingKind kind = switch (symptom.kind()) {
            case LARGEST_SUBTREES -> FindingKind.LARGEST_SUBTREES;
            case LONG_LIST -> FindingKind.LONG_LIST;
            case REPLY_TOO_LONG -> FindingKind.REPLY_TOO_LONG;
            case QUOTA_NEAR_LIMIT -> FindingKind.QUOTA_NEAR_LIMIT;
            case MANY_CONNECTIONS -> FindingKind.MANY_CONNECTIONS;
        };
        return kind.of(symptom.text(), symptom.advice());
    }

    private Map<String, String> adminPortsOf(ServerList members) {
        Map<String, String> ports = new LinkedHashMap<>();
        for (ServerLine line : members.servers()) {
            ports.put(
                    Integer.toString(line.id().value()),
                    Objects.toString(adminPorts.apply(line.id().value()), ""));
        }
        return ports;
    }

    private AdminAnswer answer(ApiCaller caller) {
        if (latest == null) {
            return AdminAnswer.failed("the checks have failed: see the log of the server");
        }
        Map<String, Object> facts = new LinkedHashMap<>(latest.facts());
        facts.put("wall_millis", System.currentTimeMillis());
        HistoryFiles.Figures kept = history.get();
        facts.put("history_reach_millis", kept == null ? 0 : kept.reachMillis());
        facts.put("load", latestLoad);
        facts.putAll(TokenChecks.facts(tokens.get(), caller));
        // The other checks may be some seconds old, but availability must not be.
        PublishedState state = states.refresh();
        facts.put("admin_ports", adminPortsOf(state.servers()));
        facts.put(
                "silent_voters",
                state.silentVoters().stream().map(NodeId::value).toList());
        DoctorReport availability = AvailabilityChecks.of(outage.apply(state), state, node.self());
        List<DoctorFinding> symptoms =
                overview.symptoms(caller).stream().map(DoctorRoute::finding).toList();
        DoctorReport report = latest.report().plus(availability).plus(new DoctorReport(List.of(), symptoms));
        Map<String, Object> fields = new LinkedHashMap<>(
                AlertChecks.complete(report, overview.alerts(), overview.valueOf(Overview.Fact.BACKUP_FAILURE))
                        .fields());
        fields.put("facts", facts);
        return AdminAnswer.of(fields);
    }

    @Override
    public void close() {
        thread.close();
    }
}
