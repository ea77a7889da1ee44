package synod.feature.zookeeper;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import synod.server.api.ApiCall;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.api.VisibleWalk;
import synod.server.recipes.RecipePaths;
import synod.service.zookeeper.tree.ZnodeRow;

/**
 * One answer of {@code GET /api/v1/tree/PATH?op=recipes}: the locks and elections of client libraries in a subtree. A walk finds their
 * znodes by the names of the ephemeral children. For the event loop only.
 */
final class RecipeSearch {
    static final int MAX_SEARCHED = 200_000;
    private static final int MAX_RECIPES = 100;

    private final SlicedWork work;
    private final ApiCall call;
    private final int limit;
    private final Set<RecipePaths> found = new LinkedHashSet<>();
    private final List<JsonObject> recipes = new ArrayList<>();
    private int searched;
    private long bytes;

    private RecipeSearch(SlicedWork work, ApiCall call, int limit) {
        this.work = work;
        this.call = call;
        this.limit = limit;
    }

    /** Starts the search that the argument {@code order} selects. */
    static void answer(SlicedWork work, ApiCall call) {
        int limit = call.arguments().number("limit", 50, 1, MAX_RECIPES);
        if (call.arguments().word("order", "storage", "session").equals("storage")) {
            new RecipeSearch(work, call, limit).start();
        } else {
            new RecipesBySession(work, call, limit).start();
        }
    }

    private void start() {
        VisibleWalk walk = new VisibleWalk(call).resumed();
        walk.run(work, this::look, () -> {
            ArrayDeque<RecipeDescription> open = new ArrayDeque<>();
            found.forEach(paths -> open.add(new RecipeDescription(call, paths)));
            work.start(call, node -> {
                if (open.isEmpty()) {
                    call.answer(JsonObject.of("recipes", recipes)
                            .with("searched", searched)
                            .with("next", walk.next()));
                    return true;
                }
                if (open.getFirst().step(node.tree(), (contender, row) -> {})) {
                    open.removeFirst().addTo(recipes, node.tree());
                }
                return false;
            });
        });
    }

    private boolean look(ZnodeRow row) {
        // The parent of the root of the walk is outside the subtree.
        RecipePaths paths = row.path().equals(call.path())
                ? null
                : RecipePaths.of(work.node().tree(), row);
        boolean isNew = paths != null && !found.contains(paths);
        if (searched == MAX_SEARCHED || (isNew && (found.size() == limit || bytes >= SlicedWork.PAGE_BYTES))) {
            return false;
        }
        searched++;
        if (paths != null && found.add(paths)) {
            bytes += (paths.queue() == null ? 1L : 2L) * row.path().length();
        }
        return true;
    }
}
