package synod.cli.locks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.client.ChrootPaths;
import synod.cli.output.HumanText;
import synod.cli.output.Table;
import synod.kernel.JsonPart;
import synod.server.json.Json;

/**
 * The locks and elections that client libraries keep in znodes, as the admin port lists them for the console.
 *
 * @param addresses the client address of each connected session
 * @param isComplete false if there are more than {@link #MAX_RECIPES}
 */
record RecipeLocks(List<JsonPart> recipes, Map<String, String> addresses, boolean isComplete) {
    static final int MAX_RECIPES = 10_000;

    /** Asks a server, which scans its ephemerals in slices. */
    static RecipeLocks below(AdminClient client, ChrootPaths paths, String root, Consumer<String> warnings)
            throws InterruptedException {
        JsonPart now = client.stateForReading(warnings);
        Map<String, JsonPart> byPath = new HashMap<>();
        Map<String, String> arguments = new HashMap<>(Map.of("op", "recipes", "order", "session", "limit", "100"));
        JsonPart page;
        do {
            page = client.slowApi("GET", "tree", paths.toServer(root), arguments);
            if (page.has("code")) {
                throw new AdminException(AdminException.FAILED, "the server refused: " + page.shown("error"));
            }
            // The children of one lock can be on two pages.
            page.at("recipes").list().stream()
                    .filter(recipe -> paths.contains(recipe.shown("path")))
                    .forEach(recipe -> byPath.put(recipe.shown("path"), relative(recipe, paths)));
            arguments.put("after", page.shown("next"));
        } while (page.has("next") && byPath.size() < MAX_RECIPES);
        List<String> sessions = byPath.values().stream()
                .flatMap(recipe -> recipe.at("contenders").list().stream())
                .map(contender -> contender.shown("session"))
                .distinct()
                .toList();
        return new RecipeLocks(
                byPath.values().stream()
                        .sorted(Comparator.comparing(recipe -> recipe.shown("path")))
                        .toList(),
                ClientAddresses.of(client, now, sessions, warnings),
                !page.has("next"));
    }

    private static JsonPart relative(JsonPart recipe, ChrootPaths paths) {
        Map<String, @Nullable Object> fields = with(recipe, "path", paths.toUser(recipe.shown("path")));
        String queue = recipe.textOrNull("queuePath");
        fields.put("queuePath", queue == null || !paths.contains(queue) ? null : paths.toUser(queue));
        return new JsonPart(fields);
    }

    /** Returns a table with one line for each holder and each waiting client. */
    String table(long nowMillis) {
        Table table = new Table("ZNODE", "KIND", "STATE", "MODE", "REQUESTED", "SESSION", "ADDRESS", "CLIENT");
        List<String> remarks = new ArrayList<>();
        for (JsonPart recipe : recipes) {
            String path = HumanText.inline(recipe.shown("path"));
            List<JsonPart> contenders = recipe.at("contenders").list();
            for (JsonPart each : contenders) {
                table.add(List.of(
                        path,
                        recipe.shown("library") + " " + recipe.shown("kind"),
                        state(recipe, each),
                        each.shown("mode"),
                        LockText.duration(nowMillis - each.number("since")) + " ago",
                        each.shown("session"),
                        HumanText.inline(addresses.getOrDefault(each.shown("session"), "unknown")),
                        HumanText.inline(each.shown("label"))));
            }
            long more = recipe.number("numContenders") - contenders.size();
            if (more > 0) {
                remarks.add(path + " has " + more + " more: later in the queue, or hidden from you.\n");
            }
        }
        return table.text() + String.join("", remarks);
    }

    private static String state(JsonPart recipe, JsonPart contender) {
        // Servers without the field "state" take the first waiter of a semaphore for a holder.
        boolean mayBeSemaphore = recipe.shown("path").matches("(?s).*(/locks|/leases|-__lock__)");
        if (contender.has("state") ? contender.is("state", "unknown") : mayBeSemaphore) {
            return "unknown";
        }
        long place = contender.number("place");
        return place > 0 ? "waits, " + place : recipe.is("kind", "election") ? "leads" : "held";
    }

    /** Returns one JSON object per lock. It also has the fields of the lock service's locks, so that one filter reads both kinds. */
    List<String> json() {
        return recipes.stream().map(this::json).toList();
    }

    private String json(JsonPart recipe) {
        Map<String, @Nullable Object> object = with(recipe, "contenders", contendersOf(recipe, each -> true));
        object.put("service", "zookeeper");
        object.put("generation", null);
        object.put("holders", contendersOf(recipe, each -> each.is("state", "holds")));
        object.put("queue", contendersOf(recipe, each -> each.is("state", "waits")));
        return Json.compact(object);
    }

    private List<Map<String, @Nullable Object>> contendersOf(JsonPart recipe, Predicate<JsonPart> isWanted) {
        return recipe.at("contenders").list().stream()
                .filter(isWanted)
                .map(each -> with(each, "address", addresses.get(each.shown("session"))))
                .toList();
    }

    private static Map<String, @Nullable Object> with(JsonPart json, String field, @Nullable Object value) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        json.names().forEach(name -> object.put(name, json.at(name).value()));
        object.put(field, value);
        return object;
    }
}
