package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import synod.kernel.Bytes;
import synod.server.api.ApiCall;
import synod.server.api.JsonObject;
import synod.server.recipes.RecipeContender;
import synod.server.recipes.RecipeLayout;
import synod.server.recipes.RecipePaths;
import synod.server.recipes.RecipeScan;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Paths;

/**
 * Describes one lock, election or semaphore. It orders all contenders, also those that the caller may not read, so that a waiter never
 * appears as the holder. For the event loop only.
 */
final class RecipeDescription {
    private static final int MAX_SHOWN = 20;
    private static final int LABEL_BYTES = 80;
    private static final Pattern WORD = Pattern.compile("[-.\\w]{2,}");

    /** A contender without its data, because a page must not keep large values alive. */
    private record Listed(
            RecipeContender contender, boolean isInQueue, long sinceMillis, String label, boolean isVisible) {}

    private final ApiCall call;
    private final RecipePaths paths;
    private final RecipeScan scan;

    /** The first contenders, in the order in which they get the recipe. */
    private final TreeMap<String, Listed> first = new TreeMap<>();

    private int contenders;

    RecipeDescription(ApiCall call, RecipePaths paths) {
        this.call = call;
        this.paths = paths;
        this.scan = new RecipeScan(paths);
    }

    RecipePaths paths() {
        return paths;
    }

    /** Looks at the next child, and passes it on if it is a contender. Returns true after the last one. */
    boolean step(Tree tree, BiConsumer<RecipeContender, ZnodeRow> visitor) {
        return scan.step(tree, visitor.andThen(this::add));
    }

    /** Adds the recipe to an answer after the last step, unless it has ended or the caller may not see it. */
    void addTo(List<JsonObject> recipes, Tree tree) {
        // The permissions may have changed since the search.
        Bytes queue = paths.queue();
        if (!first.isEmpty()
                && isVisible(call, tree, paths.path())
                && (queue == null || isVisible(call, tree, queue))) {
            recipes.add(json());
        }
    }

    /** Returns true if the caller may see a znode. One half of a semaphore can be outside the subtree. */
    static boolean isVisible(ApiCall call, Tree tree, Bytes path) {
        return call.caller().firstHidden(tree, Paths.contains(call.path(), path) ? call.path() : path, path) == null;
    }

    private void add(RecipeContender contender, ZnodeRow row) {
        contenders++;
        boolean isInQueue = !Paths.parent(row.path()).equals(paths.path());
        Bytes data = Objects.requireNonNullElse(row.data(), Bytes.EMPTY);
        String label = Paths.text(data.slice(0, Math.min(LABEL_BYTES, data.length())));
        if (contender.layout() == RecipeLayout.HADOOP_ELECTOR) {
            // Keep the names in the protobuf message.
            label = WORD.matcher(label).results().map(MatchResult::group).collect(Collectors.joining(" "));
        }
        first.put(
                (isInQueue ? "1" : "0") + contender.sequence() + contender.name(),
                new Listed(
                        contender, isInQueue, row.ctime(), label, call.caller().may(Acl.READ, row.acl())));
        if (first.size() > MAX_SHOWN) {
            first.pollLastEntry();
        }
    }

    private JsonObject json() {
        RecipeLayout layout = first.firstEntry().getValue().contender.layout();
        Bytes queue = paths.queue();
        String kind = queue == null ? layout.kind() : "semaphore";
        first.values().removeIf(listed -> listed.contender.equals(scan.duplicate()));
        List<JsonObject> shown = new ArrayList<>();
        int place = 0;
        for (Listed listed : first.values()) {
            RecipeContender contender = listed.contender;
            RecipeScan.State state = scan.stateOf(contender);
            place += state == RecipeScan.State.HOLDS ? 0 : 1;
            if (listed.isVisible) {
                String mode = contender.isShared() ? "shared" : "exclusive";
                shown.add(JsonObject.of("name", contender.name())
                        .with("inQueuePath", listed.isInQueue)
                        .with("session", JsonObject.hex(contender.session()))
                        .with("mode", kind.equals("semaphore") ? "lease" : mode)
                        .with("state", JsonObject.word(state))
                        .with("place", state == RecipeScan.State.HOLDS ? 0 : place)
                        .with("since", listed.sinceMillis)
                        .with("label", listed.label));
            }
        }
        return JsonObject.of("path", Paths.text(paths.path()))
                .with("queuePath", queue == null ? null : Paths.text(queue))
                .with("library", layout.library())
                .with("kind", kind)
                .with("numContenders", contenders - (scan.duplicate() == null ? 0 : 1))
                .with("contenders", shown);
    }
}
