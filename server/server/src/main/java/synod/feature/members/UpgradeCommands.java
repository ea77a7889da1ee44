package synod.feature.members;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminRequest;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.NodeView;

/** HTTP commands for the end of a rolling upgrade: the feature level, and the request to raise it. */
final class UpgradeCommands {
    private final NodeView node;

    UpgradeCommands(NodeView node) {
        this.node = node;
    }

    List<Route> all() {
        return List.of(
                Route.of("upgrade", RouteRole.OPEN, "Returns the feature levels of the members", this::status),
                Route.of("upgrade_finish", RouteRole.OPERATOR, "Raises the feature level", this::finish));
    }

    private void status(AdminRequest request, Consumer<AdminAnswer> then) {
        then.accept(AdminAnswer.of(fields()));
    }

    private void finish(AdminRequest request, Consumer<AdminAnswer> then) {
        node.finishUpgrade();
        then.accept(AdminAnswer.of(fields()));
    }

    private Map<String, @Nullable Object> fields() {
        Node replica = node.replica();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        List<Map<String, @Nullable Object>> members = new ArrayList<>();
        int common = LevelRange.MAX;
        for (NodeId member : node.membership().all()) {
            LevelRange levels = levels(member, replica);
            Map<String, @Nullable Object> server = new LinkedHashMap<>();
            server.put("id", member.value());
            server.put("lowest_level", levels == null ? null : levels.lowest());
            server.put("highest_level", levels == null ? null : levels.highest());
            members.add(server);
            common = Math.min(common, levels == null ? FeatureLevel.NONE : levels.highest());
        }
        fields.put("feature_level", replica == null ? FeatureLevel.NONE : replica.featureLevel());
        fields.put("common_level", common == FeatureLevel.NONE ? null : common);
        fields.put("members", members);
        return fields;
    }

    /** Returns the levels that a member supports; null if this server has no connection to it. */
    private @Nullable LevelRange levels(NodeId member, @Nullable Node replica) {
        if (member.equals(node.self())) {
            return FeatureLevel.SUPPORTED;
        }
        return replica == null ? null : replica.linkedLevels().get(member);
    }
}
