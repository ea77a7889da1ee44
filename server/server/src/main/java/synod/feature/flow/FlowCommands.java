package synod.feature.flow;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.replica.Capability;
import synod.replica.Node;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminRequest;
import synod.server.http.HiddenPaths;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.NodeView;
import synod.service.flow.Admission;
import synod.service.flow.AdmissionStats;
import synod.service.flow.LimitMeasure;
import synod.service.flow.LimitNames;
import synod.service.flow.load.LoadSignal;
import synod.service.flow.load.OverloadStep;
import synod.service.zookeeper.ClientRules;

/** HTTP commands for flow control: its figures, and a range for the overload step. */
final class FlowCommands {
    private static final Logger LOG = LoggerFactory.getLogger(FlowCommands.class);
    private static final int BAD_REQUEST = 400;
    private static final int MAX_SECONDS = 86_400;
    private static final String DEFAULT_SECONDS = "600";

    private final NodeView node;
    private final ClientRules rules;

    FlowCommands(NodeView node, ClientRules rules) {
        this.node = node;
        this.rules = rules;
    }

    List<Route> all() {
        return List.of(
                Route.of("flow", RouteRole.OPEN, "Returns the load and the use of limits", this::show)
                        .withoutLogin(this::showToEveryone),
                Route.of(
                        "flow_steps at_least=0 at_most=3 seconds=1",
                        RouteRole.OPERATOR,
                        "Keeps the overload step within a range",
                        this::force));
    }

    private void show(AdminRequest request, Consumer<AdminAnswer> then) {
        then.accept(AdminAnswer.of(fields(LimitNames.ALL)));
    }

    private void showToEveryone(AdminRequest request, Consumer<AdminAnswer> then) {
        Node replica = node.replica();
        then.accept(AdminAnswer.of(
                fields(replica == null ? LimitNames.NONE : LimitNames.ofEveryone(replica.tree(), rules))));
    }

    private void force(AdminRequest request, Consumer<AdminAnswer> then) {
        int last = OverloadStep.RELEASE_ONLY.number();
        int lowest = number(request, "at_least", "0", last);
        int highest = number(request, "at_most", Integer.toString(last), last);
        int seconds = number(request, "seconds", DEFAULT_SECONDS, MAX_SECONDS);
        Admission admission = admission();
        if (admission == null || !admission.stats().isOn()) {
            then.accept(new AdminAnswer(
                    BAD_REQUEST, Map.of("command", request.name()), "flow control is off on this server"));
            return;
        }
        if (lowest < 0 || highest < lowest || seconds < 0) {
            then.accept(new AdminAnswer(
                    BAD_REQUEST,
                    Map.of("command", request.name()),
                    "at_least and at_most must be steps from 0 to " + last + ", and seconds at most " + MAX_SECONDS));
            return;
        }
        admission.forceSteps(OverloadStep.of(lowest), OverloadStep.of(highest), TimeUnit.SECONDS.toNanos(seconds));
        LOG.info("an operator keeps the overload step between {} and {} for {} s", lowest, highest, seconds);
        show(request, then);
    }

    /** Returns a number from 0 to {@code max}, or -1. */
    private static int number(AdminRequest request, String name, String fallback, int max) {
        String text = request.arguments().getOrDefault(name, fallback);
        int number = text.matches("[0-9]{1,6}") ? Integer.parseInt(text) : -1;
        return number > max ? -1 : number;
    }

    private @Nullable Admission admission() {
        Node replica = node.replica();
        return replica != null && replica.supports(Capability.SERVICES)
                ? replica.front().admission()
                : null;
    }

    private Map<String, @Nullable Object> fields(LimitNames names) {
        Admission admission = admission();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("enabled", admission != null && admission.stats().isOn());
        if (admission == null) {
            return fields;
        }
        AdmissionStats stats = admission.stats();
        Map<String, Object> load = new LinkedHashMap<>();
        for (LoadSignal signal : LoadSignal.values()) {
            load.put(signal.name().toLowerCase(Locale.ROOT), stats.load(signal));
        }
        fields.put("step", stats.step().number());
        fields.put("load", load);
        fields.put("waiting_requests", stats.waitingRequests());
        fields.put("waiting_clients", stats.waitingClients());
        fields.put("waiting_sessions", stats.waitingSessions());
        List<Map<String, Object>> limits = new ArrayList<>();
        for (AdmissionStats.Usage usage : stats.limits()) {
            Map<String, Object> limit = new LinkedHashMap<>();
            limit.put("limit", Objects.requireNonNullElse(names.shown(usage.name()), HiddenPaths.HIDDEN));
            limit.put("field", usage.measure().field());
            limit.put("maximum", usage.maximum());
            limit.put("rate", usage.measure() == LimitMeasure.REQUESTS ? usage.maximum() : 0);
            limit.put("share", usage.share());
            limit.put("requests", usage.asked());
            limit.put("exceeded", usage.exceeded());
            limit.put("waiting_clients", usage.waiting());
            limits.add(limit);
        }
        fields.put("limits", limits);
        return fields;
    }
}
