package synod.cli.restore;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.kernel.JsonPart;

/** Prints the answer of a server to a restore or an undo. */
final class PlanText {
    static final String MAX_LISTED = "10000";

    private PlanText() {}

    static Map<String, @Nullable Object> json(String root, boolean isApplied, JsonPart plan) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(Map.of("path", root));
        fields.put("applied", isApplied);
        plan.names().stream()
                .filter(name -> !name.equals("command") && !name.equals("error"))
                .forEach(name -> fields.put(name, plan.at(name).value()));
        return fields;
    }

    static void printChanges(VerbContext context, JsonPart plan) {
        List<JsonPart> listed = plan.at("changes").list();
        listed.forEach(change -> context.out().line(change.shown("op") + " " + HumanText.inline(change.shown("path"))));
        if (plan.number("total") > listed.size()) {
            context.out().line("... and " + HumanText.count(plan.number("total") - listed.size()) + " more");
        }
    }

    /** Warns in a preview if the changes do not fit into the memory. */
    static void warnOfMemory(VerbContext context, String command, JsonPart plan) {
        long missing = plan.at("missingBytes").number(0);
        if (missing > 0) {
            context.warn("the " + command + " will be refused at the memory limit: it adds about "
                    + HumanText.size(plan.number("addedBytes")) + ", which is " + HumanText.size(missing)
                    + " more than is free. Delete other data or raise -Xmx first");
        }
    }

    /** Returns a text such as {@code " (2 create, 1 set)"}. */
    static String counts(JsonPart plan) {
        return plan.at("counts").map().entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", ", " (", ")"));
    }
}
