package synod.feature.migration;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.Status;
import synod.replica.members.list.ServerList;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.config.ServerConfiguration;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminRequest;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.NodeView;
import synod.server.loop.notes.SessionEnd;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;

/** Commands that switch the protocol of the ensemble. {@code bin/synod migrate} uses them. */
final class MigrationCommands {
    /** A server reports this many of the newest expired sessions. */
    private static final int NAMED_SESSIONS = 5;

    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final List<String> PROTOCOLS = List.of("paxos", "zab");
    private static final long MIB = 1 << 20;

    /** The size of a znode without its path and data, in memory or in a snapshot. */
    private static final long ZNODE_BYTES = 100;

    private final ServerConfiguration configuration;
    private final NodeView node;

    /** Shows a command that a data folder and a client port lead to the same process. */
    private final String incarnation = UUID.randomUUID().toString();

    MigrationCommands(ServerConfiguration configuration, NodeView node) {
        this.configuration = configuration;
        this.node = node;
    }

    List<Route> all() {
        return List.of(
                Route.of(
                                "migration drop=locks",
                                RouteRole.OPEN,
                                "Returns the protocol and the obstacle to a switch",
                                this::status)
                        .always(),
                Route.of(
                                "migration_switch to=paxos drop=locks accept_pause=false",
                                RouteRole.ADMIN,
                                "Switches the protocol to paxos or zab",
                                this::begin)
                        .always(),
                Route.of(
                                "migration_finish",
                                RouteRole.ADMIN,
                                "Finishes a migration, which rules out a live rollback",
                                this::finish)
                        .always());
    }

    private void status(AdminRequest request, Consumer<AdminAnswer> then) {
        then.accept(AdminAnswer.of(status(dropped(request.arguments().get("drop")))));
    }

    private Map<String, @Nullable Object> status(Set<String> dropped) {
        Map<String, @Nullable Object> fields = state();
        fields.put("shortage", shortage());
        Node replica = node.replica();
        fields.put(
                "random_passwords",
                replica == null || isFinished() ? 0 : replica.sessions().hashCount());
        if (replica != null && node.isServing() && !isFinished()) {
            fields.put("expected_pause_ms", pause(replica).millis());
            fields.put("shortest_session_ms", replica.sessions().shortestTimeoutMillis());
        }
        node.migrate(switcher -> fields.put("obstacle", switcher.obstacle(dropped)));
        List<NodeId> learners = learners();
        Status status = node.status();
        boolean isLeading = status != null && status.role() == Status.Role.LEADER;
        if (isLeading && !learners.isEmpty() && !isFinished()) {
            NodeId running =
                    learners.stream().filter(node::isLinked).findFirst().orElse(null);
            fields.put(
                    "obstacle",
                    running == null
                            ? "server " + learners.get(0).value()
                                    + " was removed, and the leader forgets it in a few seconds"
                            : "server " + running.value()
                                    + " is no member, but still copies the log. If it was removed, stop it");
            fields.put("is_obstacle_brief", running == null);
        }
        return fields;
    }

    private static SwitchPause pause(Node replica) {
        Tree tree = replica.tree();
        return SwitchPause.of(tree.nodeCount(), tree.approximateDataSize());
    }

    /** Returns the servers that get the log without a server line. A removed server does so until a few seconds after it has stopped. */
    private List<NodeId> learners() {
        ServerList members = node.servers();
        return node.membership().observers().stream()
                .filter(server -> !members.servers().isEmpty() && members.find(server) == null)
                .toList();
    }

    private Map<String, @Nullable Object> state() {
        Status status = node.status();
        NodeId leader = status == null ? null : status.leader();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("id", node.self().value());
        fields.put("protocol", protocol());
        fields.put("is_serving", node.isServing());
        fields.put("leader", leader == null ? null : leader.value());
        List<NodeId> learners = learners();
        fields.put(
                "members",
                node.membership().all().stream()
                        .filter(server -> !learners.contains(server))
                        .map(NodeId::value)
                        .toList());
        fields.put("is_finished", isFinished());
        return fields;
    }

    /** Returns true if the ensemble cannot go back to ZAB. */
    boolean isFinished() {
        Node replica = node.replica();
        return replica != null && node.isServing() && !replica.switcher().isMigrating();
    }

    /** Returns the reply to {@code migr}. Every client may ask for it, so it names no path, and has figures only during a move. */
    Map<String, @Nullable Object> report(boolean hasSasl, long failedLogins) {
        Map<String, @Nullable Object> fields = state();
        boolean isMoving = configuration.protocol() == ServerProtocol.ZAB && !isFinished();
        fields.put("is_moving", isMoving);
        if (isMoving) {
            fields.put(
                    "shortage",
                    shortage() == null
                            ? null
                            : "lacks heap or disk space for a second copy of the data, which the switch needs");
            fields.put("incarnation", incarnation);
            fields.put("has_sasl", hasSasl);
            fields.put("failed_logins", failedLogins);
            fields.put("expired_sessions", node.stats().expiriesSinceStart());
            fields.put(
                    "last_expired_sessions",
                    node.sessionHistory().ends().stream()
                            .filter(SessionEnd::isExpired)
                            .limit(NAMED_SESSIONS)
                            .map(end -> "0x" + Long.toHexString(end.session()))
                            .toList());
        }
        return fields;
    }

    /** Runs a command that has come through the data folder, and returns its answer. */
    Map<String, @Nullable Object> run(FolderRequests.Request request) {
        Set<String> dropped = dropped(request.drop());
        if (request.command().equals("migration_switch") && PROTOCOLS.contains(request.to())) {
            log.info("synod migrate asks through the data directory for a switch to {}", request.to());
            begin(request.to(), dropped);
        } else if (request.command().equals("migration_finish")) {
            log.info("synod migrate asks through the data directory to finish the migration");
            finish();
        }
        Map<String, @Nullable Object> fields = status(dropped);
        fields.put("incarnation", incarnation);
        return fields;
    }

    /** Asks the leader for a switch. The argument {@code to} names the protocol, so a repeated request does not switch back. */
    private void begin(AdminRequest request, Consumer<AdminAnswer> then) {
        String to = request.arguments().getOrDefault("to", "");
        if (!PROTOCOLS.contains(to)) {
            then.accept(AdminAnswer.failed("the argument \"to\" must be paxos or zab"));
            return;
        }
        Node replica = node.replica();
        if (replica != null
                && node.isServing()
                && !isFinished()
                && !protocol().equals(to)
                && !Boolean.parseBoolean(request.arguments().get("accept_pause"))
                && pause(replica).outlasts(replica.sessions().shortestTimeoutMillis())) {
            then.accept(AdminAnswer.failed("no switch: " + pause(replica).refusal("accept_pause=true")));
            return;
        }
        begin(to, dropped(request.arguments().get("drop")));
        status(request, then);
    }

    private void begin(String to, Set<String> dropped) {
        node.migrate(switcher -> {
            if (!protocol().equals(to) && switcher.obstacle(dropped) == null) {
                switcher.begin(dropped);
            }
        });
    }

    private void finish(AdminRequest request, Consumer<AdminAnswer> then) {
        finish();
        status(request, then);
    }

    private void finish() {
        if (node.isServing()) {
            byte[] key = new byte[Sessions.PASSWORD_SIZE];
            new SecureRandom().nextBytes(key);
            node.migrate(switcher -> switcher.finish(Bytes.wrap(key)));
        }
    }

    /** Returns the resource that this server lacks for a switch, or null. A committed switch cannot be taken back. */
    private @Nullable String shortage() {
        Node replica = node.replica();
        long tree = replica == null
                ? 0
                : replica.tree().approximateDataSize()
                        + ZNODE_BYTES * replica.tree().nodeCount();
        return shortage(
                tree,
                Runtime.getRuntime().maxMemory(),
                List.of(configuration.dataDirectory(), configuration.journalDirectory()),
                folder -> folder.toFile().getUsableSpace());
    }

    /** Returns the missing resource for a tree of this many bytes, or null. */
    static @Nullable String shortage(long tree, long heapBytes, List<Path> folders, ToLongFunction<Path> freeBytes) {
        // Two trees, and room for the garbage collector.
        if (heapBytes < 3 * tree) {
            return "needs a heap of " + 3 * tree / MIB + " MiB: restart it with a higher -Xmx";
        }
        long files = tree + 2L * JournalSettings.defaults().segmentBytes();
        for (Path folder : folders) {
            if (freeBytes.applyAsLong(folder) < files) {
                return "needs " + files / MIB + " MiB of free space in " + folder;
            }
        }
        return null;
    }

    private String protocol() {
        return node.protocol().name().toLowerCase(Locale.ROOT);
    }

    private static Set<String> dropped(@Nullable String services) {
        return services == null ? Set.of() : Set.copyOf(List.of(services.split(",", -1)));
    }
}
