package synod.server;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.admin.AdminAnswer;
import synod.admin.AdminCommand;
import synod.admin.AdminRequest;
import synod.admin.AdminRole;
import synod.kernel.NodeId;
import synod.replica.Status;
import synod.replica.migration.Switcher;
import synod.runtime.NodeHost;

/** HTTP commands that switch the protocol of the ensemble. {@code bin/synod migrate} uses them. */
final class MigrationCommands {
    private final NodeHost node;

    MigrationCommands(NodeHost node) {
        this.node = node;
    }

    List<AdminCommand> all(AdminCallers callers) {
        return List.of(
                new AdminCommand(List.of("migration"), true, callers.reading(this::status)),
                new AdminCommand(List.of("migration_switch"), true, callers.only(AdminRole.ADMIN, this::begin)),
                new AdminCommand(List.of("migration_finish"), true, callers.only(AdminRole.ADMIN, this::finish)));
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
        node.migrate(switcher -> {
            fields.put("is_finished", !switcher.isMigrating());
            fields.put("obstacle", switcher.obstacle(dropsLocks(request)));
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
        if (!protocol().equals(to)) {
            node.migrate(switcher -> switcher.begin(dropsLocks(request)));
        }
        status(request, then);
    }

    private void finish(AdminRequest request, Consumer<AdminAnswer> then) {
        if (node.isServing()) {
            node.migrate(Switcher::finish);
        }
        status(request, then);
    }

    private String protocol() {
        return node.protocol().name().toLowerCase(Locale.ROOT);
    }

    private static boolean dropsLocks(AdminRequest request) {
        return "locks".equals(request.arguments().get("drop"));
    }
}
