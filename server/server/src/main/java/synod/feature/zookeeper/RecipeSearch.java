package synod.feature.zookeeper;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.api.ApiCall;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.recipes.RecipeContender;
import synod.server.recipes.RecipeLayout;
import synod.server.recipes.RecipePaths;
import synod.server.recipes.RecipeScan;
import synod.service.zookeeper.access.BytesComparator;
import synod.service.zookeeper.tree.EphemeralScan;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Paths;

/**
 * One answer of {@code GET /api/v1/tree/PATH?op=recipes}: the locks and elections of client libraries in a subtree. A scan of the ephemerals finds
 * their znodes by the names of these children. A second pass orders the children of each, also those that the caller may not read, so
 * that a waiter never appears as the holder. For the event loop only.
 */
final class RecipeSearch {
    private static final int MAX_RECIPES = 100;
    private static final int MAX_SHOWN = 20;
    private static final int LABEL_BYTES = 80;
    private static final Pattern WORD = Pattern.compile("[-.\\w]{2,}");

    /** A contender without its data, because a page must not keep large values alive. */
    private record Listed(
            RecipeContender contender, boolean isInQueue, long sinceMillis, String label, boolean isVisible) {}

    private final SlicedWork work;
    private final ApiCall call;
    private final int limit;

    /** The page begins after this parent; empty for the first page. */
    private final Bytes after;

    /** The first parents of contenders. The index is ordered by session, so each page scans all of it. */
    private final TreeMap<Bytes, RecipePaths> found = new TreeMap<>(BytesComparator.BY_BYTES);

    /** The first parent for which the page had no room. */
    private @Nullable Bytes beyond;

    private final List<JsonObject> recipes = new ArrayList<>();
    private int searched;
    private long bytes;

    /** The first contenders of the current recipe, in the order in which they get it. */
    private final TreeMap<String, Listed> first = new TreeMap<>();

    private int contenders;

    private @Nullable RecipeScan scan;

    RecipeSearch(SlicedWork work, ApiCall call) {
        this.work = work;
        this.call = call;
        this.limit = call.arguments().number("limit", 50, 1, MAX_RECIPES);
        this.after = call.arguments().has("after") ? call.arguments().path("after") : Bytes.EMPTY;
        if (after.length() > 0 && !Paths.contains(call.path(), after)) {
            throw new IllegalArgumentException("after must be the field next of the previous answer");
        }
    }

    void start() {
        call.caller().read(work.node().tree(), call.path());
        EphemeralScan ephemerals = new EphemeralScan(call.path());
        work.start(call, node -> {
            boolean isDone = ephemerals.step(node.tree(), path -> look(node.tree(), path));
            if (isDone) {
                describeFound();
            }
            return isDone;
        });
    }

    private void describeFound() {
        // Both halves of a semaphore lead to the same recipe.
        ArrayDeque<RecipePaths> open = new ArrayDeque<>(new LinkedHashSet<>(found.values()));
        work.start(call, node -> {
            if (open.isEmpty()) {
                call.answer(JsonObject.of("recipes", recipes)
                        .with("searched", searched)
                        .with("next", beyond == null ? null : Paths.text(found.lastKey())));
                return true;
            }
            if (step(node.tree(), open.getFirst())) {
                open.removeFirst();
            }
            return false;
        });
    }

    private void look(Tree tree, Bytes path) {
        searched++;
        Bytes parent = Paths.parent(path);
        if (BytesComparator.BY_BYTES.compare(parent, after) <= 0
                || (beyond != null && BytesComparator.BY_BYTES.compare(parent, beyond) >= 0)
                || found.containsKey(parent)) {
            return;
        }
        RecipePaths paths =
                RecipePaths.of(tree, Objects.requireNonNull(tree.rows().find(path)));
        if (paths == null || !isVisible(tree, path)) {
            return;
        }
        found.put(parent, paths);
        bytes += parent.length();
        // A semaphore has two paths of about that length.
        while (found.size() > limit || (2 * bytes > SlicedWork.PAGE_BYTES && found.size() > 1)) {
            Bytes last = found.lastKey();
            found.remove(last);
            bytes -= last.length();
            beyond = last;
        }
    }

    /** Looks at the next child. Returns true after the last one. */
    private boolean step(Tree tree, RecipePaths paths) {
        RecipeScan running = scan == null ? new RecipeScan(paths) : scan;
        scan = running;
        if (!running.step(tree, (contender, row) -> add(paths, contender, row))) {
            return false;
        }
        // The permissions may have changed since the walk.
        Bytes queue = paths.queue();
        if (!first.isEmpty() && isVisible(tree, paths.path()) && (queue == null || isVisible(tree, queue))) {
            recipes.add(recipe(paths, running));
        }
        first.clear();
        contenders = 0;
        scan = null;
        return true;
    }

    /** One half of a semaphore can be outside the subtree. */
    private boolean isVisible(Tree tree, Bytes path) {
        return call.caller().firstHidden(tree, Paths.contains(call.path(), path) ? call.path() : path, path) == null;
    }

    private void add(RecipePaths paths, RecipeContender contender, ZnodeRow row) {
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

    private JsonObject recipe(RecipePaths paths, RecipeScan done) {
        RecipeLayout layout = first.firstEntry().getValue().contender.layout();
        Bytes queue = paths.queue();
        String kind = queue == null ? layout.kind() : "semaphore";
        first.values().removeIf(listed -> listed.contender.equals(done.duplicate()));
        List<JsonObject> shown = new ArrayList<>();
        int place = 0;
        for (Listed listed : first.values()) {
            RecipeContender contender = listed.contender;
            RecipeScan.State state = done.stateOf(contender);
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
                .with("numContenders", contenders - (done.duplicate() == null ? 0 : 1))
                .with("contenders", shown);
    }
}
