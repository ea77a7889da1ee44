package synod.feature.migration;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.Status;
import synod.server.config.ServerConfiguration;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminRequest;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.NodeView;
import synod.service.zookeeper.session.Sessions;

/** HTTP commands that switch the protocol of the ensemble. {@code bin/synod migrate} uses them. */
final class MigrationCommands {
    private static final long MIB = 1 << 20;

    /** The size of a znode without its path and data, in memory or in a snapshot. */
    private static final long ZNODE_BYTES = 100;

    private final ServerConfiguration configuration;
    private final NodeView node;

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
                                "migration_switch to=paxos drop=locks",
                                RouteRole.ADMIN,
                                "Switches the protocol to paxos or zab",
                                this::begin)
                        .always(),
                Route.of(
                                "migration_finish",
                                RouteRole.ADMIN,
                                "Ends a migration, and with it the way back",
                                this::finish)
                        .always());
    }

    private void status(AdminRequest request, Consumer<AdminAnswer> then) {
        Status status = node.status();
        NodeId leader = status == null ? null : status.leader();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("id", node.self().value());
        fields.put("protocol", protocol());
        fields.put("is_serving", node.isServing());
        fields.put("leader", leader == null ? null : leader.value());
        fields.put(
                "members", node.membership().all().stream().map(NodeId::value).toList());
        fields.put("shortage", shortage());
        node.migrate(switcher -> {
            fields.put("is_finished", node.isServing() && !switcher.isMigrating());
            fields.put("obstacle", switcher.obstacle(dropped(request)));
        });
        then.accept(AdminAnswer.of(fields));
    }

    /** Asks the leader for a switch. The argument {@code to} names the protocol, so a repeated request does not switch back. */
    private void begin(AdminRequest request, Consumer<AdminAnswer> then) {
        String to = request.arguments().get("to");
        if (!"zab".equals(to) && !"paxos".equals(to)) {
            then.accept(AdminAnswer.failed("the argument \"to\" must be paxos or zab"));
            return;
        }
        node.migrate(switcher -> {
            if (!protocol().equals(to) && switcher.obstacle(dropped(request)) == null) {
                switcher.begin(dropped(request));
            }
        });
        status(request, then);
    }

    private void finish(AdminRequest request, Consumer<AdminAnswer> then) {
        if (node.isServing()) {
            byte[] key = new byte[Sessions.PASSWORD_SIZE];
            new SecureRandom().nextBytes(key);
            node.migrate(switcher -> switcher.finish(Bytes.wrap(key)));
        }
        status(request, then);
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

    private static Set<String> dropped(AdminRequest request) {
        String service = request.arguments().get("drop");
        return service == null ? Set.of() : Set.of(service);
    }
}
